import { expect, onTestFinished, test, vi } from 'vitest';
import { printLine, showProgress } from '../../../scripts/suites/suiteOutput.mjs';

test('silent suites are named at least every 15 s, until they end', async () => {
  vi.useFakeTimers();
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => void vi.useRealTimers().restoreAllMocks());
  const runFor = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  void showProgress('lint', runFor(24_000));
  void showProgress('types', runFor(55_000));
  await vi.advanceTimersByTimeAsync(10_000);
  printLine('output');
  await vi.advanceTimersByTimeAsync(100_000);
  expect(log.mock.calls.flat()).toEqual([
    'output',
    'Still running: lint (23 s), types (23 s)',
    'Still running: types (37 s)',
    'Still running: types (50 s)',
  ]);
});
