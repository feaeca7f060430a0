/**
 * ZAB's safety properties, checked at every probe event and disk change. The checks read only events and durable
 * bytes, so they cannot share a bug with the servers.
 *
 * docs/internals/simulator.md lists them by name. Names such as Leadership1 come from ZooKeeper's TLA+ specifications.
 */

import type { QuorumVerifier } from '../../core/config/quorumVerifier.ts';
import type { ConnectionEvent, ProbeRecord } from '../../core/ports/probe.ts';
import {
  type Epoch,
  type Sid,
  type Zxid,
  counterOf,
  epochOf,
  makeZxid,
  SUSPECT_ZXID,
  zxid,
  zxidToString,
} from '../../core/wire/ids.ts';
import { OpCode } from '../../core/wire/opCodes.ts';
import { PacketType } from '../../core/wire/quorumPackets.ts';
import { ConfigHistory } from './configHistory.ts';
import type { DiskHistory } from './diskHistory.ts';
import { DiskInvariants } from './diskInvariants.ts';
import { InvariantChecks, type ViolationListener } from './invariantChecks.ts';
import { ProposedHistory } from './proposedHistory.ts';
import { isQuorumOfAll } from './quorums.ts';
import type { Machine, Simulation } from './simWorld.ts';
import {
  dropFromSnapshot,
  recordDiskWipe,
  lastZxidAfterTruncation,
  createWatchedServer,
  type WatchedServer,
} from './watchedServer.ts';

type ClosedEvent = Extract<ConnectionEvent, { type: 'closed' }>;

const WATCHED_TOPICS = [
  'peer',
  'zab',
  'txn',
  'packet',
  'storage',
  'request',
  'connection',
  'election',
] as const;

export class Invariants {
  readonly #simulation: Simulation;
  readonly #configs: ConfigHistory;
  readonly #checks: InvariantChecks;
  readonly #history: ProposedHistory;
  readonly #disks: DiskInvariants;
  readonly #watched = new Map<Sid, WatchedServer>();
  /** The servers in read-only mode. */
  readonly #readOnly = new Set<Sid>();
  /** The established leader of each epoch. */
  readonly #leaders = new Map<Epoch, Sid>();
  /** The server that proposed each epoch accepted by a quorum. */
  readonly #accepted = new Map<Epoch, Sid>();

  constructor(simulation: Simulation, verifier: QuorumVerifier, broken?: ViolationListener) {
    this.#checks = new InvariantChecks(simulation, broken);
    this.#configs = new ConfigHistory(this.#checks, verifier);
    this.#history = new ProposedHistory(this.#checks);
    this.#disks = new DiskInvariants(this.#checks, this.#configs, this.#history, this.#watched);
    this.#simulation = simulation;
  }

  get checkCount(): number {
    return this.#checks.count;
  }

  /** All committed zxids, in order. */
  get committed(): readonly Zxid[] {
    return this.#history.committed;
  }

  /** Calls `listener` with each committed transaction, in order. Do not modify its bytes. */
  onCommitted(listener: (zxid: Zxid, transaction: Uint8Array) => void): void {
    this.#history.onCommitted(listener);
  }

  /** The highest epoch in which a leader was established; null before the first. */
  get lastEpoch(): Epoch | null {
    let last: Epoch | null = null;
    for (const epoch of this.#leaders.keys()) if (last === null || epoch > last) last = epoch;
    return last;
  }

  /** Starts checking this server and its disk. */
  watch(machine: Machine): void {
    const watched = createWatchedServer(machine, (of, transaction) =>
      this.#history.found(of, transaction),
    );
    if (this.#watched.size === 0) {
      this.#simulation.subscribe(WATCHED_TOPICS, (record) => this.#observe(record));
    }
    this.#watched.set(machine.sid, watched);
    machine.disk.watch((change) => this.#disks.changed(watched, change));
  }

  /** Call after wiping a disk on purpose, so that the lost data does not count as a violation. */
  diskWiped(sid: Sid): void {
    const watched = this.#watched.get(sid);
    if (watched !== undefined) recordDiskWipe(watched);
  }

  changeMembers(verifier: QuorumVerifier): void {
    this.#configs.restartWith(verifier);
  }

  /** See {@link DiskInvariants.allInStep}. */
  get allInStep(): boolean {
    return this.#disks.allInStep;
  }

  /** Notes that the server's snapshot may contain its uncommitted transactions. */
  mayHaveInSnapshot(sid: Sid): void {
    const watched = this.#watched.get(sid);
    if (watched !== undefined) watched.inSnapshot = this.#uncommittedOf(watched);
  }

  history(sid: Sid): DiskHistory {
    const watched = this.#watched.get(sid);
    if (watched === undefined) throw new Error(`server ${sid} is not watched`);
    return watched.history;
  }

  /** Checks that everything committed is on the disks of a quorum at this moment. */
  checkCommittedDurable(): void {
    this.#disks.checkCommittedDurable();
  }

  #observe(record: ProbeRecord): void {
    const watched = this.#watched.get(record.sid);
    if (watched === undefined) return;
    const { event } = record;
    switch (event.topic) {
      case 'zab':
        if (event.type === 'epochProposed')
          this.#checkProposedEpoch(watched, event.epoch, event.supporters);
        else if (event.type === 'epochAcked') {
          this.#epochAccepted(watched, event.epoch, event.supporters);
        } else if (event.type === 'established') {
          this.#established(watched, event.epoch, event.supporters);
        } else if (event.type === 'syncChosen') {
          this.#syncChosen(watched, event.learner, event.leaderZxid);
          if (event.sync === 'SNAP')
            this.#recordOfferedSnapshot(watched, event.learner, event.leaderZxid);
        } else if (event.type === 'synchronizing' && event.sync !== 'DIFF') {
          // The leader truncates or replaces this server's history.
          watched.acknowledged = null;
        }
        return;
      case 'txn':
        if (event.type === 'proposed') this.#proposed(watched, event.zxid);
        else if (event.type === 'committed') this.#commit(watched, event.zxid, event.supporters);
        else if (event.type === 'applied') this.#applied(watched, event.zxid);
        return;
      case 'packet':
        if (event.type === 'sent' && event.packetType === PacketType.ACK) {
          this.#acknowledged(watched, event.zxid);
        }
        return;
      case 'storage':
        if (event.type === 'loaded') {
          watched.lastApplied = event.zxid;
          dropFromSnapshot(watched, event.zxid);
          // The server may have crashed after saving the leader's snapshot but before reporting it.
          if (watched.history.snapshotZxid === watched.offeredUpTo) {
            watched.inSnapshot = watched.offered;
          }
        } else if (event.type === 'truncated') {
          watched.lastApplied = lastZxidAfterTruncation(event.zxid, watched);
          dropFromSnapshot(watched, event.zxid);
        } else if (event.type === 'snapshotInstalled') {
          watched.lastApplied = event.zxid;
          watched.inSnapshot = watched.offered;
        } else if (event.type === 'purged') this.#disks.purged(watched, event.removed);
        else if (event.type === 'digestMismatch') this.#reportDigestMismatch(watched, event.zxid);
        return;
      case 'request':
        if (event.type !== 'replied') return;
        // Closing a local session is not a write.
        if (event.op === OpCode.closeSession && this.#readOnly.has(record.sid)) return;
        this.#replied(watched, event.op, event.zxid, event.errorCode);
        return;
      case 'connection':
        if (event.type === 'closed') this.#checkNoProtocolError(watched, event);
        return;
      case 'election':
        if (event.type === 'roundStarted') this.#checkVote(watched, event.vote.zxid);
        return;
      case 'peer':
        if (event.type === 'serving' && event.readOnly === true) this.#readOnly.add(record.sid);
        else if (event.type === 'serving') this.#readOnly.delete(record.sid);
        else if (event.type === 'membership') {
          this.#configs.reported(watched.machine, event.active, event.next);
        }
        return;
      case 'session':
      case 'room':
        return;
    }
  }

  /**
   * ProcessConsistency: a server that starts an election has exactly its disk's contents in memory, and votes with
   * that zxid.
   */
  #checkVote({ machine, history, lastApplied }: WatchedServer, voted: Zxid): void {
    // An observer needs no log, and its vote does not count.
    if (!this.#configs.isVoter(machine)) return;
    const onDisk = history.lastZxid;
    // An empty disk that may have lost data votes with a special zxid.
    const isSuspect = onDisk === 0n && lastApplied === SUSPECT_ZXID;
    this.#checks.that(
      lastApplied === onDisk || isSuspect,
      () =>
        `${machine.sid} looks for a leader with ${zxidToString(lastApplied ?? zxid(0n))} in memory and ${zxidToString(onDisk)} on disk`,
    );
    this.#checks.that(
      voted === lastApplied,
      () =>
        `${machine.sid} votes with ${zxidToString(voted)} and has ${zxidToString(lastApplied ?? zxid(0n))}`,
    );
  }

  /** Leadership1: a new epoch is derived from the epochs of a quorum, so it exceeds every epoch accepted before. */
  #checkProposedEpoch({ machine }: WatchedServer, epoch: Epoch, supporters: readonly Sid[]): void {
    this.#checks.that(
      isQuorumOfAll(this.#configs.neededToLead(machine), supporters),
      () =>
        `${machine.sid} derives epoch ${epoch} from [${supporters.join(', ')}], which is not a quorum`,
    );
  }

  /**
   * Leadership1: a quorum accepts each epoch from at most one prospective leader, and has the epoch on disk by then.
   */
  #epochAccepted({ machine }: WatchedServer, epoch: Epoch, supporters: readonly Sid[]): void {
    const holders = supporters.filter((sid) => {
      const server = this.#watched.get(sid);
      if (server === undefined) return false;
      return server.lostEpoch >= epoch || (server.history.acceptedEpoch ?? -1n) >= epoch;
    });
    this.#checks.that(
      isQuorumOfAll(this.#configs.neededToLead(machine), holders),
      () =>
        `epoch ${epoch} of ${machine.sid} is accepted by [${supporters.join(', ')}], ` +
        `but only [${holders.join(', ')}] have it on disk, which is not a quorum`,
    );
    const other = this.#accepted.get(epoch);
    this.#checks.that(
      other === undefined,
      () => `epoch ${epoch} is accepted for ${machine.sid} after ${other}`,
    );
    this.#accepted.set(epoch, machine.sid);
  }

  /**
   * Leadership2: each epoch has at most one established leader. LeaderLogCompleteness: that leader has every committed
   * transaction on its disk.
   */
  #established(leader: WatchedServer, epoch: Epoch, supporters: readonly Sid[]): void {
    const other = this.#leaders.get(epoch);
    this.#checks.that(
      other === undefined,
      () => `epoch ${epoch} is established by ${leader.machine.sid} after ${other}`,
    );
    this.#leaders.set(epoch, leader.machine.sid);
    for (const committed of this.#history.committed) {
      // The last ACK may arrive after a later epoch has started. This leader can commit nothing more and will step
      // down.
      if (epochOf(committed) > epoch) break;
      this.#checks.that(
        leader.history.holds(committed),
        () =>
          `${leader.machine.sid} leads epoch ${epoch} without the committed ${zxidToString(committed)}`,
      );
    }
    this.#checks.that(
      isQuorumOfAll(this.#configs.neededToLead(leader.machine), supporters),
      () =>
        `${leader.machine.sid} leads epoch ${epoch} with [${supporters.join(', ')}], which is not a quorum`,
    );
    // Establishing a leader commits its whole history.
    for (const entry of this.#uncommittedOf(leader)) this.#history.commit(entry);
    this.#configs.nextCommitted(leader.machine, makeZxid(epoch, 0n));
  }

  /** The uncommitted transactions on the server's disk, in order. */
  #uncommittedOf({ history, inSnapshot }: WatchedServer): readonly Zxid[] {
    const snapshotZxid = history.snapshotZxid ?? zxid(-1n);
    const logged = [...history.entries.keys()].filter((entry) => entry > snapshotZxid);
    const contained = inSnapshot.filter((entry) => entry <= snapshotZxid);
    return [...new Set([...contained, ...logged])]
      .filter((entry) => !this.#history.isCommitted(entry))
      .sort(ascending);
  }

  /**
   * Records which uncommitted transactions a leader's snapshot contains, since the snapshot itself does not list them.
   */
  #recordOfferedSnapshot(leader: WatchedServer, learner: Sid, upTo: Zxid): void {
    const watched = this.#watched.get(learner);
    if (watched === undefined) return;
    // Later transactions are sent separately, if at all.
    watched.offered = this.#uncommittedOf(leader).filter((entry) => entry <= upTo);
    watched.offeredUpTo = upTo;
  }

  /** CommittedLogDurability: a transaction is committed only when it is on the disks of a quorum. */
  #commit(leader: WatchedServer, committed: Zxid, supporters: readonly Sid[]): void {
    const holders = supporters.filter(
      (sid) =>
        this.history(sid).holds(committed) || committed <= (this.#watched.get(sid)?.lostUpTo ?? 0n),
    );
    this.#checks.that(
      isQuorumOfAll(this.#configs.neededToCommit(leader.machine, committed), holders),
      () =>
        `${leader.machine.sid} commits ${zxidToString(committed)} with [${supporters.join(', ')}], ` +
        `but only [${holders.join(', ')}] have it on disk, which is not a quorum`,
    );
    this.#history.commit(committed);
    this.#configs.transactionCommitted(leader.machine, committed);
  }

  /**
   * Integrity and LocalPrimaryOrder: only an epoch's established leader proposes in it, with consecutive zxids.
   * PrimaryIntegrity: before its first proposal it has applied everything committed in earlier epochs.
   */
  #proposed(leader: WatchedServer, proposed: Zxid): void {
    const { sid } = leader.machine;
    const epoch = epochOf(proposed);
    this.#checks.that(
      this.#leaders.get(epoch) === sid,
      () => `${sid} proposes ${zxidToString(proposed)} in the epoch of ${this.#leaders.get(epoch)}`,
    );
    const isFirst = this.#history.propose(
      proposed,
      () => `${sid} proposes ${zxidToString(proposed)}`,
    );
    if (!isFirst) return;
    const earlier = this.#history.committed.findLast((one) => epochOf(one) < epoch);
    this.#checks.that(
      earlier === undefined || (leader.lastApplied !== null && leader.lastApplied >= earlier),
      () =>
        `${sid} proposes in epoch ${epoch} without having applied the committed ${zxidToString(earlier ?? zxid(0n))}`,
    );
  }

  /** No protocol errors: no member of the ensemble sends a message that is invalid in the receiver's state. */
  #checkNoProtocolError(server: WatchedServer, { by, peer, reason }: ClosedEvent): void {
    this.#checks.that(
      by !== 'fault' || peer === undefined || !this.#watched.has(peer),
      () => `${server.machine.sid} received an invalid message from ${peer}: ${reason}`,
    );
  }

  #syncChosen(leader: WatchedServer, learner: Sid, leaderZxid: Zxid): void {
    const watched = this.#watched.get(learner);
    if (watched === undefined) return;
    watched.syncTarget = { zxid: leaderZxid, epoch: leader.history.acceptedEpoch };
  }

  #acknowledged(server: WatchedServer, acknowledged: Zxid): void {
    const { sid } = server.machine;
    // Epochs: an ACK of NEWLEADER means that the epoch is on disk.
    if (counterOf(acknowledged) === 0n) {
      if (!this.#configs.isVoter(server.machine)) return;
      this.#checks.that(
        server.history.currentEpoch === epochOf(acknowledged),
        () =>
          `${sid} acknowledges epoch ${epochOf(acknowledged)} with currentEpoch ${server.history.currentEpoch} on disk`,
      );
      return;
    }
    // CommittedLogDurability: an ACK means that the transaction is on disk.
    this.#checks.that(
      server.history.holds(acknowledged),
      () => `${sid} acknowledges ${zxidToString(acknowledged)}, which is not on its disk`,
    );
    server.acknowledged = acknowledged;
  }

  /** Checks a transaction that a server has applied. The specifications call this "delivering" it. */
  #applied(server: WatchedServer, applied: Zxid): void {
    const last = server.lastApplied;
    // Integrity: everything applied was proposed.
    this.#checks.that(
      this.#history.wasProposed(applied),
      () => `${server.machine.sid} applies ${zxidToString(applied)}, which no leader has proposed`,
    );
    // Agreement and CommitCompactness: no committed transaction is skipped.
    const skipped = last === null ? undefined : this.#history.firstCommittedAfter(last);
    this.#checks.that(
      skipped === undefined || skipped >= applied,
      () =>
        `${server.machine.sid} applies ${zxidToString(applied)} and has skipped ${zxidToString(skipped ?? zxid(0n))}`,
    );
    // TotalOrder: transactions are applied in zxid order.
    this.#checks.that(
      last === null || last < applied,
      () =>
        `${server.machine.sid} applies ${zxidToString(applied)} after ${zxidToString(last ?? zxid(0n))}`,
    );
    server.lastApplied = applied;
  }

  /** PrefixConsistency in memory: every server that applies a transaction reaches the leader's tree digest. */
  #reportDigestMismatch(server: WatchedServer, at: Zxid): void {
    this.#checks.that(
      false,
      () => `${server.machine.sid} has a different tree from its leader after ${zxidToString(at)}`,
    );
  }

  /** Commit before reply: a successful write is committed before the client gets its reply. */
  #replied(server: WatchedServer, op: number, replied: Zxid, errorCode: number): void {
    if (errorCode !== 0 || !WRITES.has(op)) return;
    const last = this.#history.committed.at(-1);
    this.#checks.that(
      last !== undefined && replied <= last,
      () =>
        `${server.machine.sid} answers a write with ${zxidToString(replied)}, committed is ${zxidToString(last ?? zxid(0n))}`,
    );
  }
}

/** Requests that create a transaction if they succeed. */
const WRITES: ReadonlySet<number> = new Set([
  OpCode.create,
  OpCode.create2,
  OpCode.createContainer,
  OpCode.createTTL,
  OpCode.delete,
  OpCode.setData,
  OpCode.setACL,
  OpCode.reconfig,
  OpCode.multi,
  OpCode.closeSession,
]);

const ascending = (left: Zxid, right: Zxid): number => (left < right ? -1 : left > right ? 1 : 0);
