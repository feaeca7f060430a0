/** The lessons page lists every condition, and its example is a valid lesson. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { CONDITION_FORMS, parseCondition } from '../../../src/extras/lab/scenes/conditions.ts';
import { playScenes } from '../../../src/extras/lab/scenes/scenes.ts';
import { VARIABLE_NAMES } from '../../../src/extras/lab/scenes/variables.ts';
import { listScripts } from '../../../src/extras/lab/lessons/lessonScripts.ts';
import { parseLesson } from '../../../src/extras/lab/lessons/lessonText.ts';

const page = readFileSync(new URL('../../../docs/lessons.md', import.meta.url), 'utf8');

test('the lab plays the example', () => {
  const text = /```\n(tabkeeper lesson[\s\S]*?)```/.exec(page)?.[1] ?? '';
  const played = listScripts(parseLesson(text)).map((script) => playScenes(script));
  expect(played.map(({ scenes }) => scenes.length)).toEqual([2, 2]);
});

test('the page lists every variable', () => {
  for (const name of VARIABLE_NAMES) expect(page).toContain(`\`${name}\``);
});

test('the table lists every condition in the syntax that a lesson accepts', () => {
  const table = page.split('## Conditions')[1]?.split('\n## ')[0] ?? '';
  const written = [...table.matchAll(/^\| (`.*?) +\|/gm)].flatMap(([, cell = '']) =>
    [...cell.matchAll(/`([^`]+)`/g)].map(([, condition = '']) => condition),
  );
  for (const condition of written) expect(() => parseCondition(condition, 3)).not.toThrow();
  expect(written).toHaveLength(CONDITION_FORMS.length);
});
