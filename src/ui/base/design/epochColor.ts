/** Maps each epoch to a colour, so that all views draw an epoch in the same colour. */

const EPOCH_COLOR_COUNT = 4;

/**
 * The CSS colour of an epoch. Consecutive epochs get different colours, except that a standalone
 * server's epoch 0 shares the colour of epoch 1.
 */
export const epochColor = (epoch: bigint | number): string =>
  `var(--epoch-${(Math.max(0, Number(epoch) - 1) % EPOCH_COLOR_COUNT) + 1})`;
