import { goodNetwork, type NetworkQuality } from '../faults/fault.ts';

/** A link that drops large packets passes no longer message. */
export const packetBytesMax = 1400;

/** The path from one machine to another. The path back is another link. */
export type Way = readonly [from: number, to: number];

/** One fault of some links. Faults may overlap. */
interface Block {
  readonly keys: ReadonlySet<number>;
  /** Messages up to this length pass. */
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

  /** Blocks these paths, for all messages or for the longer ones, until the returned function is called. */
  block(ways: readonly Way[], bytesMax = -1): () => void {
    const block = { keys: new Set(ways.map(([from, to]) => keyOf(from, to))), bytesMax };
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
