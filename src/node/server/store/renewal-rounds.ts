import { setTimeout as delay } from 'node:timers/promises';

const limits = {
  roundMs: 50,
  /** A connection waits once in such a period, because it may renew many leases one after the other. */
  periodMs: 1000,
  /** With fewer in a period, a round would save little. */
  connectionsMin: 50,
  /** A lease that ends sooner does not wait. */
  remainingMsMin: 3000,
} as const;

/** Gathers the renewals of a fleet, which come one by one, so that they share a read barrier and an entry of the log. */
export class RenewalRounds {
  /** The addresses of the connections that have renewed in this period. */
  readonly #peers = new Set<string>();
  #sinceMs = 0;
  #hasFleet = false;
  #round: Promise<void> | undefined;

  /** Undefined if the renewal goes on at once. `nowMs` is monotonic. */
  join(peer: string, remainingMs: number, nowMs: number): Promise<void> | undefined {
    const periods = Math.floor((nowMs - this.#sinceMs) / limits.periodMs);
    if (periods > 0) {
      this.#hasFleet = this.#peers.size >= periods * limits.connectionsMin;
      this.#peers.clear();
      this.#sinceMs = nowMs;
    }
    if (this.#peers.has(peer)) return undefined;
    this.#peers.add(peer);
    if (!this.#hasFleet || remainingMs < limits.remainingMsMin) return undefined;
    this.#round ??= delay(limits.roundMs).then(() => {
      this.#round = undefined;
    });
    return this.#round;
  }
}
