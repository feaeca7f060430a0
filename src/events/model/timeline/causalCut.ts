/**
 * A consistent cut through recorded events: with each event it contains the earlier ones of the same server, and with
 * each receipt the sending, and with each accepted election connection its opening. A replay grows it step by step, so no step can show an effect without its cause. Pure.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Sid } from '../../../core/wire/ids.ts';
import type { Entry } from './causalOrder.ts';

export class CausalCut {
  /** The events that are not in the cut yet. */
  readonly #outside = new Map<ProbeRecord, Entry>();
  readonly #previous = new Map<Entry, Entry>();
  readonly #next = new Map<Entry, Entry>();
  /** The opening of each accepted election connection. A vote is queued, and so counts as sent, before that. */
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
      // News about a server comes after what that server did.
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

  /** Adds the event and its causes, and returns those that are new in order. Adds nothing if a cause `mustWait`. */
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
