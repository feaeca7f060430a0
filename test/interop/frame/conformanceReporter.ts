/** A Vitest reporter that saves the latest result of each interop file, from which `npm run conformance` builds its table. */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { UserConsoleLog } from 'vitest';
import type { Reporter, TestModule, TestRunEndReason } from 'vitest/node';
import type { SuiteOutcome } from './conformanceTable.ts';

interface SavedOutcome extends SuiteOutcome {
  readonly runtimes: string;
  readonly endedAtMs: number;
  readonly conversationCount: number;
}

const FOLDER = 'test/interop/';

const savedPath = (project: string, file: string): string =>
  `test-results/conformance/${project}/${file}.json`;

let currentRuntimes: string | undefined;
const getRuntimes = (): string => (currentRuntimes ??= runtimes());

/** Null unless the file has been run with these versions of Tabkeeper, Java and Node. */
export function readSavedOutcome(project: string, file: string): SavedOutcome | null {
  const path = savedPath(project, file);
  if (!existsSync(path)) return null;
  const saved = JSON.parse(readFileSync(path, 'utf8')) as SavedOutcome;
  return saved.runtimes === getRuntimes() ? saved : null;
}

export default class ConformanceReporter implements Reporter {
  /** By the id of their test. */
  readonly #conversationCounts = new Map<string | undefined, number>();

  onUserConsoleLog({ content, taskId }: UserConsoleLog): void {
    for (const [, count] of content.matchAll(/^differential, \w+: (\d+) scripts$/gm)) {
      this.#conversationCounts.set(
        taskId,
        (this.#conversationCounts.get(taskId) ?? 0) + Number(count),
      );
    }
  }

  onTestRunEnd(modules: readonly TestModule[], _errors: unknown, reason: TestRunEndReason): void {
    for (const module of modules) {
      const isPartial =
        reason === 'interrupted' || module.project.globalConfig.testNamePattern !== undefined;
      if (isPartial || !module.relativeModuleId.startsWith(FOLDER)) continue;
      const saved: SavedOutcome = {
        ...outcomeOf(module),
        runtimes: getRuntimes(),
        endedAtMs: Date.now(),
        conversationCount: [...module.children.allTests()].reduce(
          (sum, { id }) => sum + (this.#conversationCounts.get(id) ?? 0),
          0,
        ),
      };
      const path = savedPath(module.project.name, saved.file);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, JSON.stringify(saved));
    }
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
