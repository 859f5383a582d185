import type { Raft } from '../raft/raft.ts';
import type { Applier } from './applier.ts';
import { BatchClock } from './expiry.ts';
import { LeaderClock } from './leader-clock.ts';
import type { ReplicaPorts } from './ports.ts';
import { SlewedClock } from './slewed-clock.ts';

/** The clock for key expiry: the timestamp of the leader's next batch, or a follower's estimate of it. */
export class ReplicaClock {
  readonly leader = new LeaderClock();
  readonly #batches = new BatchClock();
  readonly #own = new SlewedClock(() => this.#hasNothingToExpire());
  readonly #raft: Raft;
  readonly #ports: ReplicaPorts;
  readonly #applier: Applier;

  constructor(raft: Raft, ports: ReplicaPorts, applier: Applier) {
    this.#raft = raft;
    this.#ports = ports;
    this.#applier = applier;
  }

  timeAt(wallMs: number): number {
    const now = this.#steadyNow();
    const leaderMs = this.#raft.isLeader
      ? this.#own.at(wallMs, now)
      : this.leader.at(this.#ports.now());
    const storeMs = this.#applier.summary.timeMs;
    return this.#batches.timeMs({ storeMs, wallMs: leaderMs ?? wallMs, now });
  }

  /** Call on every tick while this node is not the leader. */
  follow(): void {
    this.#batches.follow({ storeMs: this.#applier.summary.timeMs, now: this.#steadyNow() });
    if (this.#raft.leader !== undefined) this.#own.reset();
  }

  #steadyNow(): number {
    return this.#ports.steadyNow?.() ?? this.#ports.now();
  }

  /** Staged keys and unapplied entries may have TTLs that the store does not count yet. */
  #hasNothingToExpire(): boolean {
    if (this.#applier.isRestoring) return false;
    const { nextExpiryMs, stagedBytes, appliedIndex } = this.#applier.store;
    if (nextExpiryMs !== undefined || stagedBytes > 0) return false;
    return this.#raft.lastEntries(1).entries.every(({ index }) => index <= appliedIndex);
  }
}
