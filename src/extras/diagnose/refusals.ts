/**
 * The rows of the failure table in which a leader or an observer master refuses a learner. Each has Apache's wording
 * (`LearnerHandler`, `Leader`, `ObserverMaster`) and Tabkeeper's (`src/core/quorum/leader/learnerHandler.ts`). Pure.
 */

import type { KnownFailure } from './knownFailure.ts';

const MIXED_RECONFIG =
  'Give reconfigEnabled the same value on every server, and restart those that you change. Then compare the output of conf on all servers.';

export const REFUSALS = {
  laterConfiguration: {
    kind: 'wrongMembers',
    certainty: 'likely',
    patterns: [/has a later activated configuration|it has a later configuration than its leader/],
    tolerated: 'rarely',
    isRefusal: true,
    title: '{servers} refused a follower that has a later configuration.',
    cause:
      'Typically reconfigEnabled is true on the follower and false on the leader, which then never adopts the later version. If the leader needs that follower for a quorum, every election fails.',
    remedy: MIXED_RECONFIG,
  },
  outdatedConfiguration: {
    kind: 'wrongMembers',
    certainty: 'likely',
    patterns: [/its configuration is out of date; /],
    tolerated: 'rarely',
    isRefusal: true,
    title: '{servers} refused a follower that has an outdated configuration.',
    cause:
      'The follower has missed a reconfiguration. It learns of that in its next election, unless its reconfigEnabled is false.',
    remedy: MIXED_RECONFIG,
  },
  followerAhead: {
    kind: 'failedSync',
    certainty: 'likely',
    patterns: [/Follower is ahead of the leader|it has more history than its leader/],
    tolerated: 'rarely',
    isRefusal: true,
    title: '{servers} refused a follower that is ahead of its leader.',
    cause:
      'The follower has a later epoch or zxid. It missed the election, or the other servers lost their data or were restored from a backup.',
    remedy:
      'Back up every data directory first: this follower may hold the only copy of recent writes. Decide which data is right, and rebuild the other servers from it.',
  },
  voterAtObserverMaster: {
    kind: 'wrongMembers',
    certainty: 'likely',
    patterns: [
      /Non observer attempting to connect to ObserverMaster|it sent FOLLOWERINFO to a server that is not the leader/,
    ],
    isRefusal: true,
    title: '{servers} refused a follower on the port for observers.',
    cause: 'The follower’s server.N line for its leader leads to an observerMasterPort.',
    remedy: 'Correct the quorum port in that line, and keep observerMasterPort apart from it.',
  },
  observerOutOfStep: {
    kind: 'failedSync',
    certainty: 'likely',
    patterns: [/^LearnerHandler is too far behind|its last transaction is not committed here/],
    tolerated: 'rarely',
    isRefusal: true,
    title: '{servers} refused an observer that was too far behind or ahead.',
    cause:
      'A follower that serves observers can pass on only the recent transactions that it has itself.',
    remedy: 'Check the disks and the network of both servers. The observer tries again by itself.',
  },
  syncThrottled: {
    kind: 'failedSync',
    certainty: 'possible',
    patterns: [/^too many concurrent sync|too many learners are synchronizing/],
    tolerated: 'rarely',
    isRefusal: true,
    title: '{servers} refused a learner because too many were synchronizing at once.',
    cause: 'A leader limits how many DIFFs and snapshots it sends at a time. The learner retries.',
    remedy:
      'Start fewer servers at once, or raise leader.maxConcurrentSnapSyncs and leader.maxConcurrentDiffSyncs.',
  },
  syncBacklog: {
    kind: 'failedSync',
    certainty: 'likely',
    patterns: [/bytes are queued behind its DIFF or SNAP/],
    tolerated: 'rarely',
    isRefusal: true,
    title: '{servers} dropped a learner that could not catch up with the writes.',
    cause: 'Too many new transactions piled up while the learner was receiving its history.',
    remedy: 'Check the learner’s disk and network, or let it join when there are fewer writes.',
  },
  unexpectedPacket: {
    kind: 'wrongProtocol',
    certainty: 'possible',
    patterns: [
      /is not (?:FOLLOWERINFO or OBSERVERINFO!|ACKEPOCH$)|^Next packet was supposed to be an ACK|^unexpected quorum packet|predates ZooKeeper 3\.4|^Unexpected exception in LearnerHandler[^]{0,100}\bit sent /m,
    ],
    isRefusal: true,
    title: '{servers} received a packet on the quorum port that does not fit the protocol.',
    cause:
      'It came from a scanner or health check, or from a server with a very old version or other SASL or TLS settings.',
    remedy:
      'Allow only ensemble members on that port. Compare the servers’ versions, quorum.auth.* and sslQuorum.',
  },
} as const satisfies Record<string, KnownFailure>;
