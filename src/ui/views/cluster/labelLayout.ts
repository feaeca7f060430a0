/**
 * Places the pills on links so that they cover nothing. A pill gets the longest of its labels that fits, and shrinks to a
 * dot if none does. Lengths are in rem. Pure.
 */

import { formatMessageLabel } from '../../../events/narration/index.ts';
import type { MessageRow } from '../../../events/model/index.ts';
import { textWidth } from '../../base/util/textWidth.ts';
import {
  angleOf,
  type Box,
  boxAt,
  crosses,
  inflate,
  findPart,
  isInside,
  measurePath,
  type Path,
  slicePath,
  splitPath,
  overlaps,
  pathBetween,
  type Point,
  pointAt,
  type Size,
  stepAside,
} from './geometry.ts';

export interface Route {
  readonly from: Box;
  readonly to: Box;
  /** Longest first. */
  readonly labels: readonly string[];
  /** On a link that is cut, a flight ends before the middle. */
  readonly isCut?: boolean;
  /** How far the message's strand is to the right of the link's middle. */
  readonly aside?: number;
  /** The course of the message's link, if the link does not run straight between the centres. */
  readonly line?: Path | undefined;
}

export interface Space {
  readonly area: Size;
  /** Servers, clients and everything else that a pill must not cover. */
  readonly obstacles: readonly Box[];
}

export interface Pill extends Box {
  /** Null for a dot. */
  readonly label: string | null;
  /** The direction of travel, in radians. */
  readonly angle: number;
}

/** A pill that travels along `path`, starting at `startMs`. Its box is at the start of the path. */
export interface MovingPill extends Pill {
  readonly path: Path;
  readonly startMs: number;
}

const FONT_SIZE = 0.72;
/** The padding and the arrow. */
const LABEL_EXTRA_WIDTH = 1.75;
const LABEL_HEIGHT = 1.3;
const DOT: Size = { width: 0.65, height: 0.65 };
const GAP = 0.1;
/** A stationary pill leaves this much of a strand's ends uncovered. */
const STRAND_END = 0.8;
const CUT_FRACTION = 0.35;
/** A label needs this much travel to be seen moving. */
const MIN_TRAVEL = 0.75;
/**
 * The sideways offsets that a pill may take from its link to pass another pill. Offsets to the
 * right are tried first.
 */
const SIDESTEPS = [1, -1].flatMap((side) => Array.from({ length: 14 }, (_, i) => side * i * 0.2));
/**
 * The sideways offsets for a flight beside a link, best first. Positive is to the right. Offsets to
 * the left are large, so that oncoming messages can pass.
 */
const LANES = [0.75, 1.5, 2.25, 3, 4, -4.5, 5.5, -3, -5.5, 0, 7, -7, 10, -10];
/**
 * The lengths to try for a flight beside a link. Each is how far the flight extends from the link's
 * middle, as a fraction of the link's length.
 */
const LANE_REACHES = [0.3, 0.15, 0.05];
/** The number of moments at which two moving pills are checked for a collision. */
const COLLISION_SAMPLE_COUNT = 24;

/** A message's whole label, then only its name. A vote has no shorter form, since its content is what matters. */
export function pillLabels(row: MessageRow): readonly string[] {
  const label = formatMessageLabel(row);
  return row.kind === 'vote' ? [label] : [label, ...label.split(' ', 1)];
}

export const sizeOfPill = (label: string | null): Size =>
  label === null
    ? DOT
    : { width: textWidth(label, FONT_SIZE) + LABEL_EXTRA_WIDTH, height: LABEL_HEIGHT };

/**
 * The path along which a pill can travel without touching either end. On a line that passes other
 * cards, a label also avoids the obstacles in `space`.
 */
function pathOf(
  { from, to, aside, line }: Route,
  label: string | null,
  space?: Space,
): Path | null {
  const { width, height } = sizeOfPill(label);
  const size = { width: width + 2 * GAP, height: height + 2 * GAP };
  const others = label === null ? undefined : space;
  const obstacles = [from, to, ...(others?.obstacles ?? [])];
  const isFree = (box: Box): boolean =>
    (others === undefined || isInside(box, others.area)) &&
    !obstacles.some((other) => overlaps(box, other));
  const path =
    line === undefined
      ? pathBetween(from, to, size, aside)
      : findLongestRun(line, (point) => isFree(boxAt(point, size)));
  return path !== null && label !== null && measurePath(path) < MIN_TRAVEL ? null : path;
}

/** The longest part of a line whose points all pass the test. */
function findLongestRun(line: Path, isFree: (point: Point) => boolean): Path | null {
  const count = Math.ceil(measurePath(line) / (2 * GAP));
  let [start, bestStart, bestEnd] = [0, 0, 0];
  for (let step = 0; step <= count; step++) {
    if (!isFree(pointAt(line, step / count))) start = step + 1;
    else if (step - start > bestEnd - bestStart) [bestStart, bestEnd] = [start, step];
  }
  return bestEnd > bestStart ? slicePath(line, bestStart / count, bestEnd / count) : null;
}

const findDirection = (path: Path, fraction: number): number =>
  angleOf(findPart(path, fraction)[0]);

/** Places a pill that stands at `fraction` of its route. Returns null if not even a dot fits near there. */
export function placePill(route: Route, fraction: number, { area, obstacles }: Space): Pill | null {
  for (const label of [...route.labels, null]) {
    const path = pathOf(route, label);
    if (path === null) continue;
    const angle = findDirection(path, fraction);
    const margin = route.aside ? Math.min(STRAND_END / measurePath(path), 0.3) : 0;
    const point = pointAt(path, margin + fraction * (1 - 2 * margin));
    const size = sizeOfPill(label);
    for (const aside of SIDESTEPS) {
      const box = boxAt(stepAside(point, angle, aside), size);
      if (isInside(box, area) && !obstacles.some((other) => overlaps(box, other, GAP))) {
        return { ...box, label, angle };
      }
    }
  }
  return null;
}

/**
 * Plans a whole flight. The pill gets a label only if the label would touch neither an obstacle nor
 * a label in `others` along the way.
 */
export function planFlight(
  route: Route,
  startMs: number,
  durationMs: number,
  others: readonly MovingPill[],
  { area, obstacles }: Space,
): MovingPill | null {
  for (const label of [...route.labels, null]) {
    const whole = pathOf(route, label, { area, obstacles });
    if (whole === null) continue;
    const path = route.isCut === true ? slicePath(whole, 0, CUT_FRACTION) : whole;
    const angle = findDirection(path, 0.5);
    const size = sizeOfPill(label);
    const pill = { ...boxAt(path[0], size), label, angle, path, startMs };
    // A dot needs no collision check, because it may pass behind anything.
    if (label === null) return pill;
    const hits = (other: MovingPill): boolean =>
      other.label !== null && collide(pill, other, durationMs);
    if (isClear(path, size, { area, obstacles }) && !others.some(hits)) return pill;
  }
  return null;
}

/**
 * Plans a flight for a link that is too short for a label. The flight passes the link's middle, as
 * close beside the link as there is room. Returns null if there is no room.
 */
export function planFlightBeside(
  { from, to, labels, isCut, line }: Route,
  startMs: number,
  { area, obstacles }: Space,
): MovingPill | null {
  const [link] = findPart(line ?? [from, to], 0.5);
  const angle = angleOf(link);
  for (const label of labels) {
    const size = sizeOfPill(label);
    for (const aside of LANES) {
      for (const reach of LANE_REACHES) {
        const at = (fraction: number): Point => stepAside(pointAt(link, fraction), angle, aside);
        const path: Path = [at(0.5 - reach), at(isCut === true ? 0.5 - reach / 2 : 0.5 + reach)];
        if (isClear(path, size, { area, obstacles }))
          return { ...boxAt(path[0], size), label, angle, path, startMs };
      }
    }
  }
  return null;
}

const isClear = (path: Path, size: Size, { area, obstacles }: Space): boolean =>
  path.every((end) => isInside(boxAt(end, size), area)) &&
  !obstacles.some((other) => splitPath(path).some((part) => crosses(part, inflate(other, size))));

function collide(a: MovingPill, b: MovingPill, durationMs: number): boolean {
  const fromMs = Math.max(a.startMs, b.startMs);
  const sharedMs = Math.min(a.startMs, b.startMs) + durationMs - fromMs;
  if (sharedMs <= 0) return false;
  for (let sample = 0; sample <= COLLISION_SAMPLE_COUNT; sample++) {
    const atMs = fromMs + (sharedMs * sample) / COLLISION_SAMPLE_COUNT;
    const at = (pill: MovingPill): Box =>
      boxAt(pointAt(pill.path, (atMs - pill.startMs) / durationMs), pill);
    // The extra 0.5 rem allows for the movement between two samples.
    if (overlaps(at(a), at(b), 0.5)) return true;
  }
  return false;
}
