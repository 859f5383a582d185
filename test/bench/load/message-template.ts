import { type KeySource, keyAt } from './key-source.ts';

/** The placeholder key that a template replaces. */
export const placeholderKey = keyAt(0);

/** Enough for 100 million keys. */
const changingDigits = 8;
const zero = 0x30;

/** A pre-encoded message whose keys are patched in place, to minimize client CPU. */
export class MessageTemplate {
  readonly #bytes: Buffer;
  /** The end offset of each key. */
  readonly #ends: number[] = [];

  constructor(message: Uint8Array | string) {
    const bytes = Buffer.from(message);
    this.#bytes = bytes;
    for (
      let at = bytes.indexOf(placeholderKey);
      at >= 0;
      at = bytes.indexOf(placeholderKey, at + 1)
    ) {
      this.#ends.push(at + placeholderKey.length);
    }
  }

  /** Fills in the next keys. Returns the same buffer on every call. */
  filled(keys: KeySource): Buffer {
    for (const end of this.#ends) {
      let rest = keys.next();
      for (let at = end - 1; at >= end - changingDigits; at -= 1) {
        this.#bytes[at] = zero + (rest % 10);
        rest = (rest / 10) | 0;
      }
    }
    return this.#bytes;
  }
}
