/** The first index below `length` at which `isBefore` is false, or `length`. It must be false for all later ones too. */
export function partitionPoint(length: number, isBefore: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The number of items at the start that match. No later item may match. */
export const countLeading = <Item>(
  items: readonly Item[],
  matches: (item: Item) => boolean,
): number =>
  partitionPoint(items.length, (index) => {
    const item = items[index];
    return item !== undefined && matches(item);
  });
