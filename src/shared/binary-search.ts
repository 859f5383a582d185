/** Returns the index of the first match, or the length. The predicate must be false up to it and true from there on. */
export function firstWhere<Item>(
  sorted: ArrayLike<Item>,
  isMatch: (item: Item, index: number) => boolean,
): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isMatch(sorted[middle] as Item, middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
