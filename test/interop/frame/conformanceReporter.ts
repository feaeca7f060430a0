/**
 * The Vitest reporter for `npm run conformance`. Writes the results of a full run into
 * docs/fidelity.md, and ignores partial runs.
 */

import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import type { UserConsoleLog } from 'vitest';
import type { Reporter, TestModule } from 'vitest/node';
import {
  COMPARED,
  conformanceText,
  type SuiteOutcome,
  withConformance,
} from './conformanceTable.ts';

const PAGE = 'docs/fidelity.md';
const FOLDER = 'test/interop/';

export default class ConformanceReporter implements Reporter {
  #said = '';

  onUserConsoleLog({ content }: UserConsoleLog): void {
    this.#said += content;
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    const suites = modules.map(outcomeOf);
    const missing = [...COMPARED.keys()].filter((file) => !suites.some((s) => s.file === file));
    if (missing.length > 0) {
      console.log(`Not recorded, since it was not run: ${missing.join(', ')}`);
      return;
    }
    const counts = [...this.#said.matchAll(/^differential, \w+: (\d+) scripts$/gm)];
    const text = conformanceText({
      day: new Intl.DateTimeFormat('en-GB', { dateStyle: 'long' }).format(new Date()),
      runtimes: runtimes(),
      suites,
      conversationCount: counts.reduce((sum, [, count]) => sum + Number(count), 0),
    });
    writeFileSync(PAGE, withConformance(readFileSync(PAGE, 'utf8'), text));
    console.log(`Recorded in ${PAGE}.`);
  }
}

function outcomeOf(module: TestModule): SuiteOutcome {
  const tests = [...module.children.allTests()];
  const named = (state: string): string[] =>
    tests.filter((test) => test.result().state === state).map(({ fullName }) => fullName);
  const failed = named('failed');
  return {
    file: module.relativeModuleId.slice(FOLDER.length),
    version: String(module.project.config.env['APACHE_VERSION']),
    passedCount: named('passed').length,
    // A file that fails to load has no failed tests.
    failed: module.ok() || failed.length > 0 ? failed : [module.relativeModuleId],
    skippedCount: named('skipped').length,
    secondAttemptCount: tests.filter(
      (test) => test.ok() && (test.diagnostic()?.retryCount ?? 0) > 0,
    ).length,
  };
}

function runtimes(): string {
  const java = /"([\d.]+)"/.exec(spawnSync('java', ['-version'], { encoding: 'utf8' }).stderr)?.[1];
  const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string };
  return `Tabkeeper ${version}, OpenJDK ${java} and Node ${process.versions.node}`;
}
