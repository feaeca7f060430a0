import { expect, test } from 'vitest';
import { type Frame, lookAlike } from '../../../scripts/screenshots/pictures.mjs';

const SIDE = 200;

/** A white frame, in which the blue of the first `count` pixels is lower by `amount`. */
function makeFrame(count = 0, amount = 0): Frame {
  const data = new Uint8ClampedArray(4 * SIDE * SIDE).fill(255);
  for (let pixel = 0; pixel < count; pixel++) data[4 * pixel + 2] = 255 - amount;
  return { width: SIDE, height: SIDE, duration: null, data };
}

const WHITE = makeFrame();

test.each([
  ['the same pixels', makeFrame()],
  ['faint noise along some edges', makeFrame(400, 20)],
  ['a few stray pixels', makeFrame(4, 255)],
])('a picture with %s is kept', (_, taken) => {
  expect(lookAlike([[WHITE], [taken]])).toBe(true);
});

test.each([
  ['a change as small as a digit', makeFrame(10, 150)],
  ['a slightly different background', makeFrame(SIDE * SIDE, 4)],
  ['another size', { ...WHITE, width: 2 * SIDE, height: SIDE / 2 }],
])('a picture with %s is replaced', (_, taken) => {
  expect(lookAlike([[WHITE], [taken]])).toBe(false);
  expect(lookAlike([[taken], [WHITE]])).toBe(false);
});

test.each([
  ['a changed later frame', [WHITE, makeFrame(10, 150)]],
  ['one more frame', [WHITE, WHITE, WHITE]],
  ['a longer pause', [WHITE, { ...WHITE, duration: 2_000_000 }]],
])('an animation with %s is replaced', (_, taken) => {
  expect(lookAlike([[WHITE, WHITE], taken])).toBe(false);
});
