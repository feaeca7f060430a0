/** Saved answers to `mntr`, `srvr`, `stat` and `cons` beside the logs add evidence, with a link to their line. */

import { expect, test } from 'vitest';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import type { Finding } from '../../../../src/extras/diagnose/incident.ts';
import { file, serverLog, START } from './serverLogs.ts';

const SLOW_FLUSHES = ['12', '14', '16', '18'].map(
  (second) =>
    `03:12:${second}.000 WARN [SyncThread:1] fsync-ing the write ahead log in SyncThread:1 took 1900ms which will adversely effect operation latency.`,
);

/** `one`: more lines of server 1. The status is of that server. */
async function findingWith(one: readonly string[], name: string, status: string): Promise<Finding> {
  const logs = START.map((start, at) =>
    file(`zk${at + 1}.log`, serverLog(at + 1, at === 0 ? [...start, ...one] : start)),
  );
  const incident = await new IncidentHost().read([...logs, file(name, status)], () => {});
  expect(incident.files.at(-1)).toMatchObject({ kind: 'status', server: 1 });
  return incident.finding;
}

const mntr = (lines: Readonly<Record<string, string | number>>): string =>
  Object.entries({ zk_version: '3.8.0-5a02a05, built on 2022-02-25 08:49 UTC', ...lines })
    .map(([key, value]) => `${key}\t${value}\n`)
    .join('');

const connections = (host: string, count: number): string =>
  Array.from(
    { length: count },
    (_, at) =>
      ` /${host}:${50_000 + at}[1](queued=0,recved=12,sent=12,sid=0x1,lop=PING,est=1,to=4000)\n`,
  ).join('');

test.each([
  ['zk1.mntr', mntr({ zk_max_latency: 5300, zk_outstanding_requests: 412 }), 2],
  [
    'zk1.srvr',
    'Zookeeper version: 3.4.14-4c25d48, built on 03/06/2019 16:18 GMT\nLatency min/avg/max: 0/3/5300\nReceived: 9\nSent: 9\nConnections: 4\nOutstanding: 412\nZxid: 0x1\nMode: follower\nNode count: 5\n',
    2,
  ],
])('%s confirms a slow disk', async (name, status, line) => {
  const { causes } = await findingWith(SLOW_FLUSHES, name, status);
  expect(causes[0]?.kind).toBe('slowDisk');
  const clues = causes[0]?.evidence.slice(-2) ?? [];
  expect(clues.map(({ text }) => text)).toEqual([
    '412 requests waited when its status was saved.',
    'Its slowest request took 5.3 s.',
  ]);
  expect(clues[1]?.place).toMatchObject({ file: 3, line });
});

test('quick answers count against a slow disk', async () => {
  const { causes } = await findingWith(SLOW_FLUSHES, 'zk1-mntr.txt', mntr({ zk_max_latency: 41 }));
  expect(causes[0]?.against.at(-1)?.text).toBe(
    'Its saved status shows that no request took longer than 41 ms.',
  );
});

test('the connections per address show which client opened too many', async () => {
  const refused =
    '03:12:20.000 WARN [NIOServerCxnFactory] Too many connections from /10.0.0.9 - max is 60';
  const status = `${connections('10.0.0.7', 2)}${connections('10.0.0.9', 60)}`;
  const { causes } = await findingWith([refused], 'zk1.cons', status);
  expect(causes[0]?.evidence.map(({ text }) => text)).toContain(
    '10.0.0.9 has 60 connections open to server 1.',
  );
  const alone = await findingWith([], 'zk1.cons', status);
  expect(alone.outcome).toBe('cannotTell');
  expect(alone.causes[0]?.title).toBe('10.0.0.9 has 60 connections open to server 1.');
});

test('statuses alone reveal a lack of file descriptors and a queue of requests', async () => {
  const status = mntr({ zk_open_file_descriptor_count: 1020, zk_max_file_descriptor_count: 1024 });
  const { causes } = await findingWith([], 'zk1.mntr', status);
  expect(causes[0]).toMatchObject({
    kind: 'tooManyConnections',
    certainty: 'likely',
    servers: [1],
  });
  const waiting = await findingWith([], 'zk1.mntr', mntr({ zk_outstanding_requests: 900 }));
  expect(waiting.causes[0]?.title).toBe('900 requests waited at server 1.');
});

test('a healthy status is not reported as a problem', async () => {
  const status = mntr({
    zk_max_latency: 12,
    zk_outstanding_requests: 0,
    zk_open_file_descriptor_count: 60,
    zk_max_file_descriptor_count: 1024,
  });
  expect((await findingWith([], 'zk1.mntr', status)).outcome).toBe('nothingWrong');
});
