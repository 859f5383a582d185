import { createHash } from 'node:crypto';
import { mokv } from '../../../api/gen/messages.js';
import { lengthBytes, RecordSplitter } from '../../../api/record-splitter.ts';
import { noUsersToRestore } from '../../../api/snapshot-file.ts';
import { StrictReader } from '../../../api/strict-reader.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { clusterVersionError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { byteStringOf } from '../../../shared/keys/byte-string.ts';
import type { StagedKey, StagedLease } from '../../kv/commands/command.ts';
import { readStagedLease } from '../../kv/commands/command-message.ts';
import { checkSizes, StagedRecordsWriter } from '../../kv/commands/staged-records.ts';
import { restoredCoverage } from '../../kv/restored-coverage.ts';
import { decodeRetained } from '../../kv/retention/retained-record.ts';
import { formerLeaseBytes, validateSnapshotFormat } from '../../kv/snapshot/snapshot-writer.ts';
import { readStamp } from '../../kv/stamp.ts';
import {
  encodedSubjectsBytes,
  indexByName,
  type RestoredAccess,
  type RestoredSubjects,
  readSubjects,
  type Subject,
  subjectsBytesMax,
  withoutCertificateDetails,
} from '../../kv/subjects.ts';
import { KeyRecord } from '../../kv/tree/key-record.ts';
import type { ItemShape } from '../../kv/tree/packed-item.ts';
import { add, emptySummary, type Summary, summaryOfShape } from '../../kv/tree/tree-node.ts';
import { inheritTrust, readTrust, type Trust, withoutMembership } from '../../kv/trust.ts';
import { pacing } from '../../runtime/pacer/pacer.ts';
import { newLoginKey } from '../access/users/secrets.ts';

const limits = {
  /**
   * Maximum records per restore batch. Staging a key is much cheaper than a normal write, so round trips would dominate
   * with smaller batches.
   */
  batchRecords: 1024,
  /**
   * Target size of a restore batch. Stays below the size at which the replica throttles large writes, because a restore
   * already throttles itself.
   */
  batchBytes: (3 / 4) * pacing.bulkBytesMax,
} as const;

interface Batch {
  readonly keys: StagedKey[];
  readonly records?: Uint8Array;
  readonly leases: StagedLease[];
  readonly kept: Uint8Array[];
}

/** A backup's origin and contents. */
export interface BackupSummary {
  /** Empty if the source cluster had no ID or was an etcd cluster. */
  readonly clusterId: string;
  readonly revision: number;
  readonly keys: number;
  readonly leases: number;
  /** Number of retention rules and retained versions. */
  readonly kept: number;
  readonly subjects: Subject[];
  readonly trust: Trust;
}

/**
 * Validates streamed restore data and groups it into batches. The data consists of a header, the keys, and then
 * retention records (or leases, when migrating from etcd). Throws INVALID_ARGUMENT if the data is invalid.
 */
export class BackupReader {
  /** Running totals for the keys read so far. */
  readonly items: Summary = { ...emptySummary };
  /**
   * Whether restore batches may contain keys in their encoded backup form. For an older cluster version, each key is
   * decoded, so that it can be checked for what the version lacks.
   */
  hasRecords = true;
  readonly #record = new KeyRecord();
  readonly #records = new StagedRecordsWriter();
  readonly #digest = createHash('sha256');
  readonly #splitter = new RecordSplitter((bytes, start, end) => {
    this.#batchRecords += 1;
    this.#batchBytes += lengthBytes + end - start;
    if (this.#acceptEncoded(bytes, start, end)) return;
    const record = mokv.v1.SnapshotRecord.decode(StrictReader.over(bytes.subarray(start, end)));
    // Without its last field, a leased key is an ordinary record. One decoded key would end the nodes' bulk load.
    const leaseId = record.formerLeaseId;
    if (!(leaseId && this.#acceptEncoded(bytes, start, end - formerLeaseBytes(leaseId))))
      this.#accept(record);
  });
  #header: mokv.v1.SnapshotHeader | undefined;
  #batch: Batch = { keys: [], leases: [], kept: [] };
  #batchBytes = 0;
  #batchRecords = 0;
  #leases = 0;
  #kept = 0;
  /** IDs and aliases of the leases read so far. */
  readonly #leaseNames = new Set<number | string>();
  /** Leases referenced by keys but not read yet. If one is missing, its keys would never expire. */
  readonly #missingLeases = new Set<number>();

  get hasFullBatch(): boolean {
    return this.#batchBytes >= limits.batchBytes || this.#batchRecords >= limits.batchRecords;
  }

  push(chunk: Uint8Array): void {
    this.#digest.update(chunk);
    try {
      this.#splitter.push(chunk);
    } catch (error) {
      throw malformedSnapshotError(messageOf(error));
    }
  }

  takeBatch(): Batch {
    const batch = this.#batch;
    this.#batch = { keys: [], leases: [], kept: [] };
    this.#batchBytes = 0;
    this.#batchRecords = 0;
    return this.hasRecords ? { ...batch, records: this.#records.take() } : batch;
  }

  finish(digest: Uint8Array): BackupSummary {
    if (!this.#digest.digest().equals(digest)) {
      throw malformedSnapshotError(
        'checksum mismatch: the data was corrupted in transit or on disk',
      );
    }
    if (!this.#header || !this.#splitter.isBetweenRecords)
      throw malformedSnapshotError('the data is truncated');
    const { clusterId, revision, keys, kept } = this.#header;
    if (keys !== this.items.size) {
      throw malformedSnapshotError(
        `found ${this.items.size} keys, but the header declares ${keys}`,
      );
    }
    if (this.#missingLeases.size > 0)
      throw malformedSnapshotError('a key references a missing lease');
    if (kept !== this.#kept) throw malformedSnapshotError('retained versions are missing');
    const { subjects } = readSubjects(this.#header.subjects ?? {});
    const trust = readTrust(this.#header.subjects?.trust);
    return { clusterId, revision, keys, leases: this.#leases, kept, subjects, trust };
  }

  #acceptEncoded(bytes: Buffer, start: number, end: number): boolean {
    if (!(this.hasRecords && this.#header && this.#record.read(bytes, start, end))) return false;
    this.#records.add(this.#record);
    this.#count(this.#record);
    return true;
  }

  #accept(record: mokv.v1.SnapshotRecord): void {
    if (this.#header === undefined) this.#acceptHeader(record);
    else if (record.kept) this.#acceptKept(record.kept);
    else if (record.stagedLease) this.#acceptLease(readStagedLease(record.stagedLease));
    else if (record.staged) this.#acceptLeased(new mokv.v1.StagedKey(record.staged));
    else this.#acceptKey(toStagedKey(record));
  }

  #acceptHeader({ header }: mokv.v1.SnapshotRecord): void {
    if (!header) throw new RangeError('the snapshot header is missing');
    this.#header = new mokv.v1.SnapshotHeader(header);
    const fault = validateSnapshotFormat(this.#header.format);
    if (fault !== undefined) throw new RangeError(fault);
  }

  #acceptKept(record: Uint8Array): void {
    decodeRetained(record);
    this.#kept += 1;
    this.#batch.kept.push(Buffer.from(record));
  }

  #acceptLease(lease: StagedLease): void {
    const { id, alias } = lease;
    for (const name of alias === undefined ? [id] : [id, alias]) {
      if (this.#leaseNames.has(name)) throw new RangeError(`duplicate lease ${name}`);
      this.#leaseNames.add(name);
    }
    this.#missingLeases.delete(id);
    this.#leases += 1;
    this.#batch.leases.push(lease);
  }

  /**
   * Adds a key to the restore batch along with its lease ID. Only keys migrated from etcd (StagedKey records) keep
   * their leases, because the lease IDs in an ordinary backup are valid only in the source cluster.
   */
  #acceptLeased(record: mokv.v1.StagedKey): void {
    const { leaseId, leaseAlias } = record;
    if (!this.#leaseNames.has(leaseId)) this.#missingLeases.add(leaseId);
    this.#acceptKey({ ...toStagedKey(record), leaseId, leaseAlias });
  }

  #acceptKey(staged: StagedKey): void {
    const { key, value, stamp = '', expiresAtMs, leaseId = 0 } = staged;
    const sizes = { keyBytes: key.length, valueBytes: value.length, stampBytes: stamp.length };
    this.#count({ ...sizes, expiresAtMs, leaseId });
    this.#batch.keys.push(staged);
  }

  #count(shape: ItemShape): void {
    checkSizes(shape);
    add(this.items, summaryOfShape(shape));
  }
}

function toStagedKey(record: mokv.v1.SnapshotRecord | mokv.v1.StagedKey): StagedKey {
  const { key, value, expiresAtMs, createRevision, version } = record;
  // Copy the value, because the record points into the received message.
  return {
    key: byteStringOf(key),
    value: Buffer.from(value),
    stamp: readStamp(record.stamp),
    expiresAtMs,
    createRevision,
    version,
  };
}

/**
 * Prepares a backup's users, roles and trust state for a restore into a cluster at the given cluster version.
 * @throws INVALID_ARGUMENT if they are invalid
 */
export function accessToRestore(
  backup: Pick<BackupSummary, 'clusterId' | 'subjects' | 'trust'>,
  withUsers: boolean,
  version: number,
  versionHolders: readonly string[],
): RestoredAccess {
  if (backup.trust.guards.size > 0 && version < clusterVersions.guards)
    throw clusterVersionError("this backup's guards", versionHolders);
  if (version >= clusterVersions.trust) {
    const { backups, ...saved } = withoutMembership(backup.trust);
    const inherited = inheritTrust({ ...backup, trust: saved }, withUsers);
    const hadBackups = backups !== undefined && version >= clusterVersions.sharedState;
    const trust = hadBackups ? { ...inherited, backups: restoredCoverage } : inherited;
    return {
      ...(withUsers && { subjects: subjectsToRestore(backup.subjects) }),
      ...(trust && { trust }),
    };
  }
  if (!withUsers) return {};
  // Restoring the users without their revocations would make lost access files work again.
  if (backup.trust.revocations.size > 0)
    throw clusterVersionError('revoked certificates', versionHolders);
  return { subjects: subjectsToRestore(backup.subjects.map(withoutCertificateDetails)) };
}

function subjectsToRestore(subjects: Subject[]): RestoredSubjects {
  if (subjects.length === 0) throw noUsersToRestore();
  const byName = indexByName(subjects);
  if (byName.size < subjects.length || byName.has(''))
    throw malformedSnapshotError('a user or role has an empty or duplicate name');
  if (encodedSubjectsBytes({ byName }) > subjectsBytesMax)
    throw malformedSnapshotError('its users and roles are too large');
  return { subjects, loginKey: newLoginKey() };
}

export function malformedSnapshotError(reason: string): MokvError {
  return new MokvError('INVALID_ARGUMENT', `the snapshot cannot be restored: ${reason}`, {
    hint: "nothing was changed; check the file with 'mokv snapshot verify FILE'",
  });
}
