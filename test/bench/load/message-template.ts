import { type KeySource, keyAt } from './key-source.ts';

/** The key that a message has wherever a template puts another one. */
export const anyKey = keyAt(0);

/** Enough for 100 million keys. */
const changingDigits = 8;
const zero = 0x30;

/** A message that is encoded once and then only changes its keys, so that the machine is left to the servers. */
export class MessageTemplate {
  readonly #bytes: Buffer;
  /** Where each key ends. */
  readonly #ends: number[] = [];

  constructor(message: Uint8Array | string) {
    const bytes = Buffer.from(message);
    this.#bytes = bytes;
    for (let at = bytes.indexOf(anyKey); at >= 0; at = bytes.indexOf(anyKey, at + 1)) {
      this.#ends.push(at + anyKey.length);
    }
  }

  /** With the next keys, in the same buffer each time. */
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
