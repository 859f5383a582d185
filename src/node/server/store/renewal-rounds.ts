import { setTimeout as delay } from 'node:timers/promises';

const limits = {
  /** Below the 200 ms after which mokv's client suspects a stalled server (client/routing/stall-monitor.ts). */
  roundMs: 150,
  /**
   * A connection's lease renewals are delayed at most once in this period. Otherwise the delays would add up for a
   * client that renews many leases sequentially.
   */
  periodMs: 1000,
  /** With fewer renewing connections per period, a round would rarely hold a second renewal. */
  connectionsMin: 5,
  /** From this many renewing connections per period, renewals that are not periodic join the rounds too. */
  busyConnectionsMin: 50,
  /** A renewal is periodic once this share of the TTL has passed. Client libraries renew after a third or a half. */
  elapsedShareMin: 0.25,
  /** A renewal does not wait if its lease or its call has less time left than this. */
  leftMsMin: 3000,
} as const;

export interface Renewal {
  /** The address of the connection that asks for the renewal. */
  readonly peer: string;
  /** The address of the connection that last granted or renewed the lease. Unknown after a leader change. */
  readonly holder: string | undefined;
  readonly ttlMs: number;
  /** The time until the lease expires. */
  readonly remainingMs: number;
  /** The time until the call's deadline. */
  readonly timeoutMs: number;
}

/**
 * Briefly delays the renewals that clients send in the background, so that they share a read barrier and a log entry.
 * Otherwise each one costs an fsync on every node. A renewal from another connection than the holder's, such as
 * `mokv lease keep-alive --once`, does not wait.
 *
 * Renewals are logged so that a new leader knows each lease's deadline, and needs no grace period, which would delay
 * the failover of every lock.
 */
export class RenewalRounds {
  /** The addresses of the connections that have renewed in this period. */
  readonly #peers = new Set<string>();
  #sinceMs = 0;
  /** How many connections renewed in the previous period. */
  #connections = 0;
  #round: Promise<void> | undefined;

  /** Returns a promise for the next round, or undefined to renew immediately. `nowMs` is monotonic. */
  join(renewal: Renewal, nowMs: number): Promise<void> | undefined {
    const periods = Math.floor((nowMs - this.#sinceMs) / limits.periodMs);
    if (periods > 0) {
      this.#connections = this.#peers.size / periods;
      this.#peers.clear();
      this.#sinceMs = nowMs;
    }
    if (this.#peers.has(renewal.peer)) return undefined;
    this.#peers.add(renewal.peer);
    if (!this.#mayWait(renewal)) return undefined;
    this.#round ??= delay(limits.roundMs).then(() => {
      this.#round = undefined;
    });
    return this.#round;
  }

  #mayWait({ peer, holder, ttlMs, remainingMs, timeoutMs }: Renewal): boolean {
    if (Math.min(remainingMs, timeoutMs) < limits.leftMsMin) return false;
    if (holder !== undefined && holder !== peer) return false;
    const isPeriodic = holder === peer && ttlMs - remainingMs >= limits.elapsedShareMin * ttlMs;
    return this.#connections >= (isPeriodic ? limits.connectionsMin : limits.busyConnectionsMin);
  }
}
