/** Formats a count with a singular or plural noun. */

/** Returns, for example, `1 node` or `1,204 nodes`. */
export const formatCount = (count: number, noun: string): string =>
  `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
