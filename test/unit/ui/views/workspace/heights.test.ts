import { expect, it } from 'vitest';
import { divideHeight } from '../../../../../src/ui/views/workspace/heights.ts';

const ROOM = { voterCount: 3, logRowCount: 3, isNarrow: false, isShort: false, hasWindow: true };

it.each([true, false])(
  'a longer headline moves nothing below the diagram (narrow: %s)',
  (isNarrow) => {
    for (let view = 32; view < 60; view += 0.5) {
      const findEnd = (headline: number): number =>
        headline + divideHeight({ ...ROOM, isNarrow, headline, height: view - headline }).diagram;
      expect(findEnd(5.5), `in ${view} rem`).toBeCloseTo(findEnd(4));
    }
  },
);

it('a short window heads the logs only if the diagram keeps 18 rem', () => {
  const divide = (height: number) => divideHeight({ ...ROOM, isShort: true, height });
  expect(divide(26.5625)).toMatchObject({ diagram: 18, hasLogHeadings: true });
  expect(divide(26.5).hasLogHeadings).toBe(false);
});
