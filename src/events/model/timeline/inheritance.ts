/** What a timeline with another tab's past must remember: its extent, and the ids that the page has shown already. Pure. */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Sid } from '../../../core/wire/ids.ts';
import { isRoomFault } from '../../recording/recordedFaults.ts';
import type { Entry } from './causalOrder.ts';
import { isDeparture } from './departures.ts';
import { originOf, witnessOf } from '../../recording/past/witness.ts';

/** New rows and explanations count from here, so that they take no id of the timeline that is replaced. */
export const FIRST_INHERITED_ID = 2 ** 28;
/** Two tabs record the same fault within this time. */
const SAME_FAULT_MS = 2_000;

/** A seat's latest tab, and where the past ends in the events of its page and of its server, which arrive interleaved. */
interface SeatEnd {
  readonly tab?: string;
  readonly room?: ProbeRecord;
  readonly server?: ProbeRecord;
}

/** Equal for two copies of an event, and for two tabs' reports of the same fault or departure. */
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
   * False for an event that the past covers. A server whose link comes up late still sends its earlier events and faults.
   * The past covers nothing of a seat's next tab, which counts from 1 again and may have another machine's clock.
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
    // The time tells the two tabs apart if the past does not name the earlier one.
    return last === undefined || sequence > last.sequence || timeMs > last.timeMs;
  }

  #noteTab(sid: Sid, tab: string): void {
    const end = this.#ends.get(sid);
    this.#ends.set(sid, (end?.tab ?? tab) === tab ? { ...end, tab } : { tab });
  }

  /** A row of Events stays open only while its explanation keeps its id. */
  keepIdsOf(entries: readonly Entry[]): void {
    for (const { record, why, atMs } of entries) {
      if (why === null) continue;
      const key = keyOf(record);
      this.#formerIds.set(key, [...(this.#formerIds.get(key) ?? []), { id: why.id, atMs }]);
    }
  }

  /** Returns each id only once. */
  takeFormerId(record: ProbeRecord): number | undefined {
    const candidates = this.#formerIds.get(keyOf(record)) ?? [];
    const timeMs = record.timeMs + (originOf(record)?.offsetMs ?? 0);
    const at = candidates.findIndex(
      ({ atMs }) => record.event.type !== 'deed' || Math.abs(atMs - timeMs) < SAME_FAULT_MS,
    );
    return at < 0 ? undefined : candidates.splice(at, 1)[0]?.id;
  }
}
