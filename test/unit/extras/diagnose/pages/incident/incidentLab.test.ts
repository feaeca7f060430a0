/**
 * “Try it in the lab” opens a valid run with the same leader and the same fault as the incident.
 */

import { expect, test } from 'vitest';
import type { CauseKind } from '../../../../../../src/extras/diagnose/incident.ts';
import { Playback } from '../../../../../../src/extras/lab/playback.ts';
import { parseSharedRun } from '../../../../../../src/extras/lab/sharedRun.ts';
import type { ProbeRecord } from '../../../../../../src/core/ports/probe.ts';
import { buildLabRun } from '../../../../../../src/extras/diagnose/pages/incident/labRun.ts';

const VOTERS = [1, 2, 3];
const END_MS = 12_000;

function played(kind: CauseKind, servers: readonly number[], leader: number, voters = VOTERS) {
  const text = buildLabRun({ kind, servers }, { voters, leader });
  if (text === null) return null;
  const { run, position } = parseSharedRun(text);
  const records: ProbeRecord[] = [];
  const playback = new Playback(run, {
    record: (record) => records.push(record),
    client: () => {},
    broken: () => {},
  });
  playback.playUntil(position?.timeMs ?? 0);
  const before = Number(playback.world.ensemble.leader());
  playback.playUntil(END_MS);
  const after = records.filter(({ timeMs }) => timeMs > (position?.timeMs ?? 0));
  return { before, after, types: new Set(after.map(({ event }) => event.type)) };
}

test.each([2, 3])('server %i leads in the lab too, just before the incident', (leader) => {
  expect(played('slowDisk', [1], leader)?.before).toBe(leader);
});

test('servers with other ids keep their order', () => {
  expect(played('pause', [30], 20, [10, 20, 30])?.before).toBe(2);
});

test.each<[CauseKind, readonly number[]]>([
  ['pause', [3]],
  ['cutLink', [3]],
  ['overlappingRestarts', [3, 2]],
])('%s of the leader leads to a new election in the lab', (kind, servers) => {
  expect(played(kind, servers, 3)?.types).toContain('roundStarted');
});

test('a full disk stops its server, and a silent client loses its session', () => {
  expect(played('fullDisk', [2], 3)?.types).toContain('stopped');
  expect(played('expiredSession', [1], 3)?.types).toContain('expired');
  expect(played('twoOwners', [1], 3)?.types).toContain('expired');
});

test('the page offers no lab for causes that it cannot replay', () => {
  expect(played('doubledId', [2, 3], 3)).toBeNull();
  expect(played('largeNode', [1], 3)).toBeNull();
});
