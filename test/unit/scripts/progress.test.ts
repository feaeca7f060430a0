import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { showProgress } from '../../../scripts/suites/progress.mjs';
import ProgressReporter from '../../../scripts/suites/progressReporter.mjs';

test('every ten seconds, a line says how far each running suite has got', () => {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-progress-'));
  vi.useFakeTimers();
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(folder, { recursive: true });
  });
  const reportOf = (name: string): string => join(folder, `${name}.json`);
  const running = new Map(['unit', 'journey', 'lint'].map((name) => [name, reportOf(name)]));
  const lines: string[] = [];
  const stop = showProgress(running, (line) => lines.push(line.trim()));

  const vitest = new ProgressReporter({ report: reportOf('unit') });
  vitest.onTestRunStart(['a', 'b', 'c']);
  vitest.onTestModuleEnd('a');
  const playwright = new ProgressReporter({ report: reportOf('journey') });
  playwright.onBegin({}, { allTests: () => ['retried', 'other'] });
  for (const attempt of ['retried', 'retried']) playwright.onTestEnd(attempt);
  vi.advanceTimersByTime(10_000);
  vitest.onTestModuleEnd('b');
  running.delete('lint');
  vi.advanceTimersByTime(10_000);
  stop();
  vi.advanceTimersByTime(10_000);

  expect(lines).toEqual([
    'after 10 s, still running: unit (1 of 3 files), journey (1 of 2 tests), lint',
    'after 20 s, still running: unit (2 of 3 files), journey (1 of 2 tests)',
  ]);
});
