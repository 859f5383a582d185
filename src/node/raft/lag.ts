const limits = {
  /** Commit indexes that are remembered. Beyond them the lag is overestimated. */
  commitsMax: 64,
} as const;

/** How old the newest moment is at which a node had everything that was committed. */
export class Lag {
  /** What was committed when, oldest first, as far as the node has not reached it. */
  readonly #commits: { readonly index: number; readonly at: number }[] = [];
  #reachedIndex = 0;
  #currentAt: number | undefined;

  /** At this time nothing was committed after this index. */
  committed(index: number, at: number): void {
    const commits = this.#commits;
    // The index falls when a leader's noop is replaced by that of the next.
    while ((commits.at(-1)?.index ?? -1) >= index) commits.pop();
    if (commits.length >= limits.commitsMax) commits.pop();
    commits.push({ index, at });
    this.reached(this.#reachedIndex);
  }

  reached(index: number): void {
    this.#reachedIndex = index;
    while ((this.#commits[0]?.index ?? Number.POSITIVE_INFINITY) <= index) {
      this.#currentAt = this.#commits.shift()?.at;
    }
  }

  /** Undefined when there was no such moment. */
  msAt(now: number): number | undefined {
    return this.#currentAt === undefined ? undefined : Math.max(now - this.#currentAt, 0);
  }
}
