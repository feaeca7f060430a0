/** Logs of Java's garbage collector beside the servers' logs explain a pause. */

import { expect, test } from 'vitest';
import { CollectorLog } from '../../../../src/extras/diagnose/collectorLog.ts';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import type { Cause, Incident } from '../../../../src/extras/diagnose/incident.ts';
import { file, serverLog, START } from './serverLogs.ts';

const LOST = '| java.net.SocketTimeoutException: Read timed out';
/** Server 3 leads, and is paused from 03:12:00 to 03:12:20. */
const PAUSED: readonly (readonly string[])[] = [
  [`03:12:10.000 WARN Exception when following the leader ${LOST}`],
  [`03:12:10.100 WARN Exception when following the leader ${LOST}`],
  [
    '03:12:00.000 INFO Committing global session 0x100000000000002',
    '03:12:20.000 INFO Expiring session 0x100000000000001, timeout of 4000ms exceeded',
  ],
];

const withCollector = (text: string, later = PAUSED): Promise<Incident> =>
  new IncidentHost().read(
    [
      ...START.map((start, at) =>
        file(`zk${at + 1}.log`, serverLog(at + 1, [...start, ...(later[at] ?? [])])),
      ),
      file('zk3.gc.log', text),
    ],
    () => {},
  );

const blamed = ({ finding }: Incident): Pick<Cause, 'certainty' | 'title' | 'servers'>[] =>
  finding.causes.map(({ certainty, title, servers }) => ({ certainty, title, servers }));

const COLLECTED = [
  {
    certainty: 'certain',
    title: 'Server 3 was paused for 20 s to collect garbage.',
    servers: [3],
  },
];

test.each([
  [
    'of Java 9 and later, with times',
    '[2026-12-22T03:12:19.950+0000] GC(12) Pause Full (G1 Compaction Pause) 3990M->3600M(4096M) 19900.123ms\n',
  ],
  [
    'with more about each line, in another time zone',
    '[2026-12-22T03:12:19.950+0100][739.950s][info][gc          ] GC(12) Pause Full (Ergonomics) 3990M->3600M(4096M) 19900.123ms\n',
  ],
  [
    'as Java 9 and later write it without any setting: by the time since the start',
    '[0.026s][info][gc] Using G1\n[740.450s][info][gc] GC(12) Pause Full (G1 Compaction Pause) 3990M->3600M(4096M) 19900.123ms\n',
  ],
  [
    'of Java 8',
    '2026-12-22T03:12:00.050+0000: 720.050: [Full GC (Ergonomics) [PSYoungGen: 10752K->0K(141824K)] [ParOldGen: 349K->350K(400K)] 360K->350K(541K), [Metaspace: 9K->9K(1K)], 19.9001234 secs] [Times: user=38.10 sys=0.40, real=19.90 secs] \n',
  ],
  [
    'with a decimal comma',
    '[740,450s][info][gc] GC(12) Pause Full (G1 Compaction Pause) 3990M->3600M(4096M) 19900,123ms\n',
  ],
  [
    'of Java 8 with a decimal comma',
    '2026-12-22T03:12:00.050+0000: 720,050: [Full GC (Ergonomics)  360K->350K(541K), 19,9001234 secs]\n',
  ],
  [
    'of Java 8 in which the tenuring distribution splits the pause',
    [
      '2026-12-22T03:12:00.050+0000: 720.050: [GC (Allocation Failure) 2026-12-22T03:12:00.050+0000: 720.050: [ParNew',
      'Desired survivor size 1024 bytes, new threshold 1 (max 6)',
      '- age   1:     2048 bytes,     2048 total',
      ': 900K->90K(999K), 0.9000000 secs] 1900K->1090K(4000K), 19.9001234 secs] [Times: user=0.10 sys=0.00, real=19.90 secs] ',
    ].join('\n'),
  ],
  [
    'of Java 8 in which a concurrent phase splits the pause',
    [
      '2026-12-22T03:12:00.050+0000: 720.050: [Full GC (Allocation Failure) 720.050: [CMS721.000: [CMS-concurrent-mark: 1.100/1.200 secs] [Times: user=1.00 sys=0.00, real=1.20 secs] ',
      ' (concurrent mode failure): 900K->800K(999K), 19.8000000 secs] 1900K->800K(4000K), [Metaspace: 9K->9K(10K)], 19.9001234 secs]',
    ].join('\n'),
  ],
])('a long pause is certain with a log %s', async (_, text) => {
  const incident = await withCollector(text);
  expect(blamed(incident)).toEqual(COLLECTED);
  expect(incident.files.at(-1)).toMatchObject({ kind: 'collector', server: 3 });
  const [clue] = incident.finding.causes[0]?.evidence ?? [];
  expect(clue?.place).toMatchObject({ file: 3 });
  expect(clue?.text).toContain('to collect garbage');
});

test('short pauses are not a cause', async () => {
  const short = Array.from(
    { length: 50 },
    (_, at) =>
      `[2026-12-22T03:12:${10 + at}.950+0000] GC(${at}) Pause Young (Normal) (G1 Evacuation Pause) 24M->4M(64M) 12.345ms`,
  ).join('\n');
  const incident = await withCollector(short, []);
  expect(incident.finding.outcome).toBe('nothingWrong');
  expect(incident.files.at(-1)?.kind).toBe('collector');
});

test('a pause as long as a session timeout is a cause, even if the servers did not notice', async () => {
  const open =
    '03:00:05.000 INFO Established session 0x300000000000007 with negotiated timeout 4000 for client /10.0.0.9:5000';
  const incident = await withCollector(
    '[2026-12-22T03:12:19.950+0000] GC(12) Pause Full (System.gc()) 24M->4M(64M) 4200.5ms',
    [[], [], [open]],
  );
  expect(blamed(incident)).toEqual([
    { ...COLLECTED[0], title: 'Server 3 was paused for 4.2 s to collect garbage.' },
  ]);
});

test('the log reader ignores phases that do not pause the server, and keeps the longest pauses', () => {
  const log = new CollectorLog();
  log.line('[12.001s][info][gc] GC(3) Concurrent Mark Cycle 9000.123ms', 1);
  log.line('12.001: [GC concurrent-mark-end, 9.0001 secs]', 2);
  log.line('12.001: [CMS-concurrent-mark: 9.267/9.374 secs] [Times: user=0.47]', 3);
  expect(log.pauses).toBeNull();
  for (let line = 4; line < 5_000; line++) {
    log.line(`[${line}s][info][gc] GC(3) Pause Young (Normal) 24M->4M(64M) ${line}.5ms`, line);
  }
  expect(log.pauses).toHaveLength(1_000);
  expect(log.pauses?.[0]?.line).toBe(4_000);
});

test.each([
  ['[2026-12-22T03:12:19.950+0000][info][gc] GC(12) Pause Full 3990M->3600M(4096M) 19900.123ms'],
  ['[740.450s][info][gc] GC(12) Pause Full 3990M->3600M(4096M) 19900.123ms'],
  ['[GC pause (G1 Evacuation Pause) (young)\nDesired survivor size 1 bytes\n, 19.9001234 secs]'],
])('a pause is found between the lines of the server’s own log: %s', async (pause) => {
  const logs = START.map((start, at) => serverLog(at + 1, [...start, ...(PAUSED[at] ?? [])]));
  const mixed = logs.map((log) => log.replace(/^(?=.* 03:12:20,000)/m, `${pause}\n`));
  for (const prefix of ['', 'zk-1  | ']) {
    const incident = await new IncidentHost().read(
      mixed.map((log, at) => file(`zk${at + 1}.log`, log.replace(/^(?=.)/gm, prefix))),
      () => {},
    );
    expect(incident.finding.causes).toMatchObject([{ kind: 'pause', servers: [3] }]);
    const [clue] = incident.finding.causes[0]?.evidence ?? [];
    expect(clue?.place?.text).toBe(pause.split('\n')[0]);
    expect(Math.abs((clue?.atMs ?? 0) - Date.UTC(2026, 11, 22, 3, 12, 20))).toBeLessThan(100);
  }
});
