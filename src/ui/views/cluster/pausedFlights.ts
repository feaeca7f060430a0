/** Finds the messages in flight at a moment of the timeline, and how far each has travelled. Pure. */

import type {
  EnsemblePicture,
  MessageKind,
  MessageRow,
  Timeline,
  TimelineRow,
} from '../../../events/model/index.ts';

export interface PausedFlight {
  readonly row: MessageRow;
  /** From 0 at the sender to 1 at the receiver. */
  readonly fraction: number;
  /**
   * On a cut link, the first message represents all messages queued there, and this is their
   * number. Otherwise 0.
   */
  readonly queuedCount: number;
}

/** On a link that is cut, messages queue up near their sender. */
const QUEUE_FRACTION = 0.05;

/**
 * `picture` must be the state at `atMs`. The selected message comes first, so that it gets the best
 * place. If `kinds` is given, only messages of those kinds are returned.
 */
export function pausedFlights(
  timeline: Timeline,
  picture: EnsemblePicture,
  atMs: number,
  selected: TimelineRow | null,
  kinds?: readonly MessageKind[],
): readonly PausedFlight[] {
  const inFlight = [...timeline.waitingAt(atMs, picture), ...timeline.inFlightAt(atMs)].filter(
    ({ kind }) => kinds?.includes(kind) ?? true,
  );
  // A message whose arrival is unknown is shown only while it is selected.
  const showsSelected =
    selected?.type === 'message' && (selected.atMs === atMs || inFlight.includes(selected));
  const flights = new Map<MessageRow | string, PausedFlight>();
  for (const row of new Set(showsSelected ? [selected, ...inFlight] : inFlight)) {
    if (row === selected || picture.links.cable(row.from, row.to) !== 'held') {
      flights.set(row, { row, fraction: travelled(row, atMs), queuedCount: 0 });
    } else {
      const direction = `${row.from}>${row.to}`;
      const queue = flights.get(direction) ?? { row, fraction: QUEUE_FRACTION, queuedCount: 0 };
      flights.set(direction, { ...queue, queuedCount: queue.queuedCount + 1 });
    }
  }
  return [...flights.values()];
}

function travelled({ sentMs, receivedMs }: MessageRow, atMs: number): number {
  if (sentMs === null || receivedMs === null) return 0.5;
  return Math.max(0, (atMs - sentMs) / (receivedMs - sentMs));
}
