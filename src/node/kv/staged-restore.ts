import { type ByteString, byteStringOfText } from '../../shared/keys/byte-string.ts';
import type { Command, LoggedOf, StagedLease } from './commands/command.ts';
import { readStagedRecords } from './commands/staged-records.ts';
import { addFootprints, type Footprint, withLeases } from './footprint.ts';
import { type LeaseTerms, leaseBytes, noLeases, noOwner } from './leases.ts';
import { numberOrder, type OrderedMap, orderedMap } from './ordered-map.ts';
import { Retention } from './retention/retention.ts';
import { ItemsReader } from './snapshot/snapshot-items.ts';
import { Items } from './tree/items.ts';
import type { KeyRecord } from './tree/key-record.ts';
import { keyOf, type PackedItem, pack } from './tree/packed-item.ts';

const noRestore = byteStringOfText('');

/** Discards the data staged by an abandoned restore. */
export const dropStaged: Command = { type: 'stageRestore', restoreId: noRestore, keys: [] };

/** The keys, leases and retained versions staged so far by a restore. */
export class StagedRestore {
  /** The ID of the restore in progress, or empty if nothing is staged. */
  readonly restoreId: ByteString;
  /**
   * The staged keys. They are bulk-loaded with an `ItemsReader` as long as they arrive as sorted records, as they do
   * from a backup.
   */
  #keys: Items | ItemsReader;
  /** The staged leases, by lease ID. */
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

  /** The items staged so far. Their `modRevision` is 0 until the restore finishes. */
  get items(): Items {
    return this.#keys instanceof Items ? this.#keys : this.#keys.items;
  }

  /** The number of snapshot records needed for the staged data. */
  get size(): number {
    return this.items.size + this.leases.size + this.retention.size;
  }

  /** Total size of the staged keys, values, leases and retained versions. */
  get bytes(): number {
    return this.items.bytes + this.leases.size * leaseBytes + this.retention.kept.bytes;
  }

  get footprint(): Footprint {
    return addFootprints(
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

  /**
   * Returns the rejection reason if the restore is not fully staged. The text is replicated state: do not reword it.
   */
  validateFinish({
    restoreId,
    keys,
    leases = 0,
    kept = 0,
  }: LoggedOf<'finishRestore'>): string | undefined {
    if (restoreId === noRestore || restoreId !== this.restoreId) return 'no such restore is staged';
    if (this.items.size !== keys) return `${this.items.size} keys are staged, not ${keys}`;
    if (this.leases.size !== leases) return `${this.leases.size} leases are staged, not ${leases}`;
    if (this.retention.size !== kept)
      return `${this.retention.size} records of retention are staged, not ${kept}`;
    return undefined;
  }

  /** Converts the staged leases to stored leases. Their remaining TTL starts when the restore finishes. */
  leaseTerms(expiryAfter: (leftMs: number) => number): LeaseTerms {
    const terms = noLeases();
    for (const { leftMs, ...term } of this.leases.values()) {
      terms.set(term.id, { ...term, owner: noOwner, expiresAtMs: expiryAfter(leftMs) });
    }
    return terms;
  }

  /** Returns a copy-on-write clone in O(1). */
  clone(): StagedRestore {
    return new StagedRestore(
      this.restoreId,
      this.items.clone(),
      this.leases.clone(),
      this.retention.clone(),
    );
  }
}
