/** The editor's completion. The type checker keeps the names that a program receives in step with the simulator. */

import { CompletionContext } from '@codemirror/autocomplete';
import { ensureSyntaxTree } from '@codemirror/language';
import { EditorState } from '@codemirror/state';
import { expect, test } from 'vitest';
import * as clientApi from '../../../../../../src/client/api.ts';
import * as recipes from '../../../../../../src/client/recipes/recipes.ts';
import { ZooKeeper } from '../../../../../../src/client/zooKeeper.ts';
import { EXERCISES } from '../../../../../../src/extras/simulate/exercises/exercises.ts';
import {
  CLIENT_MEMBERS,
  contextOf,
} from '../../../../../../src/extras/simulate/pages/code/editor/apiEntries.ts';
import {
  complete,
  languageWithCompletion,
} from '../../../../../../src/extras/simulate/pages/code/editor/completion.ts';

/** The labels offered at the `|`, sorted. */
function offered(text: string, exerciseId = 'lock'): string[] {
  const exercise = EXERCISES.find(({ id }) => id === exerciseId);
  const received = exercise === undefined ? {} : contextOf(exercise);
  const doc = text.replace('|', '');
  const created = EditorState.create({ doc, extensions: languageWithCompletion(received) });
  ensureSyntaxTree(created, doc.length, Infinity);
  const context = new CompletionContext(created.update().state, text.indexOf('|'), false);
  return (complete(context, received)?.options ?? []).map(({ label }) => label).sort();
}

const members = Object.getOwnPropertyDescriptors(ZooKeeper.prototype);

test('offers exactly the members of the real client after `zk.`', () => {
  const names = Object.keys(members).filter((name) => name !== 'constructor');
  expect(offered('await zk.|')).toEqual(names.sort());
  expect(offered('client.zk?.get|')).toEqual(names);
});

test('shows parameters for the methods of the client, and none for its properties', () => {
  for (const [name, [parameters]] of Object.entries(CLIENT_MEMBERS)) {
    const method: unknown = members[name]?.value;
    expect(parameters !== '', name).toBe(typeof method === 'function');
    if (typeof method !== 'function' || name === 'on') continue;
    const required = parameters.match(/\w+(?=[,)])(?![^{]*\})/g) ?? [];
    expect(required.length, name).toBe(method.length);
  }
});

test('offers the modules and exactly their exports in an import', () => {
  expect(offered("import {} from 'tab|';")).toEqual(['tabkeeper/client', 'tabkeeper/recipes']);
  expect(offered("import { C| } from 'tabkeeper/client';")).toEqual(Object.keys(clientApi).sort());
  expect(offered("import { r| } from 'tabkeeper/recipes';")).toEqual(Object.keys(recipes).sort());
});

test('offers the values of a constant', () => {
  expect(offered('error.code === ErrorCode.|')).toContain('ConnectionLoss');
  expect(offered('const mode = CreateMode.EP|')).toContain('EPHEMERAL_SEQUENTIAL');
});

test('offers what the exercise passes in a parameter list', () => {
  const code = 'export default async function ({ zk, s| }) {}';
  expect(offered(code)).toEqual(expect.arrayContaining(['sleep', 'work']));
  expect(offered(code)).not.toContain('admin');
  expect(offered(code, 'blank')).toContain('admin');
});

test('offers only names that are in scope in a function body', () => {
  const names = offered('async function f({ sleep }) { const mine = 1; await s| }');
  expect(names).toEqual(expect.arrayContaining(['sleep', 'mine']));
  expect(names).not.toContain('random');
});

test.each(['// zk.|', "log('zk.|')", 'other.|', 'const na| = 1'])(
  'offers nothing in %s',
  (code) => {
    expect(offered(code)).toEqual([]);
  },
);
