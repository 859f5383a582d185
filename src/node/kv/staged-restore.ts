import { type ByteString, byteStringOfText } from '../../shared/keys/byte-string.ts';
import type { Command, LoggedOf, StagedLease } from './commands/command.ts';
import { readStagedRecords } from './commands/staged-records.ts';
import { type StoreFootprint, together, withLeases } from './footprint.ts';
import { type LeaseTerms, leaseBytes, noLeases, noOwner } from './leases.ts';
import { numberOrder, type OrderedMap, orderedMap } from './ordered-map.ts';
import { Retention } from './retention/retention.ts';
import { ItemsReader } from './snapshot/snapshot-items.ts';
import { Items } from './tree/items.ts';
import type { KeyRecord } from './tree/key-record.ts';
import { keyOf, type PackedItem, pack } from './tree/packed-item.ts';

const noRestore = byteStringOfText('');

/** Drops what a restore has staged that will not finish. */
export const dropStaged: Command = { type: 'stageRestore', restoreId: noRestore, keys: [] };

/** The keys, leases and kept versions that a restore has sent so far. */
export class StagedRestore {
  /** Empty when nothing is staged. */
  readonly restoreId: ByteString;
  /** A reader for as long as only records have come, and in order, as those of a backup do. */
  #keys: Items | ItemsReader;
  /** The key is the id of the lease. */
  readonly leases: OrderedMap<number, StagedLease>;
  readonly retention: Retention;

  constructor(
    restoreId = noRestore,
    items = new Items(),
    leases: OrderedMap<number, StagedLease> = orderedMap(numberOrder),
    retention = new Retention(),
  ) {
    this.restoreId = restoreId;
    this.#keys = items;
    this.leases = leases;
    this.retention = retention;
  }

  /** Their `modRevision` is 0 until the restore finishes. */
  get items(): Items {
    return this.#keys instanceof Items ? this.#keys : this.#keys.items;
  }

  /** The number of its records in a snapshot. */
  get size(): number {
    return this.items.size + this.leases.size + this.retention.size;
  }

  /** The size of all keys, values, leases and kept versions. */
  get bytes(): number {
    return this.items.bytes + this.leases.size * leaseBytes + this.retention.kept.bytes;
  }

  get footprint(): StoreFootprint {
    return together(
      withLeases(this.items.footprint, this.leases.size),
      this.retention.kept.footprint,
    );
  }

  add({
    keys,
    records,
    leases = [],
    kept = [],
  }: Omit<LoggedOf<'stageRestore'>, 'type' | 'restoreId'>): void {
    if (records) readStagedRecords(records, (record) => this.#addRecord(record));
    for (const staged of keys) {
      const { key, value, expiresAtMs, createRevision = 0, version = 1 } = staged;
      const { leaseId = 0, leaseAlias, stamp } = staged;
      const item = { value, stamp, createRevision, modRevision: 0, version, expiresAtMs, leaseId };
      this.#insert(pack(key, leaseAlias ? { ...item, leaseAlias } : item));
    }
    for (const lease of leases) this.leases.set(lease.id, lease);
    for (const record of kept) this.retention.load(record);
  }

  #addRecord(record: KeyRecord): void {
    if (this.#keys.size === 0) this.#keys = new ItemsReader();
    if (this.#keys instanceof Items || !this.#keys.add(record)) this.#insert(record.packed());
  }

  #insert(packed: PackedItem): void {
    this.#keys = this.items;
    this.#keys.write(keyOf(packed), packed);
  }

  /** Why a restore cannot finish; undefined when all of it is staged. */
  flawOf({ restoreId, keys, leases = 0, kept = 0 }: LoggedOf<'finishRestore'>): string | undefined {
    if (restoreId === noRestore || restoreId !== this.restoreId) return 'no such restore is staged';
    if (this.items.size !== keys) return `${this.items.size} keys are staged, not ${keys}`;
    if (this.leases.size !== leases) return `${this.leases.size} leases are staged, not ${leases}`;
    if (this.retention.size !== kept)
      return `${this.retention.size} records of retention are staged, not ${kept}`;
    return undefined;
  }

  /** The leases as the store has them. Their time runs from the end of the restore. */
  leaseTerms(expiryAfter: (leftMs: number) => number): LeaseTerms {
    const terms = noLeases();
    for (const { leftMs, ...term } of this.leases.values()) {
      terms.set(term.id, { ...term, owner: noOwner, expiresAtMs: expiryAfter(leftMs) });
    }
    return terms;
  }

  /** O(1). */
  clone(): StagedRestore {
    return new StagedRestore(
      this.restoreId,
      this.items.clone(),
      this.leases.clone(),
      this.retention.clone(),
    );
  }
}
