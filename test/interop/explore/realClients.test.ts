/** `tabkeeper explore` finds the bug in a program of each third-party client, and none in a correct one. */

import { expect, test } from 'vitest';
import { sampleSize } from '../../unit/seed.ts';
import { missingForCurator } from '../clients/curator/curatorSession.ts';
import { exploreJson, temporaryFolder } from './exploreProcess.ts';
import { compileCurator, KAZOO, NODE_CLIENT, type Programs } from './realPrograms.ts';

const ALL_RUNS = 1_000;

/** Returns the account of the failure. */
async function expectOnlyBug(
  { buggy, correct }: Programs,
  message: string,
  runs: number,
): Promise<string> {
  const options = ['--runs', String(runs), '--timeout', '60'];
  const found = await exploreJson(buggy, ...options);
  expect(found).toMatchObject({ error: null, failures: [{ run: 2, repeated: 2 }] });
  expect(found.failures[0]?.output.join('\n')).toContain(message);

  const passed = await exploreJson(correct, ...options);
  expect(passed).toMatchObject({ outcome: 'passed', error: null, failures: [] });
  expect(passed.faults.injected).toBeGreaterThan(0);
  return found.failures.flatMap(({ account }) => account).join('\n');
}

test("kazoo's Counter counts twice, and its Lock is correct", async () => {
  await expectOnlyBug(KAZOO, 'two increments give 3', sampleSize(7, ALL_RUNS));
});

test('node-zookeeper-client queues a sequential job twice, and a named job once', async () => {
  await expectOnlyBug(NODE_CLIENT, 'the job is queued twice', ALL_RUNS);
});

test("Curator's DistributedAtomicLong counts twice, and its mutex is correct", async (context) => {
  const missing = missingForCurator();
  context.skip(missing.length > 0, `these programs are missing: ${missing.join(', ')}`);
  const programs = compileCurator(temporaryFolder());
  const account = await expectOnlyBug(programs, 'two increments give 3', sampleSize(2, ALL_RUNS));
  // The proxy sees the retry only if Curator did not learn the servers' own addresses.
  expect(account).toContain('BadVersion');
});
