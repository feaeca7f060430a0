/** The colours of epochs. */

import { expect, it } from 'vitest';
import { epochColor } from '../../../../../src/ui/base/design/epochColor.ts';

it('consecutive epochs differ, and a standalone server has the colour of the first', () => {
  expect([0, 1, 2, 3, 4, 5].map(epochColor)).toEqual(
    [1, 1, 2, 3, 4, 1].map((index) => `var(--epoch-${index})`),
  );
});
