import type { Random } from '../../../../src/shared/random.ts';
import { seededRandom } from '../../../support/seeded-random.ts';

export class Dice {
  readonly #random: Random;

  constructor(seed: number) {
    this.#random = seededRandom(seed);
  }

  chance(probability: number): boolean {
    return this.#random() < probability;
  }

  /** Both bounds are included. */
  between(min: number, max: number): number {
    return min + Math.floor(this.#random() * (max - min + 1));
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.between(0, items.length - 1)] as Item;
  }

  weighted<Item>(choices: readonly (readonly [weight: number, item: Item])[]): Item {
    return this.pick(choices.flatMap(([weight, item]) => Array<Item>(weight).fill(item)));
  }

  shuffle<Item>(items: readonly Item[]): Item[] {
    const left = [...items];
    return items.flatMap(() => left.splice(this.between(0, left.length - 1), 1));
  }

  repeat<Item>(min: number, max: number, create: () => Item): Item[] {
    return Array.from({ length: this.between(min, max) }, create);
  }

  /** Returns one of the choices with the given probability, and otherwise no words. */
  maybe(probability: number, ...choices: readonly (string | readonly string[])[]): string[] {
    return this.chance(probability) ? [this.pick(choices)].flat() : [];
  }
}
