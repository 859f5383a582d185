import type { Crowd } from '../../../pacer/crowd.ts';

const limits = {
  /** Maximum concurrent handshakes. Finishing one takes 0.5 ms, and all may finish in the same event loop tick. */
  underWayMax: 128,
  /** After this long a handshake stops counting toward the limit, so that slow clients do not block others. */
  underWayMs: 500,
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
  readonly #underWay = new Map<Handshake, NodeJS.Timeout>();
  readonly #crowd: Pick<Crowd, 'later'>;
  /** Number of handshake starts queued in the scheduler. */
  #due = 0;

  constructor(crowd: Pick<Crowd, 'later'>) {
    this.#crowd = crowd;
  }

  add(handshake: Handshake): void {
    this.#waiting.push(handshake);
    this.#schedule();
  }

  /** Call when the handshake has completed or its connection has closed. */
  remove(handshake: Handshake): void {
    clearTimeout(this.#underWay.get(handshake));
    const at = this.#underWay.delete(handshake) ? -1 : this.#waiting.indexOf(handshake);
    if (at !== -1) this.#waiting.splice(at, 1);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#due >= Math.min(this.#waiting.length, limits.underWayMax - this.#underWay.size))
      return;
    this.#due += 1;
    this.#crowd.later(() => this.#startNewest());
  }

  #startNewest(): void {
    this.#due -= 1;
    const handshake = this.#waiting.pop();
    if (handshake === undefined) return;
    const timer = setTimeout(() => this.remove(handshake), limits.underWayMs).unref();
    this.#underWay.set(handshake, timer);
    handshake.start();
  }
}
