/** Finds warnings and errors in the logs of real ZooKeeper servers. */

import { expect } from 'vitest';
import type { ServerProcess } from './serverProcess.ts';

interface Harmless {
  readonly pattern: RegExp;
  readonly because: string;
}

/** Messages that the other servers log when a peer is killed or stopped. */
const GONE =
  '(EOFException|InterruptedException|SocketException: (Connection reset|Broken pipe|Socket closed|Closed by interrupt)|ClosedByInterruptException|AsynchronousCloseException)';

/** Warnings that Apache servers also log in an all-Apache ensemble. */
const HARMLESS: readonly Harmless[] = [
  { pattern: /maxCnxns is not configured/, because: 'it says a default' },
  {
    pattern: /Got zxid 0x[0-9a-f]+ expected 0x1$/,
    because: 'a new follower compares the first proposal with a zxid it has never set',
  },
  {
    pattern: /Got zxid 0x[0-9a-f]+00000001 expected 0x/,
    because: 'the first transaction of a new epoch does not follow the last of the one before',
  },
  {
    pattern: /only one server specified|running in standalone mode/,
    because: 'it says that it stands alone',
  },
  {
    pattern: /(Error closing a command socket|Unexpected exception) .*"this.zkDb" is null/,
    because: 'it was asked how it is, or dialled, before it had a database',
  },
  { pattern: /Peer type from servers list/, because: 'zoo.cfg names observers in one place only' },
  {
    pattern:
      /Cannot open channel to \d+ at election address .*ConnectException: Connection refused/,
    because: 'the other server is not up, or no longer',
  },
  {
    pattern: new RegExp(
      `NIOServerCnxn@\\d+: .*(${GONE}|Connection reset|Broken pipe|EndOfStreamException)`,
    ),
    because: 'a client went away without a word, as the ones that ask for srvr do',
  },
  {
    pattern: /NIOServerCnxn@\d+: .*ZooKeeperServer not running/,
    because: 'a client came too early',
  },
  {
    pattern: new RegExp(`QuorumCnxManager\\$(Send|Recv)Worker@\\d+: .*${GONE}`),
    because: 'an election connection ended with the server at its other end',
  },
  {
    pattern: /SendWorker@\d+: Send worker leaving|RecvWorker@\d+: Interrupting SendWorker/,
    because: 'the farewell of the threads of such a connection',
  },
  {
    pattern: new RegExp(`LearnerHandler@\\d+: .*${GONE}`),
    because: 'a learner was killed or stopped',
  },
  { pattern: /LearnerHandler@\d+: \*+ GOODBYE/, because: 'the farewell of its thread' },
  {
    pattern: new RegExp(
      `(Follower|Observer|Learner)@\\d+: Exception when (follow|observ)ing the leader.*${GONE}`,
    ),
    because: 'the leader was killed or stopped',
  },
  {
    pattern: new RegExp(
      `Learner@\\d+: Closing connection to leader, exception during packet send.*${GONE}`,
    ),
    because: 'the leader was killed or stopped',
  },
  {
    pattern:
      /Learner(\$LeaderConnector)?@\d+: Unexpected exception, .*ConnectException: Connection refused/,
    because: 'the leader does not listen yet: it is dialled again',
  },
  {
    pattern: /Timeout while waiting for epoch from quorum|Exception while shutting down acceptor/,
    because: 'on a busy machine a follower gave up dialling before its leader listened',
  },
  {
    pattern: new RegExp(`SendAckRequestProcessor@\\d+: Closing connection to leader.*${GONE}`),
    because: 'the leader was killed or stopped',
  },
  {
    pattern:
      /Severe unrecoverable error, from thread : ((Follower|Observer)RequestProcessor:\d+ \| java.net.SocketException|SyncThread:\d+ \| java.lang.NullPointerException: .*"this.learner.sock" is null)/,
    because: 'what 3.8.0 says when its leader dies between two steps of a request',
  },
  {
    pattern: /Unable to find proposals from txnlog for zxid/,
    because: 'it says that it sends a snapshot instead of its log',
  },
  {
    pattern: /FileTxnLog@\d+: fsync-ing the write ahead log in .* took \d+ms/,
    because: 'the disk of a busy machine is slow',
  },
  {
    pattern: /SyncRequestProcessor@\d+: Too busy to snap, skipping/,
    because: 'it still writes the snapshot before, on a busy machine',
  },
  {
    pattern: /Cannot send TRUNC to peer sid: \d+ peer zxid is from different epoch/,
    because: 'it says that it sends a snapshot instead',
  },
  {
    pattern: /Got EOFException while reading the last processed zxid/,
    because: 'the snapshot is one of Tabkeeper or of 3.8, which do not write that section',
  },
  {
    pattern: /DIFF sync got new epoch proposal 0x[0-9a-f]+00000001,/,
    because: 'a DIFF continues with the first transaction of a later epoch',
  },
  {
    pattern: /NIOServerCnxn@\d+: CancelledKeyException causing close of session/,
    because: 'the server closed a client connection while another thread was using it',
  },
  { pattern: /Truncating log to get in sync with the leader/, because: 'it does what TRUNC says' },
  { pattern: /QuorumPeer@\d+: PeerState set to LOOKING/, because: 'it says that a role ended' },
];

/**
 * A leader that cannot send TRUNC across epochs always goes on to log its fallback to SNAP as an error
 * (`LearnerHandler.syncFollower`). Each such warning explains one error about the same learner. Any other fallback is kept.
 */
function withoutExplainedFallbacks(warnings: readonly string[]): readonly string[] {
  const refusedSids = new Set<string>();
  return warnings.filter((warning) => {
    const [, refused] = /Cannot send TRUNC to peer sid: (\d+)/.exec(warning) ?? [];
    if (refused !== undefined) refusedSids.add(refused);
    const [, sid] = /Unhandled scenario for peer sid: (\d+) fall back/.exec(warning) ?? [];
    return sid === undefined || !refusedSids.delete(sid);
  });
}

/** Warnings and errors that are not known to be harmless, with their stack traces' first line. */
function findWarnings(log: string): readonly string[] {
  const lines = log.split('\n');
  const warnings = lines
    .map((line, i) => [line, /^\d{4}-/.test(lines[i + 1] ?? '') ? '' : ` | ${lines[i + 1] ?? ''}`])
    .filter(([line = '']) => / (WARN|ERROR|FATAL) /.test(line))
    .map((parts) => parts.join(''));
  return withoutExplainedFallbacks(warnings).filter(
    (complaint) => !HARMLESS.some(({ pattern }) => pattern.test(complaint)),
  );
}

/**
 * Fails if an Apache server logged a warning that Apache peers do not cause, or if any server found
 * a digest mismatch. A mismatch is excused only in an epoch whose Apache leader also found one of
 * its own, which means that leader miscalculated. A leader with a wrong tree would find its own
 * digests correct.
 */
export function expectCleanLogs(servers: readonly ServerProcess[]): void {
  const miscounted = new Set(servers.flatMap((server) => epochsMiscounted(server.log('apache'))));
  const isExcused = (zxid: bigint): boolean => miscounted.has(zxid >> EPOCH_SHIFT);
  for (const server of servers) {
    const wrong = wrongDigestsOf(server.log('tabkeeper')).filter((zxid) => !isExcused(zxid));
    expect(wrong, `digest mismatches on server ${server.sid}`).toEqual([]);
    const complaints = findWarnings(server.log('apache')).filter((complaint) => {
      const [zxid] = digestWarningsOf(complaint);
      return zxid === undefined || !isExcused(zxid);
    });
    expect(complaints, `Apache's log of server ${server.sid}:\n${complaints.join('\n')}`).toEqual(
      [],
    );
  }
}

const EPOCH_SHIFT = 32n;

/**
 * The epochs in which this Apache server was the leader and reported a mismatch in its own digest.
 */
function epochsMiscounted(log: string): readonly bigint[] {
  const complained = new Set(digestWarningsOf(log).map((zxid) => zxid >> EPOCH_SHIFT));
  return [...log.matchAll(/starting up and setting last processed zxid: (0x[0-9a-f]+)/g)]
    .map(([, zxid = '0']) => BigInt(zxid) >> EPOCH_SHIFT)
    .filter((epoch) => complained.has(epoch));
}

const digestWarningsOf = (log: string): readonly bigint[] =>
  [
    ...log.matchAll(
      /(?:Digests are not matching\. Value is Zxid\. (?:Last v|V)alue:|First digest mismatch on txn: -?\d+,\d+,)(\d+)/g,
    ),
  ].map(([, zxid = '0']) => BigInt(zxid));

const wrongDigestsOf = (log: string): readonly bigint[] =>
  [...log.matchAll(/differs from the proposer's after (0x[0-9a-f]+)/g)].map(([, zxid = '0']) =>
    BigInt(zxid),
  );
