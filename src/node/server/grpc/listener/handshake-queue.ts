import type { ConnectionScheduler } from '../../../runtime/pacer/connection-scheduler.ts';

const limits = {
  /** Maximum concurrent handshakes. Finishing one takes 0.5 ms, and all may finish in the same event loop tick. */
  inFlightMax: 128,
  /**
   * After this long, a TLS handshake no longer counts toward `inFlightMax`, so that slow clients do not block others.
   */
  inFlightMs: 500,
} as const;

export interface Handshake {
  start(): void;
}

/**
 * Paces client TLS handshakes to leave CPU time for Raft and requests. The queue is LIFO: under overload, FIFO would
 * serve only clients that are about to time out, and none would connect.
 */
export class HandshakeQueue {
  readonly #waiting: Handshake[] = [];
  readonly #inFlight = new Map<Handshake, NodeJS.Timeout>();
  readonly #scheduler: Pick<ConnectionScheduler, 'handshakeLater'>;
  /** Number of scheduled tasks that will each start a handshake but have not run yet. */
  #scheduled = 0;

  constructor(scheduler: Pick<ConnectionScheduler, 'handshakeLater'>) {
    this.#scheduler = scheduler;
  }

  add(handshake: Handshake): void {
    this.#waiting.push(handshake);
    this.#schedule();
  }

  /** Call when the handshake has completed or its connection has closed. */
  remove(handshake: Handshake): void {
    clearTimeout(this.#inFlight.get(handshake));
    const at = this.#inFlight.delete(handshake) ? -1 : this.#waiting.indexOf(handshake);
    if (at !== -1) this.#waiting.splice(at, 1);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#scheduled >= Math.min(this.#waiting.length, limits.inFlightMax - this.#inFlight.size))
      return;
    this.#scheduled += 1;
    this.#scheduler.handshakeLater(() => this.#startNewest());
  }

  #startNewest(): void {
    this.#scheduled -= 1;
    const handshake = this.#waiting.pop();
    if (handshake === undefined) return;
    const timer = setTimeout(() => this.remove(handshake), limits.inFlightMs).unref();
    this.#inFlight.set(handshake, timer);
    handshake.start();
  }
}
