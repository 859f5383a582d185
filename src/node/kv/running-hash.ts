/** The hash before the first command. */
export const emptyHash = 0;

/**
 * Extends the running hash with one log entry. Nodes with the same hash at an index have applied the same bytes at the
 * same indices. The hash detects faults but is not cryptographic.
 *
 * Two 32-bit lanes each process every word and are mixed at the end, as in MurmurHash3. The result has 53 bits, so it
 * fits exactly in a JavaScript number and a protobuf field.
 */
export function extendHash(hash: number, index: number, data: Uint8Array): number {
  let low = initLane(hash | 0, index, data.length, lowPrime);
  let high = initLane(Math.floor(hash / 2 ** 32), index, data.length, highPrime);
  const view = new DataView(data.buffer, data.byteOffset, data.byteLength);
  const wordsEnd = data.length - (data.length % 4);
  for (let at = 0; at < wordsEnd; at += 4) {
    const word = view.getInt32(at, true);
    low = mixWord(low, word, lowPrime);
    high = mixWord(high, word, highPrime);
  }
  for (let at = wordsEnd; at < data.length; at += 1) {
    const byte = view.getUint8(at);
    low = mixWord(low, byte, lowPrime);
    high = mixWord(high, byte, highPrime);
  }
  low = finalizeLane(low ^ (high >>> 16));
  high = finalizeLane(high ^ low);
  return (high >>> highUnusedBits) * 2 ** 32 + (low >>> 0);
}

const lowPrime = 0x85ebca6b;
const highPrime = 0xc2b2ae35;
const highUnusedBits = 11;

function initLane(lane: number, index: number, length: number, prime: number): number {
  const indexed = mixWord(mixWord(lane, index | 0, prime), Math.floor(index / 2 ** 32), prime);
  return mixWord(indexed, length, prime);
}

function mixWord(lane: number, word: number, prime: number): number {
  const mixed = Math.imul(lane ^ word, prime);
  return mixed ^ (mixed >>> 15);
}

function finalizeLane(lane: number): number {
  let mixed = Math.imul(lane ^ (lane >>> 16), lowPrime);
  mixed = Math.imul(mixed ^ (mixed >>> 13), highPrime);
  return mixed ^ (mixed >>> 16);
}

const limits = { hashesMax: 4096 } as const;

/** Running hashes for recently applied indices, used to compare nodes at the same index. */
export class AppliedHashes {
  readonly #hashes = new Float64Array(limits.hashesMax);
  #first = 0;
  #last = -1;

  applied(index: number, hash: number): void {
    // Installing a snapshot skips log indices. In that case, drop the hashes recorded before it.
    if (index !== this.#last + 1) this.#first = index;
    this.#hashes[index % limits.hashesMax] = hash;
    this.#last = index;
    this.#first = Math.max(this.#first, index - limits.hashesMax + 1);
  }

  at(index: number): number | undefined {
    return index < this.#first || index > this.#last
      ? undefined
      : this.#hashes[index % limits.hashesMax];
  }
}
