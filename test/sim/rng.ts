import type { Random } from '../../src/shared/random.ts';
import { seededRandom } from '../support/seeded-random.ts';

/** Draws from one stream of random numbers. */
export class Rng {
  readonly random: Random;

  constructor(random: Random) {
    this.random = random;
  }

  chance(probability: number): boolean {
    return this.random() < probability;
  }

  /** Returns a uniform random number in [low, high). */
  between(low: number, high: number): number {
    return low + (high - low) * this.random();
  }

  /** Returns an integer from `low` to `high`, inclusive. */
  integer(low: number, high: number): number {
    return low + Math.floor(this.random() * (high - low + 1));
  }

  /** Returns a log-uniform random number, so small values are more likely than large ones. */
  magnitude(low: number, high: number): number {
    return low * (high / low) ** this.random();
  }

  exponential(mean: number): number {
    return -mean * Math.log(1 - this.random());
  }

  pick<Item>(items: readonly Item[]): Item {
    const item = items[Math.floor(this.random() * items.length)];
    if (item === undefined) throw new RangeError('nothing to pick from');
    return item;
  }
}

/**
 * Derives an independent random stream for each concern from one seed. Omitting a fault or message leaves the other
 * streams unchanged, which makes it possible to shrink a failing run.
 */
export function createRng(seed: number, concern: string): Rng {
  let hash = 0x811c9dc5 ^ (seed | 0);
  hash = Math.imul(hash ^ Math.floor(seed / 2 ** 32), 0x01000193);
  for (let position = 0; position < concern.length; position += 1) {
    hash = Math.imul(hash ^ concern.charCodeAt(position), 0x01000193);
  }
  return new Rng(seededRandom(Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d)));
}
