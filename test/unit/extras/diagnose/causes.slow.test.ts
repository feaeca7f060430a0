/** Finds the cause of an incident in the logs of three servers. */

import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { logHeader, writeLogRecord } from '../../../../src/core/storage/txnLogFormat.ts';
import { sessionId, zxid } from '../../../../src/core/wire/ids.ts';
import { toBytes } from '../../../../src/core/wire/jute.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import { encodeTxn, type Txn } from '../../../../src/core/wire/txns.ts';
import type { IncidentInputFile, Incident } from '../../../../src/extras/diagnose/incident.ts';
import { file, read, serverLog, START } from './serverLogs.ts';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';

/** A normal start, followed by these lines of servers 1, 2 and 3. */
const afterStart = (...later: readonly (readonly string[])[]): Promise<Incident> =>
  read(...START.map((start, at) => [...start, ...(later[at] ?? [])]));

const first = ({ finding }: Incident): string => {
  const [cause] = finding.causes;
  return cause === undefined ? finding.outcome : `${cause.certainty} ${cause.kind}: ${cause.title}`;
};

const QUIET = ['03:30:00.000 INFO Committing global session 0x100000000000002'];

test('the usual errors of a start are not reported as problems', async () => {
  const usual = [
    '03:00:01.250 WARN Cannot open channel to 2 at election address zk2/10.0.0.2:3888 | java.net.ConnectException: Connection refused',
    '03:00:06.000 WARN Got zxid 0x100000001 expected 0x1',
    '03:10:00.000 WARN [SyncThread:1] fsync-ing the write ahead log in SyncThread:1 took 1384ms which will adversely effect operation latency.File size is 67108880 bytes.',
  ];
  const incident = await afterStart(usual, QUIET, QUIET);
  expect(incident.finding).toMatchObject({ outcome: 'nothingWrong', causes: [] });
});

test('slow flushes reveal a slow disk, and their lines are the evidence', async () => {
  const slow = ['12', '14', '16', '18'].map(
    (second) =>
      `03:12:${second}.000 WARN [SyncThread:1] fsync-ing the write ahead log in SyncThread:1 took 1900ms which will adversely effect operation latency.`,
  );
  const incident = await afterStart(slow, QUIET, QUIET);
  expect(first(incident)).toBe('likely slowDisk: The disk of server 1 was slow.');
  const place = incident.finding.causes[0]?.evidence[0]?.place;
  expect(place?.text).toContain('took 1900ms');
  expect(incident.files[place?.file ?? -1]?.path).toBe('zk1.log');
});

const LOST = '| java.net.SocketTimeoutException: Read timed out';

test('a server that notices a lost connection late was paused', async () => {
  const incident = await afterStart(
    [`03:12:10.000 WARN Exception when following the leader ${LOST}`],
    [`03:12:10.100 WARN Exception when following the leader ${LOST}`],
    [
      '03:12:00.000 INFO Committing global session 0x100000000000002',
      '03:12:20.000 INFO Expiring session 0x100000000000001, timeout of 4000ms exceeded',
      '03:12:20.010 ERROR [LearnerHandler-/10.0.0.1:4001] Unexpected exception in LearnerHandler: | java.io.EOFException',
    ],
  );
  expect(first(incident)).toMatch(/^certain pause: Server 3 was paused for 20 s/);
});

test('a server’s own log can reveal a pause: silence, then everything at once', async () => {
  const [, , three = []] = START;
  const incident = await read([
    ...three.map((line) => line.replace('myid=3', 'myid=1')),
    '03:12:00.000 INFO Committing global session 0x300000000000002',
    '03:12:20.000 INFO Expiring session 0x100000000000001, timeout of 4000ms exceeded',
    '03:12:20.010 ERROR [LearnerHandler-/10.0.0.1:4001] Unexpected exception in LearnerHandler: | java.io.EOFException',
    '03:12:20.020 WARN [SyncThread:3] fsync-ing the write ahead log in SyncThread:3 took 19800ms which will adversely effect operation latency.',
  ]);
  expect(first(incident)).toMatch(/^likely pause: Server 1 was paused for up to 20 s/);
});

test('servers that lose each other at the same time had a broken link', async () => {
  const incident = await afterStart(
    [`03:12:10.000 WARN Exception when following the leader ${LOST}`],
    QUIET,
    [
      `03:12:10.200 ERROR [LearnerHandler-/10.0.0.1:4001] Unexpected exception in LearnerHandler: ${LOST}`,
    ],
  );
  expect(first(incident)).toBe(
    'certain cutLink: The network between server 1 and server 3 was cut.',
  );
});

test('without the other server’s log, a pause and a broken link are both only possible', async () => {
  const [one = [], two = []] = START;
  const incident = await read(
    [...one, `03:12:10.000 WARN Exception when following the leader ${LOST}`],
    two,
  );
  expect(incident.finding.outcome).toBe('cannotTell');
  expect(incident.finding.causes.map(({ kind }) => kind)).toEqual(['pause', 'cutLink']);
});

test('a full disk is certain when the log names it', async () => {
  const incident = await afterStart([
    '03:12:10.000 ERROR [SyncThread:1] Severe unrecoverable error, from thread : SyncThread:1 | java.io.IOException: No space left on device',
  ]);
  expect(first(incident)).toBe('certain fullDisk: The disk of server 1 was full.');
});

test('a full disk is likely when the other servers hear a server that logs nothing', async () => {
  const came = (time: string): string =>
    `${time} INFO [LearnerHandler-/10.0.0.1:4011] Follower sid: 1 : info : zk1:2888:3888:participant`;
  const incident = await afterStart(
    ['03:12:00.000 INFO Learner received UPTODATE message', '03:12:30.000 INFO LOOKING'],
    QUIET,
    [came('03:12:10.000'), came('03:12:15.000')],
  );
  expect(first(incident)).toBe('likely fullDisk: The disk of server 1 was probably full.');
});

test('overlapping restarts leave no quorum', async () => {
  const gone = (time: string, peer: number): string =>
    `${time} WARN [RecvWorker:${peer}] Connection broken for id ${peer}, my id = 3 | java.io.EOFException`;
  const incident = await afterStart(
    ['03:12:00.000 INFO Starting quorum peer, myid=1', '03:12:05.000 INFO LOOKING'],
    ['03:12:02.000 INFO Starting quorum peer, myid=2', '03:12:07.000 INFO LOOKING'],
    [
      gone('03:11:40.000', 1),
      gone('03:11:50.000', 2),
      '03:11:51.000 INFO Shutdown called. For the reason Not sufficient followers synced, only synced with sids: [ [3] ]',
    ],
  );
  expect(first(incident)).toBe(
    'certain overlappingRestarts: Servers 1 and 2 were restarted at the same time.',
  );
});

test.each([
  ['copies of one log', ['03:12:00.000', '03:12:00.000', '03:12:00.000']],
  ['a crash loop', ['03:12:00.000', '03:12:01.000', '03:12:02.000']],
])('the restarts of one server do not overlap with each other: %s', async (_, times) => {
  const { finding } = await afterStart(
    [
      ...times.map((time) => `${time} INFO Starting quorum peer, myid=1`),
      '03:12:10.000 INFO LOOKING',
    ],
    QUIET,
    QUIET,
  );
  expect(finding.causes.map(({ kind }) => kind)).not.toContain('overlappingRestarts');
});

test('two servers with the same id are reported', async () => {
  const logs = START.map((lines, at) =>
    file(`zk${at + 1}.log`, serverLog(Math.min(at + 1, 2), lines)),
  );
  const incident = await new IncidentHost().read(logs, () => {});
  expect(first(incident)).toBe('certain doubledId: Two servers have the id 2.');
  expect(incident.servers.map(({ name }) => name)).toEqual([
    'Server 1',
    'Server 2 (zk2.log)',
    'Server 2 (zk3.log)',
  ]);
});

test('the loss of a single session points to its client', async () => {
  const incident = await afterStart(
    [
      '03:12:30.000 INFO Invalid session 0x100000000000001 for client /10.0.0.9:5000, probably expired',
    ],
    QUIET,
    ['03:12:20.000 INFO Expiring session 0x100000000000001, timeout of 4000ms exceeded'],
  );
  expect(first(incident)).toBe(
    'certain expiredSession: The session 0x100000000000001 of a client expired.',
  );
});

test('the transaction log shows which nodes disappeared with a session', async () => {
  const expired =
    '03:12:20.000 INFO Expiring session 0x100000000000001, timeout of 4000ms exceeded';
  const logs = START.map((lines, at) =>
    file(`zk${at + 1}.log`, serverLog(at + 1, at === 2 ? [...lines, expired] : lines)),
  );
  const header = {
    clientId: sessionId(0x100000000000001n),
    cxid: 0,
    zxid: zxid(0x100000009n),
    time: 0,
    type: OpCode.closeSession,
  };
  const txn = { type: OpCode.closeSession, paths2Delete: ['/lock/one'] } as const;
  const payload = encodeTxn({ header, txn, digest: null });
  const record = toBytes((writer) => writeLogRecord(writer, payload));
  const data = file('version-2/log.100000009', new Blob([logHeader().slice(), record.slice()]));
  const { finding, files } = await new IncidentHost().read([...logs, data], () => {});
  expect(files.at(-1)?.kind).toBe('data');
  expect(finding.causes[0]?.evidence.at(-1)?.text).toBe(
    'The transaction log shows that these znodes were deleted with it: /lock/one.',
  );
});

/** A transaction log with these transactions: seconds after 03:12, the session, and what it did. */
function transactionLog(...txns: readonly (readonly [number, bigint, Txn])[]): IncidentInputFile {
  const records = txns.map(([second, session, txn], at) => {
    const header = {
      clientId: sessionId(session),
      cxid: at,
      zxid: zxid(0x100000009n + BigInt(at)),
      time: Date.UTC(2026, 11, 22, 3, 12, second),
      type: txn.type,
    };
    const payload = encodeTxn({ header, txn, digest: null });
    return toBytes((writer) => writeLogRecord(writer, payload)).slice();
  });
  return file('version-2/log.100000009', new Blob([logHeader().slice(), ...records]));
}

const lock = (path: string): Txn => ({
  type: OpCode.create,
  path,
  data: null,
  acl: [],
  ephemeral: true,
  parentCVersion: 1,
});
const END: Txn = { type: OpCode.closeSession, paths2Delete: null };
const [ALICE, BOB] = [0x100000000000001n, 0x200000000000002n];

test.each([
  [
    'the same node again',
    [
      [0, ALICE, lock('/lock')],
      [20, ALICE, END],
      [22, BOB, lock('/lock')],
    ],
    'certain twoOwners: The lock /lock had two owners for 8.0 s.',
  ],
  [
    'the next in a queue',
    [
      [0, ALICE, lock('/locks/a-0000000004')],
      [5, BOB, lock('/locks/b-0000000005')],
      [20, ALICE, END],
    ],
    'likely twoOwners: The lock /locks had two owners for 10 s.',
  ],
] as const)('a lock had two owners: %s', async (_, txns, logged) => {
  const lines = [
    [
      '03:12:30.000 INFO Invalid session 0x100000000000001 for client /10.0.0.9:5000, probably expired',
    ],
    [],
    ['03:12:20.000 INFO Expiring session 0x100000000000001, timeout of 4000ms exceeded'],
  ];
  const logs = START.map((start, at) =>
    file(`zk${at + 1}.log`, serverLog(at + 1, [...start, ...(lines[at] ?? [])])),
  );
  const incident = await new IncidentHost().read([...logs, transactionLog(...txns)], () => {});
  const cause = incident.finding.causes.find(({ kind }) => kind === 'twoOwners');
  expect(`${cause?.certainty} ${cause?.kind}: ${cause?.title}`).toBe(logged);
  expect(cause?.evidence).toHaveLength(4);
  const [end = 0, gone, next = 0, back = 0] = cause?.evidence.map(({ atMs }) => atMs ?? 0) ?? [];
  expect(gone).toBe(end);
  expect(next).toBeGreaterThanOrEqual(end);
  expect(back).toBeGreaterThan(next);

  const { path, content } = transactionLog(...txns);
  const packed = { path: `${path}.gz`, content: new Blob([gzipSync(await content.arrayBuffer())]) };
  const { finding } = await new IncidentHost().read([...logs, packed], () => {});
  expect(finding.causes, 'from a gzipped log').toEqual(incident.finding.causes);
});

const MEBIBYTE = new Blob([new Uint8Array(1024 ** 2)]);
/** A record whose data is all zeros, like padding. */
const LARGE_RECORD = new Blob([
  toBytes((writer) => writeLogRecord(writer, new Uint8Array(1024 ** 2))).slice(),
]);

test('the padding of transaction logs counts towards no limit', async () => {
  const { content: written } = transactionLog([0, ALICE, lock('/lock')]);
  const content = new Blob([written, ...Array.from({ length: 512 }, () => MEBIBYTE)]);
  const padded = Array.from({ length: 9 }, (_, at) => ({ path: `${at}/log.100000009`, content }));
  const log = file('zk1.log', serverLog(1, START[0] ?? []));
  const { files } = await new IncidentHost().read([...padded, log], () => {});
  expect(files.map(({ problem }) => problem)).toEqual(Array(10).fill(null));
});

test.each([
  [
    'log.1',
    [logHeader().slice(), ...Array.from({ length: 256 }, () => LARGE_RECORD)],
    'exceed 256 MiB',
  ],
  ['log.1.gz', [gzipSync(logHeader()).subarray(0, -4)], 'cut short'],
  ['log.1 (copy)', [logHeader().slice()], 'must be named'],
])('a transaction log that cannot be read is reported: %s', async (path, parts, problem) => {
  const logs = START.map((start, at) => file(`zk${at + 1}.log`, serverLog(at + 1, start)));
  const data = { path, content: new Blob(parts) };
  const { files } = await new IncidentHost().read([...logs, data], () => {});
  expect(files.at(-1)?.problem).toContain(problem);
});

test('a lock that its client releases has only one owner', async () => {
  const logs = START.map((start, at) => file(`zk${at + 1}.log`, serverLog(at + 1, start)));
  const data = transactionLog(
    [0, ALICE, lock('/lock')],
    [20, ALICE, { type: OpCode.delete, path: '/lock' }],
    [22, BOB, lock('/lock')],
    [25, ALICE, END],
  );
  const { finding } = await new IncidentHost().read([...logs, data], () => {});
  expect(finding.causes).toEqual([]);
});

test.each([
  [
    'Unexpected exception, exiting abnormally | java.net.BindException: Address already in use | \tat sun.nio.ch.Net.bind0(Native Method)',
    'Address already in use (BindException)',
  ],
  [
    'Invalid config, exiting abnormally | org.apache.zookeeper.server.quorum.QuorumPeerConfig$ConfigException: Error processing /conf/zoo.cfg | \tat org.apache.zookeeper.server.quorum.QuorumPeerMain.main(QuorumPeerMain.java:78) | Caused by: java.lang.IllegalArgumentException: /conf/zoo.cfg file is missing | \t... 2 more | Invalid config, exiting abnormally',
    '/conf/zoo.cfg file is missing (IllegalArgumentException)',
  ],
])('a server that cannot start reports why: %s', async (message, reason) => {
  const incident = await read([`03:12:20.000 ERROR [main] ${message}`]);
  expect(first(incident)).toBe(`certain failedStart: Server 1 could not start: ${reason}.`);
});

test('the reason for losing the leader may be in the same line', async () => {
  const [one = [], two = []] = START;
  const lost =
    '03:12:10.000 WARN Exception when following the leader java.net.SocketTimeoutException: Read timed out';
  const incident = await read([...one, lost], two);
  expect(incident.finding.causes.map(({ kind }) => kind)).toEqual(['pause', 'cutLink']);
});

test('too many logs are refused, with the limit', async () => {
  const content = Object.defineProperty(new Blob(['x']), 'size', { value: 4 * 1024 ** 3 + 1 });
  const reading = new IncidentHost().read([{ path: 'huge.log', content }], () => {});
  await expect(reading).rejects.toThrow(
    'These are more than 4 GB of logs. Leave out those of other days.',
  );
});

test('a file shared by several servers is reported', async () => {
  const [one = [], two = []] = START;
  const text = `${serverLog(1, one)}${serverLog(2, two)}`.split('\n').sort().join('\n');
  const { files } = await new IncidentHost().read([file('all.log', text)], () => {});
  expect(files[0]?.problem).toMatch(/^Servers 1, 2 all wrote into it/);
});

test('a node that is too large is reported, but not a browser that sends HTTP', async () => {
  const sent = (sizeBytes: number): string =>
    `03:12:20.000 WARN [NIOWorkerThread-1] Close of session 0x0 | java.io.IOException: Len error. A message from /10.0.0.9:5000 with advertised length of ${sizeBytes} is either a malformed message or too large to process (length is greater than jute.maxbuffer=1048575)`;
  expect(first(await afterStart([sent(2_000_054)]))).toBe(
    'certain largeNode: A client from 10.0.0.9 sent a request that is too large: 2.0 MB.',
  );
  expect(first(await afterStart([sent(0x47455420)]))).toBe('nothingWrong');
});

test('too many connections are counted per host', async () => {
  const incident = await afterStart([
    '03:12:20.000 WARN [NIOServerCxnFactory] Too many connections from /10.0.0.9 - max is 60',
  ]);
  expect(first(incident)).toBe('certain tooManyConnections: 10.0.0.9 opened too many connections.');
});
