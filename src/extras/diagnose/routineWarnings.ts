/**
 * Warnings and errors that are harmless on their own. Each pattern is matched against a message and its stack trace.
 * Pure.
 */

/** Matches the exceptions thrown when either end closes a socket, with or without TLS. */
const CLOSED = String.raw`[^]{0,400}(?:Connection reset|Broken pipe|Socket closed|Connection or (?:in|out)bound has (?:been )?closed|ClosedChannelException|CancelledKeyException|forcibly closed)`;

const ROUTINE: readonly RegExp[] = [
  // Logged at every start with some common configurations.
  /^maxCnxns is not configured/,
  /^Either no config or no quorum defined in config/,
  /^Invalid configuration, only one server specified/,
  /^No server failure will be tolerated/,
  /^Non-optimi?al configuration/,
  /^Peer type from servers list/,
  / is relative\. Prepend \.\/ to indicate/,
  /^Invalid autopurge\.snapRetainCount/,
  /^Unable to register log4j JMX control/,
  /^Using DIGEST-MD5 for quorum authorization/,
  /^zookeeper\.ssl\.\S+ not specified/,
  /^skipACL is set, reconfig operation will skip ACL checks/,
  /^Got EOF exception while reading the digest/,
  /^The configuration numWorkerThreads and maxQueueSize are deprecated and ignored/,
  // Similar warnings from `tabkeeper server`, which follow the name of its zoo.cfg.
  /: the ensemble cannot tolerate a failure; /,
  /: \d+ participants tolerate no more failures than /,
  /: only one server\.N line: /,
  /: peerType=\w+, but the server\.N line says /,
  // These lines only say that other messages were repeated. The repeated messages are evaluated
  // themselves, and may be harmless, such as frequent snapshots.
  /^Suppressing repeated messages for a minute/,
  /^Refused \d+ more connections for similar reasons$/,
  // Only in the logs of Tabkeeper before 4.0.
  /: admin\.serverPort opens the AdminServer, /,
  /^Purged the old history in .*, because it is seven days old$/,
  // Tabkeeper's notes on what went as planned.
  /^Session 0x\w+ ended with \d+ ephemeral znodes, whose paths do not fit/,
  /^A client tried the leader, which has leaderServes=no/,
  /^Joined as an observer because the room has all its voters/,
  /^All faults of server \d+ are over/,
  // The AdminServer's Jetty, which is optional. Debian's package lacks a part of it.
  /^Unable to load jetty, not starting JettyAdminServer/,
  /^\S+ contextPath ends with |^Empty contextPath|^\S+ has uncovered http methods/,

  // Normal steps of joining a leader. Any other gap in the zxids is not routine.
  /^Got zxid (?:0x[0-9a-f]+ expected 0x1\b|0x[0-9a-f]+00000001 expected)/,
  /^Unexpected exception, tries=\d/,
  /^Cannot send TRUNC to peer sid/,
  /^Unhandled scenario for peer sid|^Unhandled proposal scenario/,

  // A server replaces its election connections when the members change.
  /^Clobbering already-set QuorumCnxManager/,
  /^Exception while submitting quorum connection request\s+\S+RejectedExecutionException[^]{0,400}\[(?:Terminated|Shutting down)/,

  // These accompany a lost connection between servers, which has an entry of its own.
  /^\*+ GOODBYE /,
  /^PeerState set to LOOKING/,
  /^Send worker leaving thread/,
  /^Interrupting SendWorker/,
  /^Interrupted while waiting for message on queue/,
  /^Ignoring unexpected exception\s+java\.lang\.InterruptedException/,
  new RegExp(
    `^(?:Exception when using channel|Failed to send last message|Exception while shutting down acceptor|Exception while sending packets in LearnerHandler|Unexpected exception at LearnerHandler|Closing connection to leader, exception during packet send)${CLOSED}`,
  ),

  // This follows a failed SASL handshake, which has an entry of its own.
  /^Exception handling connection, addr: \S+, closing server connection$/,

  // Clients that disconnect without closing their session, and old clients.
  new RegExp(`^(?:Close of session|Exception causing close of session|Exception caught)${CLOSED}`),
  /^CancelledKeyException causing close of session/,
  /^Connection request from old client/,
];

export const isRoutineWarning = (text: string): boolean =>
  ROUTINE.some((pattern) => pattern.test(text));
