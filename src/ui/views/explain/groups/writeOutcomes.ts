/** What became of each write, and whether this tab saw it happen or only learned of it in a catch-up. Pure. */

import type { TxnEvent } from '../../../../core/ports/probe.ts';
import { errorName } from '../../../../core/wire/errorCodes.ts';
import { epochOf, type Sid, type Zxid } from '../../../../core/wire/ids.ts';
import { findIndexAtTime } from '../../../../events/timeline/rows.ts';
import type { Commit, Timeline } from '../../../../events/timeline/timeline.ts';
import { type ServerLog, showsCommit } from '../../../../events/txns/txnLogs.ts';
import { type Explained, isExplained } from './eventGroup.ts';

export type WriteOutcome =
  | { readonly kind: 'committed' | 'proposed' | 'rolledBack' }
  /** ZooKeeper commits the error as a transaction. Leaders up to 1.8.0 do not report which one it is. */
  | { readonly kind: 'refused'; readonly error: string | null };

/** From `atMs` on, a server applies the transactions after `zxid` as they are committed. Null while it does not serve. */
interface Service {
  readonly atMs: number;
  readonly zxid: bigint | null;
}

/** No transaction of an earlier epoch than `epoch` survives if it comes after `zxid`. */
interface EpochStart {
  readonly epoch: bigint;
  readonly zxid: Zxid;
}

export class WriteOutcomes {
  readonly committed = new Map<Zxid, Explained>();
  readonly #timeline: Timeline;
  readonly #untilMs: number;
  readonly #services = new Map<Sid, Service[]>();
  readonly #epochStarts: EpochStart[] = [];
  #logs: readonly ServerLog[] | undefined;

  constructor(timeline: Timeline, untilMs: number) {
    this.#timeline = timeline;
    this.#untilMs = untilMs;
    /** Where each server's log ended when it last voted for itself. */
    const logEnds = new Map<Sid, Zxid>();
    const truncations = new Map<Sid, Zxid>();
    for (const entry of timeline.explained) {
      const { atMs, record } = entry;
      const { sid, event } = record;
      if (atMs > untilMs) break;
      if (event.type === 'committed' && isExplained(entry)) this.committed.set(event.zxid, entry);
      else if (event.type === 'roundStarted' && event.vote.leader === sid)
        logEnds.set(sid, event.vote.zxid);
      else if (event.type === 'established') {
        const zxid = logEnds.get(sid);
        if (zxid !== undefined) this.#epochStarts.push({ epoch: event.epoch, zxid });
        logEnds.delete(sid);
        this.#noteService(sid, { atMs, zxid: 0n });
      } else if (event.type === 'truncated') truncations.set(sid, event.zxid);
      else if (event.type === 'upToDate') {
        // The leader's history has nothing more of the epoch in which the learner was cut back.
        const zxid = truncations.get(sid);
        if (zxid !== undefined && event.epoch > epochOf(zxid))
          this.#epochStarts.push({ epoch: epochOf(zxid) + 1n, zxid });
        for (const known of [logEnds, truncations]) known.delete(sid);
        this.#noteService(sid, { atMs, zxid: event.zxid });
      } else if (event.type === 'state' || (event.type === 'serving' && !event.serving))
        this.#noteService(sid, { atMs, zxid: null });
    }
  }

  /** The server that was loading or catching up when the write first appeared in the events. Null if the write happened then. */
  findLateReporter({ atMs, zxid }: Commit): number | null {
    const record = this.#timeline.around(atMs).last;
    if (record?.event.type !== 'applied' || record.event.zxid !== zxid) return null;
    const services = this.#services.get(record.sid) ?? [];
    const service = services[findIndexAtTime(services, atMs) - 1];
    // Without one, it has served since before its first known event.
    const isLive = service === undefined || (service.zxid !== null && zxid > service.zxid);
    return isLive ? null : Number(record.sid);
  }

  of(commit: Commit): WriteOutcome {
    const { zxid } = commit;
    if (!this.committed.has(zxid)) {
      if (this.#epochStarts.some((start) => epochOf(zxid) < start.epoch && zxid > start.zxid))
        return { kind: 'rolledBack' };
      // There is no event if a later leader commits the write, or if the leader's tab closes before it has sent the event.
      this.#logs ??= [...this.#timeline.logsAt(this.#untilMs).logs.values()];
      if (!this.#logs.some((log) => showsCommit(log, zxid))) return { kind: 'proposed' };
    }
    const first = this.firstEventOf(commit);
    if (first?.type === 'proposed' && first.errorCode !== undefined)
      return { kind: 'refused', error: errorName(first.errorCode) };
    const isError = this.#timeline.labels.find(zxid)?.isFailed === true;
    return isError ? { kind: 'refused', error: null } : { kind: 'committed' };
  }

  /** Null if it has been evicted. */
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
