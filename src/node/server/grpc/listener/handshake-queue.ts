const limits = {
  /** The first half of a handshake takes about half a millisecond. */
  startsPerTurn: 4,
  /** The second halves take as long, and may all arrive in one turn of the event loop. */
  underWayMax: 128,
  /** A client that takes longer holds nobody up. */
  underWayMs: 500,
  /**
   * Node accepts one connection in each turn, and peers wait behind clients in the queue of the kernel. So while
   * connections arrive, turns are kept short, and handshakes begin only this often.
   */
  yieldMs: 10,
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
  #startedMs = Number.NEGATIVE_INFINITY;
  #hasAccepted = false;
  #isScheduled = false;

  /** The port has accepted a connection, so more may wait in the kernel. */
  noteAccepted(): void {
    this.#hasAccepted = true;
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

  get #startsDue(): number {
    const room = limits.underWayMax - this.#underWay.size;
    return Math.min(this.#waiting.length, room, limits.startsPerTurn);
  }

  #schedule(): void {
    if (this.#isScheduled || this.#startsDue === 0) return;
    this.#isScheduled = true;
    setImmediate(() => {
      if (!this.#hasAccepted || performance.now() - this.#startedMs >= limits.yieldMs)
        this.#start();
      this.#hasAccepted = false;
      this.#isScheduled = false;
      this.#schedule();
    });
  }

  #start(): void {
    this.#startedMs = performance.now();
    for (const handshake of this.#waiting.splice(this.#waiting.length - this.#startsDue)) {
      const timer = setTimeout(() => this.remove(handshake), limits.underWayMs).unref();
      this.#underWay.set(handshake, timer);
      handshake.start();
    }
  }
}
