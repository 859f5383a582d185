import { decodeClusterIdentity } from '../../../shared/cluster/cluster-identity.ts';
import { MokvError } from '../../../shared/errors.ts';
import { bufferOf } from '../../../shared/keys/byte-string.ts';
import { type Entry, type EntryType, entryTypes, noBytes } from '../../raft/entry.ts';
import { decodeConfiguration } from '../../raft/membership/configuration.ts';
import type { AppendEntries } from '../../raft/messages.ts';
import { type entryRecord, invalidMessageError } from './rpc-records.ts';

type EntryRecord = typeof entryRecord.zero;

const knownTypes: ReadonlyMap<number, EntryType> = new Map(
  Object.values(entryTypes).map((type) => [type, type]),
);

export function toEntryRecord(entry: Entry): EntryRecord {
  return {
    AppendedAt: entry.appendedAt,
    Data: entry.data,
    Extensions: entry.extensions,
    Index: entry.index,
    Term: entry.term,
    Type: entry.type,
  };
}

/** Decodes an entry. Its byte strings are views of the received frame. */
export function fromEntryRecord(record: EntryRecord): Entry {
  const type = knownTypes.get(record.Type);
  if (type === undefined) throw invalidMessageError(`an entry of unknown type ${record.Type}`);
  return {
    index: record.Index,
    term: record.Term,
    type,
    data: record.Data,
    extensions: record.Extensions,
    appendedAt: normalizeAppendedAt(record.AppendedAt),
  };
}

/**
 * Returns why these entries are invalid in an AppendEntries request, or undefined. Checks for nil entries (which arrive
 * with index 0), gaps, decreasing terms, invalid configurations, and empty commands (Go mökv's state machine reads the
 * first byte unchecked). Each of these has crashed Go nodes or blocked their log (raft-wire §8.7), so both sent and
 * received entries are validated.
 */
export function findEntriesProblem(
  entries: readonly Entry[],
  { prevLogIndex, prevLogTerm, term }: Pick<AppendEntries, 'prevLogIndex' | 'prevLogTerm' | 'term'>,
): string | undefined {
  let previous = { index: prevLogIndex, term: prevLogTerm };
  for (const entry of entries) {
    if (entry.index !== previous.index + 1) {
      return `entry ${entry.index} after entry ${previous.index}`;
    }
    if (entry.term < previous.term || entry.term > term || entry.term === 0) {
      return `entry ${entry.index} with invalid term ${entry.term} (previous entry's term ${previous.term}, request term ${term})`;
    }
    const problem = findDataProblem(entry);
    if (problem !== undefined) return `entry ${entry.index} ${problem}`;
    previous = entry;
  }
  return undefined;
}

function findDataProblem(entry: Entry): string | undefined {
  if (entry.type === entryTypes.command && entry.data.length === 0) return 'with an empty command';
  try {
    if (entry.type === entryTypes.configuration) decodeConfiguration(entry.data);
    if (entry.type === entryTypes.cluster) decodeClusterIdentity(entry.data);
    return undefined;
  } catch (error) {
    if (error instanceof MokvError) return `with bad data: ${error.message}`;
    throw error;
  }
}

const secondsFromYear1ToUnix = 62_135_596_800n;
const nanosecondsMax = 999_999_999;

/**
 * Converts the time of an entry to Go's time.Time version 1 (15 bytes), the only form that every
 * version of hashicorp/raft can read (raft-wire §4). It also accepts an empty time, version 2, and
 * the msgpack timestamps of 4, 8 and 12 bytes that Vault and Nomad write.
 */
export function normalizeAppendedAt(bytes: Uint8Array): Uint8Array {
  if (bytes.length === 0) return noBytes;
  const view = bufferOf(bytes);
  switch (bytes.length) {
    case 4:
      return goTime(BigInt(view.readUInt32BE(0)), 0);
    case 8: {
      const packed = view.readBigUInt64BE(0);
      return goTime(packed & 0x3ffffffffn, Number(packed >> 34n));
    }
    case 12:
      return goTime(view.readBigInt64BE(4), view.readUInt32BE(0));
    case 15:
      return requireVersion(view, 1);
    case 16:
      return Uint8Array.of(1, ...requireVersion(view, 2).subarray(1, 15));
    default:
      throw invalidMessageError(`a timestamp of invalid length ${bytes.length}`);
  }
}

function goTime(unixSeconds: bigint, nanoseconds: number): Uint8Array {
  if (nanoseconds > nanosecondsMax)
    throw invalidMessageError('a timestamp with out-of-range nanoseconds');
  const time = Buffer.alloc(15);
  time[0] = 1;
  time.writeBigInt64BE(BigInt.asIntN(64, unixSeconds + secondsFromYear1ToUnix), 1);
  time.writeUInt32BE(nanoseconds, 9);
  time.writeInt16BE(-1, 13); // UTC
  return time;
}

function requireVersion(time: Buffer, version: number): Buffer {
  if (time[0] !== version)
    throw invalidMessageError(`a timestamp with unsupported version ${time[0]}`);
  return time;
}
