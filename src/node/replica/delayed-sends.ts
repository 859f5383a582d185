import type { Raft } from '../raft/raft.ts';
import type { ReplicaPorts } from './ports.ts';

const limits = {
  /**
   * How long a new commit index waits for entries that carry it to the peers. Clients that write again after their
   * answer have sent the next command by then.
   */
  commitDelayMs: 3,
  /** A read round that takes this long, or at most twice as long, is sent to all voters. */
  hedgeDelayMs: 2,
} as const;

/** Has the core send the messages that are needed only if nothing else happens within a few milliseconds. */
export class DelayedSends {
  readonly #raft: Raft;
  readonly #ports: ReplicaPorts;
  readonly #turn: () => void;
  #isCommitDue = false;
  #isHedgeDue = false;
  #isStopped = false;

  constructor(raft: Raft, ports: ReplicaPorts, turn: () => void) {
    this.#raft = raft;
    this.#ports = ports;
    this.#turn = turn;
  }

  /** To be called after each turn. */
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
      if (this.#raft.hedgeRead(round, this.#ports.now())) this.#turn();
      else if (!this.#isStopped) this.#hedgeReadLater();
    });
  }

  #sendCommitLater(): void {
    const index = this.#raft.unsentCommit;
    if (index === undefined || this.#isCommitDue) return;
    this.#isCommitDue = true;
    this.#ports.later(limits.commitDelayMs, () => {
      this.#isCommitDue = false;
      // While clients write, the next entries have already sent it.
      if (this.#raft.sendCommit(index)) this.#turn();
      else if (!this.#isStopped) this.#sendCommitLater();
    });
  }
}
