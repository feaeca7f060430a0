/** Recovery as a rule: whenever a majority runs and can communicate, it serves again and has every acknowledged write. */

import { describe, expect, it } from 'vitest';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import { drawRecoveryPlan, type FaultMix } from '../../../sim/recovery/recoveryPlan.ts';
import { RecoveryRun } from '../../../sim/recovery/recoveryRun.ts';
import { RECOVERY_SETTINGS } from '../../../sim/recovery/recoverySettings.ts';
import { sampleSize, TEST_SEED } from '../../seed.ts';

const RUN_COUNT = sampleSize(30, 500);

/**
 * The time until the next write is committed; docs/internals/simulator.md states the same bounds. A new leader may wait
 * out `initLimit`, 20 s, unless it steps down early. Synchronizing over the slowest links takes another 20 s.
 */
const BOUNDS_MS = {
  'test ensemble': { crashes: 2_000, all: 60_000 },
  room: { crashes: 25_000, all: 75_000 },
  'tabkeeper server': { crashes: 25_000, all: 75_000 },
} as const;

/** `diagnose` takes a shorter outage for an ordinary election; see docs/after-an-incident.md. */
const MAX_NORMAL_OUTAGE_MS = 30_000;

type Name = keyof typeof BOUNDS_MS;

async function checkRecovery(name: Name, mix: FaultMix, seed: number): Promise<void> {
  const plan = drawRecoveryPlan(seed, mix);
  const recovery = await new RecoveryRun(plan, RECOVERY_SETTINGS[name]).play();
  expect(recovery.lostWrites, `seed ${seed}`).toEqual([]);
  expect(recovery.tookMs, `seed ${seed}`).toBeLessThan(BOUNDS_MS[name][mix]);
  if (recovery.longestOutageMs <= MAX_NORMAL_OUTAGE_MS) return;
  const files = recovery.logs.map((text, at) => ({
    path: `zk${at + 1}.log`,
    content: new Blob([text]),
  }));
  const { finding } = await new IncidentHost().read(files, () => {});
  expect(finding.outcome, `seed ${seed}: ${finding.summary}`).not.toBe('nothingWrong');
}

describe.each<Name>(['test ensemble', 'room', 'tabkeeper server'])('a %s recovers', (name) => {
  it.each([
    ['crashes, failpoints and changes of voters', 'crashes'],
    ['any faults, with its slow links still slow', 'all'],
  ] as const)('from %s', async (_, mix) => {
    for (let run = 0; run < RUN_COUNT; run++) {
      await checkRecovery(name, mix, TEST_SEED * RUN_COUNT + run);
    }
  });
});

it.each([
  ['crossed dials keep replacing an election connection', 'room', 22],
  ['requests to dial back keep cancelling a slow dial', 'test ensemble', 80],
  ['the best candidate is on a slow link', 'test ensemble', 479],
  ['its leader loses power while a client connects', 'tabkeeper server', 435839546980],
] as const)('an ensemble recovers if %s', (_, name, seed) => checkRecovery(name, 'all', seed));

it('an election does not wait for a missed candidate that has been elected since', () =>
  checkRecovery('test ensemble', 'crashes', 66891148960));
