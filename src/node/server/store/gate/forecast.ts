import type { ByteString } from '../../../../shared/keys/byte-string.ts';
import { sum } from '../../../../shared/sum.ts';
import type { SetWrite, Write } from '../../../kv/commands/command.ts';
import { applyIncrement } from '../../../kv/commands/increment.ts';
import { contains, intersection, type KeyRange } from '../../../kv/key-range.ts';
import type { Retention } from '../../../kv/retention/retention.ts';
import type { Store } from '../../../kv/store.ts';

const limits = {
  /** The length of the lowest 64-bit integer. */
  counterBytesMax: 20,
} as const;

/** Bounds for the size of a key with its value. A key that does not exist has size 0. */
interface Size {
  readonly min: number;
  readonly max: number;
}

const absent: Size = { min: 0, max: 0 };

/** How much of a command a write is: all of it, a step of a branch, or a step that even its branch may skip. */
export type Depth = 'command' | 'branch' | 'nested';

/** What a write leaves behind: a key of some size, or an empty range. */
export type Effect = { readonly depth: Depth } & (
  | { readonly key: ByteString; readonly size: Size }
  | { readonly range: KeyRange }
);

/**
 * Bounds the usage of a range at the end of the log, without applying it. A write in flight may or may not take effect,
 * so it counts when it adds data, and not when it frees some. Valid until the store changes.
 */
export class Forecast {
  readonly usedBytes: number;
  #bytesMax: number;
  readonly #store: Store;
  readonly #range: KeyRange;
  readonly #retention: Retention | undefined;
  readonly #sizes = new Map<ByteString, Size>();
  readonly #deleted: KeyRange[] = [];
  /** Far from the limit, these effects count in full, which saves looking up what they replace. */
  readonly #unresolved: Effect[] = [];
  #unresolvedBytes = 0;

  /** With `retention`, a value that is replaced or deleted frees no space while it is retained. */
  constructor(store: Store, range: KeyRange, retention?: Retention) {
    this.#store = store;
    this.#range = range;
    this.#retention = retention;
    this.usedBytes = store.bytesIn(range);
    this.#bytesMax = this.usedBytes;
  }

  /** No order or outcome of the writes in flight takes the usage above this. */
  get bytesMax(): number {
    this.#resolve();
    return this.#bytesMax;
  }

  /** Undefined if the write cannot change the usage. */
  effectOf(write: Write, depth: Depth): Effect | undefined {
    if (write.type === 'deleteRange') {
      const range = intersection(write, this.#range);
      return range && { depth, range };
    }
    const { key } = write;
    if (write.type === 'delete') return { depth, key, size: absent };
    if (write.type === 'set' && !write.keepValue)
      return { depth, key, size: this.#sizeAfter(write, depth) };
    return this.#retention?.ruleOf(key) && { depth, key, size: this.#sizeOf(key) };
  }

  /** Counts an effect as in flight. */
  add(effect: Effect): void {
    this.#unresolved.push(effect);
    this.#unresolvedBytes += largestSizeOf(effect);
  }

  #resolve(): void {
    if (this.#unresolved.length === 0) return;
    this.#unresolvedBytes = 0;
    for (const effect of this.#unresolved.splice(0)) {
      if ('range' in effect) {
        this.#deleted.push(effect.range);
        continue;
      }
      const { key, size } = effect;
      const { min, max } = this.#sizeOf(key);
      this.#sizes.set(key, { min: Math.min(min, size.min), max: Math.max(max, size.max) });
      this.#bytesMax += Math.max(size.max - max, 0);
    }
  }

  /** Whether the effects of one branch, applied after those in flight, stay within the limit or add nothing. */
  fits(effects: readonly Effect[], limitBytes: number): boolean {
    const addedMax = sum(effects, largestSizeOf);
    if (addedMax === 0 || this.#bytesMax + this.#unresolvedBytes + addedMax <= limitBytes)
      return true;
    this.#resolve();
    // Ranges may overlap, so only one counts as freed.
    const [cleared] = effects.flatMap((one) =>
      'range' in one && one.depth !== 'nested' ? one.range : [],
    );
    const clearedBytes = cleared ? this.#store.bytesIn(cleared) : 0;
    let bytesMax = this.bytesMax - clearedBytes;
    let growth = cleared && this.#surelyFrees(cleared) ? -clearedBytes : 0;
    for (const [key, bytes] of this.#largestAfter(effects)) {
      const before = cleared && contains(cleared, key) ? absent : this.#sizeOf(key);
      bytesMax += bytes - before.max;
      growth += bytes - this.#freedBytes(key, before, bytes);
    }
    return growth <= 0 || bytesMax <= limitBytes;
  }

  #largestAfter(effects: readonly Effect[]): Map<ByteString, number> {
    const after = new Map<ByteString, number>();
    for (const effect of effects) {
      if ('range' in effect) continue;
      const { depth, key, size } = effect;
      if (depth !== 'nested') after.set(key, size.max);
      else if (size.max > 0)
        after.set(key, Math.max(size.max, after.get(key) ?? this.#sizeOf(key).max));
    }
    return after;
  }

  #surelyFrees(range: KeyRange): boolean {
    const isQuiet = this.#sizes.size === 0 && this.#deleted.length === 0;
    return isQuiet && !this.#retention?.partsOf(range).length;
  }

  /** How much space a write that leaves `bytes` at the key is sure to free. */
  #freedBytes(key: ByteString, { min }: Size, bytes: number): number {
    const rule = this.#retention?.ruleOf(key);
    if (rule === undefined || min === 0) return min;
    if (bytes === 0 || this.isInFlight(key)) return 0;
    if (rule.versions === 1 || this.#store.get(key)?.leaseId) return min;
    const dropped = this.#retention?.kept.lastOf(key, rule.versions - 1);
    return dropped ? key.length + dropped.item.value.length : 0;
  }

  #sizeOf(key: ByteString): Size {
    this.#resolve();
    const size = this.#sizes.get(key) ?? this.#storedSizeOf(key);
    return this.#isDeleted(key) ? { min: 0, max: size.max } : size;
  }

  #storedSizeOf(key: ByteString): Size {
    const item = this.#store.get(key);
    if (item === undefined) return absent;
    const bytes = key.length + item.value.length;
    return { min: bytes, max: bytes };
  }

  #sizeAfter({ key, value, increment }: SetWrite, depth: Depth): Size {
    const bytes = key.length + value.length;
    if (increment === undefined) return { min: bytes, max: bytes };
    const isKnown = depth === 'command' && !this.isInFlight(key);
    const result = isKnown
      ? applyIncrement(key, this.#store.get(key)?.value, increment)
      : undefined;
    // The key may expire first, and then starts from 0.
    const digits =
      typeof result === 'string'
        ? Math.max(result.length, `${increment}`.length)
        : limits.counterBytesMax;
    return { min: key.length + 1, max: key.length + digits };
  }

  isInFlight(key: ByteString): boolean {
    this.#resolve();
    return this.#sizes.has(key) || this.#isDeleted(key);
  }

  #isDeleted(key: ByteString): boolean {
    return this.#deleted.some((range) => contains(range, key));
  }
}

function largestSizeOf(effect: Effect): number {
  return 'range' in effect ? 0 : effect.size.max;
}
