/** The model of the transaction logs, compared with the log files of simulated servers. */

import { describe, expect, it } from 'vitest';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sid, type Zxid, zxid, zxidToString } from '../../../src/core/wire/ids.ts';
import { recordFromJson, recordToJson } from '../../../src/events/recording/codecs/eventCodec.ts';
import { findCell } from '../../../src/events/model/writes/logGrid.ts';
import { lastZxid, type Runs } from '../../../src/events/model/writes/logRuns.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import { isRare } from '../../../src/events/recording/thinning.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';
import { formatTxnLabel } from '../../../src/events/narration/words/writeText.ts';
import type { ServerLog } from '../../../src/events/model/writes/txnLogs.ts';
import { DiskHistory } from '../../../src/platform/sim/diskHistory.ts';
import { ScriptedEnsemble } from '../../sim/scriptedEnsemble.ts';
import { recorded } from './simulatedEvents.ts';

const SIDS = [1, 2, 3];
const SETTLE_MS = 50;
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** The real state after one step of the scenario. */
interface Observation {
  readonly name: string;
  readonly recordCount: number;
  /** The zxids in each server's log files. */
  readonly logged: readonly (readonly string[])[];
}

const listZxids = (runs: Runs): readonly Zxid[] =>
  runs.flatMap(({ first, last }) =>
    Array.from({ length: Number(last - first) + 1 }, (_, index) => zxid(first + BigInt(index))),
  );

const listLogged = ({ runs, snapshot }: ServerLog): readonly string[] =>
  listZxids(runs)
    .filter((each) => each > snapshot)
    .map(zxidToString);

/**
 * A follower lags and gets a DIFF, an isolated leader loses a write, and a wiped server gets a SNAP. The old leader gets
 * a TRUNC if the new epoch has no transaction yet, and a SNAP otherwise.
 */
async function playScenario(seed: number, repair: 'TRUNC' | 'SNAP') {
  const ensemble = new ScriptedEnsemble({ seed, participantCount: 3, checked: false });
  const { simulation } = ensemble;
  const records = recorded(ensemble);
  const observations: Observation[] = [];

  /** Also records what a room would report about each seat. */
  async function observe(name: string): Promise<void> {
    await simulation.sleep(SETTLE_MS);
    const logged = SIDS.map((server) => {
      const disk = new DiskHistory(ensemble.machine(server).disk);
      disk.update({ kind: 'crashed' });
      const status = ensemble.status(server);
      const seat = {
        kind: 'participant',
        disk: 'here',
        presence: status === null ? 'crashed' : 'here',
        state: status?.state ?? null,
        serving: status?.serving ?? false,
        zxid: status?.zxid ?? null,
        loggedZxid: disk.lastZxid,
        epoch: null,
      } as const;
      const event = { topic: 'room', type: 'seat', peer: sid(server), seat } as const;
      const timeMs = simulation.time.nowMs;
      records.push({ sid: sid(0), timeMs, wallTimeMs: timeMs, sequence: 0, event });
      return [...disk.entries.keys()].sort((one, other) => Number(one - other)).map(zxidToString);
    });
    observations.push({ name, recordCount: records.length, logged });
  }

  async function create(server: number, ...paths: readonly string[]): Promise<void> {
    const client = await ensemble.connect(server);
    for (const path of paths) await simulation.settle(client.create(path, bytes('0')));
    await simulation.settle(client.close());
  }

  ensemble.startAll();
  await ensemble.untilServing();
  const leader = Number(ensemble.leader());
  const [lagging = 0, other = 0] = SIDS.filter((server) => server !== leader);
  await create(leader, '/a', '/b');
  await observe('written');

  ensemble.crash(lagging);
  await create(other, '/c', '/d');
  await observe('lagging');
  ensemble.start(lagging);
  await ensemble.untilServing(...SIDS);
  await observe('after DIFF');

  const isolated = await ensemble.connect(leader);
  await simulation.sleep(SETTLE_MS);
  ensemble.partition([leader], [lagging, other]);
  const lostWrite = isolated.setData('/a', bytes('42')).then(
    () => 'acknowledged',
    () => 'failed',
  );
  await observe('half-sent');
  ensemble.crash(leader);
  expect(await simulation.settle(lostWrite)).toBe('failed');
  await ensemble.until(() => ensemble.leader() !== null, 'a new leader');
  ensemble.heal();
  await ensemble.untilServing(lagging, other);
  if (repair === 'SNAP') await create(other, '/e');
  await observe('diverged');
  ensemble.start(leader);
  await ensemble.untilServing(...SIDS);
  await observe('repaired');
  if (repair === 'TRUNC') await create(other, '/e');

  ensemble.crash(leader);
  ensemble.machine(leader).disk.wipe();
  ensemble.start(leader);
  await ensemble.untilServing(...SIDS);
  await create(other, '/f');
  await observe('after SNAP');
  await simulation.sleep(5_000);
  await observe('idle');

  function replay(name: string, isKept: (record: ProbeRecord, index: number) => boolean) {
    const { recordCount = 0 } = observations.find((each) => each.name === name) ?? {};
    const timeline = new Timeline({ self: 0, membership: Membership.ofCount(3), isLab: true });
    const kept = records.slice(0, recordCount).filter(isKept);
    timeline.add({ sid: sid(0), records: kept, missedCount: 0 });
    const { logs } = timeline.logsAt(Infinity);
    const logOf = (server: number): ServerLog => {
      const log = logs.get(server);
      if (log === undefined) throw new Error(`no log of server ${server}`);
      return log;
    };
    const stateOf = (server: number, of: Zxid) =>
      findCell(logOf(server), { kind: 'txn', zxid: of }, [...logs.values()])?.state;
    const labelOf = (of: Zxid): string | null => {
      const label = timeline.labels.find(of, Infinity);
      return label === null ? null : formatTxnLabel(label);
    };
    return { logOf, stateOf, labelOf };
  }

  return { records, observations, replay, leader, lagging, other };
}

const isServerEvent = ({ event }: ProbeRecord): boolean => event.type !== 'seat';
const isAlwaysShared = ({ event }: ProbeRecord): boolean => isRare(event) || event.type === 'seat';
const isSampled = (record: ProbeRecord, index: number): boolean =>
  isAlwaysShared(record) || index % 3 === 0;

describe.each([
  [1, 'TRUNC'],
  [2, 'TRUNC'],
  [3, 'SNAP'],
] as const)('with seed %i and a %s, the model', async (seed, repair) => {
  const { records, observations, replay, leader } = await playScenario(seed, repair);

  it('shows the lost write as removed', () => {
    const syncs = records.flatMap(({ event }) => (event.type === 'syncChosen' ? [event.sync] : []));
    expect(syncs.slice(-3)).toEqual(['DIFF', repair, 'SNAP']);
    const lost = lastZxid(replay('half-sent', isServerEvent).logOf(leader).runs);
    expect(replay('repaired', isAlwaysShared).stateOf(leader, lost)).toBe('removed');
  });

  it.each([
    ['all events of the servers', isServerEvent],
    ['no per-write events', isAlwaysShared],
    ['some per-write events', isSampled],
  ])('equals the log files, given %s', (_, isKept) => {
    for (const { name, logged } of observations) {
      const { logOf } = replay(name, isKept);
      expect(SIDS.map(logOf).map(listLogged), name).toEqual(logged);
    }
  });

  it('shows only true entries to a page that joins late, up to the newest', () => {
    for (const { recordCount: joinedAt } of observations) {
      for (const { name, recordCount } of observations) {
        if (recordCount <= joinedAt) continue;
        const { logOf } = replay(name, (record, at) => at >= joinedAt && isAlwaysShared(record));
        const { logOf: trueLogOf } = replay(name, isServerEvent);
        for (const server of SIDS) {
          const known = listZxids(logOf(server).runs).map(zxidToString);
          const all = listZxids(trueLogOf(server).runs).map(zxidToString);
          expect(known.at(-1), name).toBe(all.at(-1));
          expect(known, name).toEqual(logOf(server).isComplete ? all : all.slice(-known.length));
        }
      }
    }
  });
});

describe('the cells', async () => {
  const { records, replay, leader, lagging, other } = await playScenario(2, 'SNAP');
  const lost = lastZxid(replay('half-sent', isServerEvent).logOf(leader).runs);

  it('show a half-sent write as uncommitted, on the leader only', () => {
    const { stateOf, labelOf } = replay('half-sent', isServerEvent);
    expect([leader, lagging, other].map((server) => stateOf(server, lost))).toEqual([
      'logged',
      undefined,
      undefined,
    ]);
    expect(stateOf(leader, zxid(lost - 1n))).toBe('committed');
    expect(labelOf(lost)).toBe('set /a 42');
  });

  it('keep it uncommitted after a new leader has committed later zxids', () => {
    expect(replay('diverged', isAlwaysShared).stateOf(leader, lost)).toBe('logged');
  });

  it('show what came in a snapshot, and do not count it as lost with the disk', () => {
    const { stateOf, logOf } = replay('after SNAP', isServerEvent);
    expect(stateOf(leader, zxid(lost - 1n))).toBe('snapshot');
    expect(stateOf(other, zxid(lost - 1n))).toBe('committed');
    expect(logOf(leader).removed).toEqual([]);
  });

  it('have labels in a page that received no per-write events', () => {
    const { logOf, labelOf } = replay('idle', isAlwaysShared);
    const labels = listZxids(logOf(other).runs).map(labelOf);
    expect(labels).not.toContain(null);
    expect(labels.filter((label) => label?.startsWith('create'))).toEqual(
      ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => `create /${name}`),
    );
  });

  it('get these labels from events that survive the trip to another tab', () => {
    const summaries = records.filter(({ event }) => 'recentTxns' in event);
    expect(new Set(summaries.map(({ event }) => event.type))).toEqual(
      new Set(['syncChosen', 'pingCheck']),
    );
    for (const record of summaries) expect(recordFromJson(recordToJson(record))).toEqual(record);
  });
});
