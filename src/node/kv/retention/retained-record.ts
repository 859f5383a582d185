import { mokv } from '../../../api/gen/messages.js';
import { StrictReader } from '../../../api/strict-reader.ts';
import {
  type ByteString,
  bufferOf,
  byteStringOf,
  bytesOf,
} from '../../../shared/keys/byte-string.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { sliceStored } from '../../../shared/keys/stored-bytes.ts';
import { readStamp, type Stamp, stampField } from '../stamp.ts';
import type { Item } from '../tree/items.ts';

// Retention rules and retained versions are encoded as mokv.v1.Kept everywhere: in memory, snapshots, backups and
// restores.

const { Kept } = mokv.v1;

/** The retention settings for a key prefix. */
export interface RuleSetting {
  readonly prefix: ByteString;
  /** Number of versions to retain per key, including the current one. */
  readonly versions: number;
  /** How long versions are retained after a key is deleted. */
  readonly deletedMs: number;
}

/**
 * The revision and time from which a retention rule has recorded every change. From then on, a key with no retained
 * version either did not exist or had a lease.
 */
export interface Since {
  readonly sinceRevision: number;
  readonly sinceMs: number;
}

export interface Rule extends RuleSetting, Since {}

/**
 * The ways in which a version can stop being current. Each array index is the corresponding enum value in
 * mokv.v1.KeptVersion.
 */
const ends = ['replaced', 'deleted', 'expired'] as const;

/** A key's value during revisions [`item.modRevision`, `endRevision`). */
export interface RetainedVersion {
  readonly key: ByteString;
  /**
   * The retained item. If `item.version` is 0, this record is only a placeholder for discarded versions (a gap marker).
   */
  readonly item: Item;
  readonly end: (typeof ends)[number];
  readonly endRevision: number;
  /**
   * Author metadata of the write that deleted or replaced this version. For a replacement it holds only the time,
   * because the next version records the author.
   */
  readonly endStamp: Stamp | undefined;
  /**
   * When this version and the key's earlier versions expire. 0 (no expiry) unless this is the last version of a deleted
   * key.
   */
  readonly dropAtMs: number;
}

export function isGap({ item }: Pick<RetainedVersion, 'item'>): boolean {
  return item.version === 0;
}

export function encodeRule(rule: Rule): Uint8Array {
  return Kept.encode({ rule: { ...rule, prefix: bytesOf(rule.prefix) } }).finish();
}

export function encodeVersion(kept: RetainedVersion): Buffer {
  const { item } = kept;
  const version: mokv.v1.IKeptVersion = {
    key: bytesOf(kept.key),
    value: bytesOf(item.value),
    stamp: stampField(item.stamp),
    createRevision: item.createRevision,
    modRevision: item.modRevision,
    version: item.version,
    expiresAtMs: item.expiresAtMs || null,
    end: ends.indexOf(kept.end) || null,
    endRevision: kept.endRevision,
    endStamp: stampField(kept.endStamp),
    dropAtMs: kept.dropAtMs || null,
  };
  return bufferOf(Kept.encode({ version }).finish());
}

/**
 * Decodes a retention rule or a retained key version, and throws if the record is neither. Large values are not copied,
 * so they share memory with `record`.
 */
export function decodeRetained(record: Uint8Array): Rule | RetainedVersion {
  const { rule, version } = Kept.decode(StrictReader.over(bufferOf(record)));
  if (version instanceof mokv.v1.KeptVersion) return parseVersion(version);
  if (!rule?.versions || !rule.deletedMs) throw new RangeError('invalid retention rule');
  return {
    ...readSetting(rule),
    sinceRevision: rule.sinceRevision ?? 0,
    sinceMs: rule.sinceMs ?? 0,
  };
}

export function readSetting({ prefix, versions, deletedMs }: mokv.v1.IKeptRule): RuleSetting {
  return {
    prefix: byteStringOf(prefix?.length ? prefix : new Uint8Array()),
    versions: Math.min(versions ?? 0, limits.versionsMax),
    deletedMs: deletedMs ?? 0,
  };
}

function parseVersion(message: mokv.v1.KeptVersion): RetainedVersion {
  const { key, value, createRevision, modRevision, version, expiresAtMs, endRevision } = message;
  const end = ends[message.end];
  const fits = key.length <= limits.keyBytesMax && value.length <= limits.valueBytesMax;
  if (!(end && fits && key.length > 0 && modRevision > 0 && modRevision < endRevision)) {
    throw new RangeError('invalid retained version');
  }
  return {
    key: byteStringOf(key),
    item: {
      value: sliceStored(bufferOf(value), 0, value.length),
      stamp: readStamp(message.stamp),
      createRevision,
      modRevision,
      version,
      expiresAtMs,
      leaseId: 0,
    },
    end,
    endRevision,
    endStamp: readStamp(message.endStamp),
    dropAtMs: message.dropAtMs,
  };
}
