/** Writes steps and warnings to the report of the running test. `TabEnsemble` also works in scripts, which have none. */

import { test, type TestInfo } from '@playwright/test';

function findTestInfo(): TestInfo | null {
  try {
    return test.info();
  } catch {
    // Playwright has no other way to ask whether a test is running.
    return null;
  }
}

/** Runs `body` as a step that points to the calling line of the test. */
export function reportStep<T>(title: string, body: () => Promise<T>): Promise<T> {
  const file = findTestInfo()?.file;
  if (file === undefined) return body();
  const afterFile = new Error(title).stack?.split(file)[1] ?? '';
  const [, line, column] = /^:(\d+):(\d+)/.exec(afterFile) ?? [];
  const location = { file, line: Number(line), column: Number(column) };
  return test.step(title, body, line === undefined ? {} : { location });
}

export function reportWarning(description: string): void {
  process.stderr.write(`Tabkeeper: ${description}\n`);
  findTestInfo()?.annotations.push({ type: 'warning', description });
}
