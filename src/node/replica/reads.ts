import { ChurningMap } from '../../shared/churning-map.ts';
import { leaderChange, notLeaderError, overloadError } from '../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../shared/errors.ts';
import type { ReadOutcome } from '../raft/output.ts';
import type { Done } from './ports.ts';
import { nodeStoppingError } from './proposals.ts';

const limits = {
  /** Maximum reads waiting for a read index. Additional reads are rejected. */
  waitingMax: 65_536,
} as const;

type ReadDone = Done<void>;

interface ConfirmedRead {
  readonly index: number;
  readonly done: readonly ReadDone[];
}

/**
 * Linearizable reads (Raft thesis §6.4). Reads that arrive between two replica loop iterations share one read index,
 * and complete once the state machine has applied it.
 */
export class Reads {
  #waiting: ReadDone[] = [];
  #waitingCount = 0;
  #lastId = 0;
  readonly #requested = new ChurningMap<number, readonly ReadDone[]>();
  /** Reads confirmed by the leader that are waiting for their read index to be applied, in index order. */
  #confirmed: ConfirmedRead[] = [];

  add(done: ReadDone): void {
    if (this.#waitingCount >= limits.waitingMax) {
      const message = `${limits.waitingMax} reads are already queued on this node`;
      done(overloadError(message, 'retry later'), undefined);
      return;
    }
    this.#waitingCount += 1;
    this.#waiting.push(done);
  }

  /** Returns the ID to use for a read index request, or undefined if no reads are waiting. */
  submitWaiting(): number | undefined {
    if (this.#waiting.length === 0) return undefined;
    this.#lastId += 1;
    this.#requested.set(this.#lastId, this.#waiting);
    this.#waiting = [];
    return this.#lastId;
  }

  settle(outcome: ReadOutcome, appliedIndex: number): void {
    const reads = this.#requested.get(outcome.id);
    if (reads === undefined) return;
    this.#requested.delete(outcome.id);
    switch (outcome.type) {
      case 'failed':
        this.#complete(reads, readFailure(outcome));
        break;
      case 'confirmed':
        if (outcome.index <= appliedIndex) this.#complete(reads, undefined);
        else this.#confirmed.push({ index: outcome.index, done: reads });
    }
  }

  onApplied(appliedIndex: number): void {
    if (this.#confirmed.length === 0) return;
    const ready = this.#confirmed.filter(({ index }) => index <= appliedIndex);
    this.#confirmed = this.#confirmed.filter(({ index }) => index > appliedIndex);
    for (const { done } of ready) this.#complete(done, undefined);
  }

  /** Fails all outstanding reads on shutdown. */
  abandon(): void {
    const open = [
      this.#waiting,
      ...this.#requested.values(),
      ...this.#confirmed.map(({ done }) => done),
    ];
    this.#waiting = [];
    this.#requested.clear();
    this.#confirmed = [];
    for (const done of open) this.#complete(done, nodeStoppingError());
  }

  #complete(reads: readonly ReadDone[], error: MokvError | undefined): void {
    this.#waitingCount -= reads.length;
    for (const done of reads) done(error, undefined);
  }
}

/**
 * Returns the error for a read that the leader did not confirm. If a leader is known, the code is UNAVAILABLE rather
 * than NOT_LEADER, which would redirect the client to another server.
 */
function readFailure(outcome: ReadOutcome & { type: 'failed' }): MokvError {
  if (outcome.leader === undefined) return notLeaderError(undefined);
  return new MokvError('UNAVAILABLE', 'the leader could not confirm its leadership', {
    hint: "retry, or read this node's local data with 'mokv get --consistency stale'",
    metadata: { reason: leaderChange },
  });
}
