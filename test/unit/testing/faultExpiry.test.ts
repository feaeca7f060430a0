import { expect, onTestFinished, test, vi } from 'vitest';
import { FaultExpiry } from '../../../src/testing/playwright/faultExpiry.ts';

/** The warnings about a fault of one minute that is gone after `goneAtMs`. */
function warningsFor(goneAtMs: number, isTimed = false): readonly string[] {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const warnings: string[] = [];
  const fault = { server: 2, part: 'sleep', state: 'broken', text: 'is frozen', isTimed };
  const read = (): void => {
    const nowMs = Date.now();
    expiry.update(nowMs < goneAtMs ? [{ ...fault, leftMs: 60_000 - nowMs }] : [], nowMs);
  };
  const expiry = new FaultExpiry(read, (text) => warnings.push(text));
  read();
  vi.advanceTimersByTime(120_000);
  return warnings;
}

test.each([60_000, 63_000])(
  'a default duration that runs out after %i ms is reported once',
  (ms) => {
    expect(warningsFor(ms)).toEqual([expect.stringContaining('by itself: server 2 is frozen')]);
  },
);

test('a fault that was healed in the page is not reported', () => {
  expect(warningsFor(59_000)).toEqual([]);
});

test('a duration that the test chose is not reported', () => {
  expect(warningsFor(60_000, true)).toEqual([]);
});
