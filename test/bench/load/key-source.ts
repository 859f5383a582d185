/** Makes keys 23 bytes long. Uses a slash because NATS does not allow colons in keys. */
export const keyPrefix = 'user/';
const digits = 18;

export function keyAt(position: number, prefix = keyPrefix): string {
  return `${prefix}${`${position}`.padStart(digits, '0')}`;
}

/**
 * Generates key positions for a load. Visits every key before repeating one, because etcd rejects a transaction that
 * puts the same key twice.
 */
export class KeySource {
  readonly #keys: number;
  readonly #step: number;
  #position: number;
  #drawn = 0;

  constructor(keys: number, order: 'ascending' | 'scattered') {
    this.#keys = keys;
    this.#step = order === 'ascending' ? 1 : scatteringStep(keys);
    this.#position = order === 'ascending' ? 0 : Math.floor(Math.random() * keys);
  }

  /** Whether every key was drawn. */
  get isExhausted(): boolean {
    return this.#drawn >= this.#keys;
  }

  next(): number {
    const position = this.#position;
    this.#position = (position + this.#step) % this.#keys;
    this.#drawn += 1;
    return position;
  }
}

/** A golden-ratio step keeps consecutive keys far apart. It must be coprime with the key count to reach every key. */
function scatteringStep(keys: number): number {
  const divisor = (a: number, b: number): number => (b === 0 ? a : divisor(b, a % b));
  let step = Math.ceil(keys * 0.618_034);
  while (divisor(keys, step) > 1) step += 1;
  return step;
}
