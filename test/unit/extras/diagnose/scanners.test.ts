/** A scanner or health check causes the same lines as a misconfigured peer. They must not displace the true cause. */

import { describe, expect, test } from 'vitest';
import { read, START } from './serverLogs.ts';

const [ONE = [], TWO = [], THREE = []] = START;
const CHALLENGE = 'WARN Exception reading or writing challenge';
const UNREADABLE = `${CHALLENGE} | java.io.IOException: Unreasonable buffer length: 1195725856`;
const CLOSED = `${CHALLENGE} | java.net.SocketException: Socket is closed`;
const refused = (host: string, reason = 'it sent an unknown protocol version'): string =>
  `WARN Refused ${host} at the election port: ${reason}`;
const SCANS = [
  UNREADABLE,
  CLOSED,
  refused('10.9.9.9'),
  refused('10.9.9.9', 'the TLS handshake failed: it sent plaintext to a TLS port'),
  refused('10.9.9.9', 'the TLS handshake failed: it sent no certificate'),
  'ERROR Unexpected exception in LearnerHandler | java.io.IOException: Unreasonable length = 1195725856',
  'ERROR First packet 7 is not FOLLOWERINFO or OBSERVERINFO!',
];

const at = (line: string, ...times: readonly string[]): readonly string[] =>
  times.map((time) => `03:${time}.000 ${line}`);
const serving = (start: readonly string[], lines: readonly string[] = []): readonly string[] => [
  ...start,
  ...lines,
  '03:17:00.000 INFO Committing global session 0x100000000000002',
];
const looking = (myid: number, lines: readonly string[] = []): readonly string[] =>
  [
    `03:00:00.000 INFO Starting quorum peer, myid=${myid}`,
    '03:00:01.000 INFO LOOKING',
    ...at('INFO Notification time out: 60000', '02:00', '04:00', '06:00', '08:00', '10:00'),
    ...lines,
  ].toSorted();

describe('an election that never ends', () => {
  const findingWith = async (one: readonly string[], two: readonly string[] = []) =>
    (await read(looking(1, one), looking(2, two), looking(3))).finding;
  const ENDLESS = { kind: 'noQuorum', certainty: 'likely', against: [] };

  describe.each(SCANS)('beside %s', (line) => {
    test.each(['00:30', '09:30'])('stays the first cause if that is logged at %s', async (time) => {
      expect((await findingWith(at(line, time))).causes[0]).toMatchObject(ENDLESS);
    });
  });

  test('stays the first cause if a scan reaches several ports and servers, or returns much later', async () => {
    const { causes } = await findingWith(
      at(UNREADABLE, '00:30', '00:31', '07:00'),
      at(UNREADABLE, '00:31'),
    );
    expect(causes[0]).toMatchObject(ENDLESS);
  });

  test('is outweighed by a refusal that repeats, whose peer is only a guess', async () => {
    expect((await findingWith(at(UNREADABLE, '00:30', '01:30'))).causes).toMatchObject([
      { kind: 'wrongProtocol' },
      {
        kind: 'noQuorum',
        certainty: 'possible',
        against: [{ text: expect.stringMatching(/^Server 1 refused a connection .* If /) }],
      },
    ]);
  });

  test('is outweighed by one refusal of a member’s address', async () => {
    const bound = at('INFO My election bind port: zk2/10.0.0.2:3888', '00:00');
    const certaintyWith = async (host: string) =>
      (await findingWith(at(refused(host), '00:30'), bound)).causes.find(
        ({ kind }) => kind === 'noQuorum',
      )?.certainty;
    expect(await certaintyWith('10.0.0.2')).toBe('possible');
    expect(await certaintyWith('10.0.0.22')).toBe('likely');
  });
});

describe.each([
  'java.net.NoRouteToHostException: No route to host',
  'java.net.ConnectException: Connection refused',
])('%s stays the first cause', (exception) => {
  const blocked = [
    '03:10:00.000 INFO Starting quorum peer, myid=3',
    '03:10:01.000 INFO LOOKING',
    ...[11, 12, 13, 14, 15, 16].flatMap((minute) =>
      [1, 2].map(
        (peer) =>
          `03:${minute}:00.000 WARN Cannot open channel to ${peer} at election address zk${peer}:3888 | ${exception}`,
      ),
    ),
  ];

  test.each([
    ['one scan', at(refused('10.9.9.9'), '13:30')],
    ['a health check', at(UNREADABLE, '13:30', '13:40', '13:50')],
  ])('beside %s', async (_, lines) => {
    const { finding } = await read(serving(ONE, lines), serving(TWO, lines), blocked);
    expect(finding.outcome).toBe('found');
    expect(finding.causes[0]).toMatchObject({ kind: 'unreachablePeer', against: [] });
  });
});

describe('a socket that is closed during the election handshake', () => {
  const findingWith = async (lines: readonly string[], three = serving(THREE)) =>
    (await read(serving(ONE, lines), serving(TWO), three)).finding;

  test('is only possibly a TLS failure in healthy logs', async () => {
    expect(await findingWith(at(CLOSED, '13:30'))).toMatchObject({
      outcome: 'cannotTell',
      causes: [{ kind: 'failedTls', certainty: 'possible' }],
    });
  });

  test('is likely one if it repeats', async () => {
    expect((await findingWith(at(CLOSED, '13:30', '13:40'))).causes).toMatchObject([
      { kind: 'failedTls', certainty: 'likely' },
    ]);
  });

  test('is likely one while another server has no leader', async () => {
    const { causes } = await findingWith(at(CLOSED, '05:00'), looking(3));
    expect(causes.find(({ kind }) => kind === 'failedTls')?.certainty).toBe('likely');
  });
});
