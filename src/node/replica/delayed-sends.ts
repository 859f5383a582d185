import type { Raft } from '../raft/raft.ts';
import type { ReplicaPorts } from './ports.ts';

const limits = {
  /**
   * How long the leader waits before sending a new commit index on its own, in case it can be piggybacked on new
   * entries instead. A client that writes back to back sends its next command within this time.
   */
  commitDelayMs: 3,
  /**
   * How long the leader waits for the fastest voters to confirm a linearizable read before it contacts the other voters
   * too. Reads share one timer, so the actual wait can be up to twice as long.
   */
  hedgeDelayMs: 2,
} as const;

/**
 * Delays two kinds of messages by a few milliseconds, and sends them only if they are still needed: commit index
 * updates, and heartbeats to additional voters when a linearizable read has not been confirmed yet.
 */
export class DelayedSends {
  readonly #raft: Raft;
  readonly #ports: ReplicaPorts;
  readonly #runIteration: () => void;
  #isCommitDue = false;
  #isHedgeDue = false;
  #isStopped = false;

  constructor(raft: Raft, ports: ReplicaPorts, runIteration: () => void) {
    this.#raft = raft;
    this.#ports = ports;
    this.#runIteration = runIteration;
  }

  /** Starts the timers for any delayed messages that are now needed. Call after each iteration of the replica loop. */
  schedule(): void {
    this.#sendCommitLater();
    this.#hedgeReadLater();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #hedgeReadLater(): void {
    const round = this.#raft.unhedgedRead;
    if (round === undefined || this.#isHedgeDue) return;
    this.#isHedgeDue = true;
    this.#ports.later(limits.hedgeDelayMs, () => {
      this.#isHedgeDue = false;
      if (this.#raft.hedgeRead(round, this.#ports.now())) this.#runIteration();
      else if (!this.#isStopped) this.#hedgeReadLater();
    });
  }

  #sendCommitLater(): void {
    const index = this.#raft.unsentCommit;
    if (index === undefined || this.#isCommitDue) return;
    this.#isCommitDue = true;
    this.#ports.later(limits.commitDelayMs, () => {
      this.#isCommitDue = false;
      // `sendCommit` returns false if the commit index was piggybacked on newer entries in the meantime, which is usual
      // under write load.
      if (this.#raft.sendCommit(index)) this.#runIteration();
      else if (!this.#isStopped) this.#sendCommitLater();
    });
  }
}
