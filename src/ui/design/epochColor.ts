const EPOCH_COLOR_COUNT = 4;

/** The CSS colour of an epoch. Consecutive epochs always differ. */
export const epochColor = (epoch: bigint | number): string =>
  `var(--epoch-${((Number(epoch) + EPOCH_COLOR_COUNT - 1) % EPOCH_COLOR_COUNT) + 1})`;
