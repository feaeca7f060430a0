/** Logs in common layouts, with the prefixes that other tools add. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { LogReader, type LogSource } from '../../../../src/extras/diagnose/logReader.ts';

const encoder = new TextEncoder();

function sourcesOf(...pieces: readonly Uint8Array[]): readonly LogSource<number | bigint>[] {
  const reader = new LogReader();
  for (const piece of pieces) reader.push(piece);
  return reader.end();
}

const MESSAGE = 'Expiring session 0x100000000000001, timeout of 4000ms exceeded';
const DEFAULT = `2026-12-22 03:12:00,123 [myid:2] - INFO  [SessionTracker:ZooKeeperServer@632] - ${MESSAGE}`;
const UTC = Date.UTC(2026, 11, 22, 3, 12, 0, 123);

const LAYOUTS: Readonly<Record<string, string>> = {
  'the default of 3.4 to 3.9': DEFAULT,
  'without the number of the server': `2026-12-22 03:12:00,123 - INFO  [SessionTracker:ZooKeeperServer@632] - ${MESSAGE}`,
  'Kafka’s': `[2026-12-22 03:12:00,123] INFO ${MESSAGE} (org.apache.zookeeper.server.ZooKeeperServer)`,
  'class and line': `2026-12-22 03:12:00,123 INFO  ZooKeeperServer@632: ${MESSAGE}`,
  'thread and class': `2026-12-22T03:12:00.123 [SessionTracker] INFO  o.a.z.server.ZooKeeperServer - ${MESSAGE}`,
  'docker logs -t': `2026-12-22T03:12:00.124456789Z ${DEFAULT}`,
  'docker compose logs': `zoo2-1  | ${DEFAULT}`,
  'a file of Docker': JSON.stringify({
    log: `${DEFAULT}\n`,
    stream: 'stdout',
    time: '2026-12-22T03:12:00.124456789Z',
  }),
  'a file of Kubernetes': `2026-12-22T03:12:00.124456789+00:00 stdout F ${DEFAULT}`,
  'kubectl logs --prefix': `[pod/zk-1/zookeeper] ${DEFAULT}`,
  journald: `Dec 22 04:12:00 zk2 zookeeper[812]: ${DEFAULT}`,
  'journald with its own time': `2026-12-22T04:12:00+0100 zk2 java[812]: ${DEFAULT}`,
  Solr: `2026-12-22 03:12:00.123 INFO  (SessionTracker) [   ] o.a.z.s.ZooKeeperServer ${MESSAGE}`,
  'a class without its package': `2026-12-22 03:12:00,123 INFO ZooKeeperServer:632 - ${MESSAGE}`,
  'log4j’s DATE': `22 Dec 2026 03:12:00,123 INFO [SessionTracker] server.ZooKeeperServer: ${MESSAGE}`,
  'the time after the thread': `INFO  [SessionTracker] 2026-12-22 03:12:00,123 ZooKeeperServer.java:632 - ${MESSAGE}`,
  'Spring Boot with a time zone': `2026-12-22T05:12:00.123+02:00  INFO 1 --- [ SessionTracker] o.a.z.server.ZooKeeperServer             : ${MESSAGE}`,
  'no time but the collector’s': `2026-12-22T04:12:00.123456+01:00 zk2 java[812]: [myid:2] - INFO  [SessionTracker:ZooKeeperServer@632] - ${MESSAGE}`,
  'journalctl -o short-full': `Tue 2026-12-22 04:12:00 CET zk2 java[812]: ${DEFAULT}`,
  'log4j 2’s JsonLayout': JSON.stringify({
    instant: { epochSecond: Math.floor(UTC / 1000), nanoOfSecond: 123_000_000 },
    level: 'INFO',
    message: MESSAGE,
  }),
  'JSON with milliseconds': JSON.stringify({ timeMillis: UTC, level: 'INFO', message: MESSAGE }),
  'JSON with seconds': JSON.stringify({ ts: UTC / 1000, severity: 'info', msg: MESSAGE }),
  colours: `\x1b[36mzoo2-1  |\x1b[0m ${DEFAULT}`,
};

test.each(Object.entries(LAYOUTS))('reads %s', (_, line) => {
  const [source] = sourcesOf(encoder.encode(`${line}\r\n`));
  expect(source?.facts).toMatchObject([
    { timeMs: UTC, line: 1, text: line, event: { type: 'sessionExpired', timeoutMs: 4000 } },
  ]);
});

test('a timestamp with a time zone before the line sets the time zone of the line', () => {
  const line = `2026-12-22T03:12:00.124Z ${DEFAULT.replace('03:12', '05:12')}`;
  expect(sourcesOf(encoder.encode(line))[0]).toMatchObject({ isZoned: true, firstMs: UTC });
});

test('the reader separates several servers in one file, with their stack traces', () => {
  const failed = (name: string, reason: string): string[] => [
    `${name}  | 2026-12-22 03:12:00,123 [myid:1] - WARN  [QuorumPeer:Follower@128] - Exception when following the leader`,
    `${name}  | java.net.${reason}`,
  ];
  const [first = '', trace = ''] = failed('zoo1', 'SocketException: Broken pipe');
  const [other = '', otherTrace = ''] = failed('zoo2', 'SocketTimeoutException: Read timed out');
  const text = [first, other, trace, otherTrace, `zoo2  | \tat java.base/Net.poll(Net.java:1)`];
  expect(
    sourcesOf(encoder.encode(text.join('\n'))).map(({ from, facts }) => [from, facts[0]?.event]),
  ).toEqual([
    ['zoo1', { type: 'leaderLost', reason: 'Broken pipe (SocketException)' }],
    ['zoo2', { type: 'leaderLost', reason: 'Read timed out (SocketTimeoutException)' }],
  ]);
});

test('the reader accepts UTF-16, which PowerShell writes', () => {
  const text = `\ufeff${DEFAULT}\r\n`;
  const bytes = new Uint8Array(
    new Uint16Array(text.split('').map((each) => each.charCodeAt(0))).buffer,
  );
  expect(sourcesOf(bytes)[0]?.facts).toHaveLength(1);
});

test('the reader finds the same facts wherever the file is split', async () => {
  const line = fc.oneof(
    fc.constantFrom(...Object.values(LAYOUTS)).map((text) => encoder.encode(`${text}\n`)),
    fc.uint8Array({ maxLength: 40 }),
  );
  const cuts = fc.array(fc.nat(2_000), { maxLength: 6 });
  await fc.assert(
    fc.property(fc.array(line, { maxLength: 8 }), cuts, (lines, at) => {
      const bytes = Uint8Array.from(lines.flatMap((each) => [...each]));
      const places = [0, ...at.map((cut) => Math.min(cut, bytes.length)), bytes.length];
      places.sort((one, other) => one - other);
      const pieces = places.slice(1).map((to, index) => bytes.subarray(places[index], to));
      expect(sourcesOf(...pieces)).toEqual(sourcesOf(bytes));
    }),
    { seed: 312, numRuns: 200 },
  );
});

test('a CRLF that is split between two chunks ends one line', () => {
  const chunks = [`${DEFAULT}\r`, `\n${DEFAULT}\r\n`].map((text) => encoder.encode(text));
  expect(sourcesOf(...chunks)[0]?.facts.map(({ line }) => line)).toEqual([1, 2]);
});

test('the reader accepts any bytes to the end', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 400 }), (bytes) => {
      expect(() => sourcesOf(bytes)).not.toThrow();
    }),
    { seed: 312, numRuns: 200 },
  );
});

test('the reader keeps the first and last of many repeated lines', () => {
  const text = Array.from({ length: 10_000 }, (_, at) => DEFAULT.replace('4000ms', `${at}ms`)).join(
    '\n',
  );
  const [source] = sourcesOf(encoder.encode(text));
  expect(source?.facts).toHaveLength(4_000);
  expect(source?.leftOutCount).toBe(6_000);
  expect(source?.facts.at(-1)).toMatchObject({ line: 10_000, event: { timeoutMs: 9_999 } });
});

const read = (...lines: readonly string[]): LogSource<number | bigint> | undefined =>
  sourcesOf(encoder.encode(lines.join('\n')))[0];
const kafka = (message: string): string =>
  `[2026-12-22 03:12:00,123] INFO ${message} (org.apache.zookeeper.server.quorum.QuorumPeer)`;

test.each([
  'Starting quorum peer, myid=1001',
  'New election. My id = 1001, proposed zxid=0x0',
  '1001 is accepting connections now, my election bind port: /10.0.0.1:3888',
  'Have smaller server identifier, so dropping the connection: (myId:1001 --> sid:1002)',
  'Have smaller server identifier, so dropping the connection: (1002, 1001)',
])('a layout without the server id takes it from "%s"', (message) => {
  expect(read(kafka('Follower sid: 2 : info : zk2:2888:3888'), kafka(message))?.myid).toBe(1001);
});

test('the server id is found however late a log first gives it', () => {
  const routine = Array.from({ length: 20_001 }, () => kafka('Processing ruok command'));
  expect(read(routine.join('\n'), kafka('New election. My id = 2'))?.myid).toBe(2);
});

test('the reader keeps the root cause of a long chain of exceptions, also from nested JSON', () => {
  const message = 'Unable to do something new';
  const chain = Array.from({ length: 8 }, (_, at) => `level ${at}`);
  const thrown = chain.reduceRight<object | undefined>(
    (cause, text) => ({ name: 'java.io.IOException', message: text, cause }),
    undefined,
  );
  const sources = [
    read(
      `2026-12-22 03:12:00,123 [myid:2] - ERROR [main:QuorumPeer@1] - ${message}`,
      ...chain.map((text) => `Caused by: java.io.IOException: ${text}`),
    ),
    read(JSON.stringify({ timeMillis: UTC, level: 'ERROR', message, thrown })),
  ];
  for (const source of sources) {
    expect(source?.facts[0]?.warning?.exception).toBe('java.io.IOException: level 7');
  }
});

test('an uncaught exception below an INFO line is an error of its own', () => {
  const uncaught = 'Exception in thread "SyncThread:2" java.lang.OutOfMemoryError: Java heap space';
  expect(read(DEFAULT, uncaught)?.facts).toMatchObject([
    { line: 1 },
    { line: 2, event: { type: 'outOfMemory' }, warning: { level: 'error' } },
  ]);
});

test('other programs in a system log do not end up in a stack trace', () => {
  const source = read(
    'Dec 22 03:12:00 zk2 java[812]: 03:12:00.123 [main] WARN o.a.z.s.q.Learner - Exception when following the leader',
    'Dec 22 03:12:00 zk2 systemd[1]: Started Daily apt upgrade.',
    'Dec 22 03:12:00 zk2 java[812]: java.io.EOFException',
  );
  expect(source?.facts[0]?.event).toMatchObject({ reason: 'EOFException' });
});

test('a long line that Docker split is joined again', () => {
  const line = JSON.stringify({ pad: 'x'.repeat(16_360), level: 'INFO', message: MESSAGE });
  const parts = [line.slice(0, 16_384), `${line.slice(16_384)}\n`].map((log) =>
    JSON.stringify({ log, stream: 'stdout', time: '2026-12-22T03:12:00.123Z' }),
  );
  expect(read(...parts)?.facts).toMatchObject([{ timeMs: UTC, event: { type: 'sessionExpired' } }]);
});

test.each([
  ['midnight', ['23:59:59.000', '00:00:00.001', '23:59:59.999', '00:00:01.000'], ''],
  ['New Year', ['Dec 31 23:59:59', 'Jan  1 00:00:01'], ' zk1 java[1]:'],
])('times without a full date keep their order across %s', (_, times, prefix) => {
  const source = read(...times.map((time) => `${time}${prefix} INFO ${MESSAGE}`));
  expect((source?.lastMs ?? 0) - (source?.firstMs ?? 0)).toBe(2_000);
});

test.each(['[', '[a]', '(', '(a.', ' ', 'a.', 'a', ':', '1', 'GC(1) Pause ', '[GC', ' (a.a.a) ['])(
  'a very long line of %j takes no quadratic time',
  (piece) => {
    const long = piece.repeat(250_000 / piece.length);
    const lines = ['', '2026-12-22 03:12:00,123 ', '2026-12-22 03:12:00,123 INFO '];
    // Quadratic work on these takes minutes, so the test's own timeout is the limit.
    expect(read(...lines.map((start) => start + long))?.entryCount).toBe(1);
  },
);
