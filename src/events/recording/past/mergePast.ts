/**
 * Merges two lists of events: those that a new tab copies from an older tab (the donor), and those
 * that it already has. The lists overlap, because each running server also sends its own recent
 * events. The result has each event once, and keeps each server's events in order. Pure.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import { type Sid, sid as sidOf } from '../../../core/wire/ids.ts';
import { isRoomFault } from '../recordedFaults.ts';
import type { WallOffset } from '../clocks/serverClocks.ts';
import { isSameEvent, type MaybeInherited, type Origin } from './witness.ts';
import type { PastEvent, Sliced } from './past.ts';

export interface MergedEvent {
  readonly record: MaybeInherited;
  readonly missedCount: number;
  readonly wallOffset?: WallOffset | undefined;
}

export interface Handover {
  /** The milliseconds to add to a time on the donor's clock to get this tab's time. */
  readonly shiftMs: number;
  /** When this tab joined the room. */
  readonly atMs: number;
}

/** The numbered events of one tab. A reopened tab counts from 1 again. */
type Stream = MergedEvent[];

/**
 * Merges the inherited events with this tab's own. Both lists must be in order of arrival. Events
 * from before this tab joined keep the donor's order, and later events keep this tab's order.
 */
export function* mergePast(
  inherited: readonly PastEvent[],
  own: readonly MergedEvent[],
  self: number,
  handover: Handover,
): Sliced<readonly MergedEvent[]> {
  const queues = yield* uniteStreams(inherited, own);
  const ownQueues = new Set(
    own.flatMap((event) => (Number(event.record.sid) === self ? [queues.get(event)] : [])),
  );
  /** Removes and returns the events of `event`'s stream up to and including `event`, except those already taken. */
  function takeUpTo(event: MergedEvent): readonly MergedEvent[] {
    const queue = queues.get(event);
    if (queue === undefined) return [event];
    const laterAt = queue.findLastIndex(({ record }) => record.sequence > event.record.sequence);
    return queue.splice(laterAt + 1).reverse();
  }

  // A page records seats only once its views have loaded, which is after the handover. So keep the
  // inherited seat events up to the first seat event that this tab recorded itself.
  const firstSeat = own.find(({ record }) => record.event.type === 'seat');
  const merged: MergedEvent[] = [];
  for (const event of inherited) {
    const { record, witness, sleptMs } = event;
    const origin: Origin = { witness, sleptMs, offsetMs: event.offsetMs + handover.shiftMs };
    const untilMs = (record.event.type === 'seat' && firstSeat?.record.timeMs) || handover.atMs;
    const isOwn = queues.has(event) && ownQueues.has(queues.get(event));
    if (isOwn || record.timeMs + origin.offsetMs >= untilMs) continue;
    // Record inherited faults under this tab's id, not the donor's. The narration says "You" if a
    // fault is recorded under the id of the server whose user caused it. With the donor's id, the
    // donor's own faults would be shown as this user's.
    const sid = isRoomFault(record.event) ? sidOf(self) : record.sid;
    for (const each of takeUpTo(event))
      merged.push({ record: { ...each.record, sid, origin }, missedCount: each.missedCount });
  }
  yield;
  if (firstSeat !== undefined) merged.push(...vacateSeats(merged, own, firstSeat.record));
  for (const event of own) {
    const { record } = event;
    if (!isRoomFault(record.event) || record.timeMs >= handover.atMs)
      merged.push(...takeUpTo(event));
  }
  return merged;
}

/**
 * Maps each numbered event to all known events of its tab, newest first. If both tabs have an event, this tab's copy is
 * used, because the donor's copy may lack the znode values.
 */
function* uniteStreams(
  inherited: readonly MergedEvent[],
  own: readonly MergedEvent[],
): Sliced<ReadonlyMap<MergedEvent, Stream>> {
  const streams = splitIntoStreams(inherited);
  for (const stream of splitIntoStreams(own)) {
    const bySequence = new Map(stream.map(({ record }) => [record.sequence, record]));
    const overlapping = streams.find((other) =>
      other.some(({ record }) => isSameEvent(record, bySequence.get(record.sequence))),
    );
    if (overlapping === undefined) streams.push(stream);
    else for (const event of stream) overlapping.push(event);
    yield;
  }
  const queues = new Map<MergedEvent, Stream>();
  for (const stream of streams) {
    const queue = [...new Map(stream.map((event) => [event.record.sequence, event])).values()];
    queue.sort((one, other) => other.record.sequence - one.record.sequence);
    for (const event of stream) queues.set(event, queue);
  }
  yield;
  return queues;
}

function splitIntoStreams(events: readonly MergedEvent[]): Stream[] {
  const streams: Stream[] = [];
  const latest = new Map<Sid, Stream>();
  for (const event of events) {
    const { sid, sequence } = event.record;
    if (sequence === 0) continue;
    const stream = latest.get(sid);
    if (stream !== undefined && sequence > (stream.at(-1)?.record.sequence ?? 0))
      stream.push(event);
    else {
      const next = [event];
      streams.push(next);
      latest.set(sid, next);
    }
  }
  return streams;
}

/**
 * Returns events that empty the seats which only the donor has seen. This tab records a seat's
 * removal only if it knew the seat, so those seats would otherwise stay forever.
 */
function vacateSeats(
  inherited: readonly MergedEvent[],
  own: readonly MergedEvent[],
  firstSeat: ProbeRecord,
): readonly MergedEvent[] {
  const listSeats = (events: readonly MergedEvent[]): ReadonlySet<Sid> =>
    new Set(events.flatMap(({ record: { event } }) => (event.type === 'seat' ? event.peer : [])));
  const known = listSeats(own);
  return [...listSeats(inherited)]
    .filter((peer) => !known.has(peer))
    .map((peer) => ({
      record: { ...firstSeat, event: { topic: 'room', type: 'seat', peer, seat: null } },
      missedCount: 0,
    }));
}
