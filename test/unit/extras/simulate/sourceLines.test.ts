/** Finds the user's line in the stack traces of each JavaScript engine. */

import { expect, test } from 'vitest';
import { findSource } from '../../../../src/extras/simulate/sourceLines.ts';

const sourceIn = (frames: readonly string[], sourceFile: string | null) =>
  findSource({ message: '', stack: frames.join('\n') }, sourceFile);

test.each([
  [
    'V8',
    [
      'Error: mail@user.js:1:1',
      '    at Actor.call (blob:null/1f:9:3)',
      '    at Array.map (<anonymous>)',
      '    at async user.js:12:5',
    ],
  ],
  ['V8 with eval', ['Error', '    at retry (eval at load (blob:null/1f:3:7), user.js:12:5)']],
  ['SpiderMonkey', ['call@blob:null/1f:9:3', 'async*client/<@user.js:12:5', 'other@user.js:20:1']],
  ['JavaScriptCore', ['call@blob:null/1f:9:3', 'map@[native code]', '@user.js:12:5']],
])('%s', (_, frames) => {
  expect(sourceIn(frames, 'user.js')).toEqual({ file: 'user.js', line: 12 });
});

test("without sourceFile, it skips Node's frames, dependencies and Tabkeeper's own", () => {
  const frames = [
    'Error',
    `    at Lock.acquire (${process.cwd()}/src/client/recipes/lock.ts:5:1)`,
    '    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)',
    '    at retry (C:\\app\\node_modules\\retry\\index.js:7:1)',
    '    at async take (C:\\Program Files (x86)\\app\\lock.js:31:9)',
  ];
  expect(sourceIn(frames, null)).toEqual({
    file: 'C:\\Program Files (x86)\\app\\lock.js',
    line: 31,
  });
  expect(sourceIn(frames.slice(0, -1), null)).toBeNull();
});
