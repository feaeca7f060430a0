/** The file from "Copy as a Vitest test" accepts every form of module. `test/browser/tools/code.spec.ts` runs one in Vitest. */

import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { compile } from '../../../../../../src/extras/simulate/pages/code/sandbox/compile.ts';
import { formatVitestFile } from '../../../../../../src/extras/simulate/pages/code/vitestFile.ts';

const EXERCISE = { title: 'It’s "quoted"', checker: '(answer) => () => answer()' };

/** Runs the file with a `simulate` that calls the program twice, and returns what the program returned. */
async function runFile(code: string): Promise<unknown[]> {
  const results: unknown[] = [];
  const tests: (() => Promise<void>)[] = [];
  const modules: Record<string, object> = {
    vitest: { test: (_: string, __: object, body: () => Promise<void>) => tests.push(body) },
    'tabkeeper/testing': { simulate: (run: () => unknown) => results.push(run(), run()) },
    'tabkeeper/client': { word: 'a' },
  };
  const body = compile(formatVitestFile(EXERCISE, code, { seed: 1 }));
  if (typeof body !== 'string') throw new Error(body.detail);
  runInNewContext(body, { require: (name: string) => modules[name] });
  for (const each of tests) await each();
  return results;
}

test.each([
  "export default function () { return 'a'; }",
  "export default function named() { return 'a'; }\nnamed.used = true;",
  "export default () => 'a' // no semicolon",
  "export const word: string = 'a';\nexport default () => word;",
  "const answer = () => 'a';\nexport default answer;",
  "const answer = () => 'a';\nexport { answer as default };",
  "import {\n  word,\n} from 'tabkeeper/client';\nexport default () => word;",
  "let calls = 0;\nexport default () => 'ab'[calls++];",
  'export default () => `\na`.slice(1);',
])('runs %j afresh each time', async (code) => {
  expect(await runFile(code)).toEqual(['a', 'a']);
});
