import { timingSafeEqual } from 'node:crypto';
import { MokvError } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';

const limits = {
  /** Kept small because every key is tried on a packet that fails to decrypt. Rotation needs only two keys. */
  keysMax: 16,
} as const;

/**
 * The keys of an encrypted pool. A node encrypts with the first (primary) key and decrypts with any key. This allows
 * rotation without message loss: install the new key everywhere, make it primary, then remove the old key (serf-wire
 * §6.6). Error messages match Serf's.
 */
export class Keyring {
  #keys: readonly Uint8Array[];

  constructor(keys: readonly [Uint8Array, ...Uint8Array[]]) {
    for (const key of keys) checkLength(key);
    this.#keys = keys;
  }

  /** All keys, the primary first. */
  get keys(): readonly Uint8Array[] {
    return this.#keys;
  }

  get primary(): Uint8Array {
    const [primary] = this.#keys;
    invariant(primary !== undefined, 'the keyring must have a primary key');
    return primary;
  }

  /** Adds a decryption key. No-op if it is already installed. */
  install(key: Uint8Array): void {
    checkLength(key);
    if (this.#has(key)) return;
    if (this.#keys.length >= limits.keysMax) {
      throw new MokvError(
        'RESOURCE_EXHAUSTED',
        `the keyring is full (limit ${limits.keysMax} keys)`,
        {
          hint: 'remove the keys that are no longer used',
        },
      );
    }
    this.#keys = [...this.#keys, Buffer.from(key)];
  }

  /** Makes an installed key the primary one. */
  use(key: Uint8Array): void {
    if (!this.#has(key)) {
      throw new MokvError('NOT_FOUND', 'Requested key is not in the keyring', {
        hint: 'install the key on all nodes first',
      });
    }
    this.#keys = [Buffer.from(key), ...this.#keys.filter((other) => !isEqual(other, key))];
  }

  /** Removes a key. No-op if it is not installed. */
  remove(key: Uint8Array): void {
    if (isEqual(key, this.primary)) {
      throw new MokvError('CONDITION_FAILED', 'Removing the primary key is not allowed', {
        hint: 'make another key primary first',
      });
    }
    this.#keys = this.#keys.filter((other) => !isEqual(other, key));
  }

  replaceWith(other: Keyring): void {
    this.#keys = other.keys;
  }

  #has(key: Uint8Array): boolean {
    return this.#keys.some((other) => isEqual(other, key));
  }
}

function checkLength(key: Uint8Array): void {
  if ([16, 24, 32].includes(key.length)) return;
  throw new MokvError('INVALID_ARGUMENT', 'key size must be 16, 24 or 32 bytes');
}

function isEqual(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && timingSafeEqual(one, other);
}
