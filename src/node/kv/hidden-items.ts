import type { ByteString } from '../../shared/byte-string.ts';
import { keyOf, leaseIdOf, type PackedItem } from './packed-item.ts';

/** The part of `Items` that is needed here. */
interface Items {
  readonly size: number;
  readonly bytes: number;
  packed(key: ByteString): PackedItem | undefined;
  packedReversed(): Iterable<PackedItem>;
  count(start: ByteString, end: ByteString | undefined): number;
  write(key: ByteString, packed: undefined): void;
  removeRange(start: ByteString, end: ByteString | undefined): Items;
  clone(): Items;
}

interface EndedLease {
  readonly id: number;
  readonly items: Items;
}

/**
 * The items of ended leases that are still in a tree, and count as absent. There are mostly none. Each method takes a
 * step for each of these leases.
 */
export class HiddenItems {
  #leases: readonly EndedLease[];

  constructor(leases: readonly EndedLease[] = []) {
    this.#leases = leases.filter(isLeft);
  }

  get isEmpty(): boolean {
    return this.#leases.length === 0;
  }

  get size(): number {
    return this.#leases.reduce((sum, { items }) => sum + items.size, 0);
  }

  get bytes(): number {
    return this.#leases.reduce((sum, { items }) => sum + items.bytes, 0);
  }

  /** The key of any of them. */
  get someKey(): ByteString | undefined {
    const [packed] = this.#leases[0]?.items.packedReversed() ?? [];
    return packed && keyOf(packed);
  }

  count(start: ByteString, end: ByteString | undefined): number {
    return this.#leases.reduce((sum, { items }) => sum + items.count(start, end), 0);
  }

  has(packed: PackedItem): boolean {
    return !this.isEmpty && this.#leaseWith(packed) !== undefined;
  }

  add(id: number, items: Items): void {
    this.#leases = [...this.#leases, { id, items: items.clone() }].filter(isLeft);
  }

  /** To be called when an item leaves the tree, whether it is hidden or not. */
  forget(packed: PackedItem): void {
    const items = this.#leaseWith(packed)?.items;
    items?.write(keyOf(packed), undefined);
    if (items?.size === 0) this.#leases = this.#leases.filter(isLeft);
  }

  /** Removes those of a range, and returns them. */
  removeRange(start: ByteString, end: ByteString | undefined): HiddenItems {
    const removed = this.#map((items) => items.removeRange(start, end));
    this.#leases = this.#leases.filter(isLeft);
    return removed;
  }

  clone(): HiddenItems {
    return this.#map((items) => items.clone());
  }

  #map(change: (items: Items) => Items): HiddenItems {
    return new HiddenItems(this.#leases.map(({ id, items }) => ({ id, items: change(items) })));
  }

  /** A lease may have the id of one that has ended, so the id alone does not tell. */
  #leaseWith(packed: PackedItem): EndedLease | undefined {
    const leaseId = leaseIdOf(packed);
    return this.#leases.find(({ id, items }) => id === leaseId && items.packed(keyOf(packed)));
  }
}

function isLeft({ items }: EndedLease): boolean {
  return items.size > 0;
}
