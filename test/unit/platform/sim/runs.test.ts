import { expect, test, vi } from 'vitest';
import { Coverage } from '../../../sim/coverage.ts';
import { type PlanOptions, drawPlan } from '../../../sim/runPlan.ts';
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

const WITH_RECONFIG = { wide: true, readOnly: true, largeGroups: true, reconfig: true };

/**
 * Regression seeds. All but the untruncatable snapshot and the slow purge found bugs in the simulator itself. Each runs without the
 * faults that were added after it was found.
 */
const REGRESSIONS: readonly (readonly [
  bug: string,
  seeds: readonly number[],
  options?: Partial<PlanOptions>,
])[] = [
  ['a crash persisted writes queued behind a failed flush', [7_000_366]],
  ['a failed append was reported only during recovery', [7_001_867]],
  [
    'faults continued after the event limit ended the fault phase',
    [16],
    { extras: false, maxEventCount: 3_000 },
  ],
  ['the checker missed a snapshot installed just before a crash', [7_100_394]],
  ['the checker forgot uncommitted transactions in a snapshot', [90_026_884], { extras: true }],
  ['the checker counted transactions of a removed snapshot', [90_010_570], { extras: true }],
  [
    'the final check read the tree of a leader that serves no clients',
    [7_603_690],
    { extras: true },
  ],
  [
    'the checker counted transactions logged after a snapshot as part of it',
    [70_021_970],
    { extras: true },
  ],
  [
    'a snapshot with uncommitted transactions could not be truncated',
    [7_900_109],
    { extras: true },
  ],
  [
    'the checker expected data that an incoming snapshot was replacing',
    [8_017_451],
    { extras: true },
  ],
  [
    'the checker expected a leader to have commits of a later epoch',
    [50_003_649],
    { extras: true },
  ],
  [
    'the checker expected a log truncated to the start of an epoch to end at counter 0',
    [50_004_831],
    { extras: true },
  ],
  ['a fault wiped a voter that its group needs for a quorum', [80_008_098], { extras: true }],
  [
    'an incomplete snapshot survived a TRUNC and prevented a start',
    [432_263_688],
    { extras: true, wide: true },
  ],
  [
    'the final check listed the children of a TTL znode that had just expired',
    [25_231_868],
    { extras: true, wide: true },
  ],
  [
    'the disk check loaded a directory with only an incomplete snapshot',
    [25_232_126],
    { extras: true, wide: true },
  ],
  ['a delayed power loss struck after the fault phase', [726_104_628], WITH_RECONFIG],
  ['a fault sent stale votes from a removed server', [726_114_650, 726_122_923], WITH_RECONFIG],
  ['a slow purge kept an observer from syncing', [726_125_552], WITH_RECONFIG],
];

for (const [bug, seeds, options = { extras: false }] of REGRESSIONS) {
  test(`regression: ${bug}`, () => {
    const original = { wide: false, readOnly: false, largeGroups: false, ...options };
    for (const seed of seeds) runPassingSeed(seed, original);
  });
}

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
