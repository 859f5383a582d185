import type { LTime } from '../messages.ts';

const limits = {
  /** How many recent Lamport times are retained. Matches Serf's buffer size. */
  ltimes: 512,
  /** Maximum distinct messages per Lamport time. The limit is reached only if this many nodes send concurrently. */
  perLTime: 64,
  /** Maximum total size of the payloads retained for push/pulls. */
  bytesMax: 2 * 1024 * 1024,
} as const;

interface Slot<T> {
  readonly ltime: LTime;
  readonly items: T[];
  bytes: number;
}

/**
 * A ring buffer of recent events or queries, indexed by Lamport time and used for deduplication (serf-wire §6.6).
 * Anything older than `ignoreBefore` is treated as already seen.
 */
export class EventBuffer<T> {
  readonly #slots = new Array<Slot<T> | undefined>(limits.ltimes);
  readonly #isSame: (a: T, b: T) => boolean;
  #ignoreBefore: LTime = 0;
  #bytes = 0;

  constructor(isSame: (a: T, b: T) => boolean) {
    this.#isSame = isSame;
  }

  ignoreBefore(ltime: LTime): void {
    this.#ignoreBefore = Math.max(this.#ignoreBefore, ltime);
  }

  /**
   * Adds an item unless it is a duplicate, is too old or does not fit. `ltime` is the item's Lamport time, `clock` is
   * the local Lamport time after witnessing `ltime`, and `bytes` is the item's size.
   */
  add(
    item: T,
    {
      ltime,
      clock,
      bytes,
    }: { readonly ltime: LTime; readonly clock: LTime; readonly bytes: number },
  ): 'added' | 'duplicate' | 'tooOld' | 'full' {
    if (ltime < this.#ignoreBefore || ltime < clock - limits.ltimes) return 'tooOld';
    const at = ltime % limits.ltimes;
    let slot = this.#slots[at];
    // If the ring buffer slot already holds a later Lamport time, `ltime` is too old to be deduplicated.
    if (slot !== undefined && slot.ltime > ltime) return 'tooOld';
    if (slot === undefined || slot.ltime < ltime) {
      this.#bytes -= slot?.bytes ?? 0;
      slot = { ltime, items: [], bytes: 0 };
      this.#slots[at] = slot;
    }
    if (slot.items.some((known) => this.#isSame(known, item))) return 'duplicate';
    if (slot.items.length >= limits.perLTime) return 'full';
    this.#evictOldest(bytes, slot);
    slot.items.push(item);
    slot.bytes += bytes;
    this.#bytes += bytes;
    return 'added';
  }

  recent(): { readonly ltime: LTime; readonly items: readonly T[] }[] {
    return this.#slots.filter((slot) => slot !== undefined);
  }

  /** Evicts the oldest slots until `bytes` fit. Their items are rejected as too old from then on. */
  #evictOldest(bytes: number, keep: Slot<T>): void {
    while (this.#bytes + bytes > limits.bytesMax) {
      const slots = this.#slots.filter((slot) => slot !== undefined);
      const others = slots.filter((slot) => slot !== keep);
      const oldest = others.reduce<Slot<T> | undefined>(
        (least, slot) => (least === undefined || slot.ltime < least.ltime ? slot : least),
        undefined,
      );
      if (oldest === undefined) return;
      this.#slots[oldest.ltime % limits.ltimes] = undefined;
      this.#bytes -= oldest.bytes;
      this.ignoreBefore(oldest.ltime + 1);
    }
  }
}
