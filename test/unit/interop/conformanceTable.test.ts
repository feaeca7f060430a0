/** The conformance table lists every suite, passed or failed. */

import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import {
  COMPARED,
  type ConformanceRun,
  conformanceText,
  withConformance,
} from '../../interop/frame/conformanceTable.ts';

const PASSED = { version: '3.10.0', failed: [], skippedCount: 0, secondAttemptCount: 0 };
const RUN: ConformanceRun = {
  day: '26 November 2026',
  runtimes: 'OpenJDK 17 and Node 20',
  suites: [
    { ...PASSED, file: 'startOrders.test.ts', passedCount: 5, version: '3.8.0' },
    { ...PASSED, file: 'startOrders.test.ts', passedCount: 6 },
    { ...PASSED, file: 'exitCodes.test.ts', passedCount: 3 },
  ],
  conversationCount: 812,
};

describe('the conformance table', () => {
  test('lists the suites by file in order, with what each compares and its results by version', () => {
    expect(conformanceText(RUN).split('\n')).toEqual([
      'Last run on 26 November 2026 with OpenJDK 17 and Node 20: 14 cases, including 812 random conversations; none failed.',
      '',
      '| Suite                 | What is compared                        | 3.10.0   | 3.8.0    |',
      '| --------------------- | --------------------------------------- | -------- | -------- |',
      '| `exitCodes.test.ts`   | exit codes of servers that cannot start | 3 passed |          |',
      '| `startOrders.test.ts` | mixed ensembles, started in every order | 6 passed | 5 passed |',
    ]);
  });

  test('reports failed and skipped cases', () => {
    const text = conformanceText({
      ...RUN,
      suites: [
        {
          ...PASSED,
          file: 'startOrders.test.ts',
          passedCount: 4,
          failed: ['1, 2, 3'],
          skippedCount: 1,
        },
        {
          ...PASSED,
          file: 'sessions.test.ts',
          passedCount: 1,
          skippedCount: 2,
          secondAttemptCount: 1,
        },
      ],
    });
    expect(text).toContain('9 cases, including 812 random conversations; 1 failed.');
    expect(text).toMatch(/startOrders.*\| 4 passed, 1 failed, 1 left out/);
    expect(text).toMatch(/sessions.*\| 1 passed, 1 at the second attempt, 2 left out/);
    expect(text).toMatch(/\n- Failed: 1, 2, 3 \(3\.10\.0\)$/);
  });

  test('replaces the previous table on the page', () => {
    const page = readFileSync('docs/fidelity.md', 'utf8');
    const once = withConformance(page, 'this run');
    expect(once).toContain('\n\nthis run\n\n');
    expect(withConformance(withConformance(page, 'the run before'), 'this run')).toBe(once);
    expect(() => withConformance('another page', 'this run')).toThrow('no place for it');
  });

  test('describes what every suite compares', () => {
    const files = readdirSync('test/interop', { recursive: true, encoding: 'utf8' })
      .map((file) => file.replaceAll('\\', '/'))
      .filter((file) => file.endsWith('.test.ts'));
    expect([...COMPARED.keys()].sort()).toEqual(files.sort());
  });
});
