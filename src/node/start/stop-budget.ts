import { diskMs } from '../raft/freshness.ts';
import type { Replica } from '../replica/replica.ts';

export const stopLimits = {
  /** Total shutdown timeout. Together with the 3 s log flush, it fits in the default 30 s Kubernetes grace period. */
  totalMs: 25_000,
  /** Minimum time reserved at the end of shutdown for closing storage. */
  reservedMsMin: 5000,
  /**
   * On a slow disk, reserve enough time for this many disk writes when closing storage: up to three pending fsyncs and
   * a final one.
   */
  reservedWrites: 4,
  marginMs: 1000,
} as const;

/** The share of the shutdown deadline available for transferring leadership and draining calls. */
export class StopBudget {
  readonly #replica: Pick<Replica, 'status'>;
  #startedMs = Number.POSITIVE_INFINITY;

  constructor(replica: Pick<Replica, 'status'>) {
    this.#replica = replica;
  }

  begin(): void {
    this.#startedMs = performance.now();
  }

  get isExpired(): boolean {
    const { totalMs, reservedMsMin, reservedWrites, marginMs } = stopLimits;
    const syncsMs = reservedWrites * diskMs(this.#replica.status().disk) + marginMs;
    return performance.now() - this.#startedMs >= totalMs - Math.max(reservedMsMin, syncsMs);
  }
}
