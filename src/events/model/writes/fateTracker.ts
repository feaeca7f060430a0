/**
 * Collects the evidence for each write's fate (committed, refused or lost): the leaders' commits,
 * and where each established epoch started. Pure.
 */

import type { ProbeRecord, SeatView } from '../../../core/ports/probe.ts';
import {
  type Epoch,
  epoch as toEpoch,
  epochOf,
  type Sid,
  type Zxid,
} from '../../../core/wire/ids.ts';
import type { EpochStart, EpochStarts } from './epochStarts.ts';
import { lastZxid, maxZxid, NO_ZXID } from './logRuns.ts';
import type { ServerLog } from './txnLogs.ts';
import type { EpochReuse, FateEvidence } from './writeFate.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';

const MAX_EPOCH_COUNT = 256;
const COMMITS: ReadonlySet<number> = new Set([
  PacketType.COMMIT,
  PacketType.INFORM,
  PacketType.COMMITANDACTIVATE,
  PacketType.INFORMANDACTIVATE,
]);

function withEntry<Key, Value>(
  map: ReadonlyMap<Key, Value>,
  key: Key,
  value: Value,
): ReadonlyMap<Key, Value> {
  return new Map([...map, [key, value] as const].slice(-MAX_EPOCH_COUNT));
}

/** What a server's events have shown since it last began to look for a leader. */
interface Attempt {
  /** The epoch that this server proposed as leader, once a quorum has accepted it. */
  readonly epoch?: Epoch;
  /** The end of the server's log before it synchronized. Undefined if the server is known to have kept that log. */
  readonly logEnd?: Zxid | undefined;
  readonly truncatedTo?: Zxid;
  /** The epoch in which the server caught up with its leader. */
  readonly syncedEpoch?: Epoch;
}

export class FateTracker {
  /**
   * The last committed zxid of each epoch. This map is modified in place, because it changes with every write. The
   * other maps are replaced when they change, so that copies of the tracker can share them.
   */
  #commitEnds = new Map<Epoch, Zxid>();
  #attempts: ReadonlyMap<Sid, Attempt> = new Map();
  /**
   * For each epoch, the end of its leader's log when the leader proposed the epoch. The leader may have failed before a
   * quorum had that log.
   */
  #offers: ReadonlyMap<Epoch, Zxid> = new Map();
  /** The epochs known to be established. The value is true if the leader's own `established` event was seen. */
  #established: ReadonlyMap<Epoch, boolean> = new Map();
  /** Where an epoch ended, according to a learner's TRUNC. */
  #truncations: ReadonlyMap<Epoch, Zxid> = new Map();
  #syncedEnds: ReadonlyMap<Epoch, Zxid> = new Map();
  #reuses: ReadonlyMap<Epoch, EpochReuse> = new Map();

  copy(): FateTracker {
    const copy = new FateTracker();
    copy.#commitEnds = new Map(this.#commitEnds);
    copy.#attempts = this.#attempts;
    copy.#offers = this.#offers;
    copy.#established = this.#established;
    copy.#truncations = this.#truncations;
    copy.#syncedEnds = this.#syncedEnds;
    copy.#reuses = this.#reuses;
    return copy;
  }

  toEvidence(logs: readonly ServerLog[], reported: EpochStarts): FateEvidence {
    const known = [...this.#established.keys(), ...logs.map(({ runs }) => epochOf(lastZxid(runs)))];
    const starts: readonly EpochStart[] = [
      // `reported` covers the whole timeline, so leave out the epochs that had not started yet at
      // this moment.
      ...reported.all.filter(({ epoch }) => known.some((each) => each >= epoch)),
      ...[...this.#offers].flatMap(([epoch, after]) =>
        this.#established.has(epoch) ? { epoch, after } : [],
      ),
      ...[...this.#truncations].map(([ended, after]) => ({ epoch: toEpoch(ended + 1n), after })),
    ];
    const [syncedEnds, reuses] = [this.#syncedEnds, this.#reuses];
    return { logs, starts, commitEnds: new Map(this.#commitEnds), syncedEnds, reuses };
  }

  read({ sid, event, timeMs }: ProbeRecord): void {
    switch (event.type) {
      case 'committed':
        return this.#readCommit(event.zxid);
      case 'received':
        if (event.topic !== 'packet') return;
        // A received COMMIT is evidence too, because the leader's tab may have closed before it sent its `committed`
        // event. Only count it once the learner is in sync: a DIFF also contains COMMITs, for a history that a quorum
        // may not have accepted yet.
        if (
          COMMITS.has(event.packetType) &&
          this.#attempts.get(sid)?.syncedEpoch === epochOf(event.zxid)
        )
          this.#readCommit(event.zxid);
        return;
      case 'state':
        if (event.state === 'LOOKING') this.#setAttempt(sid, {});
        return;
      case 'roundStarted':
        // A server first votes for itself, with the last transaction on its disk.
        return this.#setAttempt(sid, event.vote.leader === sid ? { logEnd: event.vote.zxid } : {});
      case 'epochAcked':
        return this.#setAttempt(sid, { epoch: event.epoch });
      case 'syncChosen': {
        const { epoch } = this.#attempts.get(sid) ?? {};
        // Once a leader serves, `leaderZxid` is in its own epoch, and no longer shows where that epoch started.
        if (epoch !== undefined && epochOf(event.leaderZxid) < epoch)
          this.#offers = withEntry(this.#offers, epoch, event.leaderZxid);
        const attempt = this.#attempts.get(event.learner);
        // A DIFF removes nothing from the learner's log. Even a lost write stays, which can happen in a run with a rule
        // switched off.
        const logEnd = event.sync === 'DIFF' ? undefined : event.learnerZxid;
        return this.#setAttempt(event.learner, { ...attempt, logEnd });
      }
      case 'truncated':
        return this.#setAttempt(sid, { ...this.#attempts.get(sid), truncatedTo: event.zxid });
      case 'established':
        if (this.#established.get(event.epoch) === true) this.#reuse(event.epoch, timeMs);
        this.#established = withEntry(this.#established, event.epoch, true);
        return;
      case 'upToDate':
        return this.#readSync(sid, event.epoch);
      case 'seat':
        return event.seat === null ? undefined : this.readSeat(event.seat);
      default:
        return;
    }
  }

  readSeat({ serving, epoch }: SeatView): void {
    if (serving && epoch !== null) this.#noteEstablished(epoch);
  }

  #readCommit(zxid: Zxid): void {
    const ends = this.#commitEnds;
    ends.set(epochOf(zxid), maxZxid(zxid, ends.get(epochOf(zxid)) ?? NO_ZXID));
    if (ends.size > MAX_EPOCH_COUNT) this.#commitEnds = new Map([...ends].slice(1));
  }

  #readSync(sid: Sid, epoch: Epoch): void {
    const { logEnd, truncatedTo } = this.#attempts.get(sid) ?? {};
    this.#setAttempt(sid, { syncedEpoch: epoch });
    this.#noteEstablished(epoch);
    // Only a TRUNC back into an earlier epoch shows that writes were lost. Within its own epoch, a
    // leader can truncate an outstanding proposal and then send it again.
    if (truncatedTo !== undefined && epochOf(truncatedTo) < epoch)
      this.#truncations = withEntry(this.#truncations, epochOf(truncatedTo), truncatedTo);
    if (logEnd === undefined || epochOf(logEnd) >= epoch) return;
    const end = maxZxid(logEnd, this.#syncedEnds.get(epochOf(logEnd)) ?? NO_ZXID);
    this.#syncedEnds = withEntry(this.#syncedEnds, epochOf(logEnd), end);
  }

  #noteEstablished(epoch: Epoch): void {
    if (!this.#established.has(epoch))
      this.#established = withEntry(this.#established, epoch, false);
  }

  /**
   * Handles an epoch that is established a second time, as after the loss of a majority's disks. New transactions will
   * reuse the zxids of this epoch and later ones, so the evidence about the old transactions must not apply to them.
   * For example, the commit of the first 0x100000005 does not prove that the second is committed.
   */
  #reuse(epoch: Epoch, timeMs: number): void {
    const before = <Value>(map: ReadonlyMap<Epoch, Value>): Map<Epoch, Value> =>
      new Map([...map].filter(([each]) => each < epoch));
    for (const each of this.#established.keys())
      if (each >= epoch)
        this.#reuses = withEntry(this.#reuses, each, {
          atMs: timeMs,
          commitEnd: this.#commitEnds.get(each) ?? NO_ZXID,
        });
    this.#commitEnds = before(this.#commitEnds);
    this.#offers = new Map([...this.#offers].filter(([each]) => each <= epoch));
    this.#established = before(this.#established);
    this.#truncations = before(this.#truncations);
    this.#syncedEnds = before(this.#syncedEnds);
  }

  #setAttempt(sid: Sid, attempt: Attempt): void {
    this.#attempts = new Map(this.#attempts).set(sid, attempt);
  }
}
