import { expect, test } from 'vitest';
import { virtualTimeText } from '../../../../../src/ui/base/util/timeText.ts';

test.each([
  [999.996, '1.000 s'],
  [59_999.6, '1 min 0.0 s'],
  [200_500, '3 min 20.5 s'],
  [419_960, '7 min 0.0 s'],
])('%d ms is rounded before its unit is chosen', (timeMs, text) => {
  expect(virtualTimeText(timeMs)).toBe(text);
});
