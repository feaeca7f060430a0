/** Every row of the failure table is found in a log excerpt. The messages follow the wording of ZooKeeper's source. */

import { describe, expect, test } from 'vitest';
import { type FailureId, FAILURES } from '../../../../src/extras/diagnose/failures.ts';
import type { CauseKind } from '../../../../src/extras/diagnose/incident.ts';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import { file, read, START, vote } from './serverLogs.ts';

const error = (text: string): string => `03:12:00.000 ERROR ${text}`;
const warn = (text: string): string => `03:12:00.000 WARN ${text}`;
const exit = (trace: string): string =>
  error(`Unexpected exception, exiting abnormally | ${trace}`);
const badConfig = (reason: string): string =>
  error(
    `Invalid config, exiting abnormally | org.apache.zookeeper.server.quorum.QuorumPeerConfig$ConfigException: Error processing zoo.cfg | Caused by: java.lang.IllegalArgumentException: ${reason}`,
  );
const unloadable = (trace: string): readonly string[] => [
  error(`Unable to load database on disk | ${trace}`),
  exit(`java.lang.RuntimeException: Unable to run quorum server | Caused by: ${trace}`),
  error('Exiting JVM with code 1'),
];
const listening = (trace: string): readonly string[] => [
  error(`Exception while listening to address zk1:3888 | ${trace}`),
  error('Leaving listener thread for address zk1:3888 after 3 errors.'),
];
const dialing = (trace: string): string =>
  warn(`Cannot open channel to 2 at election address zk2:3888 | ${trace}`);
const length = (bytes: number): string =>
  warn(
    `Close of session 0x0 | java.io.IOException: Len error. A message from /10.0.0.9:5000 with advertised length of ${bytes} is either a malformed message or too large to process`,
  );
const refusal = (seen: string, ours: string): string =>
  `03:12:00.000 INFO Refusing session request for client /10.0.0.9:5000 as it has seen zxid ${seen} our last zxid is ${ours} client must try another server`;
const handler = (exception: string): string =>
  error(`Unexpected exception in LearnerHandler: | java.io.IOException: ${exception}`);
/** Five minutes without a leader, with this line every minute. */
const looking = (line: string): readonly string[] => [
  '03:12:00.000 INFO LOOKING',
  ...[3, 4, 5, 6, 7].map((minute) => `03:1${minute}:00.000 ${line}`),
];

const CUT_HANDSHAKES = [
  error('Failed to authenticate using SASL | java.net.SocketException: Connection reset'),
  error('Failed to authenticate using SASL | java.io.EOFException: null'),
  warn('Exception reading or writing challenge | java.io.EOFException: null'),
  warn(
    'Refused 10.0.0.2 at the election port: the TLS handshake failed: it closed the connection; it may not trust our certificate',
  ),
];

/** One log, or one line, for each wording. */
const EXCERPTS: Readonly<Record<FailureId, readonly (string | readonly string[])[]>> = {
  adminServer: [
    error(
      'Unable to start AdminServer, exiting abnormally | org.apache.zookeeper.server.admin.AdminServer$AdminServerException: Problem starting AdminServer on address 0.0.0.0, port 8080 | Caused by: java.net.BindException: Address already in use',
    ),
    warn('Problem starting AdminServer | java.io.IOException: Failed to bind to /0.0.0.0:8080'),
  ],
  metricsPort: [exit('the Prometheus endpoint cannot listen: listen EADDRINUSE')],
  directoryInUse: [exit('another server uses /data (process 7)')],
  portForbidden: [exit('java.net.BindException: Permission denied')],
  snappySnapshot: [exit('no readable snapshot: Snappy compression is not supported')],
  clientPortInUse: [exit('java.net.BindException: Address already in use')],
  quorumPortInUse: [
    listening('java.net.BindException: Address already in use (Bind failed)'),
    error("Couldn't bind to port 2888 | java.net.BindException: Address already in use"),
  ],
  addressNotLocal: [listening('java.net.BindException: Cannot assign requested address')],
  ownNameUnresolved: [listening('java.net.SocketException: Unresolved address')],
  cannotListen: [
    error(
      "As I'm leaving the listener thread, I won't be able to participate in leader election any longer: zk1:3888",
    ),
  ],
  badMyid: [badConfig('/data/myid file is missing'), badConfig('serverid null is not a number')],
  notMember: [exit('java.lang.RuntimeException: My id 4 not in the peer list')],
  invalidConfig: [badConfig('initLimit is not set')],
  snapshotBeside: [
    error('Cannot start: the tree would be empty, although /a looks like a snapshot'),
  ],
  disabledTTLs: [
    exit(
      'the data has 1 TTL znode, such as /a, which would be deleted; set extendedTypesEnabled=true on every server',
    ),
  ],
  swappedDirectories: [
    exit(
      'org.apache.zookeeper.server.persistence.FileTxnSnapLog$SnapDirContentCheckException: Snapshot directory has log files. Check if dataLogDir and dataDir configuration is correct.',
    ),
  ],
  dataDirNotWritable: [
    error(
      'Unable to access datadir, exiting abnormally | org.apache.zookeeper.server.persistence.FileTxnSnapLog$DatadirException: Cannot write to data directory /data/version-2',
    ),
    exit('java.io.IOException: Unable to create data directory /data/version-2'),
    unloadable('java.io.FileNotFoundException: /data/version-2/snapshot.0 (Permission denied)'),
  ],
  missingSnapshot: [
    unloadable(
      'java.io.IOException: No snapshot found, but there are log entries. Something is broken!',
    ),
  ],
  epochFiles: [
    unloadable(
      'java.io.IOException: The current epoch, 1, is older than the last zxid, 8589934593',
    ),
    unloadable('java.io.IOException: The accepted epoch, 1 is less than the current epoch, 2'),
    unloadable('java.io.IOException: Found null in /data/version-2/currentEpoch'),
  ],
  oversizedRecord: [unloadable('java.io.IOException: Unreasonable length = 7340032')],
  blankLog: [unloadable('log.34, the last log, holds only zeros.')],
  damagedData: [unloadable('java.io.EOFException'), exit('java.io.IOException: CRC check failed')],
  jaas: [
    exit(
      "java.io.IOException: No JAAS configuration section named 'Server' was found in '/conf/jaas.conf'.",
    ),
  ],
  wrongJava: [
    error(
      'Thread Thread[main,5,main] died | java.lang.NoSuchMethodError: java.nio.ByteBuffer.clear()Ljava/nio/ByteBuffer;',
    ),
  ],
  failedStart: [exit('java.io.IOException: Cannot boot MetricsProvider example.Provider')],
  peerUnresolved: [dialing('java.net.UnknownHostException: zk2')],
  memberUnresolved: [warn('Failed to resolve address: zk2 | java.net.UnknownHostException: zk2')],
  peerRefused: [dialing('java.net.ConnectException: Connection refused (Connection refused)')],
  peerSilent: [
    dialing('java.net.SocketTimeoutException: connect timed out'),
    dialing('java.net.NoRouteToHostException: No route to host'),
  ],
  peerCloses: [
    looking('WARN Connection broken for id 2, my id = 1, error = | java.io.EOFException'),
    warn('Election connections to server 2 at zk2:3888 keep closing without a vote (8 in a row)'),
  ],
  noCallback: [
    looking('INFO Have smaller server identifier, so dropping the connection: (2, 1)'),
    looking('INFO Have smaller server identifier, so dropping the connection: (myId:1 --> sid:2)'),
  ],
  // It takes the logs of a majority: see endings.test.ts.
  endlessElection: [],
  noQuorum: [
    looking('INFO Notification time out: 60000 ms'),
    '03:12:00.000 INFO Notification time out: 60000',
    warn(
      'Exception causing close of session 0x0 due to java.io.IOException: ZooKeeperServer not running',
    ),
    warn('Closing connection to /10.0.0.9:5000 | java.io.IOException: ZK down'),
  ],
  foreignElectionTraffic: [
    error(
      'Initial message parsing error! | org.apache.zookeeper.server.quorum.QuorumCnxManager$InitialMessage$InitialMessageException: Got unrecognized protocol version -65535',
    ),
    warn('Invalid server id: -65536'),
  ],
  quorumAuthentication: [
    error('Server failed to authenticate quorum learner, addr: /10.0.0.2:4002, closing connection'),
  ],
  leaderUnreachable: [
    warn(
      'Exception when following the leader | java.io.IOException: Failed connect to zk3/10.0.0.3:2888',
    ),
  ],
  followersAbsent: [
    warn(
      'Unexpected exception | java.lang.InterruptedException: Timeout while waiting for epoch from quorum',
    ),
  ],
  followersLate: [
    warn(
      'Unexpected exception | java.lang.InterruptedException: Timeout while waiting for NEWLEADER to be acked by quorum',
    ),
  ],
  endlessSync: [looking('INFO Getting a snapshot from leader 0x500000001')],
  interruptedSync: [warn('Current zxid 4294967300 is <= 4294967400 for setData')],
  leaderBehind: [
    warn(
      'Exception when following the leader | java.io.IOException: Leaders epoch, 2 is less than accepted epoch, 7',
    ),
  ],
  followerAhead: [
    handler('Follower is ahead of the leader, leader summary: 1 (current epoch), 5 (last zxid)'),
    handler('it has more history than its leader'),
  ],
  laterConfiguration: [
    handler('Follower is ahead of the leader (has a later activated configuration)'),
    handler('it has a later configuration than its leader'),
  ],
  outdatedConfiguration: [
    handler('its configuration is out of date; it will learn the current one in an election'),
  ],
  voterAtObserverMaster: [
    handler('Non observer attempting to connect to ObserverMaster. type = 11'),
    handler('it sent FOLLOWERINFO to a server that is not the leader'),
  ],
  observerOutOfStep: [
    error('LearnerHandler is too far behind (0x5 < 0x9), disconnecting 4 at /10.0.0.4:4004'),
    handler('its last transaction is not committed here'),
  ],
  syncThrottled: [
    error('too many concurrent sync.'),
    handler('too many learners are synchronizing; it can retry later'),
  ],
  syncBacklog: [handler('more than 1000 bytes are queued behind its DIFF or SNAP')],
  unexpectedPacket: [
    error('First packet 5,0,, is not FOLLOWERINFO or OBSERVERINFO!'),
    error('3,0,, is not ACKEPOCH'),
    error('Next packet was supposed to be an ACK, but received packet: PING'),
    warn('unexpected quorum packet, type: COMMIT'),
    handler('it sent PING instead of a valid ACKEPOCH'),
    handler('its protocol version 0x1 predates ZooKeeper 3.4'),
  ],
  oversizedPacket: [
    warn(
      'Exception when following the leader | java.io.IOException: Unreasonable length = 2097152',
    ),
  ],
  zxidRollover: [
    '03:12:00.000 INFO Shutdown called. For the reason zxid lower 32 bits have rolled over, forcing re-election, and therefore new epoch start',
  ],
  digestMismatch: [
    error(
      'First digest mismatch on txn: 1,2,3,4,5, , expected digest is 2,10, actual digest is 11,',
    ),
  ],
  noClientPort: [
    '03:12:00.000 INFO [QuorumPeer[myid=1](plain=disabled)(secure=disabled)] LOOKING',
    ['03:12:00.000 INFO clientPort is not set', '03:12:01.000 INFO Using checkIntervalMs=60000'],
  ],
  serverLagging: [refusal('0x200000054', '0x200000041')],
  clientAhead: [
    refusal('0x200000054', '0x0'),
    refusal('0x1200000054', '0x100000041').replace('session', 'session(0x1)'),
  ],
  tlsOnPlainPort: [
    length(0x16030102),
    warn(`Closing connection to /10.0.0.9:5000 | java.io.IOException: Len error ${0x16030301}`),
  ],
  textOnClientPort: [length(0x47455420)],
  garbageOnClientPort: [length(-720_899), length(0x7f000001)],
  plainOnTlsPort: [
    [
      error('Unsuccessful handshake with session 0x0'),
      warn(
        'Exception caught | io.netty.handler.codec.DecoderException: io.netty.handler.ssl.NotSslRecordException: not an SSL/TLS record: 0000002d',
      ),
    ],
  ],
  tlsWithoutNetty: [
    exit("java.lang.UnsupportedOperationException: SSL isn't supported in NIOServerCnxn"),
  ],
  tlsHandshake: [
    warn(
      'Exception caught | io.netty.handler.codec.DecoderException: javax.net.ssl.SSLHandshakeException: Received fatal alert: bad_certificate',
    ),
  ],
  tlsUnfinished: [error('Unsuccessful handshake with session 0x0')],
  clientAuthentication: [
    warn(
      'Client /10.0.0.9:5000 failed to SASL authenticate: {} | javax.security.sasl.SaslException: DIGEST-MD5: digest response format violation',
    ),
    warn('Authentication failed for scheme: digest'),
  ],
  // `RateLogger` wraps these.
  quota: [
    warn('Message:Quota exceeded: /app [current count=11, softCountLimit=10] Value:null'),
    warn('Message: Quota exceeded: /app [current count=11, hardCountLimit=10]'),
    warn('[main] [7 times] Message: Quota exceeded: /app [current bytes=11, hardByteLimit=10]'),
  ],
  malformedQuota: [
    warn('Rejecting malformed quota data write to /zookeeper/quota/app/zookeeper_limits'),
    warn('Rejecting quota limit node with empty namespace: /zookeeper/quota/zookeeper_limits'),
  ],
  extraArguments: [
    error(
      'Invalid arguments, exiting abnormally | java.lang.NumberFormatException: For input string: "/conf/zoo.cfg"',
    ),
    error(
      'Invalid arguments, exiting abnormally | java.lang.IllegalArgumentException: Invalid number of arguments:[zoo.cfg, a, b, c, d]',
    ),
  ],
  outOfFiles: [
    warn('Ignoring exception | java.io.IOException: Too many open files'),
    warn('Message:Error accepting new connection: Too many open files Value:null'),
  ],
  slowSnapshots: [warn('Too busy to snap, skipping')],
  // Tabkeeper's own.
  // Needs Tabkeeper's layout: see `crashes.test.ts`.
  laterExit: [],
  lostLock: [exit('Lost the lock on /data: its file was deleted.')],
  questionableSetting: [warn('/a is refused because TTL nodes are disabled')],
  reconfiguredAddress: [warn('the reconfigured address zk1:2181 stays closed')],
  misplacedSnapshot: [warn('Starting with an empty tree, although /a looks like a snapshot')],
  roomProblem: [warn('Problem in the room | No connection to the room server')],
  roomDivergence: [
    warn(
      'Problem in the room | Digest mismatch: server 2 and its leader, server 3, have different data',
    ),
  ],
  fipsMode: [
    warn(
      'Refused a client at 10.0.0.9: SASL authentication failed: fips-mode=true forbids DIGEST-MD5',
    ),
    warn(
      'allowSaslFailedClients keeps a client at 10.0.0.9 whose SASL authentication failed: fips-mode=true forbids DIGEST-MD5',
    ),
  ],
  peerCertificate: [
    warn(
      'Cannot open secure channel to 2 at election address zk2:3888 | javax.net.ssl.SSLHandshakeException: PKIX path validation failed',
    ),
    dialing('the TLS handshake failed: its certificate has expired'),
    warn(
      'Refused 10.0.0.2 at the quorum port: the TLS handshake failed: host name verification failed',
    ),
  ],
  peerHandshake: [
    ['03:12:00.000', '03:12:10.000'].map(
      (time) =>
        `${time} WARN Exception reading or writing challenge | java.net.SocketException: Socket is closed`,
    ),
  ],
  peerPlaintext: [
    warn(
      'Exception reading or writing challenge | java.io.IOException: Blocked insecure connection attempt',
    ),
    warn(
      'Refused 10.0.0.2 at the election port: the TLS handshake failed: it sent plaintext to a TLS port',
    ),
  ],
  cutHandshake: CUT_HANDSHAKES,
  configurationLoop: [
    [
      '03:12:00.000 INFO LOOKING',
      ...Array<string>(10).fill('03:12:00.000 INFO restarting leader election'),
    ],
  ],
  refusedPeer: [warn('Refused 10.0.0.9 at the quorum port: malformed packet')],
  skippedSnapshot: [warn('Skipping snapshot.5: it ends within the tree')],
  ownCertificate: [warn('Cannot reload the certificates, so the previous ones stay in use')],
  slowClient: [warn('Refused a client at 10.0.0.9: it does not read its replies')],
  historyPurgedEarly: [warn('Purged the old history in /a (1 B), because the disk is full')],
  historyNotRemoved: [warn('Cannot purge the old histories: EACCES')],
  cannotAccept: [warn('Cannot accept a connection on 0.0.0.0:8080: accept ENOBUFS')],
};

const ROWS = Object.entries(EXCERPTS).flatMap(([id, excerpts]) =>
  excerpts.map((excerpt, at) => [id as FailureId, at + 1, [excerpt].flat()] as const),
);

test.each(ROWS)('%s is diagnosed from wording %i', async (id, _, lines) => {
  const { kind, certainty, cause, remedy } = FAILURES[id];
  const { finding } = await read(lines);
  expect(finding.causes).toMatchObject([{ kind, certainty, text: cause, remedy, servers: [1] }]);
  expect(finding.summary).not.toMatch(/[{}]|: \.$/);
  expect(finding.causes[0]?.title).toMatch(/^Server 1 \w/);
  expect(finding.causes[0]?.evidence[0]?.place?.file).toBe(0);
  expect(finding.outcome).toBe(certainty === 'possible' ? 'cannotTell' : 'found');
});

test('one cause names every server that logged the failure, and every peer', async () => {
  const unresolved = (peer: number): string =>
    warn(
      `Cannot open channel to ${peer} at election address zk${peer}:3888 | java.net.UnknownHostException: zk${peer}`,
    );
  const { finding } = await read([unresolved(4), unresolved(5)], [unresolved(3)]);
  expect(finding.summary).toBe(
    'Servers 1 and 2 could not resolve the host name of servers 3, 4 and 5.',
  );
});

test('a full disk is blamed, and not the start that it prevents', async () => {
  const { finding } = await read(unloadable('java.io.IOException: No space left on device'));
  expect(finding.causes.map(({ kind }) => kind)).toEqual(['fullDisk']);
});

test('a reason that is a sentence does not double the full stop', async () => {
  const { finding } = await read([error('Unable to load database on disk | It is damaged.')]);
  expect(finding.causes[0]?.title).toMatch(/: It is damaged\.$/);
});

const NO_FOLLOWERS = warn(
  'Unexpected exception | java.lang.InterruptedException: Timeout while waiting for epoch from quorum',
);
const WRONG_PASSWORD = error(
  'Server failed to authenticate quorum learner, addr: /10.0.0.2:4002, closing connection',
);

test('a refusal outranks the guess that the quorum port is blocked', async () => {
  const { finding } = await read(['03:11:50.000 INFO LOOKING', WRONG_PASSWORD, NO_FOLLOWERS]);
  expect(finding.causes).toMatchObject([
    { kind: 'failedAuthentication' },
    {
      kind: 'failedSync',
      certainty: 'possible',
      against: [{ text: expect.stringContaining('refused') }],
    },
  ]);
});

test('a refusal that kept a server out of service outranks other likely causes', async () => {
  const { finding } = await read([
    '03:11:50.000 INFO LOOKING',
    WRONG_PASSWORD,
    dialing('java.net.ConnectException: Connection refused'),
  ]);
  expect(finding.causes.map(({ kind }) => kind)).toEqual([
    'failedAuthentication',
    'unreachablePeer',
  ]);
});

test('a refusal long before does not weaken that guess', async () => {
  const { finding } = await read([
    WRONG_PASSWORD.replace('03:12', '03:02'),
    '03:11:50.000 INFO LOOKING',
    NO_FOLLOWERS,
  ]);
  expect(finding.causes[0]).toMatchObject({ kind: 'failedSync', certainty: 'likely' });
});

test('a follower of Tabkeeper whose password is refused does not blame the quorum port', async () => {
  const line =
    '2026-12-22T03:12:00.000Z WARN [myid:1] Learner: Lost the leader, server 3: server 3 did not answer in 5 tries: SASL authentication failed: the peer rejected user zk or its password\n';
  const { finding } = await new IncidentHost().read([file('zk1.log', line)], () => {});
  expect(finding.causes.map(({ kind }) => kind)).toEqual(['failedAuthentication']);
});

test('one refusal by a leader that goes on serving is no cause', async () => {
  const [one = [], two = [], three = []] = START;
  const refused = handler('Follower is ahead of the leader (has a later activated configuration)');
  const later = '03:14:00.000 INFO Committing global session 0x100000000000002';
  const { finding } = await read([...one, later], [...two, later], [...three, refused, later]);
  expect(finding.outcome).toBe('nothingWrong');
});

test.each(CUT_HANDSHAKES)('%s is harmless only while a server joins', async (line) => {
  const [one = [], two = [], three = []] = START;
  const closing = error(
    'Exception handling connection, addr: /10.0.0.1:4001, closing server connection',
  );
  const outcomeWith = async (...lines: readonly string[]) =>
    (await read(one, two, [...three, line, closing, ...lines])).finding.outcome;
  expect(await outcomeWith(vote('03:12:00.100', 1, 1))).toBe('nothingWrong');
  expect(await outcomeWith(vote('03:12:00.100', 3, 3))).toBe('cannotTell');
  expect(await outcomeWith(vote('03:13:00.000', 1, 1))).toBe('cannotTell');
});

describe('a guess beside a logged reason', () => {
  const KEEP_CLOSING =
    'WARN Election connections to server 1 at zk1:3888 keep closing without a vote (8 in a row); a proxy may be accepting them with no server behind it';
  const REFUSED = error('Failed to authenticate using SASL | javax.security.sasl.SaslException');
  const [one = [], two = [], three = []] = START;
  const certaintyOf = async (kind: CauseKind, ...logs: readonly (readonly string[])[]) =>
    (await read(...logs)).finding.causes.find((cause) => cause.kind === kind)?.certainty;

  test('is only possible for the whole outage of the server that was refused', async () => {
    const outsider = ['03:11:50.000 INFO LOOKING', `03:30:00.000 ${KEEP_CLOSING}`];
    expect(await certaintyOf('noQuorum', one, two, outsider)).toBe('likely');
    expect(await certaintyOf('noQuorum', [...one, REFUSED], two, outsider)).toBe('possible');
  });

  test('stays likely if the reason is about clients', async () => {
    const outsider = ['03:11:50.000 INFO LOOKING', `03:12:00.000 ${KEEP_CLOSING}`];
    const client = warn('Exception caught | javax.net.ssl.SSLHandshakeException: bad_certificate');
    expect(await certaintyOf('noQuorum', [...one, client], two, outsider)).toBe('likely');
  });

  test('stays likely if the reason is about other servers', async () => {
    const outsider = ['03:11:50.000 INFO LOOKING', '03:12:10.000 INFO LOOKING'];
    const logs = [
      [...one, REFUSED, dialing('java.net.NoRouteToHostException: No route to host')],
      two,
    ];
    expect(await certaintyOf('unreachablePeer', ...logs, [...three, ...outsider])).toBe('likely');
  });

  test('is only possible if it dates from before the refused server started', async () => {
    const early = dialing('java.net.ConnectException: Connection refused').replace(
      '03:12',
      '03:05',
    );
    const late = ['03:11:50.000 INFO Starting quorum peer, myid=2', '03:12:30.000 INFO LOOKING'];
    expect(await certaintyOf('unreachablePeer', [...one, early, REFUSED], late, three)).toBe(
      'possible',
    );
  });
});

test('a few restarts of an election are no loop', async () => {
  const restarts = Array<string>(3).fill('03:12:00.000 INFO restarting leader election');
  const { finding } = await read(['03:12:00.000 INFO LOOKING', ...restarts]);
  expect(finding.causes).toEqual([]);
});

test('a TLS socket that is closed while the leader sends is as routine as a plain one', async () => {
  const [one = [], two = [], three = []] = START;
  const closed = error(
    'Exception while sending packets in LearnerHandler | java.net.SocketException: Connection or outbound has been closed',
  );
  expect((await read(one, two, [...three, closed])).finding.outcome).toBe('nothingWrong');
});

test('the Prometheus provider’s warning about obsolete settings is routine', async () => {
  const [one = [], two = [], three = []] = START;
  const obsolete = warn(
    'The configuration numWorkerThreads and maxQueueSize are deprecated and ignored. See ZOOKEEPER-4741.',
  );
  expect((await read(one, two, [...three, obsolete])).finding.outcome).toBe('nothingWrong');
});
