import { diskMs } from '../raft/current.ts';
import type { Replica } from '../replica/replica.ts';

export const stopLimits = {
  /** With the 3 s for the last log lines, this is less than the 30 s after which Kubernetes kills a container. */
  totalMs: 25_000,
  /** The end of that time is reserved for closing the storage: at least this long, ... */
  reservedMsMin: 5000,
  /** ... or so many writes of a slow disk and a margin. The write in progress has up to three syncs, and one follows. */
  reservedWrites: 4,
  marginMs: 1000,
} as const;

/** The part of the shutdown deadline that the leadership handover and the calls in flight may use. */
export class StopBudget {
  readonly #replica: Pick<Replica, 'status'>;
  #begunMs = Number.POSITIVE_INFINITY;

  constructor(replica: Pick<Replica, 'status'>) {
    this.#replica = replica;
  }

  begin(): void {
    this.#begunMs = performance.now();
  }

  get isSpent(): boolean {
    const { totalMs, reservedMsMin, reservedWrites, marginMs } = stopLimits;
    const syncsMs = reservedWrites * diskMs(this.#replica.status().disk) + marginMs;
    return performance.now() - this.#begunMs >= totalMs - Math.max(reservedMsMin, syncsMs);
  }
}
