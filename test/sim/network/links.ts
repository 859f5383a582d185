import { goodNetwork, type NetworkQuality } from '../faults/fault.ts';

/** The largest message that gets through a link that drops large packets. */
export const packetBytesMax = 1400;

/** A one-way link between two machines. */
export type Link = readonly [from: number, to: number];

/** A fault that blocks a set of links. Blocks may overlap. */
interface Block {
  readonly keys: ReadonlySet<number>;
  /** Messages up to this size still get through. */
  readonly bytesMax: number;
}

/** Which machines can reach each other. Machines are numbered from 0. */
export class Links {
  quality: NetworkQuality = goodNetwork;
  readonly #blocks = new Set<Block>();
  readonly #onOpened: () => void;

  constructor(onOpened: () => void) {
    this.#onOpened = onOpened;
  }

  passes(from: number, to: number, bytes: number): boolean {
    for (const { keys, bytesMax } of this.#blocks) {
      if (bytes > bytesMax && keys.has(keyOf(from, to))) return false;
    }
    return true;
  }

  /** Blocks messages larger than `bytesMax` (by default, all) on these links. Returns a function that unblocks them. */
  block(directedLinks: readonly Link[], bytesMax = -1): () => void {
    const block = { keys: new Set(directedLinks.map(([from, to]) => keyOf(from, to))), bytesMax };
    this.#blocks.add(block);
    return () => {
      if (this.#blocks.delete(block)) this.#onOpened();
    };
  }

  heal(): void {
    this.quality = goodNetwork;
    this.#blocks.clear();
    this.#onOpened();
  }
}

function keyOf(from: number, to: number): number {
  return from * 4096 + to;
}
