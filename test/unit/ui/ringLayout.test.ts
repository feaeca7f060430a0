/** The cluster diagram's labels are readable at any size and with any number of servers. */

import { describe, expect, it } from 'vitest';
import {
  type Point,
  type Ring,
  ringLayout,
  type Size,
} from '../../../src/ui/cluster/ringLayout.ts';

interface Screen {
  readonly area: (count: number) => Size;
  readonly words: Size;
  readonly radius: number;
}

const SCREENS: readonly (readonly [string, Screen])[] = [
  [
    'phone',
    {
      area: (count) => ({ width: 324, height: 16 * (14 + 2 * count) }),
      words: { width: 92, height: 55 },
      radius: 27,
    },
  ],
  [
    'laptop',
    {
      area: () => ({ width: 719, height: 430 }),
      words: { width: 168, height: 64 },
      radius: 48,
    },
  ],
  [
    'projector',
    {
      area: () => ({ width: 1080, height: 600 }),
      words: { width: 252, height: 96 },
      radius: 72,
    },
  ],
];

interface Rectangle extends Size {
  readonly left: number;
  readonly top: number;
}

const isIn = ({ x, y }: Point, { left, top, width, height }: Rectangle): boolean =>
  x > left && x < left + width && y > top && y < top + height;

const overlap = (one: Rectangle, other: Rectangle): boolean =>
  one.left < other.left + other.width &&
  other.left < one.left + one.width &&
  one.top < other.top + other.height &&
  other.top < one.top + one.height;

/** Samples point by point, so that it shares no arithmetic with the code under test. */
function* between(from: Point, to: Point): Iterable<Point> {
  for (let part = 0; part <= 1; part += 0.002) {
    yield { x: from.x + part * (to.x - from.x), y: from.y + part * (to.y - from.y) };
  }
}

const pairs = <Item>(items: readonly Item[]): readonly (readonly [Item, Item])[] =>
  items.flatMap((one, index) => items.slice(index + 1).map((other) => [one, other] as const));

describe.each(SCREENS)('on a %s', (_, { area, words, radius }) => {
  it.each([1, 2, 3, 4, 5, 6, 7, 8, 9])('%i servers', (count) => {
    const found = ringLayout(count, area(count), words, radius);
    expect(found).not.toBeNull();
    const ring = found as Ring;
    expect(ring.spots).toHaveLength(count);
    const texts = ring.spots.map(({ words: { x, y } }) => ({ left: x, top: y, ...words }));
    const discs = ring.spots.map(({ x, y }) => ({
      left: x - ring.radius,
      top: y - ring.radius,
      width: 2 * ring.radius,
      height: 2 * ring.radius,
    }));

    const { width, height } = area(count);
    for (const { left, top, ...size } of [...texts, ...discs]) {
      expect(Math.min(left, top)).toBeGreaterThanOrEqual(-0.01);
      expect(left + size.width).toBeLessThanOrEqual(width + 0.01);
      expect(top + size.height).toBeLessThanOrEqual(height + 0.01);
    }
    for (const [one, other] of pairs(texts)) expect(overlap(one, other)).toBe(false);
    for (const disc of discs) for (const text of texts) expect(overlap(disc, text)).toBe(false);
    for (const [one, other] of pairs(ring.spots)) {
      expect(Math.hypot(one.x - other.x, one.y - other.y)).toBeGreaterThan(2 * ring.radius);
      for (const point of between(one, other)) {
        expect(texts.some((text) => isIn(point, text))).toBe(false);
      }
    }
  });
});

it('two servers are side by side, and the first of three is at the top', () => {
  const at = (count: number) =>
    ringLayout(count, { width: 719, height: 430 }, { width: 168, height: 64 }, 48)?.spots ?? [];
  const [left, right] = at(2);
  expect(left?.y).toBe(right?.y);
  const [first, second, third] = at(3);
  expect(first?.y).toBeLessThan(second?.y ?? NaN);
  expect(second?.y).toBeCloseTo(third?.y ?? NaN);
});

it('servers do not shrink below a readable size to make room for labels', () => {
  const [area, words] = [
    { width: 324, height: 512 },
    { width: 92, height: 55 },
  ];
  expect(ringLayout(9, area, words, 27)?.radius).toBeLessThan(17);
  expect(ringLayout(9, area, words, 27, 17)).toBeNull();
});

it('a diagram with too many servers for labels leaves them out', () => {
  const area = { width: 719, height: 430 };
  expect(ringLayout(39, area, { width: 168, height: 64 }, 48)).toBeNull();
  expect(ringLayout(39, area, { width: 0, height: 0 }, 48)?.spots).toHaveLength(39);
});
