import { expect, test, vi } from 'vitest';
import { Coverage } from '../../../sim/coverage.ts';
import { drawPlan } from '../../../sim/runPlan.ts';
import { runPlan, runSeed } from '../../../sim/runSeed.ts';
import { sampleSize, TEST_SEED } from '../../seed.ts';
import { runPassingSeed } from './runPassingSeed.ts';

// Simulations are CPU-bound, so allow for a busy machine.
vi.setConfig({ testTimeout: 300_000 });

const numbersFrom = (first: number, count: number): readonly number[] =>
  Array.from({ length: count }, (_, index) => first + index);

/** To see one seed in detail: `npm run sim -- --replay 1234`. */
const KEPT = numbersFrom(1, sampleSize(80, 280));
const NEW = numbersFrom(TEST_SEED, sampleSize(0, 400));
const SEEDS_PER_TEST = 20;

function runSeeds(seeds: readonly number[]): void {
  let acknowledged = 0;
  for (const seed of seeds) {
    const report = runPassingSeed(seed);
    expect(report.checkCount).toBeGreaterThan(0);
    acknowledged += report.acknowledgedCount;
  }
  expect(acknowledged).toBeGreaterThan(10 * seeds.length);
}

for (const [which, all] of [
  ['under random faults', KEPT],
  ['with new seeds', NEW],
] as const) {
  for (let done = 0; done < all.length; done += SEEDS_PER_TEST) {
    const seeds = all.slice(done, done + SEEDS_PER_TEST);
    test(`all checks hold ${which}: seeds ${seeds[0]} to ${seeds.at(-1)}`, () => {
      runSeeds(seeds);
    });
  }
}

/** The first seeds again, with reconfigurations among their faults. */
const RECONFIGURED = [...KEPT.slice(0, SEEDS_PER_TEST), ...NEW.slice(0, 2 * SEEDS_PER_TEST)];

test('all checks hold while the membership changes', () => {
  const coverage = new Coverage();
  for (const seed of RECONFIGURED)
    coverage.add(runPassingSeed(seed, { reconfig: true }).coverage.counts);
  expect(coverage.counts.get('packet: COMMITANDACTIVATE')).toBeGreaterThan(0);
});

test('all checks hold while slow snapshots are written in the background', () => {
  const largeFiles = { aboveBytes: 100, ms: [5, 2_000] } as const;
  const coverage = new Coverage();
  for (let seed = 1; seed <= SEEDS_PER_TEST; seed++) {
    const plan = drawPlan(seed);
    const report = runPlan({ ...plan, disk: { ...plan.disk, largeFiles } });
    expect({ seed, failure: report.failure }).toEqual({ seed, failure: null });
    coverage.add(report.coverage.counts);
  }
  for (const event of ['snapshotTaken', 'snapshotInstalled', 'truncated']) {
    expect(coverage.counts.get(`storage: ${event}`)).toBeGreaterThan(0);
  }
});

test('the same seed gives the same run, byte for byte', () => {
  for (const seed of [2, 5, 16]) {
    const [first, second] = [runSeed(seed, { trace: true }), runSeed(seed, { trace: true })];
    const text = first.trace.text();
    expect(text.length).toBeGreaterThan(10_000);
    expect(second.trace.text()).toBe(text);
    expect(second.eventCount).toBe(first.eventCount);
  }
});

test('tracing a run does not change it', () => {
  const watched = runSeed(3, { trace: true });
  const unwatched = runSeed(3);
  expect(unwatched.eventCount).toBe(watched.eventCount);
  expect(unwatched.acknowledgedCount).toBe(watched.acknowledgedCount);
});

test('the same seed gives the same plan, and other seeds give others', () => {
  expect(drawPlan(7)).toEqual(drawPlan(7));
  const plans = Array.from({ length: 50 }, (_, index) => JSON.stringify(drawPlan(index).faults));
  expect(new Set(plans).size).toBe(50);
});
