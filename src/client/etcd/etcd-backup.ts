import { randomInt } from 'node:crypto';
import type { mvccpb } from '../../api/gen/etcd.js';
import { mokv } from '../../api/gen/messages.js';
import { lengthBytes } from '../../api/record-splitter.ts';
import { MokvError } from '../../shared/errors.ts';
import { limits as sizes } from '../../shared/keys/size-limits.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { EtcdReader } from './etcd-reader.ts';

const limits = {
  chunkBytes: 64 * 1024,
  leaseConcurrency: 64,
  /**
   * Leases copied from etcd get at least this much remaining time (up to their TTL), so that lease holders can switch
   * to the new cluster before they expire.
   */
  leaseLeftMsMin: 300_000,
} as const;

/**
 * Substitute TTL for a lease that expired in etcd during the copy. The lease expires right after the restore, which
 * deletes its keys.
 */
const expiredLease = { ttlMs: 1, leftMs: 1 } as const;

interface LeaseName {
  readonly id: number;
  readonly alias: string;
}

/** Converts the contents of etcd to a data stream for Cluster.RestoreSnapshot. */
export class EtcdBackup {
  /** The number of unexpired leases that `data` has emitted. */
  leases = 0;
  readonly #etcd: EtcdReader;
  readonly #names = new Map<bigint, LeaseName>();
  /** Counter for generated lease IDs. Starts high to avoid colliding with sequential and user-chosen IDs. */
  #lastId = 2 ** 52 + randomInt(2 ** 47);

  constructor(etcd: EtcdReader) {
    this.#etcd = etcd;
  }

  /** Yields the snapshot data. Throws before the end if the copy is invalid, which aborts the restore. */
  async *data(progress: (keys: number) => void): AsyncGenerator<Uint8Array, void, void> {
    const etcd = this.#etcd;
    yield* encodeRecords([{ header: { format: 1, revision: etcd.revision, keys: etcd.keys } }]);
    for await (const page of etcd.pages()) {
      yield* encodeRecords(page.map((kv) => this.#keyRecord(kv)));
      progress(page.length);
    }
    // Checking that etcd has no writers takes time, so read the leases afterward to get up-to-date remaining TTLs.
    await etcd.checkNoWrites();
    const ids = [...new Set([...this.#names.keys(), ...(await etcd.leaseIds())])];
    for (let at = 0; at < ids.length; at += limits.leaseConcurrency) {
      const batch = ids.slice(at, at + limits.leaseConcurrency);
      yield* encodeRecords(await Promise.all(batch.map((id) => this.#leaseRecord(id))));
    }
    await etcd.checkNoWrites();
  }

  #keyRecord(kv: mvccpb.KeyValue): mokv.v1.ISnapshotRecord {
    const { key, value, createRevision, version, lease } = kv;
    checkSize(kv, 'key', sizes.keyBytesMax);
    checkSize(kv, 'value', sizes.valueBytesMax);
    const record = { key, value, createRevision, version };
    if (!lease) return record;
    const { id: leaseId, alias: leaseAlias } = this.#mapLeaseId(lease);
    return { staged: { ...record, leaseId, leaseAlias } };
  }

  async #leaseRecord(id: bigint): Promise<mokv.v1.ISnapshotRecord> {
    const lease = await this.#etcd.lease(id);
    if (lease !== undefined) this.leases += 1;
    const { ttlMs, leftMs } = lease ?? expiredLease;
    const remainingMs = Math.min(Math.max(leftMs, limits.leaseLeftMsMin), ttlMs);
    return { stagedLease: { ...this.#mapLeaseId(id), ttlMs, leftMs: remainingMs } };
  }

  /**
   * Maps an etcd lease ID to a mokv lease ID. If the etcd ID is not a positive safe integer, generates a new ID and
   * keeps the original as an alias for etcd clients.
   */
  #mapLeaseId(id: bigint): LeaseName {
    const known = this.#names.get(id);
    if (known !== undefined) return known;
    this.#lastId += 1;
    const fits = id > 0n && id <= Number.MAX_SAFE_INTEGER;
    const name = fits ? { id: Number(id), alias: '' } : { id: this.#lastId, alias: `${id}` };
    this.#names.set(id, name);
    return name;
  }
}

function checkSize(kv: mvccpb.KeyValue, part: 'key' | 'value', bytesMax: number): void {
  const { length } = kv[part];
  if (length <= bytesMax) return;
  const message = `etcd has a ${part} of ${length} bytes, but mokv's limit is ${bytesMax}: ${quoted(`${kv.key}`)}`;
  throw new MokvError('INVALID_ARGUMENT', message, {
    hint: 'nothing was changed; delete the entry in etcd or reduce its size',
  });
}

function* encodeRecords(records: readonly mokv.v1.ISnapshotRecord[]): Generator<Uint8Array> {
  let parts: Uint8Array[] = [];
  let bytes = 0;
  for (const record of records) {
    const encoded = mokv.v1.SnapshotRecord.encode(record).finish();
    const length = Buffer.allocUnsafe(lengthBytes);
    length.writeBigUInt64BE(BigInt(encoded.length));
    parts.push(length, encoded);
    bytes += lengthBytes + encoded.length;
    if (bytes < limits.chunkBytes && record !== records.at(-1)) continue;
    yield Buffer.concat(parts);
    [parts, bytes] = [[], 0];
  }
}

/** An empty snapshot, used in a dry run to check that the cluster would accept a restore. */
export async function* emptyBackup(): AsyncGenerator<Uint8Array, void, void> {
  yield* encodeRecords([{ header: { format: 1 } }]);
}
