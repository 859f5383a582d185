/**
 * This node's local health score, where 0 is healthy (Lifeguard's local health multiplier; serf-wire §4.2). A node that
 * misses acks may itself be slow, so it lengthens its timeouts.
 */
export class Awareness {
  readonly #max: number;
  #score = 0;

  constructor(max: number) {
    this.#max = max;
  }

  get score(): number {
    return this.#score;
  }

  apply(delta: number): void {
    this.#score = Math.min(Math.max(this.#score + delta, 0), this.#max - 1);
  }

  scale(timeoutMs: number): number {
    return timeoutMs * (this.#score + 1);
  }
}
