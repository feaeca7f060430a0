/**
 * The rows of the failure table in which one server refuses another. Most have Apache's wording (`QuorumCnxManager`,
 * `LearnerHandler`, `Leader`, `ObserverMaster`) and Tabkeeper's. Pure.
 */

import type { KnownFailure } from './knownFailure.ts';

const REPLICATING =
  /^Exception when (?:following|observing)|^Unexpected exception (?:in LearnerHandler|causing shutdown)/;
const MIXED_RECONFIG =
  'Give reconfigEnabled the same value on every server, and restart those that you change. Then compare the output of conf on all servers.';

export const REFUSALS = {
  // Handshakes.
  peerCertificate: {
    kind: 'failedTls',
    certainty: 'likely',
    patterns: [
      /^(?:Refused \S+ at the \w+ port|Cannot open (?:secure )?channel to|Failed connect to )/,
      /SSLHandshakeException: (?!Remote host)|the TLS handshake failed: (?:its certificate|host name verification|the extended key|it sent no cert|it rejected|it requires|no TLS version|no cipher)/,
    ],
    scannerCanCause: /^Refused .*: (?:it sent no cert|no TLS version|no cipher)/,
    title: '{servers} reported failed TLS handshakes with a peer.',
    cause:
      'A certificate is missing, expired, untrusted or issued for another host name, or the two ends share no TLS version or cipher suite.',
    remedy: 'The line has the reason. Compare the ssl.quorum.* settings and stores on all servers.',
  },
  // Apache ZooKeeper logs no reason when an incoming TLS handshake fails. It logs only that the
  // socket is closed.
  peerHandshake: {
    kind: 'failedTls',
    certainty: 'likely',
    patterns: [/^Exception reading or writing challenge\s+\S+SocketException: Socket is closed/],
    tolerated: 'whileJoining',
    scannerCanCause: true,
    needsCorroboration: true,
    title: '{servers} accepted election connections whose TLS handshake failed.',
    cause:
      'One end may not trust the other’s certificate. A scanner or health check that gives up causes the same error.',
    remedy:
      'Read the log of the server that connects. Compare the ssl.quorum.* settings and stores on all servers.',
  },
  peerPlaintext: {
    kind: 'failedTls',
    certainty: 'likely',
    patterns: [
      /^(?:Refused \S+ at the \w+ port|Cannot open channel to|Exception reading or writing challenge|Unexpected exception in LearnerHandler)/,
      /it sent plaintext to a TLS port|it does not use TLS|Blocked insecure connection attempt/,
    ],
    scannerCanCause: true,
    title: '{servers} refused a connection without TLS on the election or quorum port.',
    cause:
      'A peer lacks sslQuorum=true, unless the connection came from a scanner or health check.',
    remedy: 'Give sslQuorum the same value on every server, and allow only them on these ports.',
  },
  foreignElectionTraffic: {
    kind: 'wrongProtocol',
    certainty: 'likely',
    patterns: [
      /Got unrecognized protocol version|Unreasonable buffer length|Badly formed address|Invalid server id: -6553[56]/,
    ],
    scannerCanCause: true,
    title: '{servers} received an unreadable handshake on the election port.',
    cause:
      'It came from a scanner or health check, or from a peer with another ZooKeeper version or sslQuorum setting.',
    remedy:
      'Allow only ensemble members on that port. Compare the servers’ versions, sslQuorum and multiAddress.enabled.',
  },
  refusedPeer: {
    kind: 'wrongProtocol',
    certainty: 'possible',
    patterns: [/^Refused .{1,300} at the \w+ port: /],
    isFallback: true,
    scannerCanCause: true,
    title: '{servers} refused a connection on the election or quorum port.',
    cause:
      'It came from a scanner or health check, or from a server with other members, credentials or TLS settings, or with swapped ports in a server.N line.',
    remedy: 'The line has the address and the reason. Allow only ensemble members on these ports.',
  },
  quorumAuthentication: {
    kind: 'failedAuthentication',
    certainty: 'certain',
    patterns: [
      /failed to authenticate quorum learner|Authentication failed against server|Failed to authenticate using SASL|Learner not trying to authenticate/,
    ],
    title: '{servers} reported failed SASL authentication on a quorum or election port.',
    cause: 'The two ends have different credentials, or only one requires authentication.',
    remedy:
      'Compare the quorum.auth.* settings and the QuorumServer and QuorumLearner JAAS sections on all servers.',
  },

  // Configurations and histories.
  configurationLoop: {
    kind: 'wrongMembers',
    certainty: 'likely',
    title: '{servers} kept restarting the election for a configuration that it did not adopt.',
    cause:
      'Typically reconfigEnabled is false on this server and true on the others. ZooKeeper 3.8 then closes its election connections at each of their votes.',
    remedy: MIXED_RECONFIG,
  },
  laterConfiguration: {
    kind: 'wrongMembers',
    certainty: 'likely',
    patterns: [/has a later activated configuration|it has a later configuration than its leader/],
    tolerated: 'rarely',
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
    title: '{servers} refused a follower on the port for observers.',
    cause: 'The follower’s server.N line for its leader leads to an observerMasterPort.',
    remedy: 'Correct the quorum port in that line, and keep observerMasterPort apart from it.',
  },
  observerOutOfStep: {
    kind: 'failedSync',
    certainty: 'likely',
    patterns: [/^LearnerHandler is too far behind|its last transaction is not committed here/],
    tolerated: 'rarely',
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
    title: '{servers} dropped a learner that could not catch up with the writes.',
    cause: 'Too many new transactions piled up while the learner was receiving its history.',
    remedy: 'Check the learner’s disk and network, or let it join when there are fewer writes.',
  },
  oversizedPacket: {
    kind: 'largeNode',
    certainty: 'likely',
    patterns: [REPLICATING, /Unreasonable length/],
    scannerCanCause: true,
    title: '{servers} rejected a packet on the quorum port as larger than jute.maxbuffer.',
    cause:
      'The servers have different limits, or one transaction is huge, such as closing a session with very many ephemeral znodes. A port scanner causes the same error, and so does a peer with swapped ports in a server.N line.',
    remedy: 'Set the same -Djute.maxbuffer on every server, above the length in the error.',
  },
  unexpectedPacket: {
    kind: 'wrongProtocol',
    certainty: 'possible',
    patterns: [
      /is not (?:FOLLOWERINFO or OBSERVERINFO!|ACKEPOCH$)|^Next packet was supposed to be an ACK|^unexpected quorum packet|predates ZooKeeper 3\.4|^Unexpected exception in LearnerHandler[^]{0,100}\bit sent /m,
    ],
    scannerCanCause: true,
    title: '{servers} received a packet on the quorum port that does not fit the protocol.',
    cause:
      'It came from a scanner or health check, or from a server with a very old version or other SASL or TLS settings.',
    remedy:
      'Allow only ensemble members on that port. Compare the servers’ versions, quorum.auth.* and sslQuorum.',
  },
} as const satisfies Record<string, KnownFailure>;
