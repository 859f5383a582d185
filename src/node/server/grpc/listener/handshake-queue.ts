import type { Crowd } from '../../../pacer/crowd.ts';

const limits = {
  /** The second half of a handshake takes half a millisecond, and all may arrive in one turn of the event loop. */
  underWayMax: 128,
  /** A client that takes longer holds nobody up. */
  underWayMs: 500,
} as const;

export interface Handshake {
  start(): void;
}

/**
 * Begins the TLS handshakes of clients at a pace that leaves time for Raft and for calls. The newest goes first: if
 * more come than the node can take, it would otherwise work for those who are about to give up, and nobody would get in.
 */
export class HandshakeQueue {
  readonly #waiting: Handshake[] = [];
  readonly #underWay = new Map<Handshake, NodeJS.Timeout>();
  readonly #crowd: Pick<Crowd, 'later'>;
  /** The starts that wait in the crowd. */
  #due = 0;

  constructor(crowd: Pick<Crowd, 'later'>) {
    this.#crowd = crowd;
  }

  add(handshake: Handshake): void {
    this.#waiting.push(handshake);
    this.#schedule();
  }

  /** It has succeeded, or its connection is closed. */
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
