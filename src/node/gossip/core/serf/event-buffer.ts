import type { LTime } from '../messages.ts';

const limits = {
  /** Lamport times back from the clock. Serf's buffers have as many slots. */
  ltimes: 512,
  /** Different messages of one Lamport time, which can only come from as many nodes at once. */
  perLTime: 64,
  /** All payloads, which are kept for push/pulls. */
  bytesMax: 2 * 1024 * 1024,
} as const;

interface Slot<T> {
  readonly ltime: LTime;
  readonly items: T[];
  bytes: number;
}

/**
 * The recent events or queries, by which a node recognizes those that it has received before (serf-wire §6.6). It is a
 * ring of Lamport times. What is older than `ignoreBefore` counts as received.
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

  /** `clock` is the time after witnessing `ltime`, and `bytes` is the size of the item. */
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
    // A later time in this place means that `ltime` has left the ring.
    if (slot !== undefined && slot.ltime > ltime) return 'tooOld';
    if (slot === undefined || slot.ltime < ltime) {
      this.#bytes -= slot?.bytes ?? 0;
      slot = { ltime, items: [], bytes: 0 };
      this.#slots[at] = slot;
    }
    if (slot.items.some((known) => this.#isSame(known, item))) return 'duplicate';
    if (slot.items.length >= limits.perLTime) return 'full';
    this.#makeRoom(bytes, slot);
    slot.items.push(item);
    slot.bytes += bytes;
    this.#bytes += bytes;
    return 'added';
  }

  recent(): { readonly ltime: LTime; readonly items: readonly T[] }[] {
    return this.#slots.filter((slot) => slot !== undefined);
  }

  /** Drops the oldest times. Their items then count as too old. */
  #makeRoom(bytes: number, keep: Slot<T>): void {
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
