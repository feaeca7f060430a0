/** Red marks things that do not work, and nothing else on the page is red. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { MESSAGE_KINDS } from '../../../src/events/messages.ts';
import { ROLES } from '../../../src/ui/util/memberText.ts';
import { barMark, MARKS } from '../../../src/ui/state/marks.ts';

const sheet = ['app.css', 'stage/stage.css']
  .map((file) => readFileSync(new URL(`../../../src/ui/${file}`, import.meta.url), 'utf8'))
  .join('\n');

/** Every named colour, light and dark. */
const colours = [...sheet.matchAll(/--([\w-]+): light-dark\((#\w{6}), (#\w{6})\)/g)].flatMap(
  ([, name = '', light = '', dark = '']) => [
    { name, hex: light },
    { name, hex: dark },
  ],
);

/** Red is far above green and blue, and these two are about the same. */
function isRed(hex: string): boolean {
  const [red = 0, green = 0, blue = 0] = [1, 3, 5].map((at) =>
    Number.parseInt(hex.slice(at, at + 2), 16),
  );
  const span = red - Math.min(green, blue);
  return red > green && red > blue && span > 20 && Math.abs(green - blue) < span / 3;
}

test('only broken things are red', () => {
  const red = new Set(colours.filter(({ hex }) => isRed(hex)).map(({ name }) => name));
  expect([...red].sort()).toEqual(['broken', 'broken-ground']);
});

test('each mark has its own shape, and none looks like a follower', () => {
  const shapes = [...MESSAGE_KINDS.map((kind) => MARKS[kind].path(10)), barMark(10)];
  expect(new Set(shapes).size).toBe(shapes.length);
  const filled = MESSAGE_KINDS.filter((kind) => !MARKS[kind].hollow);
  expect(ROLES.FOLLOWING.shape).toBe('●');
  // Only a round mark has an arc.
  expect(filled.filter((kind) => MARKS[kind].path(10).includes('A'))).toEqual([]);
});
