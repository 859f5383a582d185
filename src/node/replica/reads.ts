import { leaderChange, notLeader, overloaded } from '../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../shared/errors.ts';
import type { ReadOutcome } from '../raft/output.ts';
import type { Done } from './ports.ts';
import { stopping } from './proposals.ts';

const limits = {
  /** Reads that wait for a read index; more are refused. */
  waitingMax: 65_536,
} as const;

type ReadDone = Done<void>;

interface Confirmed {
  readonly index: number;
  readonly done: readonly ReadDone[];
}

/**
 * Linearizable reads (Raft thesis §6.4). All that arrive between two turns of the replica share one read index, and
 * are answered when the state machine has applied it.
 */
export class Reads {
  #waiting: ReadDone[] = [];
  #waitingCount = 0;
  #lastId = 0;
  readonly #requested = new Map<number, readonly ReadDone[]>();
  /** In the order of confirmation, and so of their indices. */
  #confirmed: Confirmed[] = [];

  add(done: ReadDone): void {
    if (this.#waitingCount >= limits.waitingMax) {
      const message = `${limits.waitingMax} reads already wait on this node`;
      done(overloaded(message, 'retry later'), undefined);
      return;
    }
    this.#waitingCount += 1;
    this.#waiting.push(done);
  }

  /** Returns the id with which the replica requests a read index; undefined when no read waits for one. */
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
        this.#answer(reads, readFailure(outcome));
        break;
      case 'confirmed':
        if (outcome.index <= appliedIndex) this.#answer(reads, undefined);
        else this.#confirmed.push({ index: outcome.index, done: reads });
    }
  }

  applied(appliedIndex: number): void {
    if (this.#confirmed.length === 0) return;
    const ready = this.#confirmed.filter(({ index }) => index <= appliedIndex);
    this.#confirmed = this.#confirmed.filter(({ index }) => index > appliedIndex);
    for (const { done } of ready) this.#answer(done, undefined);
  }

  /** Answers everybody when the node stops. */
  abandon(): void {
    const open = [
      this.#waiting,
      ...this.#requested.values(),
      ...this.#confirmed.map(({ done }) => done),
    ];
    this.#waiting = [];
    this.#requested.clear();
    this.#confirmed = [];
    for (const done of open) this.#answer(done, stopping());
  }

  #answer(reads: readonly ReadDone[], error: MokvError | undefined): void {
    this.#waitingCount -= reads.length;
    for (const done of reads) done(error, undefined);
  }
}

/** A follower without its leader cannot answer. NOT_LEADER would be wrong: it sends the client to another server. */
function readFailure(outcome: ReadOutcome & { type: 'failed' }): MokvError {
  if (outcome.leader === undefined) return notLeader(undefined);
  return new MokvError('UNAVAILABLE', 'the leader could not confirm that it still leads', {
    hint: "retry, or read what this node has with 'mokv get --consistency stale'",
    metadata: { reason: leaderChange },
  });
}
