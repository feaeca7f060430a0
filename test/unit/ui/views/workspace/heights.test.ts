import { expect, it } from 'vitest';
import { divideHeight, fitObserverRows } from '../../../../../src/ui/views/workspace/heights.ts';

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

it.each([30.4, 55.3])(
  'the rows of up to five voters and of this tab fit in %d rem, beside any observers',
  (height) => {
    for (const voterCount of [1, 2, 3, 4, 5]) {
      for (const isObserver of [false, true]) {
        const logRowCount = voterCount + Number(isObserver);
        const heights = divideHeight({
          ...ROOM,
          hasWindow: false,
          height,
          voterCount,
          logRowCount,
          hasLastingNotice: isObserver,
        });
        // The controls, the notice, and the logs' headings and padding.
        const fixed = 2.5 + (isObserver ? 2.625 : 0) + (heights.areLogsDense ? 1.75 : 4.875);
        for (let otherCount = 1; otherCount <= 32; otherCount++) {
          const { overlap, rowHeight, maxOtherRowCount } = fitObserverRows(
            heights,
            logRowCount,
            otherCount,
          );
          const addedCount = otherCount <= maxOtherRowCount ? otherCount : 1;
          // Below one or two voters, the shared row may need scrolling.
          const rowCount = logRowCount + (voterCount > 2 ? addedCount : 0);
          expect(heights.diagram - overlap + fixed + rowCount * rowHeight).toBeLessThan(
            height + 1e-6,
          );
        }
      }
    }
  },
);
