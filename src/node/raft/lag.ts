const limits = {
  /** Maximum number of tracked commit indexes. Beyond this, the lag is overestimated. */
  commitsMax: 64,
} as const;

/**
 * Measures a node's replication lag. A lag of N ms means that the node has every entry that was committed as of N ms
 * ago.
 */
export class Lag {
  /** Commit indexes that the node has not reached yet, with their timestamps, oldest first. */
  readonly #commits: { readonly index: number; readonly at: number }[] = [];
  #reachedIndex = 0;
  #currentAt: number | undefined;

  /** Records that nothing beyond `index` was committed as of time `at`. */
  recordCommit(index: number, at: number): void {
    const commits = this.#commits;
    // Drop earlier records with the same or a higher index, which this newer record supersedes. A higher index is
    // possible after a leader change, because `index` is only an upper bound on the commit index.
    while ((commits.at(-1)?.index ?? -1) >= index) commits.pop();
    if (commits.length >= limits.commitsMax) commits.pop();
    commits.push({ index, at });
    this.recordProgress(this.#reachedIndex);
  }

  recordProgress(index: number): void {
    this.#reachedIndex = index;
    while ((this.#commits[0]?.index ?? Number.POSITIVE_INFINITY) <= index) {
      this.#currentAt = this.#commits.shift()?.at;
    }
  }

  /** Returns the lag, or undefined if the node has never caught up. */
  msAt(now: number): number | undefined {
    return this.#currentAt === undefined ? undefined : Math.max(now - this.#currentAt, 0);
  }
}
