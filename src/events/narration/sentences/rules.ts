/** ZooKeeper's rules in plain words, each with its class and method, for further reading. Pure. */

import type { ProbeEvent } from '../../../core/ports/probe.ts';
import { votesForNobody } from '../../model/elections/ballotBox.ts';

export interface RuleDescription {
  readonly rule: string;
  readonly source: string;
}

/** Keys are `topic/type`. State events append `/cause`, and special cases append a suffix such as `/observer`. */
const RULES: Readonly<Record<string, RuleDescription>> = {
  'election/roundStarted': {
    rule: 'A server without a leader starts a new round and votes for itself, with its epoch and the last zxid in its log.',
    source: 'FastLeaderElection.lookForLeader',
  },
  'election/roundStarted/observer': {
    rule: 'An observer has no vote. It asks the voters and connects to the leader they name.',
    source: 'FastLeaderElection.getInitId',
  },
  'election/roundAdopted': {
    rule: 'A server that hears of a later round joins it and discards the votes it has collected.',
    source: 'FastLeaderElection.lookForLeader',
  },
  'election/voteChanged': {
    rule: 'The server with the newest log should lead. Votes are compared by epoch, then by zxid, then by server id, and the higher value wins.',
    source: 'FastLeaderElection.totalOrderPredicate',
  },
  'election/voteChanged/round': {
    rule: 'On joining a new round, a server votes for itself again, unless the vote it just received is better.',
    source: 'FastLeaderElection.lookForLeader',
  },
  'election/voteChanged/observer': {
    rule: 'An observer has no vote. It only keeps track of the best vote it has heard.',
    source: 'FastLeaderElection.totalOrderPredicate',
  },
  'election/quorumOfVotes': {
    rule: 'When a quorum agrees, a better vote may still be in flight. The server waits until no vote has arrived for 200 ms (finalizeWait).',
    source: 'FastLeaderElection.finalizeWait',
  },
  'election/quorumOfVotes/early': {
    rule: 'Tabkeeper skips the wait once every reachable voter agrees. ZooKeeper always waits until no vote has arrived for 200 ms (finalizeWait).',
    source: 'FastLeaderElection.finalizeWait',
  },
  'election/decided': {
    rule: 'A server leaves the election when a quorum agrees and no better vote arrives, or when a quorum reports an existing leader.',
    source: 'FastLeaderElection.lookForLeader',
  },
  'election/timedOut': {
    rule: 'A server that receives no votes retries. The delay doubles each time, up to a limit.',
    source: 'FastLeaderElection.lookForLeader',
  },
  'peer/state/elected': {
    rule: 'The candidate with a quorum of votes leads. The other voters follow it, and observers observe it.',
    source: 'FastLeaderElection.setPeerState',
  },
  'peer/state/joined': {
    rule: 'A late server joins the existing leader once a quorum names it and the leader confirms that it leads.',
    source: 'FastLeaderElection.checkLeader',
  },
  'peer/state/leaderLost': {
    rule: 'A server that loses its connection to the leader starts an election.',
    source: 'QuorumPeer.run',
  },
  'peer/state/olderEpoch': {
    rule: 'A server never follows a leader whose epoch is older than one it has accepted.',
    source: 'Learner.registerWithLeader',
  },
  'peer/state/steppedDown': {
    rule: 'A leader cannot commit without a quorum. It steps down if too few followers have answered within syncLimit ticks.',
    source: 'Leader.lead',
  },
  'peer/state/epochNotAgreed': {
    rule: 'The winner of an election needs a quorum to accept its epoch and then to sync with it. Each step must finish within initLimit ticks.',
    source: 'Leader.lead',
  },
  'peer/state/started': {
    rule: 'Every server starts in the LOOKING state, whatever its role was before.',
    source: 'QuorumPeer.startLeaderElection',
  },
  'peer/state/counterExhausted': {
    rule: 'The counter in a zxid has 32 bits. When it runs out, the leader forces an election, which starts a new epoch.',
    source: 'Leader.propose',
  },
  'peer/state/reconfigured': {
    rule: 'A server whose role or leader changes with a configuration restarts that role. The old leader names the new one, and only a server that learns of the change in another way looks for a leader.',
    source: 'QuorumPeer.processReconfig',
  },
  'peer/membership': {
    rule: 'A new configuration takes effect once a quorum of the old voters and a quorum of the new voters have accepted it.',
    source: 'QuorumPeer.processReconfig',
  },
  'peer/stopped': {
    rule: 'A server stops on request or after an unrecoverable error. The others continue if they still form a quorum.',
    source: 'QuorumPeer.shutdown',
  },
  'peer/serving': {
    rule: 'Only a leader with a quorum, and the servers in sync with it, serve clients.',
    source: 'NIOServerCnxn.readConnectRequest',
  },
  'peer/serving/readOnly': {
    rule: 'In read-only mode, a server that finds no leader answers reads from clients that accept stale data, and refuses writes. It disconnects them when the election ends.',
    source: 'ReadOnlyZooKeeperServer',
  },
  'zab/learnerRegistered': {
    rule: 'A follower or observer first sends its id and the last epoch it accepted (FOLLOWERINFO, OBSERVERINFO).',
    source: 'LearnerHandler.run',
  },
  'zab/epochProposed': {
    rule: 'The new epoch is one higher than the highest that any server in the quorum has accepted.',
    source: 'Leader.getEpochToPropose',
  },
  'zab/epochAccepted': {
    rule: 'A server writes acceptedEpoch to disk before it acknowledges the epoch, so it rejects older leaders even after a restart.',
    source: 'Learner.registerWithLeader',
  },
  'zab/epochAcked': {
    rule: 'The leader continues only if a quorum accepts its epoch and none of those servers has a newer log.',
    source: 'Leader.waitForEpochAck',
  },
  'zab/syncChosen': {
    rule: 'The leader sends only the missing transactions if it still has them (DIFF), and tells the server to drop those that the leader lacks (TRUNC). It sends a snapshot (SNAP) if its log does not reach back far enough, the missing part is too large (snapshotSizeFactor), or the logs diverge across an epoch.',
    source: 'LearnerHandler.syncFollower',
  },
  'zab/synchronizing': {
    rule: 'A follower or observer syncs with the leader before it serves clients.',
    source: 'Learner.syncWithLeader',
  },
  'zab/newLeaderAcked': {
    rule: 'A server acknowledges NEWLEADER once the leader’s history is on its disk. The leader counts itself too.',
    source: 'Leader.waitForNewLeaderAck',
  },
  'zab/established': {
    rule: 'A new leader takes over once a quorum has its history on disk. That commits everything in its log.',
    source: 'Leader.waitForNewLeaderAck',
  },
  'zab/upToDate': {
    rule: 'UPTODATE tells a follower or observer that it may serve clients.',
    source: 'Learner.syncWithLeader',
  },
  'zab/learnerDropped': {
    rule: 'The leader drops a server that times out, violates the protocol or loses its connection. That server must reconnect and sync again.',
    source: 'LearnerHandler.run',
  },
  'txn/committed': {
    rule: 'The leader commits a transaction once a quorum has acknowledged it and all earlier transactions are committed.',
    source: 'Leader.tryToCommit',
  },
  'session/expired': {
    rule: 'The leader expires a session whose client has sent nothing for the session timeout. It checks once per tick.',
    source: 'SessionTrackerImpl.run',
  },
  'session/closed': {
    rule: 'The transaction that closes a session also deletes its ephemeral znodes.',
    source: 'DataTree.killSession',
  },
  'storage/failed': {
    rule: 'A server stops when its disk fails. It never acknowledges a transaction that it could not write.',
    source: 'SyncRequestProcessor.run',
  },
  'storage/digestMismatch': {
    rule: 'After each transaction, a server compares the digest (a checksum) of its data tree with the leader’s.',
    source: 'DataTree.compareDigest',
  },
  'storage/truncated': {
    rule: 'Transactions that the leader lacks are removed before anything is appended. They were never committed, unless a server has lost its data or was restored from a backup.',
    source: 'FileTxnLog.truncate',
  },
  'storage/loaded': {
    rule: 'A server loads its newest valid snapshot, then replays the transactions logged after it.',
    source: 'FileTxnSnapLog.restore',
  },
};

const ROOM: RuleDescription = {
  rule: 'This is not part of ZooKeeper. Tabs detect each other through their peer links and Web Locks.',
  source: 'none',
};

/** Returns the rule behind an event. If there is none, the rule text is empty and `source` is passed through. */
export function describeRule(event: ProbeEvent, source: string): RuleDescription {
  if (isUserAction(event)) return { rule: '', source };
  if (event.topic === 'room') return ROOM;
  return RULES[keyOf(event)] ?? { rule: '', source };
}

const isUserAction = (event: ProbeEvent): boolean =>
  event.type === 'deed' ||
  event.type === 'note' ||
  (event.type === 'presence' && event.byHand !== undefined);

function keyOf(event: ProbeEvent): string {
  const key = `${event.topic}/${event.type}`;
  switch (event.type) {
    case 'state':
      return `${key}/${event.cause.kind}`;
    case 'serving':
      return event.readOnly === undefined ? key : `${key}/readOnly`;
    case 'roundStarted':
      return votesForNobody(event.vote) ? `${key}/observer` : key;
    case 'voteChanged':
      if (votesForNobody(event.oldVote)) return `${key}/observer`;
      return event.decidedBy === 'round' ? `${key}/round` : key;
    case 'quorumOfVotes':
      return event.finalizeWaitMs === 0 ? `${key}/early` : key;
    default:
      return key;
  }
}
