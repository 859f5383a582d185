import { setTimeout as delay } from 'node:timers/promises';

const limits = {
  roundMs: 50,
  /**
   * A connection's lease renewals are delayed at most once in this period. Otherwise the delays would add up for a
   * client that renews many leases sequentially.
   */
  periodMs: 1000,
  /** Batching is only worthwhile with at least this many renewing connections per period. */
  connectionsMin: 50,
  /** Leases with less time left than this are renewed immediately. */
  remainingMsMin: 3000,
} as const;

/**
 * Briefly delays lease renewals from many clients, so that they share a read barrier and a log entry. Otherwise, idle
 * clients alone could cause hundreds of fsyncs per second.
 */
export class RenewalRounds {
  /** The addresses of the connections that have renewed in this period. */
  readonly #peers = new Set<string>();
  #sinceMs = 0;
  #isBatching = false;
  #round: Promise<void> | undefined;

  /** Returns a promise for the next batch, or undefined to renew immediately. `nowMs` is monotonic. */
  join(peer: string, remainingMs: number, nowMs: number): Promise<void> | undefined {
    const periods = Math.floor((nowMs - this.#sinceMs) / limits.periodMs);
    if (periods > 0) {
      this.#isBatching = this.#peers.size >= periods * limits.connectionsMin;
      this.#peers.clear();
      this.#sinceMs = nowMs;
    }
    if (this.#peers.has(peer)) return undefined;
    this.#peers.add(peer);
    if (!this.#isBatching || remainingMs < limits.remainingMsMin) return undefined;
    this.#round ??= delay(limits.roundMs).then(() => {
      this.#round = undefined;
    });
    return this.#round;
  }
}
