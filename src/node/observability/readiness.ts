import type { NotReadyReason } from '../../shared/cluster/member-state.ts';
import type { RaftStatus } from '../raft/status.ts';
import { Interval } from '../runtime/interval.ts';
import type { Logger } from '../runtime/logger.ts';
import { lagText } from './progress-alarms.ts';

const limits = {
  pollMs: 250,
  intervalMs: 1000,
} as const;

interface ServingNode {
  readonly isDiverged: boolean;
  readonly hasStore: boolean;
  status(): { readonly raft: RaftStatus; readonly appliedIndex: number };
  readBarrier(): Promise<void>;
}

export type ReadinessState =
  | { readonly type: 'ready' }
  | { readonly type: 'notReady'; readonly code: NotReadyReason; readonly reason: string };

/**
 * Tracks whether this node can serve. It must be up to date (raft/freshness.ts) and have passed a read barrier since
 * startup, which proves that it has every previously acknowledged write.
 *
 *   starting --leader known, read barrier passed--> ready <--caught up / lagging--> no leader, or behind
 */
export class Readiness {
  /** Why the node has not managed to join its cluster since startup, if known. */
  joinProblem: string | undefined;
  readonly #node: ServingNode;
  readonly #listeners = new Set<() => void>();
  readonly #timer: Interval;
  #caughtUp = false;
  #barrierPending = false;
  #drained = false;
  #retired = false;
  #last: ReadinessState['type'] = 'notReady';

  constructor(node: ServingNode, pollMs: number = limits.pollMs) {
    this.#node = node;
    this.#timer = new Interval(() => this.check(), pollMs).unref();
  }

  state(): ReadinessState {
    const { raft, appliedIndex } = this.#node.status();
    if (this.#retired) return notReady('stopping', 'the node is stopping');
    if (this.#node.isDiverged) {
      return notReady('diverged', 'its contents differ from those of the majority');
    }
    if (!this.#node.hasStore) return notReady('loading-snapshot', 'loading a snapshot');
    const cause = this.joinProblem ? `: ${this.joinProblem}` : '';
    if (raft.leader === undefined) {
      return notReady('no-leader', `no leader is known in term ${raft.term}${cause}`);
    }
    if (!this.#caughtUp) {
      const reason = `catching up: applied ${appliedIndex} of at least ${raft.commitIndex}${cause}`;
      return notReady('replaying', reason);
    }
    if (!raft.isCurrent) return notReady('behind', `behind: ${lagText(raft)}`);
    // Check this last, so that the `drained` reason never hides an actual health problem.
    if (this.#drained) return notReady('drained', 'drained by an operator');
    return { type: 'ready' };
  }

  /**
   * Whether the node has caught up with a leader (passed a read barrier) since startup. Stays true if the leader is
   * lost.
   */
  get hasCaughtUp(): boolean {
    return this.#caughtUp;
  }

  get isDrained(): boolean {
    return this.#drained;
  }

  /** A drained node reports not ready but still serves calls. */
  drain(drained: boolean): void {
    this.#drained = drained;
    this.check();
  }

  /** Marks the node as not ready because it is shutting down. */
  retire(): void {
    this.#retired = true;
    this.check();
  }

  /** Calls the listener when the state may have changed. @returns a function that removes the listener. */
  onChange(changed: () => void): () => void {
    this.#listeners.add(changed);
    return () => this.#listeners.delete(changed);
  }

  close(): void {
    this.#timer.close();
  }

  /** Checks the state immediately instead of at the next poll, e.g. after an election. */
  check(): void {
    this.#tryToCatchUp();
    const { type } = this.state();
    if (type === this.#last) return;
    this.#last = type;
    for (const changed of this.#listeners) changed();
  }

  #tryToCatchUp(): void {
    if (this.#caughtUp || this.#barrierPending) return;
    if (this.#node.status().raft.leader === undefined) return;
    this.#barrierPending = true;
    this.#node.readBarrier().then(
      () => {
        this.#barrierPending = false;
        this.#caughtUp = true;
        this.check();
      },
      () => {
        this.#barrierPending = false; // Leader lost; the next poll retries.
      },
    );
  }
}

function notReady(code: NotReadyReason, reason: string): ReadinessState {
  return { type: 'notReady', code, reason };
}

interface CatchUp {
  readonly log: Logger;
  status(): { readonly raft: Pick<RaftStatus, 'commitIndex'>; readonly appliedIndex: number };
  /** Whether the node has applied everything that was acknowledged before it started. */
  isOver(): boolean;
}

/** Logs replay progress once per second until the node has caught up. @returns a function that stops logging. */
export function logCatchUp(
  { log, status, isOver }: CatchUp,
  intervalMs: number = limits.intervalMs,
): () => void {
  let loggedIndex = status().appliedIndex;
  const timer = new Interval(() => {
    if (isOver()) {
      timer.close();
      return;
    }
    const { appliedIndex, raft } = status();
    // Log nothing if no entries were applied. The usual cause is a missing leader, which is logged elsewhere.
    if (appliedIndex === loggedIndex) return;
    loggedIndex = appliedIndex;
    log.info({ applied: appliedIndex, committed: raft.commitIndex }, 'applying the log');
  }, intervalMs).unref();
  return () => timer.close();
}
