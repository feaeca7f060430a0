/**
 * Translates the log of `tabkeeper server` (written by `src/cli/logMessages.ts`) into ZooKeeper's wording, so that one
 * set of patterns and causes serves both. Pure.
 */

import { isRoutineWarning } from './routineWarnings.ts';
import type { LayoutRecord } from './textLayout.ts';

export interface Translation {
  readonly message: string;
  readonly exception?: string;
  readonly thread?: string;
}

type Translate = (...groups: string[]) => Translation | string;

/** Maps Node's errors to the equivalent Java exceptions. */
const EXCEPTIONS: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED|connection refused/, 'java.net.ConnectException: Connection refused'],
  [/ENOTFOUND|EAI_AGAIN/, 'java.net.UnknownHostException'],
  [/EHOSTUNREACH|ENETUNREACH/, 'java.net.NoRouteToHostException: No route to host'],
  [/ETIMEDOUT|no answer within/, 'java.net.SocketTimeoutException: connect timed out'],
  [/nothing (?:arrived|received) for/, 'java.net.SocketTimeoutException: Read timed out'],
  [/ECONNRESET/, 'java.net.SocketException: Connection reset'],
  [/closed the connection/, 'java.io.EOFException'],
];

const TRANSLATIONS: readonly (readonly [RegExp, Translate])[] = [
  [/^Starting server (\d+)$/, (myid) => `Starting quorum peer, myid=${myid}`],
  [/^Starting a standalone server$/, () => 'Starting server'],
  [/^Serving clients$/, () => 'ZK Server started'],
  [
    /^Loaded .* in (\d+) ms; the last zxid is (0x\w+)/,
    (tookMs, zxid) => `Snapshot loaded in ${tookMs} ms, highest zxid is ${zxid}`,
  ],
  [
    /^Cannot start: the AdminServer cannot listen: (.*)/,
    (exception) => ({ message: 'Unable to start AdminServer, exiting abnormally', exception }),
  ],
  [
    /^Continuing, but the AdminServer cannot listen: (.*)/,
    (exception) => ({ message: 'Problem starting AdminServer', exception }),
  ],
  [
    /^Stopped after an error: the election port cannot be used: (.*)/,
    (exception) => ({ message: 'Exception while listening', exception }),
  ],
  [
    /^cannot listen at \S+ for elections, and will keep trying: (.*)/,
    (exception) => ({ message: 'Exception while listening', exception }),
  ],
  [
    /^Storage error \((?:corrupt|incomplete)\)(?: in \S+)?: (.*)/,
    (exception) => ({ message: 'Unable to load database on disk', exception }),
  ],
  [
    /^Invalid configuration: (.*)/,
    (exception) => ({ message: 'Invalid config, exiting abnormally', exception }),
  ],
  [
    /^(?:Cannot start|Stopped after an error): (.*)/,
    (exception) => ({ message: 'Unexpected exception, exiting abnormally', exception }),
  ],
  [
    / (\w+) leads to .*, since it is relative/,
    (key) => `${key} is relative. Prepend ./ to indicate that you're sure!`,
  ],
  [/^Looking for a leader$/, () => 'LOOKING'],
  [/^Elected leader by /, () => 'LEADING'],
  [
    /^Starting election round \d+ as server (\d+) with last zxid (0x\w+)$/,
    (myid, zxid) => `New election. My id = ${myid}, proposed zxid=${zxid}`,
  ],
  [
    /^Server (\d+) \((\w+), round (\d+)\) votes for server (\d+) \(epoch (\d+), zxid (0x[\da-f]+)\)$/,
    (peer, state, round, leader, epoch, zxid) =>
      `Notification: my state:LOOKING; n.sid:${peer}, n.state:${state}, n.leader:${leader}, n.round:${hex(round)}, n.peerEpoch:${hex(epoch)}, n.zxid:${zxid}`,
  ],
  [
    /^Ignoring the vote of server (\d+) for server (-?\d+), which is not a voter /,
    (peer, leader) => `Ignoring notification for non-cluster member sid ${leader} from sid ${peer}`,
  ],
  [/^Still no leader; asking again in (\d+) ms$/, (waitMs) => `Notification time out: ${waitMs}`],
  [
    /^(?:Cannot reach server \d+ at \S+|Refused \S+ at the \w+ port|Lost (?:the leader, )?server -?\d+(?:: server \d+ did not answer in \d+ \w+)?): (SASL authentication failed: .*)/,
    (exception) => ({ message: 'Failed to authenticate using SASL', exception }),
  ],
  [
    /^Cannot reach server (\d+) at (\S+): (.*)/,
    (peer, address, reason) => ({
      message: `Cannot open channel to ${peer} at election address ${address}`,
      exception: exceptionFor(reason),
    }),
  ],
  [
    /^(Server|Observer) (\d+) connected; /,
    (kind, learner) => ({
      message: `Follower sid: ${learner} : info${kind === 'Observer' ? ' : server:observer' : ''}`,
      thread: handlerOf(learner),
    }),
  ],
  [
    /^Sending (DIFF|TRUNC)\S* to server (\d+), from zxid \w+ to (0x\w+): /,
    (sync, learner, zxid) => `Sending ${sync} zxid=${zxid} for peer sid: ${learner}`,
  ],
  [
    /^Sending SNAP to server (\d+), from zxid (0x\w+) to (0x\w+): /,
    (learner, from, to) => ({
      message: `Sending snapshot last zxid of peer is ${from}, zxid of leader is ${to}`,
      thread: handlerOf(learner),
    }),
  ],
  [/^Receiving DIFF .* zxid (0x\w+)$/, (zxid) => `Getting a diff from the leader ${zxid}`],
  [
    /^Epoch (\d+) is established with servers? ([\d, ]+)$/,
    (epoch, supporters) =>
      `Have quorum of supporters, sids: [[${supporters}]]; starting up and setting last processed zxid: ${hex(epoch)}00000000`,
  ],
  [
    /^Caught up with server \d+ .*, but their trees differ$/,
    () => 'Digests are not matching after synchronization',
  ],
  [/^In sync with server \d+ /, () => 'Learner received UPTODATE message'],
  [
    /^Lost the leader, server \d+: server \d+ did not answer in \d+ (?:try|tries): (.*)/,
    (reason) => ({ message: 'Failed connect to the leader', exception: exceptionFor(reason) }),
  ],
  [
    /^Cannot follow server \d+: its epoch (\d+) is older than the accepted epoch (\d+)/,
    (epoch, accepted) => `Leaders epoch, ${epoch} is less than accepted epoch, ${accepted}`,
  ],
  [
    /^Lost the leader, server \d+: (.*)/,
    (reason) => ({
      message: 'Exception when following the leader',
      exception: exceptionFor(reason),
    }),
  ],
  [
    // A peer that is refused at its first packet has no id yet.
    /^Lost server -1: (it sent .*)/,
    (exception) => ({ message: 'Unexpected exception in LearnerHandler', exception }),
  ],
  [
    /^Lost server (\d+): (.*)/,
    (learner, reason) => ({
      message: 'Unexpected exception in LearnerHandler',
      exception: exceptionFor(reason),
      thread: handlerOf(learner),
    }),
  ],
  [
    // Up to 1.2.0, the list had no label.
    /^Stepping down: too few servers are in sync \((?:ids: )?([\d, ]*)\)/,
    (synced) =>
      `Shutdown called. For the reason Not sufficient followers synced, only synced with sids: [ [${synced}] ]`,
  ],
  [
    /^Stepping down: .*\(learners cannot connect: (.*)\)$/,
    (exception) => ({ message: "Couldn't bind to the quorum port", exception }),
  ],
  [
    /^Stepping down: .*\(waiting for .* took more than /,
    () => 'Shutdown called. For the reason Timeout while waiting for epoch from quorum',
  ],
  [
    /^Stepping down: .*\(synchronizing a quorum took more than /,
    () =>
      'Shutdown called. For the reason Timeout while waiting for NEWLEADER to be acked by quorum',
  ],
  [
    /^Stepping down: the zxid counter is exhausted/,
    () => 'Shutdown called. For the reason zxid lower 32 bits have rolled over',
  ],
  [/^Stepping down: (.*)/, (reason) => `Shutdown called. For the reason ${reason}`],
  [
    /^Session (0x\w+) expired after (\d+) ms /,
    (id, timeoutMs) => `Expiring session ${id}, timeout of ${timeoutMs}ms exceeded`,
  ],
  [
    /^Refused a client at (\S+): it has (\d+) connections/,
    (client, limit) => `Too many connections from /${client} - max is ${limit}`,
  ],
  [
    /^Refused a client at (\S+): it (?:sent a frame|speaks .{1,60} a length) of (\d+)/,
    (client, size) => ({
      message: 'Close of session 0x0',
      exception: `java.io.IOException: Len error. A message from /${client} with advertised length of ${size} is either a malformed message or too large to process`,
    }),
  ],
  [
    /^(?:Two|Refused .* two) servers have the same myid/,
    () => 'We got a connection request from a server with our own ID.',
  ],
  [
    /^Refused a client at \S+: this server is (?:read-only|not serving)/,
    () => 'Close of session 0x0: ZooKeeperServer not running',
  ],
  [
    /^Refused a client at \S+: this server is the leader, and leaderServes=no/,
    () => 'A client tried the leader, which has leaderServes=no',
  ],
  [
    /^Refused a client at \S+: it did not ask for a session/,
    () =>
      'Unable to read additional data from client, it probably closed the socket: session = 0x0',
  ],
  [
    /^Refused a client at (\S+): it has seen newer data/,
    (client) => `Refusing session request for client /${client} as it has seen zxid ahead of ours`,
  ],
  [
    /^Flushing the transaction log took (\d+) ms/,
    (tookMs) => `fsync-ing the write ahead log in SyncThread took ${tookMs}ms`,
  ],
  [
    /^A client cannot resume session (0x\w+)/,
    (id) => `Invalid session ${id} for client unknown, probably expired`,
  ],
  [
    /^refused a write to the quota znode (.*): /,
    (path) => `Rejecting malformed quota data write to ${path}`,
  ],
  [/^quota of (.*)/, (rest) => `Quota exceeded: ${rest}`],
  [
    /^Starting without a new snapshot, which could not be written: (.*)/,
    (reason) => `Storage error (full): ${reason}`,
  ],
];

/** Returns null for ZooKeeper's own records and for messages without a ZooKeeper equivalent. */
export function translateTabkeeperMessage(record: LayoutRecord): Translation | null {
  // Tabkeeper has no threads, and its loggers have no package.
  if (record.thread !== '' || record.logger === '' || record.logger.includes('.')) return null;
  for (const [pattern, translate] of TRANSLATIONS) {
    const match = pattern.exec(record.message);
    if (match === null) continue;
    const translation = translate(...match.slice(1));
    return typeof translation === 'string' ? { message: translation } : translation;
  }
  return translateByLogger(record);
}

/** The warnings about a configuration start with the name of its file. */
const CONFIGURATION_WARNING =
  /^(?:configuration|\S*[./\\]\S*|.*\.(?:cfg|conf|properties)|.*, line \d+): /;

/**
 * Translates a message that matches no pattern, based on its logger. An error from the `tabkeeper`
 * logger always means that the process exits. Warnings from the `room` logger are written for the
 * page, so they are passed on under one generic message.
 */
function translateByLogger({ logger, level, message }: LayoutRecord): Translation | null {
  if (logger === 'tabkeeper' && level === 'error')
    return { message: 'Unexpected exception, exiting abnormally', exception: message };
  if (level !== 'warn' || isRoutineWarning(message)) return null;
  if (logger === 'room') return { message: 'Problem in the room', exception: message };
  return logger === 'tabkeeper' && CONFIGURATION_WARNING.test(message)
    ? { message: 'Questionable setting', exception: message }
    : null;
}

/**
 * Whether the line says that the server stopped itself because of an error. That can happen long
 * after its start.
 */
export const isErrorStop = (original: string | undefined): boolean =>
  original?.startsWith('Stopped after an error: ') === true;

const exceptionFor = (reason: string): string =>
  EXCEPTIONS.find(([pattern]) => pattern.test(reason))?.[1] ?? reason;

/**
 * Builds a handler thread name. In ZooKeeper's logs, this name correlates the lines about one
 * learner.
 */
const handlerOf = (learner: string): string => `LearnerHandler-/server:${learner}`;

const hex = (decimal: string): string => `0x${BigInt(decimal).toString(16)}`;
