/**
 * Small protocol bugs that the simulator must detect. A surviving mutant shows a gap in its checks.
 * Bugs that Apache ZooKeeper has had list their issue numbers.
 */

import { CLIENT_MUTANTS } from './clientMutants.ts';
import { GUARDED_MUTANTS } from './guardedMutants.ts';
import type { Edit, Mutant } from './mutant.ts';
import { RECONFIG_MUTANTS } from './reconfigMutants.ts';
import { RULE_MUTANTS } from './ruleMutants.ts';

/** Removes a second safeguard: `QuorumMaj` also ignores observers. */
const COUNT_OBSERVERS: Edit = {
  file: 'core/config/quorumMaj.ts',
  from: 'if (counted.has(sid)) count++;',
  to: 'if (this.allMembers.has(sid)) count++;',
};

export const MUTANTS: readonly Mutant[] = [
  {
    name: 'half of the groups are a quorum',
    file: 'core/config/quorumHierarchical.ts',
    from: 'return won.length * 2 > this.#votingGroups.length;',
    to: 'return won.length * 2 >= this.#votingGroups.length;',
  },
  {
    name: 'observers count toward the FOLLOWERINFO quorum',
    file: 'core/quorum/leader/establishment.ts',
    from: 'if (this.#isVoter(sid)) phase.connecting.add(sid);',
    to: 'phase.connecting.add(sid);',
    also: [COUNT_OBSERVERS],
    issues: ['ZOOKEEPER-2959'],
  },
  {
    name: 'observers count toward the ACKEPOCH quorum',
    file: 'core/quorum/leader/establishment.ts',
    from: 'if (counts && this.#isVoter(sid)) phase.electing.add(sid);',
    to: 'if (counts) phase.electing.add(sid);',
    also: [COUNT_OBSERVERS],
    issues: ['ZOOKEEPER-2959'],
  },
  {
    name: 'observers count toward the NEWLEADER quorum',
    file: 'core/election/syncedLearnerTracker.ts',
    from: 'if (counts) this.#acks.add(sid);\n    return counts;',
    to: 'this.#acks.add(sid);\n    return true;',
    also: [COUNT_OBSERVERS],
    issues: ['ZOOKEEPER-2959'],
  },
  {
    name: 'NEWLEADER is acknowledged before its history is flushed',
    file: 'core/quorum/sync/synchronization.ts',
    from: 'db.flush(writeEpoch);',
    to: 'writeEpoch({ ok: true, value: undefined });',
    issues: ['ZOOKEEPER-4646', 'ZOOKEEPER-3911'],
  },
  {
    name: 'currentEpoch is written before the history is flushed',
    file: 'core/quorum/sync/synchronization.ts',
    from: 'db.flush(writeEpoch);',
    to: 'epochs.setCurrentEpoch(newEpoch, this.#scope.diskCallback(() => db.flush(this.#scope.diskCallback(acknowledge))));',
    issues: ['ZOOKEEPER-4643'],
  },
  {
    name: 'a follower does not write currentEpoch',
    file: 'core/quorum/sync/synchronization.ts',
    from: 'epochs.setCurrentEpoch(newEpoch, this.#scope.diskCallback(acknowledge));',
    to: 'acknowledge();',
  },
  {
    name: 'acceptedEpoch is not written',
    file: 'core/storage/epochFiles.ts',
    from: 'this.#write(ACCEPTED_EPOCH_FILE, value, (result) => {',
    to: '((_file, _value, next) => next({ ok: true }))(ACCEPTED_EPOCH_FILE, value, (result) => {',
  },
  {
    name: 'a new leader reuses an accepted epoch',
    file: 'core/quorum/leader/establishment.ts',
    from: 'phase.epoch = asEpoch(acceptedEpoch + 1n);',
    to: 'phase.epoch = asEpoch(acceptedEpoch === 0n ? 1n : acceptedEpoch);',
  },
  {
    name: 'a repeated ACKEPOCH counts toward the quorum',
    file: 'core/quorum/leader/establishment.ts',
    from: 'const counts = summary.currentEpoch !== NO_ACK && ',
    to: 'const counts = ',
  },
  {
    name: 'a leader accepts a follower with a more recent history',
    file: 'core/quorum/leader/establishment.ts',
    from: 'if (summary.currentEpoch !== NO_ACK && isMoreRecentThan(summary, this.#summary)) {',
    to: 'if (summary.currentEpoch < NO_ACK) {',
  },
  {
    name: 'a follower accepts an older epoch',
    file: 'core/quorum/learner/learner.ts',
    from: 'if (newEpoch < acceptedEpoch &&',
    to: 'if (newEpoch < -1n &&',
  },
  {
    name: 'a DIFF omits its first transaction',
    file: 'core/quorum/sync/syncPlanner.ts',
    from: 'if (proposals.length === 0 && zxid <= peerLastZxid) {',
    to: 'if (proposals.length === 0 && zxid <= peerLastZxid + 1n) {',
  },
  {
    name: 'a learner that is ahead gets a DIFF instead of a TRUNC',
    file: 'core/quorum/sync/syncPlanner.ts',
    from: "      sync: 'TRUNC',\n",
    to: "      sync: 'DIFF',\n",
    issues: ['ZOOKEEPER-1154'],
  },
  {
    name: 'a follower ignores TRUNC',
    file: 'core/quorum/sync/synchronization.ts',
    from: 'this.#truncate(packet.zxid);',
    to: 'this.#receiveHistory();',
  },
  {
    name: 'TRUNC does not delete newer snapshots',
    file: 'core/storage/truncation.ts',
    from: '.filter((file) => file.zxid > zxid)',
    to: '.filter((file) => file.zxid > zxid && file.zxid < 0n)',
    issues: ['ZOOKEEPER-1549', 'ZOOKEEPER-4837'],
  },
  {
    name: 'SNAP does not delete the logs it replaces',
    file: 'core/storage/snapshotInstallation.ts',
    from: 'const files = [...snapshots, ...logs]',
    to: 'const files = [...snapshots]',
  },
  {
    name: 'a SNAP interrupted by a crash is not completed',
    file: 'core/storage/snapshotInstallation.ts',
    from: 'if (!directory.hasInstallingFile) return',
    to: 'if (directory.logs.length >= 0) return',
  },
  {
    name: 'SNAP is installed in memory only',
    file: 'core/storage/snapshotInstallation.ts',
    from: '(next) => disk.replace(file, chunks, next),',
    to: '(next) => disk.remove(file, next),',
    issues: ['ZOOKEEPER-2872'],
  },
  {
    name: 'SNAP is installed in memory only, and the database is not reloaded',
    file: 'core/storage/snapshotInstallation.ts',
    from: '(next) => disk.replace(file, chunks, next),',
    to: '(next) => disk.remove(file, next),',
    also: [
      {
        file: 'core/quorum/durableMemory.ts',
        from: 'if (!this.#isStale && this.#isDurable()) settled();',
        to: 'if (this.#db.initialized) settled();',
      },
    ],
    issues: ['ZOOKEEPER-3642'],
  },
  {
    name: 'DIFF transactions are applied but not logged',
    file: 'core/quorum/sync/learnerSync.ts',
    from: 'if (this.#logs) this.#db.append(txnBytes, zxid);',
    to: 'if (this.#logs && txnBytes.length === 0) this.#db.append(txnBytes, zxid);',
    issues: ['ZOOKEEPER-3911'],
  },
  {
    name: 'DIFF transactions are missing from the committed log',
    file: 'core/quorum/sync/learnerSync.ts',
    from: 'this.#db.addCommittedProposal(zxid, txnBytes);',
    to: 'this.#db.addCommittedProposal(zxid, txnBytes.subarray(0, 0));',
    issues: ['ZOOKEEPER-4925'],
  },
  {
    name: 'a commit between NEWLEADER and UPTODATE is lost',
    file: 'core/quorum/leader/learnerHandler.ts',
    from: 'for (const commit of commits) this.#sendNow(commit);',
    to: 'for (const commit of commits.slice(1)) this.#sendNow(commit);',
    issues: ['ZOOKEEPER-3023', 'ZOOKEEPER-4394'],
  },
  {
    name: 'a follower ignores a commit that arrives before UPTODATE',
    file: 'core/quorum/sync/learnerSync.ts',
    from: 'if (this.#isBuffering) this.#committed.push(request);',
    to: 'if (this.#isBuffering) return;',
    // Our leader holds such commits back. Make it send them, as ZooKeeper's does.
    also: [
      {
        file: 'core/quorum/leader/learnerHandler.ts',
        from: 'if (this.#heldCommits !== null && packet.type === PacketType.COMMIT) {',
        to: 'if (packet.zxid < -1n) {',
      },
    ],
    issues: ['ZOOKEEPER-3023', 'ZOOKEEPER-4394'],
  },
  {
    name: 'a proposal is acknowledged before NEWLEADER',
    file: 'core/quorum/sync/synchronization.ts',
    from: '    else sync.packet(packet);\n  }\n\n  /**\n   * History first',
    to: '    else {\n      sync.packet(packet);\n      if (packet.type === PacketType.PROPOSAL) this.#stream.send(PacketType.ACK, packet.zxid, null);\n    }\n  }\n\n  /**\n   * History first',
    issues: ['ZOOKEEPER-4685'],
  },
  {
    name: 'proposals between NEWLEADER and UPTODATE are never logged',
    file: 'core/quorum/learner/follower.ts',
    from: 'for (const request of sync.proposed) this.#log(request);',
    to: 'for (const request of []) this.zk.logRequest(request);',
    issues: ['ZOOKEEPER-4785'],
  },
  {
    name: 'requests queued behind a flush are logged after the role has ended',
    file: 'core/server/syncRequestProcessor.ts',
    from: '    this.#append(request, request.header.zxid);\n',
    to: '    if (this.#flushing === null) this.#append(request, request.header.zxid);\n    else (this.late ??= []).push(request);\n',
    also: [
      {
        file: 'core/server/syncRequestProcessor.ts',
        from: '      this.#flushing = null;\n',
        to: `      this.#flushing = null;
      const late = this.late ?? [];
      this.late = [];
      // Simulates ZooKeeper's sync thread, which can lag by any amount.
      const lag = (left) => {
        if (left > 0) db.flush(() => lag(left - 1));
        else for (const request of late) this.#append(request, request.header.zxid);
      };
      if (late.length > 0) lag(this.#running ? 0 : 2_000);
`,
      },
    ],
    issues: ['ZOOKEEPER-4712'],
  },
  {
    name: 'a new follower is not sent the outstanding proposals',
    file: 'core/quorum/leader/leader.ts',
    from: 'for (const { zxid, txnBytes } of broadcast.outstanding) {',
    to: 'for (const { zxid, txnBytes } of []) {',
  },
  {
    name: 'an ACK from before a resync still counts',
    file: 'core/quorum/leader/leader.ts',
    from: 'broadcast.forgetAcks(handler.sid, lastQueuedZxid);',
    to: '',
  },
  {
    name: 'proposals are committed out of order',
    file: 'core/quorum/leader/broadcast.ts',
    from: '      this.#commit(next);\n',
    to: '      this.#commit(this.#outstanding.at(1) ?? next);\n',
  },
  {
    name: 'some commits are not sent to observers',
    file: 'core/quorum/leader/broadcast.ts',
    from: 'if (this.#target.hasObservers()) {',
    to: 'if (this.#target.hasObservers() && zxid % 5n > 0n) {',
  },
  {
    name: 'a leader continues when the zxid counter overflows',
    file: 'core/quorum/leader/leader.ts',
    from: 'if (counterOf(request.zxid) === LAST_COUNTER) {',
    to: 'if (counterOf(request.zxid) < 0n) {',
    issues: ['ZOOKEEPER-1277'],
  },
  {
    name: 'a leader that is shutting down still answers SYNC',
    file: 'core/quorum/leader/leader.ts',
    from: "  processSync(handler: LearnerHandler): void {\n    if (this.#phase.kind !== 'broadcast') return;\n",
    to: '  processSync(handler: LearnerHandler): void {\n',
  },
  {
    name: 'a leader keeps leading without a quorum',
    file: 'core/quorum/leader/leader.ts',
    from: 'if ((tracker.hasAllQuorums() && !isBlocked) || this.#oracleAllowsLeading()) return true;',
    to: 'if (synced.length > 0) return true;',
  },
  {
    name: 'vote comparison ignores the epoch',
    file: 'core/election/vote.ts',
    from: '  if (candidate.peerEpoch !== current.peerEpoch) {',
    to: '  if (candidate.peerEpoch !== candidate.peerEpoch) {',
    issues: ['ZOOKEEPER-335'],
  },
  {
    name: 'the shorter history wins the election',
    file: 'core/election/vote.ts',
    from: "return candidate.zxid > current.zxid ? 'zxid' : null;",
    to: "return candidate.zxid < current.zxid ? 'zxid' : null;",
  },
  {
    name: 'a server votes with a zxid that is not on its disk',
    file: 'core/quorum/quorumPeer.ts',
    from: 'return this.db.lastDurableZxid;',
    to: 'return this.db.lastDurableZxid < 0n ? this.db.lastDurableZxid : ((this.db.lastDurableZxid + 1n) as Zxid);',
    issues: ['ZOOKEEPER-3642'],
  },
  {
    name: 'a server votes after losing its disk',
    file: 'core/storage/databaseLoader.ts',
    from: 'const trusted = options.dbAutocreate || directory.hasInitializeFile;',
    to: 'const trusted = true;',
  },
  {
    name: 'a torn record is not truncated',
    file: 'core/storage/databaseLoader.ts',
    from: 'this.#cutTails(scan.torn, () =>',
    to: 'this.#cutTails([], () =>',
  },
  {
    name: 'a new log file is started before the old one is flushed',
    file: 'core/storage/txnLogWriter.ts',
    from: 'if (this.#unflushed) {',
    to: 'if (this.#unflushed && zxid < 0n) {',
  },
  {
    name: 'the database is not reloaded after a failed sync',
    file: 'core/quorum/durableMemory.ts',
    from: 'if (!this.#isStale && this.#isDurable()) settled();',
    to: 'if (this.#db.initialized) settled();',
  },
  {
    name: 'logged but unapplied transactions are missing when a new epoch starts',
    file: 'core/quorum/durableMemory.ts',
    from: 'if (zxid > this.#db.lastAppendedZxid || this.#isStale) return;',
    to: 'if (zxid >= 0n) return;',
    also: [
      {
        file: 'core/quorum/durableMemory.ts',
        from: 'if (!this.#isStale && this.#isDurable()) settled();',
        to: 'if (this.#db.initialized) settled();',
      },
    ],
    issues: ['ZOOKEEPER-2845'],
  },
  {
    name: 'TRUNC leaves the files on disk unchanged',
    file: 'core/storage/truncation.ts',
    from: 'inSequence(steps, next);',
    to: 'inSequence(steps.slice(0, 0), next);',
    issues: ['ZOOKEEPER-5094'],
  },
  {
    name: 'a server keeps running after a disk failure',
    file: 'core/quorum/quorumPeer.ts',
    from: "    this.#halt('disk', error.message);",
    to: '    void error;',
    issues: ['ZOOKEEPER-4882'],
  },
  {
    name: 'a purge removes a log that a snapshot needs',
    file: 'core/storage/purgeTxnLog.ts',
    from: 'const needed = logsFrom(logs, oldest.zxid);',
    to: 'const needed = logsFrom([], oldest.zxid);',
  },
  {
    name: 'a purge counts incomplete snapshots',
    file: 'core/storage/purgeTxnLog.ts',
    from: 'if (!ended.ok || !ended.value) return look(index + 1, found, foundCount);',
    to: '',
  },
  ...CLIENT_MUTANTS,
  ...RECONFIG_MUTANTS,
  ...GUARDED_MUTANTS,
  ...Object.values(RULE_MUTANTS),
];
