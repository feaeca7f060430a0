/**
 * Parses the relevant log messages of ZooKeeper 3.4 to 3.10 into events. Warnings and errors that
 * match no pattern become `unrecognized` instead of being dropped. Pure.
 */

import {
  epoch,
  zxidFromString,
  sessionId,
  type SessionId,
  sid,
  type Sid,
  type Zxid,
} from '../../core/wire/ids.ts';
import { isServerState } from '../../core/wire/serverStates.ts';
import { type FailureId, findFailure, findForeignProtocol } from './failures.ts';
import type { LogEntry } from './logEntries.ts';
import { type Setting, SETTINGS, type LogEvent } from './logEvent.ts';
import { isRoutineWarning } from './routineWarnings.ts';

/** The named capture groups of a match. Groups that did not match are undefined. */
type Groups = Readonly<Record<string, string | undefined>>;
type Reader = (groups: Groups, entry: LogEntry) => LogEvent | null;

interface Pattern {
  readonly text: RegExp;
  readonly read: Reader;
}

/** The key for messages that start with a number. */
const ANY_NUMBER = '#';

const CONFIGURATION =
  /^(?<stage>\w+) configuration (?<version>0x[0-9a-f]+): voters (?<voters>[\d, ]+); observers (?<observers>.*)/;
const LEARNER_CLOSED = /closing socket to learner (?<learner>\d+)/;

/** Patterns by the first word of the message. Most lines start with none of these words, so they cost one look-up. */
const PATTERNS: Readonly<Record<string, readonly Pattern[]>> = {
  Starting: [
    {
      text: /^Starting quorum peer/,
      read: (_, { logger }) => ({
        type: 'started',
        ...(logger === 'tabkeeper' && { logsShutdown: true }),
      }),
    },
    { text: /^Starting server$/, read: () => ({ type: 'started', isStandalone: true }) },
  ],
  Server: [
    {
      text: /^Server environment:zookeeper\.version=(?<version>\d+\.\d+\.\d+)/,
      read: ({ version = '' }) => ({ type: 'version', version }),
    },
    {
      text: /^Server environment:host\.name=(?<host>\S+)/,
      read: ({ host = '' }) => ({ type: 'host', host }),
    },
  ],
  binding: [
    {
      text: /^binding to port (?<address>\S+)/,
      read: ({ address = '' }) => ({ type: 'clientPortBound', address }),
    },
  ],
  [ANY_NUMBER]: [{ text: /my election bind port: (?<address>\S+)/, read: readListening }],
  // Up to 3.4.
  My: [{ text: /^My election bind port: (?<address>\S+)/, read: readListening }],
  ...Object.fromEntries(SETTINGS.map((name) => [name, [setting(name)]])),

  Using: [{ text: /^Using checkIntervalMs=/, read: () => ({ type: 'serving' }) }],
  ZK: [{ text: /^ZK Server started/, read: () => ({ type: 'serving' }) }],
  Peer: [{ text: /^Peer state changed: \w+ - broadcast/, read: () => ({ type: 'serving' }) }],

  // Elections.
  ...Object.fromEntries(
    (['LOOKING', 'FOLLOWING', 'LEADING', 'OBSERVING'] as const).map((state) => [
      state,
      [
        {
          text: new RegExp(`^${state}(?: \\([\\w.$]+\\).*)?$`),
          read: () => ({ type: 'state', state }) as const,
        },
      ],
    ]),
  ),
  New: [
    {
      text: /^New election\. My id = +\d+, proposed zxid=(?<last>0x[0-9a-f]+)/,
      read: ({ last }) => ({ type: 'electionStarted', zxid: zxidOf(last) }),
    },
  ],
  'Notification:': [
    {
      text: /^Notification: my state:\w+; n\.sid:(?<peer>-?\d+), n\.state:(?<state>\w+), n\.leader:(?<leader>-?\d+), n\.round:(?<round>0x[0-9a-f]+), n\.peerEpoch:(?<peerEpoch>0x[0-9a-f]+), n\.zxid:(?<last>0x[0-9a-f]+)/,
      read: readVote,
    },
    // Up to 3.5.
    {
      text: /^Notification: (?:[0-9a-f]+ \(message format version\), )?(?<leader>-?\d+) \(n\.leader\), (?<last>0x[0-9a-f]+) \(n\.zxid\), (?<round>0x[0-9a-f]+) \(n\.round\), (?<state>\w+) \(n\.state\), (?<peer>-?\d+) \(n\.sid\), (?<peerEpoch>0x[0-9a-f]+) \(n\.peerE[pP]och\)/,
      read: readVote,
    },
  ],
  Notification: [
    {
      text: /^Notification time out: (?<waitMs>\d+)/,
      read: ({ waitMs }) => ({ type: 'nobodyAnswered', waitMs: Number(waitMs) }),
    },
  ],

  // Connections between servers.
  Cannot: [
    {
      text: /^Cannot open (?:secure )?channel to (?<peer>-?\d+) at election address (?<address>\S+)/,
      read: ({ peer, address = '' }, { trace }) => ({
        type: 'notReached',
        peer: sidOf(peer),
        address,
        reason: reasonIn(trace),
      }),
    },
  ],
  Connection: [
    {
      text: /^Connection broken for id (?<peer>-?\d+), my id = /,
      read: ({ peer }, { trace }) => ({
        type: 'linkBroken',
        peer: sidOf(peer),
        reason: reasonIn(trace),
      }),
    },
  ],
  We: [
    {
      text: /^We got a connection request from a server with our own ID/,
      read: () => ({ type: 'sameId' }),
    },
  ],
  Ignoring: [
    {
      text: /^Ignoring notification (?:for sid -?\d+ )?(?:for|from) non-(?:cluster|quorum) member (?:sid )?(?<peer>-?\d+)/,
      read: ({ peer }) => ({ type: 'unknownPeer', peer: sidOf(peer) }),
    },
  ],
  Invalid: [
    {
      text: /^Invalid server id: (?<peer>-?\d+)/,
      read: ({ peer }) => ({ type: 'unknownPeer', peer: sidOf(peer) }),
    },
    {
      text: /^Invalid session (?<id>0x[0-9a-f]+) for client (?<client>\S+), probably expired/,
      read: ({ id, client = '' }) => ({ type: 'sessionGone', sessionId: sessionOf(id), client }),
    },
  ],

  // A leader and its learners.
  Successfully: [
    {
      text: /^Successfully connected to leader, using address: (?<address>\S+)/,
      read: ({ address = '' }) => ({ type: 'leaderReached', address }),
    },
  ],
  Follower: [
    {
      text: /^Follower sid: (?<learner>\d+) (?:(?<outside>not in the current config)|: info : \S+:(?<role>participant|observer)\b)?/,
      read: ({ learner, outside, role }) => ({
        type: 'learnerCame',
        learner: sidOf(learner),
        ...(outside !== undefined && { role: 'none' }),
        ...(role !== undefined && { role: role === 'observer' ? 'observer' : 'voter' }),
      }),
    },
  ],
  Synchronizing: [
    {
      text: /^Synchronizing with (?:Follower|Learner) sid: (?<learner>\d+) maxCommittedLog=(?<max>0x[0-9a-f]+) minCommittedLog=(?<min>0x[0-9a-f]+).* peerLastZxid=(?<last>0x[0-9a-f]+)/,
      read: ({ learner, min, max, last }) => ({
        type: 'syncPlanned',
        learner: sidOf(learner),
        minCommittedLog: zxidOf(min),
        maxCommittedLog: zxidOf(max),
        learnerZxid: zxidOf(last),
      }),
    },
  ],
  Sending: [
    {
      text: /^Sending (?<sync>DIFF|TRUNC) zxid=(?<to>0x[0-9a-f]+) +for peer sid: (?<learner>\d+)/,
      read: ({ sync, to, learner }) => ({
        type: 'syncSent',
        sync: sync === 'DIFF' ? 'DIFF' : 'TRUNC',
        learner: sidOf(learner),
        zxid: zxidOf(to),
      }),
    },
    {
      text: /^Sending snapshot last zxid of peer is 0x[0-9a-f]+,? +zxid of leader is (?<to>0x[0-9a-f]+)/,
      read: ({ to }) => ({ type: 'syncSent', sync: 'SNAP', learner: null, zxid: zxidOf(to) }),
    },
  ],
  Getting: [
    {
      text: /^Getting a (?<sync>diff|snapshot) from (?:the )?leader(?: (?<to>0x[0-9a-f]+))?/,
      read: ({ sync, to }) => ({
        type: 'syncReceived',
        sync: sync === 'diff' ? 'DIFF' : 'SNAP',
        zxid: to === undefined ? null : zxidOf(to),
      }),
    },
  ],
  Truncating: [
    {
      text: /^Truncating log to get in sync with the leader (?<to>0x[0-9a-f]+)/,
      read: ({ to }) => ({ type: 'syncReceived', sync: 'TRUNC', zxid: zxidOf(to) }),
    },
  ],
  // `Receiving` and `Truncated` are Tabkeeper's own messages.
  Receiving: [
    {
      text: /^Receiving (?<sync>TRUNC|SNAP) .* zxid (?<to>0x[0-9a-f]+)$/,
      read: ({ sync, to }) => ({
        type: 'syncReceived',
        sync: sync === 'SNAP' ? 'SNAP' : 'TRUNC',
        zxid: zxidOf(to),
        logsChanges: true,
      }),
    },
  ],
  Truncated: [{ text: /^Truncated the log to zxid /, read: () => ({ type: 'truncated' }) }],
  Learner: [
    { text: /^Learner received NEWLEADER message/, read: () => ({ type: 'newLeader' }) },
    { text: /^Learner received UPTODATE message/, read: () => ({ type: 'upToDate' }) },
  ],
  Have: [
    {
      text: /^Have smaller server identifier, so dropping the connection: \((?:myId:\d+ --> sid:)?(?<peer>\d+)/,
      read: ({ peer }) => ({ type: 'awaitsCallback', peer: sidOf(peer) }),
    },
    {
      text: /^Have quorum of supporters, sids: \[+(?<supporters>[^\]]*)\].*last processed zxid: (?<last>0x[0-9a-f]+)/,
      read: ({ supporters = '', last }) => ({
        type: 'established',
        supporters: (supporters.match(/\d+/g) ?? []).map((each) => sidOf(each)),
        zxid: zxidOf(last),
      }),
    },
  ],
  Exception: [
    {
      // Some layouts put the exception into the same line.
      text: /^Exception when (?:following|observing) the leader(?: (?<thrown>[\w.$]+Exception.*))?/,
      read: ({ thrown }, entry) =>
        fullText(entry).includes('changes proposed in reconfig')
          ? { type: 'reconfigRestart' }
          : { type: 'leaderLost', reason: reasonIn(thrown === undefined ? entry.trace : [thrown]) },
    },
  ],
  Shutdown: [
    {
      text: /^Shutdown called/,
      read: (_, entry) => {
        // Up to 3.5, the reason is in the stack trace.
        const reason = /(?:For the reason|reason:) (.*)/.exec(fullText(entry))?.[1];
        if (reason === undefined) return null;
        return readFailure(entry) ?? { type: 'leadershipEnded', reason };
      },
    },
  ],
  Closing: [
    {
      text: /^Closing connection to peer due to transaction timeout/,
      read: () => ({ type: 'learnerLate' }),
    },
  ],
  Synchronously: [{ text: LEARNER_CLOSED, read: readClosed }],
  Asynchronously: [{ text: LEARNER_CLOSED, read: readClosed }],
  Unexpected: [
    {
      text: /^Unexpected exception (?:in LearnerHandler|causing shutdown while sock)/,
      read: (_, entry) => ({ type: 'learnerLost', reason: reasonIn(entry.trace) }),
    },
  ],

  // Reconfiguration.
  Restarting: [{ text: /^Restarting Leader Election/, read: () => ({ type: 'reconfigured' }) }],
  restarting: [{ text: /^restarting leader election/, read: () => ({ type: 'reconfigRestart' }) }],
  Suggested: [
    {
      text: /^Suggested leader: (?<leader>\d+)/,
      read: ({ leader }) => ({ type: 'leaderSuggested', leader: sidOf(leader) }),
    },
  ],
  Becoming: [
    { text: /^Becoming an observer/, read: () => ({ type: 'roleChanged', role: 'observer' }) },
    { text: /^Becoming a voting/, read: () => ({ type: 'roleChanged', role: 'voter' }) },
    { text: /^Becoming a non-voting/, read: () => ({ type: 'roleChanged', role: 'none' }) },
  ],
  // These are Tabkeeper's own. ZooKeeper has no equivalent to translate them to.
  Active: [{ text: CONFIGURATION, read: readConfiguration }],
  Proposed: [{ text: CONFIGURATION, read: readConfiguration }],
  Following: [elected('FOLLOWING')],
  Observing: [elected('OBSERVING')],
  The: [
    {
      text: /^The configuration changed; the state is now (?<state>\w+)(?:, and server (?<leader>\d+) leads)?/,
      read: ({ state, leader }) =>
        leader === undefined || !isServerState(state)
          ? { type: 'reconfigRestart' }
          : { type: 'state', state, leader: sidOf(leader) },
    },
    {
      text: /^The leader's (?:\w+ takes this server from zxid (?<last>0x[0-9a-f]+) to \w+|snapshot has replaced [^.]+)\. The old files are in (?<folders>.+?)(?: \([\d.]+ \w+\))?$/,
      read: ({ last, folders = '' }) => ({
        type: 'historyKept',
        folders,
        zxid: last === undefined ? null : zxidOf(last),
      }),
    },
  ],
  Not: [
    {
      text: /^Not serving clients: .*; the last zxid is (?<last>0x[0-9a-f]+)$/,
      read: ({ last }) => ({ type: 'servingEnded', zxid: zxidOf(last) }),
    },
  ],
  Stopped: [{ text: /^Stopped on request$/, read: () => ({ type: 'shutDown' }) }],

  // The machine.
  'fsync-ing': [
    {
      text: /^fsync-ing the write ahead log in \S+ took (?<tookMs>\d+)ms/,
      read: ({ tookMs }) => ({ type: 'flushWasSlow', tookMs: Number(tookMs) }),
    },
  ],
  Detected: [
    {
      text: /^Detected pause in JVM .*pause of approximately (?<tookMs>\d+) ?ms/,
      read: ({ tookMs }, { trace }) => ({
        type: 'pauseSeen',
        tookMs: Number(tookMs),
        isCollector: trace.some((line) => line.startsWith('GC pool')),
      }),
    },
  ],
  Exiting: [
    {
      text: /^Exiting JVM with code (?<code>\d+)/,
      read: ({ code = '' }) => ({
        type: 'stopped',
        reason: `the process ended with code ${code}`,
      }),
    },
  ],

  // Snapshots.
  'Snapshotting:': [
    {
      text: /^Snapshotting: (?<last>0x[0-9a-f]+) to /,
      read: ({ last }) => ({ type: 'snapshotStarted', zxid: zxidOf(last) }),
    },
  ],
  Creating: [
    {
      text: /^Creating new log file: log\.(?<first>[0-9a-f]{1,16})\b/,
      read: ({ first }) => ({ type: 'logCreated', zxid: zxidOf(`0x${first}`) }),
    },
  ],
  Restore: [{ text: /^Restore taken in /, read: () => ({ type: 'restored' }) }],
  // Tabkeeper's own.
  No: [
    {
      text: /^No snapshot found; starting with an empty tree/,
      read: () => ({ type: 'loaded', zxid: zxidOf('0x0'), isNewDirectory: true }),
    },
  ],
  Snapshot: [
    {
      text: /^Snapshot loaded in \d+ ms, highest zxid is (?<last>0x[0-9a-f]+)/,
      read: ({ last }) => ({ type: 'loaded', zxid: zxidOf(last) }),
    },
    {
      text: /^Snapshot taken in (?<tookMs>\d+) ms(?:: snapshot\.(?<last>[0-9a-f]{1,16})\b)?/,
      read: ({ tookMs, last }) => ({
        type: 'snapshotTaken',
        tookMs: Number(tookMs),
        ...(last !== undefined && { zxid: zxidOf(`0x${last}`) }),
      }),
    },
  ],

  // Clients and their sessions.
  Established: [
    {
      text: /^Established session (?<id>0x[0-9a-f]+) with negotiated timeout (?<timeoutMs>\d+)/,
      read: ({ id, timeoutMs }) => ({
        type: 'sessionOpened',
        sessionId: sessionOf(id),
        timeoutMs: Number(timeoutMs),
      }),
    },
  ],
  Committing: [
    {
      text: /^Committing global session (?<id>0x[0-9a-f]+)/,
      read: ({ id }) => ({ type: 'sessionOpened', sessionId: sessionOf(id), timeoutMs: null }),
    },
  ],
  Client: [{ text: /^Client attempting to renew session (?<id>0x[0-9a-f]+)/, read: readRenewal }],
  Refusing: [{ text: /^Refusing session/, read: (_, entry) => readFailure(entry) }],
  Revalidating: [{ text: /^Revalidating client: (?<id>0x[0-9a-f]+)/, read: readRenewal }],
  Expiring: [
    {
      text: /^Expiring session (?<id>0x[0-9a-f]+), timeout of (?<timeoutMs>\d+)ms exceeded/,
      read: ({ id, timeoutMs }) => ({
        type: 'sessionExpired',
        sessionId: sessionOf(id),
        timeoutMs: Number(timeoutMs),
      }),
    },
  ],
  Closed: [
    {
      text: /^Closed socket connection for client (?<client>\S+) which had sessionid (?<id>0x[0-9a-f]+)/,
      read: ({ client = '', id }) => ({
        type: 'clientLost',
        sessionId: sessionOf(id),
        reason: `the connection from ${client} ended`,
      }),
    },
  ],
};

/** Disk and memory failures. These are the root cause, whichever message reports them. */
const EXHAUSTED: readonly Pattern[] = [
  {
    text: /(?<message>No space left on device|not enough space on the disk|Disk quota exceeded)/i,
    read: ({ message = '' }) => ({ type: 'diskFailed', isFull: true, message }),
  },
  {
    text: /(?<message>Input\/output error|Read-only file system)/,
    read: ({ message = '' }) => ({ type: 'diskFailed', isFull: false, message }),
  },
  {
    text: /^Storage error \((?<kind>full|failed|missing|fenced)\)(?: in \S+)?: (?<message>.*)/,
    read: ({ kind, message = '' }) => ({ type: 'diskFailed', isFull: kind === 'full', message }),
  },
  {
    text: /(?:OutOfMemoryError:? ?|(?=JavaScript heap out of memory))(?<message>.*)/,
    read: ({ message = '' }) => ({ type: 'outOfMemory', message }),
  },
];

/** Exceptions on client connections. The enclosing message differs between ZooKeeper versions. */
const CLIENT_ERRORS: readonly Pattern[] = [
  {
    text: /Too many connections (?:from (?<client>\S+) - max is|max allowed is|\d+ - max is) (?<limit>\d+)/,
    read: ({ client, limit }) => ({
      type: 'tooManyConnections',
      client: client ?? null,
      limit: Number(limit),
    }),
  },
  {
    text: /A message from (?<client>\S+) with advertised length of (?<size>-?\d+)/,
    read: readTooLarge,
  },
  { text: /Len error (?<size>-?\d+)/, read: readTooLarge },
  { text: /ZooKeeperServer not running|\bZK down\b/, read: () => ({ type: 'clientRefused' }) },
  {
    text: /Unable to read additional data from client.{0,200}?session(?: =|id) (?<id>0x[0-9a-f]+)/,
    read: ({ id }) => {
      const session = sessionOf(id);
      // Health checks connect and disconnect without a session.
      if (session === 0n) return { type: 'routine' };
      return { type: 'clientLost', sessionId: session, reason: 'the client closed it' };
    },
  },
];

/** Parses an entry into an event. Returns null for irrelevant entries below the WARN level. */
export function readEntry(entry: LogEntry): LogEvent | null {
  const { message, level } = entry;
  const space = message.indexOf(' ');
  const word = space < 0 ? message : message.slice(0, space);
  const first = /^\d+$/.test(word) ? ANY_NUMBER : word;
  const patterns = Object.hasOwn(PATTERNS, first) ? PATTERNS[first] : undefined;
  const event = patterns === undefined ? null : firstOf(patterns, message, entry);
  // Whether an unreachable peer is a failure depends on what the peer was doing: see `causes/quorum.ts`.
  if ((level !== 'warn' && level !== 'error') || event?.type === 'notReached') return event;
  const text = fullText(entry);
  return (
    firstOf(EXHAUSTED, text, entry) ??
    readFailure(entry) ??
    event ??
    firstOf(CLIENT_ERRORS, text, entry) ?? {
      type: isRoutineWarning(text) ? 'routine' : 'unrecognized',
    }
  );
}

function firstOf(patterns: readonly Pattern[], text: string, entry: LogEntry): LogEvent | null {
  for (const pattern of patterns) {
    const match = pattern.text.exec(text);
    const event = match === null ? null : pattern.read(match.groups ?? {}, entry);
    if (event !== null) return event;
  }
  return null;
}

/** What Apache's `RateLogger` puts before a message. */
const RATE_LIMITED = /^(?:\[\d+ times\] )?Message: ?/;

const fullText = ({ message, trace }: LogEntry): string =>
  [message.replace(RATE_LIMITED, ''), ...trace].join('\n');

function readFailure(entry: LogEntry): LogEvent | null {
  const id = findFailure(fullText(entry));
  return id === null ? null : failureEvent(id, entry);
}

function failureEvent(id: FailureId, { message, trace }: LogEntry): LogEvent {
  const root = trace.findLast((line) => line.startsWith(CAUSED_BY))?.slice(CAUSED_BY.length);
  const reason = trace.length === 0 ? message : reasonIn(root === undefined ? trace : [root]);
  return { type: 'failure', id, reason, isFatal: message.includes('exiting abnormally') };
}

function setting(name: Setting): Pattern {
  return {
    text: new RegExp(`^${name} set to (?<value>\\d+)`),
    read: ({ value }) => ({ type: 'setting', name, value: Number(value) }),
  };
}

function readListening({ address = '' }: Groups): LogEvent {
  return { type: 'listening', address };
}

function readVote({ peer, state, leader, round, peerEpoch, last }: Groups): LogEvent | null {
  if (!isServerState(state)) return null;
  return {
    type: 'vote',
    peer: sidOf(peer),
    state,
    vote: {
      leader: sidOf(leader),
      zxid: zxidOf(last),
      peerEpoch: epoch(BigInt.asIntN(64, BigInt(peerEpoch ?? 0))),
    },
    round: BigInt(round ?? 0),
  };
}

function elected(state: 'FOLLOWING' | 'OBSERVING'): Pattern {
  return {
    text: /^\w+ server (?<leader>\d+), elected by /,
    read: ({ leader }) => ({ type: 'state', state, leader: sidOf(leader), isElected: true }),
  };
}

function readConfiguration({ stage, version, voters, observers }: Groups): LogEvent {
  const sidsOf = (text = ''): readonly Sid[] =>
    (text.match(/\d+/g) ?? []).map((each) => sidOf(each));
  return {
    type: 'configuration',
    isActive: stage === 'Active',
    version: zxidOf(version),
    voters: sidsOf(voters),
    observers: sidsOf(observers),
  };
}

function readClosed({ learner }: Groups): LogEvent {
  return { type: 'learnerClosed', learner: sidOf(learner) };
}

function readRenewal({ id }: Groups): LogEvent {
  return { type: 'sessionRenewed', sessionId: sessionOf(id) };
}

function readTooLarge({ client, size }: Groups, entry: LogEntry): LogEvent {
  const sizeBytes = Number(size);
  const foreign = findForeignProtocol(sizeBytes);
  if (foreign !== null) return failureEvent(foreign, entry);
  return { type: 'tooLarge', sizeBytes, client: client ?? null };
}

const CAUSED_BY = 'Caused by: ';

/** The first exception, formatted as `Read timed out (SocketTimeoutException)`. */
function reasonIn(trace: readonly string[]): string {
  const [first = ''] = trace;
  const match = /^(?:[\w$]+\.)*([\w$]+)(?:: (.*))?$/.exec(first);
  if (match === null) return first === '' ? 'no reason is given' : first;
  const [, name = '', text] = match;
  return text === undefined ? name : `${text} (${name})`;
}

const sidOf = (text: string | undefined): Sid => sid(BigInt.asIntN(64, BigInt(text ?? 0)));
const zxidOf = (text: string | undefined): Zxid => zxidFromString(text ?? '0x0');
const sessionOf = (text: string | undefined): SessionId =>
  sessionId(BigInt.asIntN(64, BigInt(text ?? 0)));
