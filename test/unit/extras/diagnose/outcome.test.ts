/** The all-clear needs evidence that the servers served, and "certain" needs the alternatives ruled out. */

import { describe, expect, test } from 'vitest';
import type { Finding, IncidentInputFile } from '../../../../src/extras/diagnose/incident.ts';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import { file, read, serverLog, START } from './serverLogs.ts';

const [ONE = [], TWO = [], THREE = []] = START;
const LATER = '03:30:00.000 INFO Committing global session 0x100000000000002';
const TIMEOUT = 'java.net.SocketTimeoutException: Read timed out';

/** A normal start, followed by these lines of servers 1, 2 and 3. */
async function after(...later: readonly (readonly string[])[]): Promise<Finding> {
  return (await read(...START.map((start, at) => [...start, ...(later[at] ?? [])]))).finding;
}

async function findingIn(...files: readonly IncidentInputFile[]): Promise<Finding> {
  return (await new IncidentHost().read(files, () => {})).finding;
}

const verdicts = ({ causes }: Finding): readonly string[] =>
  causes.map(({ certainty, kind }) => `${certainty} ${kind}`);

describe('no all-clear', () => {
  test('for a server that never served', async () => {
    const { finding } = await read(ONE.slice(0, 6));
    expect(finding).toMatchObject({
      outcome: 'cannotTell',
      summary: 'Nothing in these files shows that server 1 served clients.',
    });
  });

  test('for a server that never finds a leader', async () => {
    const { finding } = await read([
      ...ONE.slice(0, 6),
      '03:10:00.000 INFO Notification time out: 60000 ms',
    ]);
    expect(finding).toMatchObject({
      outcome: 'cannotTell',
      summary: 'Server 1 had no quorum, and these files do not show why.',
    });
  });

  test('for a log of lines that mean nothing, which is still a log', async () => {
    const { finding } = await read(['03:00:00.000 INFO Purge task completed.']);
    expect(finding.summary).toBe('Nothing in these files shows that server 1 served clients.');
  });

  test('for a server that is looking for a leader when its log ends', async () => {
    const finding = await after(['03:29:59.000 INFO LOOKING', LATER], [LATER], [LATER]);
    expect(finding).toMatchObject({
      outcome: 'cannotTell',
      summary: 'Server 1 stopped serving clients, and these files do not show why.',
    });
  });

  test('for a leader that loses its quorum in the last lines', async () => {
    const { finding } = await read([
      ...THREE,
      '03:10:00.000 WARN Closing connection to peer due to transaction timeout.',
      '03:10:01.000 INFO Shutdown called. For the reason Not sufficient followers synced, only synced with sids: [ [1] ]',
      '03:10:01.100 INFO LOOKING',
    ]);
    expect(finding.summary).toBe('Server 1 stopped leading, and these files do not show why.');
    expect(finding.unexplained).toHaveLength(1);
  });

  test('for a lost connection that no restart accounts for', async () => {
    const lost = '03:10:00.000 WARN Exception when following the leader | java.io.EOFException';
    const back = '03:10:01.000 INFO Learner received UPTODATE message';
    expect(await after([lost, back, LATER], [LATER], [LATER])).toMatchObject({
      outcome: 'cannotTell',
      unexplained: [{ exception: 'java.io.EOFException', servers: [1] }],
    });
  });

  test('for a peer that is blocked in one direction only', async () => {
    const finding = await after([
      '03:10:00.000 WARN Cannot open channel to 3 at election address zk3:3888 | java.net.NoRouteToHostException: No route to host',
      '03:10:01.000 INFO Notification: my state:FOLLOWING; n.sid:3, n.state:LEADING, n.leader:3, n.round:0x1, n.peerEpoch:0x1, n.zxid:0x0',
    ]);
    expect(verdicts(finding)).toEqual(['likely unreachablePeer']);
  });

  test('for a gap in the zxids within an epoch', async () => {
    const finding = await after(['03:10:00.000 WARN Got zxid 0x100000009 expected 0x100000005']);
    expect(finding.outcome).toBe('cannotTell');
  });

  test('for a single flush that outlasts a session', async () => {
    const slow = '03:10:00.000 WARN fsync-ing the write ahead log in SyncThread:1 took 6000ms';
    expect(verdicts(await after([slow]))).toEqual(['likely slowDisk']);
  });

  test('for a server that stops while the others go on', async () => {
    const broken = '03:10:00.000 WARN Connection broken for id 1, my id = 3 | java.io.EOFException';
    const finding = await after([], [LATER], [broken, LATER]);
    expect(finding.causes).toMatchObject([{ kind: 'stoppedServer', servers: [1] }]);
  });

  test('for a server that restarts again and again', async () => {
    const restarts = [1, 2, 3, 4].flatMap((minute) => [
      `03:1${minute}:00.000 INFO Starting quorum peer, myid=1`,
      `03:1${minute}:02.000 INFO Learner received UPTODATE message`,
    ]);
    expect((await after(restarts)).summary).toBe('Server 1 started 4 times in 180 s.');
  });
});

describe('unexplained lines', () => {
  test('are grouped across servers and counted, errors first', async () => {
    const odd = (id: number): string => `03:10:00.000 WARN Missing session 0x${id}a for validation`;
    const severe =
      '03:11:00.000 ERROR Severe unrecoverable error | java.lang.RuntimeException: outer | Caused by: java.lang.IllegalStateException: inner';
    const finding = await after([odd(1), odd(2)], [odd(3), severe]);
    expect(finding).toMatchObject({
      outcome: 'cannotTell',
      summary: 'No known cause accounts for 4 warnings or errors in these logs.',
      unexplained: [
        {
          level: 'error',
          count: 1,
          servers: [2],
          exception: 'java.lang.IllegalStateException: inner',
        },
        { level: 'warn', count: 3, servers: [1, 2], place: { file: 0, line: ONE.length + 1 } },
      ],
    });
  });

  test('keep an exact count in a flood, and a rare line in the middle of it', async () => {
    const flood = Array.from({ length: 5_000 }, (_, at) => `03:10:00.000 WARN Odd packet ${at}`);
    const { unexplained } = await after([...flood, '03:10:00.000 WARN Rare', ...flood]);
    expect(unexplained.map(({ message, count }) => [message, count])).toEqual([
      ['Odd packet 0', 10_000],
      ['Rare', 1],
    ]);
  });

  test('are all counted when there are too many kinds to list', async () => {
    const word = (at: number): string =>
      String(at).replace(/\d/g, (digit) => 'abcdefghij'.charAt(Number(digit)));
    const { unexplained } = await after(
      Array.from({ length: 900 }, (_, at) => `03:10:00.000 WARN ${word(at)}`),
    );
    expect(unexplained).toHaveLength(501);
    expect(unexplained[0]).toMatchObject({
      message: 'Other messages, too varied to list',
      count: 400,
    });
  });

  test('are listed beside a cause', async () => {
    const finding = await after([
      '03:10:00.000 WARN Too busy to snap, skipping',
      '03:10:01.000 WARN Odd',
    ]);
    expect(finding).toMatchObject({ outcome: 'found', unexplained: [{ message: 'Odd' }] });
  });
});

describe('the all-clear', () => {
  test.each([
    'WARN maxCnxns is not configured, using default value 0.',
    'WARN Non-optimial configuration, consider an odd number of servers.',
    'WARN zoo.cfg: 4 participants tolerate no more failures than 3; an odd number is better',
    'WARN zoo.cfg: the ensemble cannot tolerate a failure; that requires at least 3 participants',
    'WARN zoo.cfg: only one server.N line: the server runs standalone and ignores it',
    'WARN zoo.cfg: peerType=observer, but the server.N line says participant, which takes precedence',
    'WARN conf/zoo.cfg is relative. Prepend ./ to indicate that you’re sure!',
    'WARN o.e.j.s.ServletContextHandler@1b{/,null,UNAVAILABLE} contextPath ends with /*',
    'WARN Empty contextPath',
    'WARN Got zxid 0x300000001 expected 0x200000018',
    'WARN caught end of stream exception | EndOfStreamException: Unable to read additional data from client sessionid 0x1a, likely client has closed socket',
    'WARN Unable to read additional data from client sessionid 0x0, likely client has closed socket',
    'WARN Unexpected exception | EndOfStreamException: Unable to read additional data from client, it probably closed the socket: address = /10.0.0.9:5000, session = 0x0',
    'WARN Exception causing close of session 0x1a: Connection reset by peer',
    'WARN Connection request from old client /10.0.0.9:5000; will be dropped if server is in r-o mode',
    'INFO Refusing session request for client /10.0.0.9:5000 as it has seen zxid 0x100000054 our last zxid is 0x100000041 client must try another server',
  ])('survives %s', async (line) => {
    expect(await after([`03:10:00.000 ${line}`])).toMatchObject({
      outcome: 'nothingWrong',
      unexplained: [],
    });
  });

  test('is given to a standalone server that has finished starting', async () => {
    const { finding } = await read([
      '03:00:00.000 WARN Either no config or no quorum defined in config, running in standalone mode',
      '03:00:00.100 INFO Starting server',
      '03:00:01.000 INFO Using checkIntervalMs=60000 maxPerMinute=10000',
    ]);
    expect(finding.outcome).toBe('nothingWrong');
  });

  test('is given to a follower of 3.4, which does not log UPTODATE', async () => {
    const version = '03:00:01.900 INFO Server environment:zookeeper.version=3.4.14-4c25d48';
    const { finding } = await read([...ONE.slice(0, 9), version, ...ONE.slice(9, 10)]);
    expect(finding.outcome).toBe('nothingWrong');
  });

  test('is not given if the last server loses its quorum, since a shutdown looks like two crashes', async () => {
    const finding = await after(
      [],
      [],
      [
        '03:10:00.000 WARN Connection broken for id 1, my id = 3 | java.io.EOFException',
        '03:10:01.000 WARN Connection broken for id 2, my id = 3 | java.io.EOFException',
        '03:10:01.500 INFO Shutdown called. For the reason Not sufficient followers synced, only synced with sids: [ [3] ]',
        '03:10:01.600 INFO LOOKING',
      ],
    );
    expect(finding).toMatchObject({ outcome: 'cannotTell', unexplained: [] });
    expect(verdicts(finding)).toEqual(['possible stoppedServer', 'possible stoppedServer']);
  });

  test('says so when logs are missing', async () => {
    expect((await read(ONE)).finding.summary).toMatch(
      /server 1 served .* other servers are missing/,
    );
  });
});

describe('a cause is only likely', () => {
  test('if two logs with one id may come from two ensembles', async () => {
    const log = serverLog(1, ONE);
    const other = log
      .replaceAll('0x100000000000001', '0x100000000000777')
      .replaceAll(/,\d\d\d /g, ',777 ');
    expect(verdicts(await findingIn(file('a/zk.log', log), file('b/zk.log', other)))).toEqual([
      'likely doubledId',
    ]);
  });

  test('if slow flushes may be pauses of the process', async () => {
    const slow = [10, 20, 30, 40, 50, 59].map(
      (second) =>
        `03:12:${second}.000 WARN fsync-ing the write ahead log in SyncThread:1 took 3000ms`,
    );
    expect(verdicts(await after(slow))).toEqual(['likely slowDisk']);
  });

  test('if all servers time out together, as on a paused host', async () => {
    const follower = [`03:12:10.000 WARN Exception when following the leader | ${TIMEOUT}`];
    const leader = [1, 2].map(
      (id) =>
        `03:12:10.200 ERROR [LearnerHandler-/10.0.0.${id}:400${id}] Unexpected exception in LearnerHandler: | ${TIMEOUT}`,
    );
    expect(verdicts(await after(follower, follower, leader))).toEqual(['likely cutLink']);
  });

  test('if the silent server times out by itself, as after a partition', async () => {
    const finding = await after(
      [`03:12:10.000 WARN Exception when following the leader | ${TIMEOUT}`],
      [],
      ['03:12:20.000 INFO Expiring session 0x100000000000001, timeout of 4000ms exceeded'],
    );
    expect(verdicts(finding)).toEqual(['likely pause']);
  });

  test('if the log of the expired client’s own server may be missing', async () => {
    const expired =
      '03:12:20.000 INFO Expiring session 0x100000000000001, timeout of 4000ms exceeded';
    const finding = await findingIn(file('zk3.log', serverLog(3, [...THREE, expired])));
    expect(verdicts(finding)).toEqual(['likely expiredSession']);
  });
});

test('syncLimit from zoo.cfg decides whether a pause is harmful', async () => {
  const pause =
    '03:10:00.000 INFO Detected pause in JVM or host machine (eg GC): pause of approximately 2000ms';
  const log = file('zk2.log', serverLog(2, [...TWO, pause]));
  expect(verdicts(await findingIn(log))).toEqual([]);
  expect(verdicts(await findingIn(log, file('zoo.cfg', 'tickTime=1000\nsyncLimit=2\n')))).toEqual([
    'certain pause',
  ]);
});

test('votes of 3.5, which spells it peerEPoch, name the leader', async () => {
  const finding = await findingIn(
    file(
      'zk1.log',
      serverLog(1, [
        '03:00:01.200 INFO Notification: 2 (message format version), 3 (n.leader), 0x0 (n.zxid), 0x1 (n.round), LOOKING (n.state), 3 (n.sid), 0x0 (n.peerEPoch), LOOKING (my state)0 (n.config version)',
        '03:00:01.600 INFO FOLLOWING',
        `03:12:10.000 WARN Exception when following the leader | ${TIMEOUT}`,
      ]),
    ),
  );
  expect(finding.causes.map(({ title }) => title)).toContain('The network to server 3 was cut.');
});

test('without thread names, a lost follower is named only by a line that names it', async () => {
  const leader = THREE.map((line) => line.replace(/\[LearnerHandler.*?\] /, ''));
  const lost = `03:12:10.000 ERROR Unexpected exception in LearnerHandler: | ${TIMEOUT}`;
  const titlesWith = async (...lines: readonly string[]): Promise<readonly string[]> =>
    (await findingIn(file('zk3.log', serverLog(3, [...leader, ...lines])))).causes.map(
      ({ title }) => title,
    );
  expect(await titlesWith(lost)).toEqual([]);
  expect(
    await titlesWith(lost, '03:12:10.002 INFO Synchronously closing socket to learner 1.'),
  ).toContain('The network to server 1 was cut.');
});

describe('a cause needs a consequence:', () => {
  const missingClass = 'WARN Odd | java.lang.NoClassDefFoundError: a/B';
  const quota = '03:20:00.000 WARN Quota exceeded: /app';

  test.each(['03:00:00.500', '03:10:00.000'])(
    'an error at %s that the server survives is only possible',
    async (time) => {
      const finding = await after([`${time} ${missingClass}`, quota, LATER]);
      expect(verdicts(finding)).toEqual(['certain quotaExceeded', 'possible wrongJava']);
    },
  );

  test.each([
    [missingClass, 'likely wrongJava'],
    ['WARN Too busy to snap, skipping', 'likely slowDisk'],
  ])('%s outranks a certain cause only if an outage follows', async (line, verdict) => {
    const error = `03:10:00.000 ${line}`;
    const outage = [
      '03:10:01.000 INFO LOOKING',
      '03:10:09.000 INFO Learner received UPTODATE message',
    ];
    expect(verdicts(await after([error, quota, LATER]))[0]).toBe('certain quotaExceeded');
    expect(verdicts(await after([error, ...outage, quota, LATER]))[0]).toBe(verdict);
  });
});

describe('one ensemble that clients can reach', () => {
  const standalone = (second: string): readonly string[] => [
    `${second}.000 INFO Starting server`,
    `${second}.900 INFO Using checkIntervalMs=60000`,
  ];

  test('is not formed by a member that runs standalone', async () => {
    const dial =
      '03:00:01.150 WARN Cannot open channel to 1 at election address zk1:3888 | java.net.ConnectException: Connection refused';
    const { finding } = await read(standalone('03:00:00'), [...TWO, dial]);
    expect(finding.causes).toMatchObject([
      { kind: 'splitEnsemble', certainty: 'certain', servers: [1] },
    ]);
  });

  test.each([1, 2])('is not formed by standalone servers with the ids 1 and %i', async (myid) => {
    const finding = await findingIn(
      file('a.log', serverLog(1, standalone('03:00:00'))),
      file('b.log', serverLog(myid, standalone('03:00:05'))),
    );
    expect(verdicts(finding)).toEqual(['likely splitEnsemble']);
  });

  test('is not formed by leaders whose quorums share no server', async () => {
    const alone = (sid: number) => [
      `03:00:0${sid}.000 INFO Have quorum of supporters, sids: [[${sid}]]; starting up and setting last processed zxid: 0x100000000`,
    ];
    expect((await read(alone(1), alone(2))).finding.summary).toBe(
      'Servers 1 and 2 led separate ensembles.',
    );
  });

  test('may have grown from a standalone server', async () => {
    expect((await read([...standalone('02:59:00'), ...ONE], TWO, THREE)).finding.outcome).toBe(
      'nothingWrong',
    );
  });

  test('may have its client ports in the server.N lines', async () => {
    const ports = [
      '02:59:59.000 INFO clientPort is not set',
      '02:59:59.500 INFO binding to port /0.0.0.0:2181',
    ];
    expect((await read([...ports, ...ONE], TWO, THREE)).finding.outcome).toBe('nothingWrong');
  });
});
