/** Ensembles that end without a leader, or without their data. */

import { describe, expect, test } from 'vitest';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import { file, read, serverLog, START } from './serverLogs.ts';

const NOBODY = /^The logs end with no server serving clients\. /;
const [ONE = [], TWO = [], THREE = []] = START;

const analyse = (...files: ReturnType<typeof file>[]) => new IncidentHost().read(files, () => {});
const kindsOf = ({ finding }: Awaited<ReturnType<typeof read>>) =>
  finding.causes.map(({ kind }) => kind);

/** Lines of `tabkeeper server`, a second apart. */
const ownLog = (myid: number, ...lines: string[]) =>
  file(
    `zk${myid}.log`,
    [`INFO tabkeeper: Starting server ${myid}`, 'INFO QuorumPeer: Looking for a leader', ...lines]
      .map((line) => line.replace(' ', ` [myid:${myid}] `))
      .map((line, at) => `2026-12-22T03:00:${10 + at}.000Z ${line}\n`)
      .join(''),
  );

describe('after the leader has died', () => {
  const lose = (myid: number) => [
    '03:10:00.000 WARN Exception when following the leader | java.io.EOFException',
    '03:10:00.010 INFO LOOKING',
    `03:10:00.020 INFO New election. My id = ${myid}, proposed zxid=0x100000001`,
    '03:10:56.000 INFO Notification time out: 51200',
  ];

  test('an election of the majority that never ends comes first', async () => {
    const incident = await read([...ONE, ...lose(1)], [...TWO, ...lose(2)], THREE);
    expect(kindsOf(incident)).toEqual(['noQuorum', 'stoppedServer']);
    expect(incident.finding.summary).toBe(
      'The logs end with no server serving clients. Servers 1 and 2 were a majority, but their election never ended.',
    );
  });

  test('a single survivor is not called a majority', async () => {
    const { finding } = await read([...ONE, ...lose(1)], TWO, THREE);
    expect(JSON.stringify(finding)).not.toContain('never ended');
  });
});

test('a refusal that is logged once explains a start that never ends', async () => {
  const stuck = (myid: number, peer: number) => [
    `03:00:00.000 INFO Starting quorum peer, myid=${myid}`,
    '03:00:01.000 INFO LOOKING',
    `03:00:01.100 INFO New election. My id = ${myid}, proposed zxid=0x0`,
    `03:00:01.200 WARN Cannot open channel to ${peer} at election address zk${peer}:3888 | java.net.ConnectException: Connection refused`,
    '03:10:00.000 INFO Notification time out: 60000',
  ];
  expect(kindsOf(await read(stuck(1, 2), stuck(2, 1)))).toEqual(['unreachablePeer']);
});

test('a minute between two leaders gets no all-clear, although each restart looks normal', async () => {
  const restart = (line: string): string =>
    line
      .replace('03:00', '03:01')
      .replace('0x100000000', '0x200000000')
      .replaceAll(/(?<=zxid[=:]|leader )0x0/g, '0x100000001');
  const exit = '03:00:10.000 INFO Exiting JVM with code 0';
  const { finding } = await read(...START.map((lines) => [...lines, exit, ...lines.map(restart)]));
  expect(finding.summary).toContain('no leader for more than 30 seconds');
});

test('one server without a leader does not mean that nobody serves', async () => {
  const looking = ['03:10:00.010 INFO LOOKING', '03:10:56.000 INFO Notification time out: 51200'];
  expect((await read([...ONE, ...looking], TWO, THREE)).finding.summary).not.toMatch(NOBODY);
});

test.each([
  [
    'cannotBind',
    'WARN Leader: Stepping down: no quorum accepted the new epoch (learners cannot connect: cannot listen on 127.0.0.1:2888: listen EADDRINUSE: address already in use 127.0.0.1:2888)',
  ],
  [
    'cannotBind',
    'WARN QuorumPeer: cannot listen at 127.0.0.1:3888 for elections, and will keep trying: listen EADDRINUSE',
  ],
  [
    'unreachablePeer',
    'WARN Learner: Lost the leader, server 3: server 3 did not answer in 5 tries: connect ECONNREFUSED 127.0.0.1:2888',
  ],
  [
    'unreachablePeer',
    'WARN Learner: Lost the leader, server 3: server 3 did not answer in 1 try: connect ECONNREFUSED 127.0.0.1:2888',
  ],
  [
    'failedSync',
    'WARN Leader: Stepping down: no quorum accepted the new epoch (waiting for the epochs of a quorum took more than 20000 ms)',
  ],
  [
    'failedSync',
    'WARN Learner: Cannot follow server 3: its epoch 2 is older than the accepted epoch 3',
  ],
])('our own log shows %s: %s', async (kind, line) => {
  const incident = await analyse(ownLog(1, line), ownLog(2, line));
  expect(kindsOf(incident)).toEqual([kind]);
  expect(incident.finding.summary).toMatch(NOBODY);
});

test.each([
  ['waiting for the epochs of a quorum', /TCP proxy/, /initLimit/],
  ['synchronizing a quorum', /raise initLimit/, /proxy/],
])('a leader that timed out while %s gets advice for that phase', async (phase, advice, other) => {
  const { finding } = await analyse(
    ownLog(
      1,
      'INFO QuorumPeer: Following server 2, elected by servers 1, 2',
      'WARN Learner: Lost the leader, server 2: the other side closed the connection',
    ),
    ownLog(
      2,
      'INFO QuorumPeer: Elected leader by servers 1, 2',
      `WARN Leader: Stepping down: no quorum accepted the new epoch (${phase} took more than 20000 ms)`,
    ),
  );
  const texts = finding.causes.flatMap(({ title, text, remedy }) => [title, text, remedy]).join();
  expect(texts).toMatch(advice);
  expect(texts).not.toMatch(other);
});

test('our own log names the leader, also if as many of its votes are for another server', async () => {
  const vote = (peer: number, state: string, leader: number) =>
    `INFO FastLeaderElection: Server ${peer} (${state}, round 1) votes for server ${leader} (epoch 0, zxid 0x0)`;
  const { finding, film } = await analyse(
    ownLog(
      4,
      vote(2, 'LOOKING', 2),
      vote(4, 'LOOKING', 2),
      vote(3, 'LEADING', 3),
      vote(1, 'FOLLOWING', 3),
      'INFO QuorumPeer: Observing server 3, elected by servers 1, 3',
      'WARN Learner: Lost the leader, server 3: nothing arrived for 10000 ms',
    ),
  );
  expect(finding.causes.map(({ title }) => title)).toContain('The network to server 3 was cut.');
  const events = film.flatMap(({ records }) => records.map(({ event }) => event));
  expect(events.find((event) => 'state' in event && event.state === 'OBSERVING')).toMatchObject({
    cause: { kind: 'elected', vote: { leader: 3n }, supporters: [3n, 1n] },
  });
});

describe('a standalone server that joins an ensemble', () => {
  const join = (zxid: string, elected: string, sync: string) => [
    '03:05:00.000 INFO Starting quorum peer, myid=1',
    '03:05:01.000 INFO LOOKING',
    `03:05:01.100 INFO New election. My id = 1, proposed zxid=${zxid}`,
    `03:05:01.200 INFO Notification: my state:LOOKING; n.sid:3, n.state:LEADING, n.leader:3, n.round:0x1, n.peerEpoch:0x1, n.zxid:${elected}`,
    '03:05:01.600 INFO FOLLOWING',
    `03:05:02.100 INFO Getting a ${sync} from leader 0x100000001`,
    '03:05:02.500 INFO Learner received UPTODATE message',
  ];

  test('has lost its data if the leader was elected without it, as its own log shows', async () => {
    const { finding } = await read(join('0x1d', '0x0', 'snapshot'));
    expect(finding.summary).toBe('Server 1 lost its data to a leader that was elected without it.');
  });

  test('has lost it also under a later leader', async () => {
    const incident = await read(join('0x1d', '0x100000001', 'snapshot'), TWO, THREE);
    expect(kindsOf(incident)).toEqual(['lostData']);
  });

  test.each([
    ['the leader has its data', join('0x1d', '0x1d', 'snapshot')],
    ['it is empty', join('0x0', '0x0', 'snapshot')],
    ['it only has a member’s uncommitted write', join('0x100000001', '0x0', 'snapshot')],
  ])('has lost nothing if %s', async (_why, lines) => {
    expect(kindsOf(await read(lines))).toEqual([]);
  });
});

describe('a replaced disk', () => {
  const replaced = (leaderZxid: string) => [
    ...ONE,
    '03:00:06.000 INFO Creating new log file: log.100000001',
    '03:05:00.000 INFO Starting quorum peer, myid=1',
    '03:05:01.000 INFO LOOKING',
    '03:05:01.100 INFO New election. My id = 1, proposed zxid=0x0',
    '03:05:01.600 INFO FOLLOWING',
    `03:05:02.100 INFO Getting a snapshot from leader ${leaderZxid}`,
    '03:05:02.500 INFO Learner received UPTODATE message',
  ];
  const FULL = '03:20:00.000 ERROR Severe error | java.io.IOException: No space left on device';

  test('that caught up is reported as recovered, after a real outage', async () => {
    const { finding } = await read(replaced('0x100000009'), [...TWO, FULL], THREE);
    expect(finding.causes.at(0)?.kind).toBe('fullDisk');
    expect(finding.causes.at(-1)?.title).toBe(
      'Server 1 started empty, and recovered the data from the leader.',
    );
  });

  test('whose leader is behind what it had is lost data', async () => {
    const { finding } = await read(replaced('0x100000000'), TWO, THREE);
    expect(finding.summary).toBe('Server 1 lost all stored data and started empty.');
  });
});

describe('no false alarm', () => {
  test('for logs that cat has joined, whose first lines name no server', async () => {
    const first =
      '2026-12-22 02:59:59,900 [myid:] - INFO  [main:Class@1] - Reading configuration\n';
    const joined = START.map((lines, at) => first + serverLog(at + 1, lines)).join('');
    const { finding, files } = await analyse(file('all.log', joined));
    expect(files.map(({ server }) => server)).toEqual([1, 2, 3]);
    expect(finding.outcome).toBe('nothingWrong');
  });

  const STANDALONE = ['03:00:00.000 INFO Starting server', '03:00:09.000 INFO ZK Server started'];
  const anonymous = (lines: readonly string[]) =>
    serverLog(1, lines).replace(/QuorumPeer\[myid=1\]|(?<=myid:)1/g, '');

  test.each([
    ['the same lines', anonymous(STANDALONE), anonymous(STANDALONE)],
    ['a few lines without an id', serverLog(1, ONE), anonymous(['03:00:00.500 INFO Logging'])],
    [
      'only warnings',
      serverLog(1, ONE),
      anonymous(['03:00:03.000 WARN maxCnxns is not configured']),
    ],
  ])('for a zookeeper.out with %s', async (_what, log, output) => {
    const files = [file('a/zookeeper.out', output), file('a/zookeeper.log', log)];
    const { servers, finding } = await analyse(...files);
    expect([servers.length, finding.outcome]).toEqual([1, 'nothingWrong']);
  });

  test('but a zookeeper.out in another folder is another server, and its own errors count', async () => {
    const log = file('a/zookeeper.log', anonymous(STANDALONE));
    const later = anonymous(STANDALONE).replaceAll(',000', ',500');
    expect((await analyse(log, file('b/zookeeper.out', later))).servers).toHaveLength(2);
    const error = anonymous(['03:00:20.000 ERROR Uncaught | java.lang.OutOfMemoryError: heap']);
    expect(kindsOf(await analyse(log, file('a/zookeeper.out', error)))).toEqual(['pause']);
  });

  test.each([
    [40, []],
    [9_000, ['slowDisk']],
  ])('for a snapshot that is skipped while another takes %i ms', async (tookMs, kinds) => {
    const lines = [
      '03:10:00.000 WARN Too busy to snap, skipping',
      `03:10:00.030 INFO Snapshot taken in ${tookMs} ms`,
      '03:10:01.000 WARN Suppressing repeated messages for a minute; the other servers’ logs may show the cause',
    ];
    const incident = await read([...ONE, ...lines], TWO, THREE);
    expect([kindsOf(incident), incident.finding.unexplained]).toEqual([kinds, []]);
  });
});
