/** Returns the quorum size for `count` voters. */
export function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1;
}

/** The fewest voters that can tolerate a failure. */
export const faultTolerantVotersMin = 3;
