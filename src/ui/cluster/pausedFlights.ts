/** Where messages are on their way while time stands still. Pure. */

import type { EnsemblePicture } from '../../events/ensemblePicture.ts';
import type { MessageRow, TimelineRow } from '../../events/rows.ts';
import type { Timeline } from '../../events/timeline.ts';
import type { Flight } from './flights.ts';

/** The range of positions, from 0 to 1. Keeps messages off the discs. */
const FIRST = 0.12;
const LAST = 0.88;
/** Where the first message waits for a held link, and how far the next ones stand behind it. There is room for few. */
const CUT = 0.4;
const QUEUE_STEP = 0.07;

/** `picture` is that of the moment. */
export function pausedFlights(
  timeline: Timeline,
  picture: EnsemblePicture,
  momentMs: number,
  chosen: TimelineRow | null,
): readonly Flight[] {
  const rows = new Set([
    ...timeline.waitingAt(momentMs, picture),
    ...timeline.inAirAt(momentMs),
    // A message with an unknown receipt is shown only when it is chosen.
    ...(chosen?.type === 'message' && chosen.atMs === momentMs ? [chosen] : []),
  ]);
  const waitingCounts = new Map<string, number>();
  return [...rows].flatMap((row) => {
    const way = `${row.from}>${row.to}`;
    const isWaiting = row !== chosen && picture.cable(row.from, row.to) === 'held';
    const aheadCount = waitingCounts.get(way) ?? 0;
    if (isWaiting) waitingCounts.set(way, aheadCount + 1);
    const fraction = isWaiting ? CUT - aheadCount * QUEUE_STEP : flownPart(row, momentMs);
    return fraction < FIRST ? [] : [{ row, startMs: 0, standsMs: null, fraction }];
  });
}

function flownPart({ sentMs, receivedMs }: MessageRow, momentMs: number): number {
  if (sentMs === null || receivedMs === null) return (FIRST + LAST) / 2;
  return FIRST + (LAST - FIRST) * ((momentMs - sentMs) / (receivedMs - sentMs));
}
