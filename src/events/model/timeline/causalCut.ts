/**
 * A consistent cut through recorded events. A replay grows the cut step by step, so no step can show an effect without
 * its cause. Pure.
 *
 * Invariant: with each event, the cut contains the earlier events of the same server. With a receive event it contains
 * the send event, and with an accepted election connection the event that dialled it. For example, adding server 2's
 * receipt of a PROPOSAL also adds the leader's send event and everything that the leader did before sending.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Sid } from '../../../core/wire/ids.ts';
import type { Entry } from './causalOrder.ts';

export class CausalCut {
  /** The events that are not in the cut yet. */
  readonly #outside = new Map<ProbeRecord, Entry>();
  readonly #previous = new Map<Entry, Entry>();
  readonly #next = new Map<Entry, Entry>();
  /**
   * Maps each accepted election connection to the event that dialled it. A vote counts as sent when it is queued, which
   * can be before its connection is dialled.
   */
  readonly #dials = new Map<Entry, Entry>();

  /** Starts just before `entries`, which are in causal order. */
  constructor(entries: readonly Entry[]) {
    const latest = new Map<Sid, Entry>();
    const dials = new Map<string, Entry>();
    for (const entry of entries) {
      const { sid, event } = entry.record;
      this.#outside.set(entry.record, entry);
      if (event.topic === 'connection' && event.type === 'opened' && event.port === 'election') {
        const dial = dials.get(`${event.peer}>${sid}`);
        if (event.direction === 'dialled') dials.set(`${sid}>${event.peer}`, entry);
        else if (dial !== undefined) this.#dials.set(entry, dial);
      }
      // A report about a server, such as its departure, is ordered after that server's own earlier
      // events.
      const isNews = event.type === 'presence' || event.type === 'seat';
      if (event.topic === 'room' && !isNews) continue;
      const previous = latest.get(isNews ? event.peer : sid);
      if (previous !== undefined) this.#previous.set(entry, previous);
      if (isNews) continue;
      if (previous !== undefined) this.#next.set(previous, entry);
      latest.set(sid, entry);
    }
  }

  has(record: ProbeRecord): boolean {
    return !this.#outside.has(record);
  }

  /** The next event of the same server. */
  after(entry: Entry): Entry | undefined {
    return this.#next.get(entry);
  }

  /**
   * Adds the event and its causes, and returns the newly added entries in order of time. If `mustWait` is true for any
   * cause that is not in the cut yet, adds nothing and returns null.
   */
  add(entry: Entry, mustWait: (cause: Entry) => boolean): readonly Entry[] | null {
    const added = new Set(this.has(entry.record) ? [] : [entry]);
    for (const each of added) {
      if (each !== entry && mustWait(each)) return null;
      const sent = each.end === 'received' && each.row?.type === 'message' ? each.row.sent : null;
      for (const cause of [
        this.#previous.get(each),
        this.#dials.get(each),
        sent && this.#outside.get(sent),
      ]) {
        if (cause && !this.has(cause.record)) added.add(cause);
      }
    }
    for (const { record } of added) this.#outside.delete(record);
    return [...added].sort((one, other) => one.atMs - other.atMs);
  }
}
