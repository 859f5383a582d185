/** Times are counted from the end of the leader's own disk write. */
const limits = {
  holdMsMax: 5,
  /** A commit that takes longer is slow. */
  commitMsMax: 2,
  /** Busy nodes make some commits slow, but this many in a row mean distant peers or slow disks. */
  slowCommitsMax: 16,
} as const;

/**
 * Decides whether the leader keeps collecting commands until its previous entry commits. An entry costs each node far
 * more CPU time than a command. Holding stops while commits are slow, because the time then goes to the network or a
 * follower's disk. With a round trip close to `commitMsMax` and CPU to spare, it can cost 15% of the throughput.
 */
export class BatchHold {
  /** The entry in the disk write in flight, if it has several commands. One command does not indicate concurrency. */
  #writingIndex: number | undefined;
  #awaited: { readonly index: number; readonly since: number } | undefined;
  #slowCommits: number = limits.slowCommitsMax;

  onProposed(index: number, commands: number): void {
    if (commands > 1) this.#writingIndex = index;
  }

  onWritten(now: number): void {
    if (this.#writingIndex !== undefined)
      this.#awaited ??= { index: this.#writingIndex, since: now };
    this.#writingIndex = undefined;
  }

  /** Returns whether this ends the wait for an entry. */
  onCommitted(commitIndex: number, now: number): boolean {
    const awaited = this.#awaited;
    if (awaited === undefined || commitIndex < awaited.index) return false;
    this.#slowCommits = now - awaited.since > limits.commitMsMax ? this.#slowCommits + 1 : 0;
    this.#awaited = undefined;
    return true;
  }

  /** Returns for how many more milliseconds to hold a small batch. */
  remainingMs(now: number): number {
    if (this.#awaited === undefined || this.#slowCommits >= limits.slowCommitsMax) return 0;
    return Math.max(this.#awaited.since + limits.holdMsMax - now, 0);
  }
}
