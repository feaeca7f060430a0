/**
 * State for a timeline that has inherited a _past_: the earlier events that a new tab copies from
 * another tab. Records where that past ends, and which explanation ids the page has already shown.
 * Pure.
 *
 * Invariants:
 * - An event that the past covers is not added again. If the past has server 2's events up to sequence 40, and server 2
 *   later sends 35 to 45, only 41 to 45 are admitted.
 * - An explanation keeps its id when the timeline is rebuilt. If the user has expanded the row with id 7, the same
 *   event has id 7 afterwards. New ids start at `FIRST_INHERITED_ID`, so they cannot collide with it.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Sid } from '../../../core/wire/ids.ts';
import { isRoomFault } from '../../recording/recordedFaults.ts';
import type { Entry } from './causalOrder.ts';
import { isDeparture } from './departures.ts';
import { originOf, witnessOf } from '../../recording/past/witness.ts';

/** The first id for new rows and explanations. It is high enough not to collide with ids of the replaced timeline. */
export const FIRST_INHERITED_ID = 2 ** 28;
/** Two tabs' records of the same command count as one fault if they are less than this far apart. */
const SAME_FAULT_MS = 2_000;

/**
 * Where the inherited events end for one seat. `tab` is the seat's latest tab. A seat has two event
 * streams, which arrive interleaved: `room` is the last inherited event from its page, and `server`
 * is the last from its server.
 */
interface SeatEnd {
  readonly tab?: string;
  readonly room?: ProbeRecord;
  readonly server?: ProbeRecord;
}

/** Returns a key that is equal for two copies of an event, and for two tabs' reports of the same fault or departure. */
function keyOf({ sid, sequence, timeMs, event }: ProbeRecord): string {
  if (event.type === 'deed') return `fault ${event.command}`;
  if (event.type === 'presence' && event.tab !== undefined && isDeparture(event))
    return `departure ${event.tab}`;
  return `${sid} ${sequence} ${timeMs}`;
}

export class Inheritance {
  /** See `PastHeader`. The times are `-Infinity` if nothing is missing. */
  readonly joinMs: number;
  readonly thinnedUntilMs: number;
  readonly lacksOlderTxns: boolean;
  readonly #ends = new Map<Sid, SeatEnd>();
  readonly #formerIds = new Map<string, { readonly id: number; readonly atMs: number }[]>();
  /** Null while the past is being added. */
  #handoverMs: number | null = null;

  constructor(joinMs: number, thinnedUntilMs: number, lacksOlderTxns: boolean) {
    this.lacksOlderTxns = lacksOlderTxns;
    this.joinMs = joinMs;
    this.thinnedUntilMs = thinnedUntilMs;
  }

  /** Call once the whole past has been added. */
  close(handoverMs: number): void {
    this.#handoverMs = handoverMs;
  }

  /**
   * Returns false for an event that the inherited past already covers. Such duplicates occur because a server whose
   * link comes up late still sends its earlier events and faults. Events of a seat's next tab are never duplicates:
   * that tab numbers its events from 1 again, and may use another machine's clock.
   */
  admit(record: ProbeRecord, self: number): boolean {
    const { sid, sequence, timeMs, event } = record;
    const stream = event.topic === 'room' ? 'room' : 'server';
    const isOfWitness = Number(sid) === witnessOf(record, self);
    if (isOfWitness && event.type === 'presence' && event.tab !== undefined)
      this.#noteTab(event.peer, event.tab);
    if (this.#handoverMs === null) {
      if (sequence > 0 && originOf(record) !== undefined)
        this.#ends.set(sid, { ...this.#ends.get(sid), [stream]: record });
      return true;
    }
    if (sequence === 0) return !isRoomFault(event) || timeMs >= this.#handoverMs;
    const last = isOfWitness ? undefined : this.#ends.get(sid)?.[stream];
    // A later time also admits the event. A new tab numbers its events from 1 again, and if the
    // earlier tab's id is unknown, only the time tells the two apart.
    return last === undefined || sequence > last.sequence || timeMs > last.timeMs;
  }

  #noteTab(sid: Sid, tab: string): void {
    const end = this.#ends.get(sid);
    this.#ends.set(sid, (end?.tab ?? tab) === tab ? { ...end, tab } : { tab });
  }

  /**
   * Remembers the explanation ids of `entries`, because a row in the Events panel stays expanded only while its id is
   * unchanged.
   */
  keepIdsOf(entries: readonly Entry[]): void {
    for (const { record, why, atMs } of entries) {
      if (why === null) continue;
      const key = keyOf(record);
      this.#formerIds.set(key, [...(this.#formerIds.get(key) ?? []), { id: why.id, atMs }]);
    }
  }

  /**
   * Returns the id that the event's explanation had in the replaced timeline, if any. Each id is returned only once.
   */
  takeFormerId(record: ProbeRecord): number | undefined {
    const candidates = this.#formerIds.get(keyOf(record)) ?? [];
    const timeMs = record.timeMs + (originOf(record)?.offsetMs ?? 0);
    const at = candidates.findIndex(
      ({ atMs }) => record.event.type !== 'deed' || Math.abs(atMs - timeMs) < SAME_FAULT_MS,
    );
    return at < 0 ? undefined : candidates.splice(at, 1)[0]?.id;
  }
}
