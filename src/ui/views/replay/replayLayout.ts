/** Places a replay's cards on the same polygon as the live view, as large as they fit. Lengths are in rem. Pure. */

import {
  type Box,
  boxAt,
  crosses,
  inflate,
  overlaps,
  pairsOf,
  type Size,
} from '../cluster/geometry.ts';
import { vertex } from '../cluster/layout.ts';

export interface ReplayLayout {
  /** The factor by which the drawing is enlarged. All other values are unscaled. */
  readonly scale: number;
  readonly area: Size;
  /** A compact card has its role in the title bar. */
  readonly isCompact: boolean;
  readonly boxes: readonly Box[];
}

const MARGIN = 0.5;
const MAX_SPAN_HEIGHT = 22;
const FULL_SCALES = [1.4, 1.2, 1, 0.92];
const COMPACT_SCALES = [1.2, 1, 0.92, 0.85, 0.78, 0.7, 0.6, 0.5];
const MIN_SCALE = 0.4;
/** A labelled message, with some room to move. */
const MESSAGE: Size = { width: 7.5, height: 3 };
const TIGHT: Size = { width: 1.5, height: 0.5 };

export function layOutReplay(space: Size, count: number, voterCount: number): ReplayLayout {
  function arrange(scale: number, isCompact: boolean, hasEvenRows = false): ReplayLayout {
    const area = { width: space.width / scale, height: space.height / scale };
    const size = isCompact
      ? { width: Math.max(9.5, 1.5 * voterCount + 1), height: 5.25 }
      : { width: Math.max(11.5, 2.75 * voterCount + 1), height: 9.5 };
    const spanX = area.width - size.width - 2 * Math.max(MARGIN, 0.02 * area.width);
    const spanY = Math.min(area.height - size.height - 2 * MARGIN, MAX_SPAN_HEIGHT);
    const boxes = Array.from({ length: count }, (_, index) => {
      const { x, y } = vertex(index, count, hasEvenRows);
      const offset =
        Math.sign(x) *
        Math.min(
          Math.max(Math.abs(x) * spanX, size.width / 2 + TIGHT.width / 2),
          Math.max(0, spanX) / 2,
        );
      return boxAt(
        { x: area.width / 2 + offset, y: area.height / 2 + y * Math.max(0, spanY) },
        size,
      );
    });
    return { scale, area, isCompact, boxes };
  }

  function fits({ boxes, isCompact, scale }: ReplayLayout): boolean {
    // Prefer room for a labelled message to larger cards, but give that room up to keep the cards
    // legible.
    const gap = !isCompact || scale > 1 ? MESSAGE : TIGHT;
    return pairsOf(boxes).every(
      (pair) =>
        !overlaps(inflate(pair[0], gap), inflate(pair[1], gap)) &&
        (count > 3 || !boxes.some((box) => !pair.includes(box) && crosses(pair, box))),
    );
  }

  const layouts = [
    ...FULL_SCALES.map((scale) => arrange(scale, false)),
    ...COMPACT_SCALES.flatMap((scale) => [arrange(scale, true), arrange(scale, true, true)]),
  ];
  return (
    layouts.find(
      (layout) => fits(layout) && layout.boxes.every(({ height }) => height < layout.area.height),
    ) ?? arrange(MIN_SCALE, true)
  );
}
