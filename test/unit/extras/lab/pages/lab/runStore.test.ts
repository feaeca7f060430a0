import { expect, test } from 'vitest';
import { sid } from '../../../../../../src/core/wire/ids.ts';
import { createBranches, forkBranch } from '../../../../../../src/extras/lab/branches.ts';
import { createInitialRun } from '../../../../../../src/inspect/runs/initialRun.ts';
import type { Run } from '../../../../../../src/inspect/runs/run.ts';
import {
  CURRENT_RUN_KEY,
  MAX_RECENT_COUNT,
  MAX_RECENT_LENGTH,
  RECENT_RUNS_KEY,
  RunStore,
} from '../../../../../../src/extras/lab/pages/lab/saved/runStore.ts';
import type { SavedRun } from '../../../../../../src/extras/lab/pages/lab/saved/savedRun.ts';

class FakeStorage {
  readonly items = new Map<string, string>();
  quota = Infinity;
  getItem = (key: string): string | null => this.items.get(key) ?? null;
  removeItem = (key: string): void => void this.items.delete(key);
  setItem(key: string, value: string): void {
    if (value.length > this.quota) throw new DOMException('full', 'QuotaExceededError');
    this.items.set(key, value);
  }
}

const view = { position: { eventCount: 90, commandCount: 1, timeMs: 12.5 }, seenMs: 40 };

/** A run whose seed is also the time at which it was saved. */
function savedRun(seed: number, dataBytes = 0): SavedRun {
  const files = new Map([['log.1', new Uint8Array(dataBytes).fill(seed)]]);
  const run = createInitialRun({ seed }, dataBytes > 0 ? new Map([[sid(1), files]]) : undefined);
  return { run, branches: createBranches(run), view, savedAtMs: seed };
}

/** A run that takes more than half of the space for recent runs. */
function longRun(seed: number): SavedRun {
  const saved = savedRun(seed);
  const line = (command: string) => ({ timeMs: 1, eventCount: 0, command });
  const writes = Array.from({ length: MAX_RECENT_LENGTH / 2 / 250 }, () =>
    line(`set Alice /x ${'x'.repeat(250)}`),
  );
  const run = {
    ...saved.run,
    commands: [...saved.run.commands, line('client Alice 1'), ...writes],
  };
  return { ...saved, run, branches: createBranches(run) };
}

function setUp() {
  const storages = { tab: new FakeStorage(), browser: new FakeStorage() };
  return { ...storages, store: new RunStore(storages), reload: () => new RunStore(storages) };
}

const seedsOf = (store: RunStore): number[] => store.listRecent().map(({ run }) => run.setup.seed);

test('a run comes back with its branches, its data and its position', () => {
  const { store, reload } = setUp();
  const first = savedRun(1, 100);
  const crash = { timeMs: 12.5, eventCount: 90, command: 'crash 1' };
  const run: Run = { ...first.run, commands: [...first.run.commands.slice(0, 1), crash] };
  const saved = { ...first, run, branches: forkBranch(first.branches, run, view) };
  expect(store.saveCurrent(saved)).toBe(true);
  expect(reload().loadCurrent()).toEqual(saved);
});

test('a later state of a run replaces the earlier one, and an identical run is listed once', () => {
  const { store, reload } = setUp();
  store.addRecent(savedRun(1), null);
  store.addRecent(savedRun(2), null);
  store.addRecent(savedRun(3), savedRun(2));
  store.addRecent({ ...savedRun(1), savedAtMs: 4 }, null);
  expect(seedsOf(reload())).toEqual([1, 3]);
});

test('two tabs keep each other’s recent runs', () => {
  const { store, reload } = setUp();
  const other = reload();
  store.addRecent(savedRun(1), null);
  other.addRecent(savedRun(2), null);
  store.addRecent(savedRun(3), null);
  expect(seedsOf(other)).toEqual([3, 2, 1]);
});

test('the oldest runs go when there are too many, or when they take too much space', () => {
  const { store, browser } = setUp();
  for (let seed = 1; seed <= MAX_RECENT_COUNT + 2; seed++) store.addRecent(savedRun(seed), null);
  expect(seedsOf(store)).toEqual([12, 11, 10, 9, 8, 7, 6, 5, 4, 3]);
  expect(JSON.parse(browser.getItem(RECENT_RUNS_KEY) ?? '')).toHaveLength(MAX_RECENT_COUNT);
  for (const seed of [20, 21]) store.addRecent(longRun(seed), null);
  expect(seedsOf(store)).toEqual([21]);
});

test('a run with imported data is not kept beyond its tab', () => {
  const { store, browser } = setUp();
  store.addRecent(savedRun(1, 100), null);
  expect([seedsOf(store), browser.items.size]).toEqual([[1], 0]);
});

test('full storage keeps the stored runs, and the new one stays in memory', () => {
  const { store, reload, tab, browser } = setUp();
  store.saveCurrent(savedRun(1));
  store.addRecent(savedRun(1), null);
  tab.quota = browser.quota = 0;
  expect(store.saveCurrent(savedRun(2))).toBe(false);
  store.addRecent(savedRun(2), null);
  expect(seedsOf(store)).toEqual([2, 1]);
  expect(seedsOf(reload())).toEqual([1]);
  expect(reload().loadCurrent()).toBeNull();
});

test('a run with too much data is not stored, and displaces nothing', () => {
  const { store, reload } = setUp();
  store.addRecent(savedRun(1), null);
  const large = savedRun(2, 2 * 1024 * 1024);
  expect(store.saveCurrent(large)).toBe(false);
  store.addRecent(large, null);
  expect([seedsOf(store), seedsOf(reload())]).toEqual([[2, 1], [1]]);
});

test('without storage, recent runs last as long as the page', () => {
  const store = new RunStore(null);
  const first = savedRun(1);
  expect([store.saveCurrent(first), store.loadCurrent()]).toEqual([false, null]);
  store.addRecent(first, null);
  store.addRecent(savedRun(2), first);
  store.addRecent(savedRun(3), null);
  expect(seedsOf(store)).toEqual([3, 2]);
});

test.each<[string, (text: string) => string]>([
  ['truncated', (text) => text.slice(0, -9)],
  ['of another type', () => '7'],
  ['with an unknown command', (text) => text.replace('start', 'strat')],
  ['with a missing branch', (text) => text.replace('"current":1', '"current":9')],
  ['with a negative time', (text) => text.replace('"seenMs":40', '"seenMs":-1')],
  ['with invalid data', (text) => text.replace('"data":"', '"data":"?')],
])('a stored run that is %s is ignored', (_, damage) => {
  const { store, tab, browser } = setUp();
  store.saveCurrent(savedRun(1, 10));
  const text = tab.getItem(CURRENT_RUN_KEY) ?? '';
  tab.setItem(CURRENT_RUN_KEY, damage(text));
  browser.setItem(RECENT_RUNS_KEY, damage(`[${text}]`));
  expect(store.loadCurrent()).toBeNull();
  store.addRecent(savedRun(2), null);
  expect(seedsOf(store)).toEqual([2]);
});
