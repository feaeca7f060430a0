/** Servers that stop at the same moment, so that no peer logs the loss of each. The logs are those of simulated servers. */

import { expect, it } from 'vitest';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import { RecoveryRun } from '../../../sim/recovery/recoveryRun.ts';
import { RECOVERY_SETTINGS } from '../../../sim/recovery/recoverySettings.ts';
import { file } from './serverLogs.ts';

/** Server 3 leads. The victims go down together, and start again after `outageMs`. */
async function diagnose(kind: 'stop' | 'crash', victims: readonly number[], outageMs: number) {
  const steps = [
    ...victims.map((victim, at) => ({ afterMs: at === 0 ? 3_000 : 0, fault: { kind, victim } })),
    ...victims.map((_, at) => ({
      afterMs: at === 0 ? outageMs : 0,
      fault: { kind: 'revive', pick: 0 } as const,
    })),
  ];
  const plan = {
    seed: 1,
    voterCount: 3,
    serverCount: 3,
    steps,
    returnOrder: [],
    hasQuickDials: false,
  };
  const { logs } = await new RecoveryRun(plan, RECOVERY_SETTINGS['tabkeeper server']).play();
  const files = logs.map((text, at) => file(`zk${at + 1}.log`, text));
  return (await new IncidentHost().read(files, () => {})).finding;
}

it.each([
  ['stop', [2, 3]],
  ['crash', [2, 3]],
  ['stop', [1, 2, 3]],
] as const)(
  'a %s of servers %j for 20 s is reported as overlapping restarts',
  async (kind, victims) => {
    const { causes } = await diagnose(kind, victims, 20_000);
    expect(causes).toMatchObject([
      { kind: 'overlappingRestarts', certainty: 'certain', against: [] },
      ...(kind === 'crash' ? victims.map(() => ({ kind: 'crashedServer' })) : []),
    ]);
    expect(causes[0]?.text).toContain('For 20');
  },
);

it('a crash of all servers names each, although nobody logs it', async () => {
  expect((await diagnose('crash', [1, 2, 3], 40_000)).causes).toMatchObject(
    [1, 2, 3].map(() => ({ kind: 'crashedServer', certainty: 'likely' })),
  );
});

it.each([
  ['stop', 'nothingWrong'],
  ['crash', 'found'],
] as const)('a %s of the leader alone gives %s', async (kind, outcome) => {
  expect((await diagnose(kind, [3], 40_000)).outcome).toBe(outcome);
});
