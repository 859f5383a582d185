import type { KeyRange, KvClient } from '../../../src/client/index.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { repeat } from './repeat.ts';

const kibibyte = 1024;
const mebibyte = 1024 * kibibyte;

/** Sequentially numbered 23-byte keys with fixed-size values. */
export class KeySet {
  readonly prefix: string;
  readonly value: Buffer;
  count: number;

  constructor(prefix: string, valueBytes: number, count = 0) {
    this.prefix = prefix;
    this.value = Buffer.alloc(valueBytes, 'v');
    this.count = count;
  }

  key(n: number): string {
    return this.prefix + `${n}`.padStart(23 - this.prefix.length, '0');
  }

  rangeFrom(n: number): KeyRange {
    return { start: this.key(n), end: `${this.prefix}:` }; // ":" follows "9"
  }

  randomKey(): string {
    return this.key(Math.floor(Math.random() * this.count));
  }
}

interface Fill {
  readonly keys: KeySet;
  /** Values of 1 MiB. Only the large store has any. */
  readonly huge: KeySet;
  /** The peak key count and total size, measured before a full store is trimmed. */
  readonly most: { readonly keys: number; readonly bytes: number; readonly isFull: boolean };
}

const valueBytes = { small: 100, medium: 4 * kibibyte, large: 100 * kibibyte } as const;

type Shape = keyof typeof valueBytes;

export function isStoreFull(error: unknown): boolean {
  return error instanceof MokvError && error.metadata?.reason === 'store-full';
}

/** Reuses the keys under `k/` across consecutive loads that need the same store shape. */
export class FilledStore {
  readonly capBytes: number;
  readonly #kv: KvClient;
  #present: { readonly shape: Shape; readonly fill: Fill } | undefined;

  constructor(kv: KvClient, capBytes: number) {
    this.#kv = kv;
    this.capBytes = capBytes;
  }

  /** Fills the store until it rejects writes, and then deletes a tenth. With a cap it may stop earlier. */
  async fill(shape: Shape): Promise<Fill> {
    if (this.#present?.shape === shape) return this.#present.fill;
    await this.clear();
    const huge = new KeySet('k/huge/', mebibyte);
    if (shape === 'large') {
      const { storeBytesMax } = await this.#kv.cluster.leaderStatus({});
      await this.import(huge, Math.min(storeBytesMax || Infinity, this.capBytes) / 3);
    }
    const keys = new KeySet('k/', valueBytes[shape]);
    const isFull = !(await this.import(keys, this.capBytes - huge.count * mebibyte));
    const { storeBytes: bytes } = await this.#kv.cluster.leaderStatus({});
    const most = { keys: keys.count, bytes, isFull };
    if (isFull) {
      keys.count -= Math.ceil(bytes / 10 / (23 + keys.value.length));
      await this.#kv.deleteRange(keys.rangeFrom(keys.count));
    }
    this.#present = { shape, fill: { keys, huge, most } };
    return this.#present.fill;
  }

  async clear(): Promise<void> {
    this.#present = undefined;
    await this.#kv.deleteRange({ prefix: 'k/' });
  }

  /** Imports `bytes` of keys and values and updates `keys.count`. Returns false if the store fills up first. */
  async import(keys: KeySet, bytes: number): Promise<boolean> {
    const itemBytes = 23 + keys.value.length;
    const count = Math.ceil(bytes / itemBytes);
    const partSize = Math.min(Math.ceil(mebibyte / 4 / itemBytes), 1024);
    const importPart = (part: number) => {
      const first = part * partSize;
      const items = Array.from({ length: Math.min(partSize, count - first) }, (_, n) => ({
        key: keys.key(first + n),
        value: keys.value,
      }));
      return this.#kv.import(items, { patienceMs: 120_000 });
    };
    try {
      // Import in parallel, since a single import waits for each commit. If the store fills up, any gaps are in the
      // last tenth.
      await repeat(8, (part) => part * partSize < count, importPart);
      keys.count = count;
      return true;
    } catch (error) {
      if (!isStoreFull(error)) throw error;
      keys.count = (await this.#kv.count(keys.rangeFrom(0))).count;
      return false;
    }
  }
}
