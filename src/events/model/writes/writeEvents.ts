/** The events of each write, and whether this tab saw it happen or only learned of it in a catch-up. Pure. */

import type { TxnEvent } from '../../../core/ports/probe.ts';
import { epochOf, type Sid } from '../../../core/wire/ids.ts';
import type { Entry } from '../timeline/causalOrder.ts';
import type { Commit } from '../timeline/timelineTracks.ts';
import { findIndexAtTime } from '../timeline/rows.ts';
import type { Timeline } from '../timeline/timeline.ts';
import { type Explained, isExplained } from '../timeline/select.ts';

/**
 * A change in whether a server serves. From `atMs` on, the server applies each transaction after
 * `zxid` as it is committed. `zxid` is null if the server stopped serving.
 */
interface Service {
  readonly atMs: number;
  readonly zxid: bigint | null;
}

/** How far after a proposal to look for its other events. */
export const EVENTS_PER_WRITE_COUNT = 200;

export class WriteEvents {
  /** The `committed` events, keyed by {@link keyOf}. */
  readonly #commits = new Map<string, Explained>();
  readonly #timeline: Timeline;
  readonly #services = new Map<Sid, Service[]>();

  constructor(timeline: Timeline, untilMs: number) {
    this.#timeline = timeline;
    for (const entry of timeline.explained) {
      const { atMs, record } = entry;
      const { sid, event } = record;
      if (atMs > untilMs) break;
      if (event.type === 'committed' && isExplained(entry))
        this.#commits.set(this.keyOf({ zxid: event.zxid, atMs }), entry);
      else if (event.type === 'established') this.#noteService(sid, { atMs, zxid: 0n });
      else if (event.type === 'upToDate') this.#noteService(sid, { atMs, zxid: event.zxid });
      else if (event.type === 'state' || (event.type === 'serving' && !event.serving))
        this.#noteService(sid, { atMs, zxid: null });
    }
  }

  /** Returns a key for the write. Two writes that had the same zxid get different keys. */
  keyOf({ zxid, atMs }: Commit): string {
    return `${zxid} ${this.#timeline.labels.countEarlierUses(zxid, atMs)}`;
  }

  /** Returns the leader's `committed` event for the write. */
  findCommit(commit: Commit): Explained | undefined {
    return this.#commits.get(this.keyOf(commit));
  }

  /**
   * Returns when the write was committed. Falls back to when it first reached a disk, and then to when it was proposed.
   */
  findOutcomeMs(commit: Commit): number {
    return this.findCommit(commit)?.atMs ?? this.#findFlush(commit)?.atMs ?? commit.atMs;
  }

  #findFlush({ atMs, zxid }: Commit): Entry | undefined {
    const { entries } = this.#timeline;
    const from = this.#timeline.countAt(atMs);
    return entries
      .slice(from, from + EVENTS_PER_WRITE_COUNT)
      .find(
        ({ record: { event } }) =>
          event.type === 'flushed' && event.zxid >= zxid && epochOf(event.zxid) === epochOf(zxid),
      );
  }

  /**
   * If this tab learned of the write only because a server loaded it from disk or caught up,
   * returns that server. Returns null if the tab saw the write as it happened.
   */
  findLateReporter({ atMs, zxid }: Commit): number | null {
    const record = this.#timeline.around(atMs).last;
    if (record?.event.type !== 'applied' || record.event.zxid !== zxid) return null;
    const services = this.#services.get(record.sid) ?? [];
    const service = services[findIndexAtTime(services, atMs) - 1];
    // If the server never started or stopped serving in the recorded events, assume that it was
    // serving all along.
    const isLive = service === undefined || (service.zxid !== null && zxid > service.zxid);
    return isLive ? null : Number(record.sid);
  }

  /** Returns the write's first event, or null if that event has been evicted. */
  firstEventOf({ atMs, zxid }: Commit): TxnEvent | null {
    const event = this.#timeline.around(atMs).last?.event;
    return event?.topic === 'txn' && event.zxid === zxid ? event : null;
  }

  #noteService(sid: Sid, service: Service): void {
    const services = this.#services.get(sid) ?? [];
    services.push(service);
    this.#services.set(sid, services);
  }
}
