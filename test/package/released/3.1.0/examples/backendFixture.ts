// A `test` that starts backends, stops them when it ends, and attaches their logs if it fails.
// The test has to start them, because Playwright's webServer runs before the ensemble has addresses.

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type TabEnsemble, test as base } from 'tabkeeper/playwright';
import { startProcess } from './startProcess';

/**
 * Resolves with the backend's URL once it listens. `program` is a file in the folder `app`. With `ensemble`, each line of
 * its log that starts with `note: ` becomes a step of the client `name` in the report.
 */
export type StartBackend = (
  name: string,
  program: string,
  env: Record<string, string>,
  ensemble?: TabEnsemble,
) => Promise<string>;

export const test = base.extend<{ startBackend: StartBackend }>({
  // Depending on openEnsemble stops the backends before their servers.
  startBackend: async ({ openEnsemble: _ }, use, testInfo) => {
    const children: ChildProcess[] = [];
    const lines: string[] = [];
    await use(async (name, program, env, ensemble) => {
      const file = join(dirname(testInfo.file), 'app', program);
      const { url, child } = await startProcess(file, env, (line) => {
        lines.push(`${name}: ${line}\n`);
        if (line.startsWith('note: ')) ensemble?.note(name, line.slice('note: '.length));
      });
      children.push(child);
      return url;
    });
    // `kill` returns false for a backend that has exited already.
    await Promise.all(
      children.filter((child) => child.kill()).map((child) => once(child, 'close')),
    );
    if (testInfo.status === testInfo.expectedStatus) return;
    const path = testInfo.outputPath('backends.log');
    await writeFile(path, lines);
    await testInfo.attach('backends.log', { path, contentType: 'text/plain' });
  },
});
