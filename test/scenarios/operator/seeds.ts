/** The seeds in MOKV_HISTORY_SEEDS, or else in `usual`. Either is a number, or a range such as 100-399. */
export function historySeeds(usual: string): number[] {
  const [first = 1, last = first] = (process.env.MOKV_HISTORY_SEEDS ?? usual)
    .split('-')
    .map(Number);
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}
