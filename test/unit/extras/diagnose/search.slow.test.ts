/** Judges the diagnosis of simulated servers' logs, together and each alone, by what really happened to the servers. */

import { expect, test } from 'vitest';
import type { Cause, CauseKind, Finding } from '../../../../src/extras/diagnose/incident.ts';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import {
  drawIncidentPlan,
  type IncidentName,
  INCIDENTS,
} from '../../../sim/recovery/incidentPlan.ts';
import type { RecoveryFault } from '../../../sim/recovery/recoveryPlan.ts';
import { type Recovery, RecoveryRun } from '../../../sim/recovery/recoveryRun.ts';
import { RECOVERY_SETTINGS } from '../../../sim/recovery/recoverySettings.ts';
import { sampleSize, TEST_SEED } from '../../seed.ts';
import { file } from './serverLogs.ts';

const RUN_COUNT = sampleSize(4, 45);

const DOWN = ['crash', 'stop', 'powerOff'] as const;
const ANY = [...DOWN, 'cut', 'freeze'] as const;
/** The faults that can produce each kind of cause. */
const SOURCES: Partial<Record<CauseKind, readonly RecoveryFault['kind'][]>> = {
  stoppedServer: [...DOWN, 'freeze'],
  crashedServer: ['crash', 'powerOff'],
  pause: ['freeze'],
  restartLoop: DOWN,
  overlappingRestarts: DOWN,
  cutLink: ['cut'],
  unreachablePeer: ANY,
  noQuorum: ANY,
  failedSync: ANY,
};
/** For these, the fault must have struck a server that the cause names. */
const OWN_KINDS: readonly CauseKind[] = ['stoppedServer', 'crashedServer', 'pause', 'restartLoop'];

const NORMAL: readonly IncidentName[] = ['nothing', 'restart', 'rollingRestart', 'changeRole'];
const EXPECTED: Partial<Record<IncidentName, CauseKind>> = {
  staysDown: 'stoppedServer',
  staysSilent: 'stoppedServer',
  pause: 'pause',
  isolation: 'cutLink',
};

/** The run abandons some of its clients. Their expiry is a true finding, which would hide a wrong `nothingWrong`. */
const EXPIRY_LINES = /^.*session.* expired.*\n/gim;

type Logs = 'all' | number;

async function diagnose({ logs }: Recovery, given: Logs): Promise<Finding> {
  const files = logs
    .map((text, at) => file(`zk${at + 1}.log`, text.replace(EXPIRY_LINES, '')))
    .filter((_, at) => given === 'all' || given === at + 1);
  return (await new IncidentHost().read(files, () => {})).finding;
}

const isConfident = ({ certainty }: Cause): boolean => certainty !== 'possible';

function hasSource({ kind, servers }: Cause, { struck }: Recovery): boolean {
  return struck.some(
    (fault) =>
      SOURCES[kind]?.includes(fault.kind) === true &&
      (!OWN_KINDS.includes(kind) || servers.length === 0 || servers.includes(fault.sid)),
  );
}

function* findViolations(
  incident: IncidentName,
  run: Recovery,
  given: Logs,
  { outcome, causes, summary }: Finding,
): Generator<string> {
  const isAll = given === 'all';
  const hasLedThroughout = run.leaders.every((sid) => sid === given && !run.away.includes(sid));
  if (outcome === 'nothingWrong' && run.away.length > 0 && (isAll || hasLedThroughout))
    yield `nothingWrong, but server ${run.away.join()} stayed away`;
  for (const cause of causes) {
    const isRunning =
      cause.kind === 'stoppedServer' && !cause.servers.some((sid) => run.away.includes(sid));
    if (isRunning && (isAll || isConfident(cause)))
      yield `a running server is blamed: ${cause.title}`;
    if (isConfident(cause) && !hasSource(cause, run)) yield `no fault explains: ${cause.title}`;
  }
  if (!isAll) return;
  const hasCrashed = incident === 'restart' && run.struck.some(({ kind }) => kind === 'crash');
  const isAlarm = hasCrashed
    ? causes.some(({ kind }) => kind !== 'crashedServer')
    : outcome !== 'nothingWrong';
  if (NORMAL.includes(incident) && isAlarm) yield `a false alarm: ${summary}`;
  const expected = hasCrashed ? 'crashedServer' : EXPECTED[incident];
  if (expected !== undefined && !causes.filter(isConfident).some(({ kind }) => kind === expected))
    yield `${expected} is not found: ${summary}`;
}

async function check(incident: IncidentName, seed: number): Promise<readonly string[]> {
  const plan = drawIncidentPlan(seed, incident);
  const run = await new RecoveryRun(plan, RECOVERY_SETTINGS['tabkeeper server']).play();
  const violations: string[] = [];
  for (const given of ['all' as const, ...run.logs.map((_, at) => at + 1)]) {
    for (const text of findViolations(incident, run, given, await diagnose(run, given)))
      violations.push(`${incident}, seed ${seed}, log ${given}: ${text}`);
  }
  return violations;
}

test.for(INCIDENTS)('the diagnosis fits what happened: %s', async (incident) => {
  const violations: string[] = [];
  for (let run = 0; run < RUN_COUNT; run++)
    violations.push(...(await check(incident, TEST_SEED * RUN_COUNT + run)));
  expect(violations).toEqual([]);
});

test.for([
  ['a voter dies just after a reconfiguration', 'staysDown', 51],
  ['an election ends in the millisecond in which the leader was lost', 'restart', 51],
  ['an observer has votes from an earlier election', 'rollingRestart', 51],
  ['a partition delays the only vote between two servers', 'isolation', 86],
  ['an observer has as many early votes for another server', 'isolation', 14947050335],
  [
    'one peer has only a delayed vote, and two have votes in both directions',
    'isolation',
    32153031554,
  ],
  [
    'two peers have only a delayed vote, and one has votes in both directions',
    'isolation',
    32153031570,
  ],
] as const)('the diagnosis is right if %s', async ([, incident, seed]) => {
  expect(await check(incident, seed)).toEqual([]);
});
