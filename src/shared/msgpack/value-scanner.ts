import { type Layout, layoutOf, malformed } from './layout.ts';

export const limits = {
  /** Maximum nesting depth. Raft and Serf messages need five levels. */
  depthMax: 16,
} as const;

/**
 * Finds msgpack value boundaries in a chunked stream in a single pass, without decoding. Rejects oversized or too
 * deeply nested values from their headers, before any memory is allocated.
 */
export class ValueScanner {
  readonly #bytesMax: number;
  readonly #valuesMax: number;
  #consumed = 0;
  /** Total number of values declared by the msgpack headers scanned so far, including map keys and array elements. */
  #values = 1;
  /** Number of values left to scan in the innermost array or map. */
  #left = 1;
  /** Number of values left to scan in each enclosing array or map. */
  readonly #outer: number[] = [];
  #skip = 0;
  /** A header whose length field has only been partially received. */
  #header: { readonly layout: Layout; missing: number; length: number } | undefined;

  /** `bytesMax` bounds memory use, and `valuesMax` bounds decoding time. */
  constructor(bytesMax: number, valuesMax = bytesMax) {
    this.#bytesMax = bytesMax;
    this.#valuesMax = valuesMax;
  }

  /**
   * Scans `chunk` starting at `from`, and returns the offset just past the end of the value. Returns undefined if the
   * value continues in the next chunk, which must be scanned from offset 0. Throws CORRUPT, after which the scanner is
   * unusable.
   */
  scan(chunk: Uint8Array, from = 0): number | undefined {
    let offset = from;
    while (true) {
      if (this.#skip > 0) {
        const skipped = Math.min(this.#skip, chunk.length - offset);
        offset += skipped;
        this.#skip -= skipped;
        if (this.#skip > 0) return undefined;
      }
      if (this.#left === 0 && this.#closeFinished()) {
        this.#reset();
        return offset;
      }
      const byte = chunk[offset];
      if (byte === undefined) return undefined;
      offset += 1;
      this.#take(byte);
    }
  }

  #reset(): void {
    this.#consumed = 0;
    this.#values = 1;
    this.#left = 1;
  }

  #take(byte: number): void {
    this.#reserve(1);
    if (this.#header === undefined) {
      const layout = layoutOf(byte);
      if (layout.lengthBytes === 0) {
        this.#begin(layout, layout.length);
        return;
      }
      this.#header = { layout, missing: layout.lengthBytes, length: layout.length };
    } else {
      this.#header.missing -= 1;
      this.#header.length = this.#header.length * 256 + byte;
    }
    if (this.#header.missing > 0) return;
    const { layout, length } = this.#header;
    this.#header = undefined;
    this.#begin(layout, length);
  }

  #begin(layout: Layout, length: number): void {
    this.#left -= 1;
    if (layout.kind === 'payload') {
      this.#skip = length;
      this.#reserve(this.#skip);
      return;
    }
    const values = layout.kind === 'map' ? length * 2 : length;
    // Each value needs at least one byte, so an impossible count can be rejected immediately.
    if (values > this.#bytesMax - this.#consumed)
      throw malformed('element count exceeds the remaining bytes');
    this.#values += values;
    if (this.#values > this.#valuesMax) throw malformed(`more than ${this.#valuesMax} elements`);
    if (this.#outer.length >= limits.depthMax)
      throw malformed(`nesting depth exceeds ${limits.depthMax}`);
    this.#outer.push(this.#left);
    this.#left = values;
  }

  #reserve(bytes: number): void {
    this.#consumed += bytes;
    if (this.#consumed > this.#bytesMax) {
      throw malformed(`value longer than ${this.#bytesMax} bytes`);
    }
  }

  /** Returns whether the whole value is complete. */
  #closeFinished(): boolean {
    while (this.#left === 0) {
      const outer = this.#outer.pop();
      if (outer === undefined) return true;
      this.#left = outer;
    }
    return false;
  }
}
