/** With it a key has 23 bytes. NATS allows no colon in one. */
export const keyPrefix = 'user/';
const digits = 18;

export function keyAt(position: number, prefix = keyPrefix): string {
  return `${prefix}${`${position}`.padStart(digits, '0')}`;
}

/** The positions of the keys that a load uses. None comes again before all others have: etcd refuses a transaction that puts a key twice. */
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

/** Steps of the golden ratio keep neighbours in time far apart. Without a common divisor they reach every key. */
function scatteringStep(keys: number): number {
  const divisor = (a: number, b: number): number => (b === 0 ? a : divisor(b, a % b));
  let step = Math.ceil(keys * 0.618_034);
  while (divisor(keys, step) > 1) step += 1;
  return step;
}
