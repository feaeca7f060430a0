/** Finds the messages in flight at a moment of the timeline, and how far each has travelled. Pure. */

import type { EnsemblePicture } from '../../events/ensemblePicture.ts';
import type { MessageRow, TimelineRow } from '../../events/rows.ts';
import type { Timeline } from '../../events/timeline.ts';

export interface PausedFlight {
  readonly row: MessageRow;
  /** From 0 at the sender to 1 at the receiver. */
  readonly fraction: number;
  /** Whether it waits on a link that is cut. */
  readonly isQueued: boolean;
}

/** On a link that is cut, messages queue up before its middle. There is room for only a few. */
const QUEUE_HEAD = 0.32;
const QUEUE_STEP = 0.08;

/** `picture` must be the state at `atMs`. The selected message comes first, so that it gets the best place. */
export function pausedFlights(
  timeline: Timeline,
  picture: EnsemblePicture,
  atMs: number,
  selected: TimelineRow | null,
): readonly PausedFlight[] {
  const inFlight = [...timeline.waitingAt(atMs, picture), ...timeline.inAirAt(atMs)];
  // A message whose arrival is unknown is shown only while it is selected.
  const showsSelected =
    selected?.type === 'message' && (selected.atMs === atMs || inFlight.includes(selected));
  const queueLengths = new Map<string, number>();
  return [...new Set(showsSelected ? [selected, ...inFlight] : inFlight)].flatMap(
    (row): PausedFlight[] => {
      const isQueued = row !== selected && picture.cable(row.from, row.to) === 'held';
      if (!isQueued) return [{ row, fraction: travelled(row, atMs), isQueued }];
      const direction = `${row.from}>${row.to}`;
      const aheadCount = queueLengths.get(direction) ?? 0;
      queueLengths.set(direction, aheadCount + 1);
      const fraction = QUEUE_HEAD - aheadCount * QUEUE_STEP;
      return fraction < 0 ? [] : [{ row, fraction, isQueued }];
    },
  );
}

function travelled({ sentMs, receivedMs }: MessageRow, atMs: number): number {
  if (sentMs === null || receivedMs === null) return 0.5;
  return Math.max(0, (atMs - sentMs) / (receivedMs - sentMs));
}
