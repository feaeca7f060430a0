import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { IncidentHost } from '../../../src/extras/diagnose/incidentHost.ts';
import type { Incident } from '../../../src/extras/diagnose/incident.ts';
import { LogProbe } from '../../../src/cli/serverLog.ts';
import { SimEnsemble } from '../../../src/platform/sim/ensemble.ts';
import { sid } from '../../../src/core/wire/ids.ts';

let lines: string[];
beforeEach(() => {
  lines = [];
  vi.spyOn(console, 'log').mockImplementation((line: string) => void lines.push(line));
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

it('the log names an unreachable server once, until it returns or the reason changes', () => {
  const probe = new LogProbe(sid(1), () => {});
  const misses = (peer: number, reason: string): void =>
    probe.emit({
      topic: 'election',
      type: 'notReached',
      peer: sid(peer),
      address: `tab-${peer}:3888`,
      reason,
    });
  const count = (): number => lines.filter((line) => line.includes('Cannot reach server 2')).length;
  for (let attempt = 0; attempt < 5; attempt++) {
    misses(2, 'nobody is there');
    misses(3, 'nobody is there');
  }
  expect(count()).toBe(1);
  misses(2, 'no answer');
  expect(count()).toBe(2);

  probe.emit({
    topic: 'connection',
    type: 'opened',
    connection: 1,
    port: 'election',
    direction: 'dialled',
    remote: 'tab-2:3888',
    peer: sid(2),
  });
  misses(2, 'no answer');
  expect(count()).toBe(3);
});

/** A simulated ensemble whose servers log as `tabkeeper server` does, at simulated times. */
function loggingEnsemble(): SimEnsemble {
  vi.useFakeTimers({ toFake: ['Date'] });
  const ensemble = new SimEnsemble({ seed: 5, participantCount: 3, checked: false });
  const probes = [1, 2, 3].map((server) => new LogProbe(sid(server), () => {}));
  const { simulation } = ensemble;
  simulation.subscribe(['peer', 'election', 'zab', 'storage', 'connection'], (record) => {
    vi.setSystemTime(Date.UTC(2026, 2, 4) + simulation.time.nowMs);
    probes[Number(record.sid) - 1]?.emit(record.event);
  });
  return ensemble;
}

const logOf = (server: number): string =>
  lines.filter((line) => line.includes(`[myid:${server}]`)).join('\n');

const analyse = (...logs: readonly string[]): Promise<Incident> =>
  new IncidentHost().read(
    logs.map((text, at) => ({ path: `${'abc'[at]}.log`, content: new Blob([text]) })),
    () => {},
  );

it('the analyser finds nothing wrong in the logs of a healthy ensemble', async () => {
  const ensemble = loggingEnsemble();
  ensemble.startAll();
  await ensemble.untilServing();
  expect(logOf(1)).toMatch(
    /^2026-\S+Z INFO \[myid:1\] ZKDatabase: No snapshot found; starting with an empty tree$/m,
  );
  const { finding, servers, voterCount } = await analyse(logOf(1), logOf(2), logOf(3));
  expect(servers.map(({ myid }) => myid)).toEqual([1, 2, 3]);
  expect(voterCount).toBe(3);
  expect(finding).toMatchObject({ outcome: 'nothingWrong', unexplained: [] });
});

it('the analyser does not call a server healthy that never finds a quorum', async () => {
  const ensemble = loggingEnsemble();
  ensemble.start(1);
  await ensemble.simulation.sleep(120_000);
  const { finding, voterCount } = await analyse(logOf(1));
  expect(voterCount).toBe(3);
  expect(finding.outcome).toBe('found');
});

it('the analyser finds a cut network in the logs', async () => {
  const ensemble = loggingEnsemble();
  ensemble.startAll();
  await ensemble.untilServing();
  await ensemble.simulation.sleep(10_000);
  const leader = Number(ensemble.leader());
  const { network } = ensemble.simulation;
  network.block('server-1', `server-${leader}`);
  network.block(`server-${leader}`, 'server-1');
  await ensemble.simulation.sleep(15_000);
  const { finding } = await analyse(logOf(1), logOf(2), logOf(3));
  expect(finding.causes[0]).toMatchObject({ kind: 'cutLink', servers: [1, leader] });
});

it('the analyser still reads the log format of earlier releases', async () => {
  const { files, finding } = await analyse(
    [
      '2026-03-04T01:00:00.000Z INFO ZKDatabase: Finds nothing on its disk, and begins with an empty tree.',
      '2026-03-04T01:00:00.010Z INFO QuorumPeer: Starts, and looks for a leader.',
      '2026-03-04T01:00:00.020Z WARN QuorumCnxManager: Cannot reach server 2 at 127.0.0.1:3889: connect ECONNREFUSED 127.0.0.1:3889.',
    ].join('\n'),
  );
  expect(files).toMatchObject([{ kind: 'log', lineCount: 3 }]);
  expect(finding.outcome).not.toBe('nothingWrong');
  expect(finding.summary).not.toMatch(/no log/);
});

it('a client’s path cannot put escapes or a line of its own into the log', () => {
  const message = '/a\x1b[2J\r\u202e is refused';
  new LogProbe(sid(1), () => {}).emit({ topic: 'peer', type: 'warning', message });
  expect(lines).toEqual([expect.stringContaining(String.raw`/a\u001b[2J\u000d\u202e is refused`)]);
});
