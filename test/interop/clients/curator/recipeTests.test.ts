/**
 * Apache Curator's own recipe tests against `tabkeeper server`. By default this runs a sample.
 * `CURATOR_TESTS` is `all`, or a comma-separated list of classes and `Class#method` names.
 * `CURATOR_SERVER=apache` runs them against Apache ZooKeeper, to check a failure there.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { missingForCurator } from './curatorSession.ts';
import { prepareRecipeTests, type TestResult } from './recipeTests.ts';

/** Quick classes that cover most kinds of recipe, and a failover. */
const SAMPLE = [
  'TestPersistentWatcher',
  'TestInterProcessReadWriteLock',
  'TestLeaderSelectorParticipants',
  'TestLeaderSelectorCluster',
  'TestCachedAtomicCounter',
  'TestDistributedIdQueue',
  'TestCuratorCacheWrappers',
  'TestLockACLs',
];

/** Tests that cannot pass, by class or by `Class#method`, each with the reason. */
const KNOWN_FAILURES: Readonly<Record<string, string>> = {
  TestLeaderSelectorEdges: 'it loads a Java class, ChaosMonkeyCnxnFactory, into the server',
};

/** The tests mostly wait. */
const PARALLEL_CLASS_COUNT = 3;
const selection = process.env['CURATOR_TESTS'];
const server = process.env['CURATOR_SERVER'] === 'apache' ? 'apache' : 'tabkeeper';

const isKnownFailure = ({ name }: TestResult): boolean =>
  name in KNOWN_FAILURES || name.replace(/#.*/, '') in KNOWN_FAILURES;

test(
  'Curator’s recipe tests pass against `tabkeeper server`',
  { timeout: (selection === undefined ? 10 : 90) * 60_000, retry: 0 },
  async (context) => {
    const missing = missingForCurator();
    context.skip(missing.length > 0, `these programs are missing: ${missing.join(', ')}`);
    const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-curator-'));
    context.onTestFinished(({ task }) => {
      if (task.result?.state === 'fail') console.error(`The servers' logs are in ${folder}`);
      else rmSync(folder, { recursive: true, force: true });
    });
    const tests = await prepareRecipeTests(folder, server);
    const names = selection === 'all' ? tests.classNames : (selection?.split(',') ?? SAMPLE);
    const waiting = names.values();
    const results: TestResult[] = [];
    const runWaiting = async (): Promise<void> => {
      for (const name of waiting) {
        const ofClass = await tests.run(name);
        // Some classes in the whole list are abstract or helpers.
        if (selection !== 'all') expect(ofClass, `the results of ${name}`).not.toEqual([]);
        results.push(...ofClass);
        const others = ofClass.filter(({ outcome }) => outcome !== 'passed');
        const lines = others.map((result) => `  ${result.outcome}: ${result.name} ${result.error}`);
        console.log([`${name}: ${ofClass.length - others.length} passed`, ...lines].join('\n'));
      }
    };
    await Promise.all(Array.from({ length: PARALLEL_CLASS_COUNT }, runWaiting));

    const passed = results.filter(({ outcome }) => outcome === 'passed');
    const failed = results.filter(({ outcome }) => outcome === 'failed');
    console.log(`Curator with ${server}: ${passed.length} passed, ${failed.length} failed`);
    expect(failed.filter((result) => !isKnownFailure(result))).toEqual([]);
    expect(passed.length).toBeGreaterThan(0);
  },
);
