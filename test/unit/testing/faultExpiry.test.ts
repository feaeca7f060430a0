import { expect, onTestFinished, test, vi } from 'vitest';
import { FaultExpiry } from '../../../src/testing/playwright/faultExpiry.ts';

const HOUR_MS = 3_600_000;
const SLOW_DISK = {
  server: 2,
  part: 'disk',
  state: 'slow',
  text: 'has a slow disk',
  isTimed: false,
  leftMs: HOUR_MS,
};

function watch(autoHeal = false, read = (): void => {}) {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const reports: string[] = [];
  const expiry = new FaultExpiry({
    autoHeal,
    names: new Map(),
    read,
    warn: (text) => reports.push(`warning: ${text}`),
    fail: (text, faults) => reports.push(`failure: ${text} ${faults.join()}`),
  });
  return { expiry, reports };
}

/** The reports about a fault of an hour that is gone after `goneAtMs`. */
function reportsFor(
  goneAtMs: number,
  { isTimed = false, autoHeal = false } = {},
): readonly string[] {
  const read = (): void => {
    const nowMs = Date.now();
    expiry.update(
      nowMs < goneAtMs ? [{ ...SLOW_DISK, isTimed, leftMs: HOUR_MS - nowMs }] : [],
      nowMs,
    );
  };
  const { expiry, reports } = watch(autoHeal, read);
  read();
  vi.advanceTimersByTime(2 * HOUR_MS);
  return reports;
}

test.each([HOUR_MS, HOUR_MS + 3_000])(
  'a fault that runs out after %i ms fails the test once',
  (ms) => {
    expect(reportsFor(ms)).toEqual([
      expect.stringMatching(/^failure: .*an hour.*server 2 has a slow disk/),
    ]);
  },
);

test('with autoHeal, it is only a warning', () => {
  expect(reportsFor(HOUR_MS, { autoHeal: true })).toEqual([
    expect.stringMatching(/^warning: .*slow disk/),
  ]);
});

test('a fault that was healed in the page is not reported', () => {
  expect(reportsFor(HOUR_MS - 1_000)).toEqual([]);
});

test('a duration that the test chose is not reported', () => {
  expect(reportsFor(HOUR_MS, { isTimed: true })).toEqual([]);
});

test('a fault that ends with the last tab fails the test, unless it is one of a process', () => {
  const { expiry, reports } = watch();
  expiry.update([SLOW_DISK, { ...SLOW_DISK, part: 'sleep', text: 'is frozen' }], 0);
  expiry.update([], 1, true);
  expect(reports).toEqual([
    expect.stringMatching(/^failure: .*every tab.* server 2 has a slow disk$/),
  ]);
});

test('a late answer does not bring back a fault that was healed', () => {
  const { expiry, reports } = watch();
  expiry.update([], 2);
  expiry.update([SLOW_DISK], 1);
  expiry.update([], 3, true);
  expect(reports).toEqual([]);
});
