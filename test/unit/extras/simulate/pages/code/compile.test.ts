/** How a visitor's code is prepared for the sandbox. */

import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import {
  compile,
  importModule,
} from '../../../../../../src/extras/simulate/pages/code/sandbox/compile.ts';
import { addLoopGuards } from '../../../../../../src/extras/simulate/pages/code/sandbox/loopGuards.ts';

function refuse(detail: string): never {
  throw new Error(detail);
}

/** Runs a module, and returns its default export and the line of each loop iteration. */
function run(code: string): { result: unknown; loopLines: number[] } {
  const body = compile(addLoopGuards(code));
  if (typeof body !== 'string') throw new Error(body.detail);
  const loopLines: number[] = [];
  const exports: { default?: unknown } = {};
  runInNewContext(body, {
    exports,
    require: (name: string) => importModule(name, refuse),
    __countLoop: (line: number) => loopLines.push(line),
  });
  return { result: exports.default, loopLines };
}

test('TypeScript and imports become a script with the same line numbers', () => {
  const { result } = run(`import { CreateMode, type Stat } from 'tabkeeper/client';
    import { ZooKeeper } from 'tabkeeper/client';
    interface Unused {
      zk: ZooKeeper;
    }
    const mode: number = CreateMode.EPHEMERAL;
    export default [mode, /:(\\d+):/.exec(new Error().stack!)![1]].join();`);
  expect(result).toBe('1,7');
});

test('a syntax error has its line', () => {
  expect(compile('const a = 1;\nconst b = ;')).toEqual({
    title: 'Syntax error',
    detail: 'Unexpected token',
    line: 2,
  });
});

test('another module or an unknown export gets a message that names it', () => {
  expect(() => run("import fs from 'node:fs';")).toThrow('`node:fs` is not available');
  expect(() => run("import { lock } from 'tabkeeper/recipes'; lock();")).toThrow(
    '`tabkeeper/recipes` has no export named `lock`',
  );
});

test.each([
  ['while (n < 2) { n++; }', 2],
  ['while (n < 2) n++', 2],
  ['while (++n < 2);', 1],
  ['do n++; while (n < 2)', 2],
  ['do { n++ } while (n < 2)', 2],
  ['for (const each of [1, 1]) if (each) n++; else n--;', 2],
  ['for (const a of [1]) for (const b in [1, 2]) n++;', 3],
  ['for (const a of [1]) while (n < 2) {n++}', 3],
  ['if (n) for (;;) n--; else n = 2;', 0],
  ['outer: for (;;) { for (;;) { if (++n < 2) continue outer; break outer; } }', 4],
  ['n = "while (true) {}".length - 13 // for (;;) {}', 0],
])('counts the iterations of `%s` without changing its meaning', (loop, count) => {
  expect(run(`let n = 0;\n${loop}\nexport default n;`)).toEqual({
    result: 2,
    loopLines: Array.from({ length: count }, () => 2),
  });
});
