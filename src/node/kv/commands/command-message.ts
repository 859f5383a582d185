import type { mokv } from '../../../api/gen/messages.js';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { type ByteString, bufferOf, byteStringOf } from '../../../shared/keys/byte-string.ts';
import { parseCounter } from '../../../shared/keys/counter.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { typeNameOf } from '../../../shared/keys/value-type.ts';
import type { KeyRange } from '../key-range.ts';
import { isAlias, type LeaseRef } from '../leases.ts';
import { decodeRetained, readSetting } from '../retention/retained-record.ts';
import { readStamp } from '../stamp.ts';
import { type StateLimits, stateBytesMin } from '../state-limits.ts';
import { readSubject, readSubjects } from '../subjects.ts';
import { canFail } from '../transaction.ts';
import { readTrustChange } from '../trust.ts';
import type {
  Command,
  DeleteRangeWrite,
  DeleteWrite,
  LoggedCommand,
  LoggedOf,
  LoggedRequest,
  SetDraft,
  SetWrite,
  StagedLease,
  TouchWrite,
  TransactionOperation,
  Write,
} from './command.ts';
import { hasPart, isEtcdOnly } from './command-versions.ts';
import { type Compare, type Condition, compareHolds, conditionHolds } from './condition.ts';
import { readStagedRecords } from './staged-records.ts';
import type { BoundsMessage, WriteMessage } from './to-command-message.ts';

// Reads commands from mokv.v1.Command, the message stored in the Raft log.

type Bytes = Uint8Array | null | undefined;

/**
 * The highest revision a restore or recovery may set. Leaves ample room for later revisions to remain safe integers.
 */
export const revisionMax = 2 ** 52;

/** These commands cannot be deduplicated by request ID, because snapshots cannot encode their cached outcomes. */
const uncacheableCommands = new Set<Command['type']>([
  'setLimits',
  'setRetention',
  'purge',
  'setSubject',
]);

/**
 * Converts a message to a command, or to a rejection if it is invalid. If several command types are set, the first
 * wins. Keys are copied out of the entry; values and the operands of conditions and comparisons are not.
 */
export function parseCommandMessage(message: mokv.v1.ICommand): LoggedCommand {
  try {
    const command = readCommand(message);
    if (hasPart(command, canFail) && isEtcdOnly(command))
      throw invalidCommandError('an increment or condition in an etcd API command');
    addSignature(command, message);
    if (!message.request) return command;
    if (uncacheableCommands.has(command.type))
      throw invalidCommandError(`a request ID on ${command.type}`);
    if (isEtcdOnly(command)) throw invalidCommandError('a request ID on an etcd API command');
    return Object.assign(command, { request: readRequest(message.request) });
  } catch (error) {
    if (error instanceof MokvError) return { type: 'rejected', reason: error.message };
    throw error;
  }
}

function addSignature(command: object, { user, note, changeset }: mokv.v1.ICommand): void {
  if (user?.length) Object.assign(command, { user: byteStringOf(user) });
  if (note?.length) Object.assign(command, { note: byteStringOf(note) });
  if (changeset?.length) Object.assign(command, { changeset: byteStringOf(changeset) });
}

function readCommand(message: mokv.v1.ICommand): Exclude<LoggedCommand, { type: 'rejected' }> {
  const { txn, grantLease, keepLease, revokeLease, expire, stageRestore, finishRestore } = message;
  const write = readWrite(message);
  if (write !== undefined) return write;
  if (txn) return readTransaction(txn);
  if (stageRestore) return readStageRestore(stageRestore);
  if (grantLease) return readGrantLease(grantLease);
  if (keepLease) return { type: 'keepLease', leaseId: keepLease.leaseId ?? 0 };
  if (revokeLease) return { type: 'revokeLease', leaseId: revokeLease.leaseId ?? 0 };
  if (expire) return { type: 'expire', keysMax: expire.keysMax ?? 0 };
  if (finishRestore) return readFinishRestore(finishRestore);
  return readMaintenanceCommand(message);
}

function readMaintenanceCommand(
  message: mokv.v1.ICommand,
): Exclude<LoggedCommand, { type: 'rejected' }> {
  if (typeof message.compact === 'number') return { type: 'compact', revision: message.compact };
  if (message.firstRevision) return { type: 'firstRevision' };
  if (message.refuse) return { type: 'refuse' };
  if (message.setLimits) return { type: 'setLimits', limits: readLimits(message.setLimits) };
  if (message.setRetention) return { type: 'setRetention', ...readSetting(message.setRetention) };
  if (message.purge) return { type: 'purge', ...readBounds(message.purge) };
  if (message.setSubject) return readSetSubject(message.setSubject);
  throw invalidCommandError('an unknown command type');
}

function readSetSubject(message: mokv.v1.ISetSubjectCommand): LoggedOf<'setSubject'> {
  const { version, name, subject, loginKey, trust } = message;
  if (!(name || trust) || (subject && subject.name !== name))
    throw invalidCommandError('a missing or mismatched user or role name');
  return {
    type: 'setSubject',
    version: version ?? 0,
    name: name ?? '',
    subject: subject ? readSubject(subject) : undefined,
    loginKey: loginKey ?? '',
    ...(trust && { trust: readTrustChange(trust) }),
  };
}

function readGrantLease(message: mokv.v1.IGrantLeaseCommand): LoggedOf<'grantLease'> {
  const { ttlMs, owner } = message;
  if (!ttlMs) throw invalidCommandError('a lease without a TTL');
  return { type: 'grantLease', ttlMs, owner: readBytes(owner), ...readLeaseName(message) };
}

function readLeaseName({
  leaseId,
  leaseAlias,
}: Pick<mokv.v1.ISetCommand, keyof LeaseRef>): LeaseRef {
  if (leaseAlias && !isAlias(leaseAlias)) throw invalidCommandError('a non-numeric lease alias');
  return { ...(leaseId ? { leaseId } : {}), ...(leaseAlias ? { leaseAlias } : {}) };
}

function readWrite(message: WriteMessage): Write<Buffer> | undefined {
  if (message.set) return readSet(message.set);
  if (message.delete) return readDelete(message.delete);
  if (message.deleteRange) return readDeleteRange(message.deleteRange);
  return message.touch ? readTouch(message.touch) : undefined;
}

function readSet(message: mokv.v1.ISetCommand): SetWrite<Buffer> {
  const write: SetDraft<Buffer> = {
    type: 'set',
    key: readKey(message.key),
    value: readValue(message.value),
  };
  if (message.condition) Object.assign(write, readCondition(message.condition));
  if (message.ttlMs) write.ttlMs = message.ttlMs;
  if (message.valueType && typeNameOf(message.valueType)) write.valueType = message.valueType;
  if (message.keepTtl) write.keepTtl = true;
  if (message.keepValue) write.keepValue = true;
  if (message.increment) write.increment = readIncrement(message.increment);
  if (message.mustExist) write.mustExist = true;
  if (message.leaseId || message.leaseAlias) Object.assign(write, readLeaseName(message));
  if (message.returnPrevious) write.returnPrevious = true;
  return write;
}

function readIncrement(text: string): bigint {
  const increment = parseCounter(text);
  if (increment === undefined)
    throw invalidCommandError('an increment that is not a 64-bit integer');
  return increment;
}

function readDelete(message: mokv.v1.IDeleteCommand): DeleteWrite {
  return {
    type: 'delete',
    key: readKey(message.key),
    ...readCondition(message.condition),
    ...(message.returnPrevious ? { returnPrevious: true } : {}),
  };
}

function readDeleteRange(message: mokv.v1.IDeleteRangeCommand): DeleteRangeWrite {
  return {
    type: 'deleteRange',
    ...readBounds(message),
    ...(message.returnPrevious ? { returnPrevious: true } : {}),
  };
}

function readBounds({ start, end }: BoundsMessage): KeyRange {
  // A range end can be one byte longer than the longest key.
  const bytesMax = limits.keyBytesMax + 1;
  if ((start?.length ?? 0) > bytesMax || (end?.length ?? 0) > bytesMax) {
    throw invalidCommandError('a range bound that exceeds the key size limit');
  }
  return {
    start: readBytes(start),
    end: end === null || end === undefined ? undefined : readBytes(end),
  };
}

function readTouch({ key, ttlMs, condition }: mokv.v1.ITouchCommand): TouchWrite {
  return { type: 'touch', key: readKey(key), ttlMs: ttlMs ?? 0, ...readCondition(condition) };
}

function readCondition(condition: Condition | null | undefined): { condition?: Condition } {
  if (!condition) return {};
  if (conditionHolds(condition, undefined) === undefined) {
    throw invalidCommandError('an unknown condition type');
  }
  return { condition };
}

function readTransaction(message: mokv.v1.ITxnCommand): LoggedOf<'txn'> {
  return {
    type: 'txn',
    compares: (message.compares ?? []).map(readCompare),
    success: (message.success ?? []).map(readOperation),
    failure: (message.failure ?? []).map(readOperation),
  };
}

function readCompare(message: mokv.v1.ITxnCompare): Compare {
  const compare = { ...message, key: readKey(message.key) };
  if (compareHolds(compare, undefined) === undefined)
    throw invalidCommandError('an unknown comparison');
  return compare;
}

function readOperation(message: mokv.v1.ITxnOperation): TransactionOperation<Buffer> {
  const { set, delete: deletion, touch, get, range, txn } = message;
  const condition = set?.condition ?? deletion?.condition ?? touch?.condition;
  if (condition && !set?.condition?.empty) {
    throw invalidCommandError('a condition inside a transaction');
  }
  const write = readWrite(message);
  if (write !== undefined) return write;
  if (range) return { type: 'range', revision: range.revision ?? 0, ...readBounds(range) };
  if (txn) return readTransaction(txn);
  if (!get) throw invalidCommandError('an operation of no known kind');
  return { type: 'get', key: readKey(get) };
}

function readStageRestore(message: mokv.v1.IStageRestoreCommand): LoggedOf<'stageRestore'> {
  const { restoreId, keys, records, leases, kept } = message;
  return {
    type: 'stageRestore',
    restoreId: readBytes(restoreId),
    keys: (keys ?? []).map(readStagedKey),
    ...(records?.length ? { records: requireValid(records, readStagedRecords) } : {}),
    ...(leases?.length ? { leases: leases.map(readStagedLease) } : {}),
    ...(kept?.length ? { kept: kept.map((record) => requireValid(record, decodeRetained)) } : {}),
  };
}

function requireValid(bytes: Uint8Array, read: (bytes: Uint8Array) => unknown): Uint8Array {
  try {
    read(bytes);
    return bytes;
  } catch (error) {
    throw invalidCommandError(messageOf(error));
  }
}

/** Throws INVALID_ARGUMENT if the message is invalid. */
export function readStagedKey(
  message: mokv.v1.IStagedKey,
): LoggedOf<'stageRestore'>['keys'][number] {
  const { key, value, expiresAtMs, createRevision, version } = message;
  return {
    key: readKey(key),
    value: readValue(value),
    stamp: readStamp(message.stamp),
    expiresAtMs: expiresAtMs ?? 0,
    ...(createRevision && version ? { createRevision, version } : {}),
    ...readLeaseName(message),
  };
}

/** Throws INVALID_ARGUMENT if the message is invalid. */
export function readStagedLease({ id, alias, ttlMs, leftMs }: mokv.v1.IStagedLease): StagedLease {
  if (!id || !ttlMs || !leftMs) throw invalidCommandError('a lease without an ID or TTL');
  if (alias && !isAlias(alias)) throw invalidCommandError('a non-numeric lease alias');
  return { id, ttlMs, leftMs, ...(alias && { alias }) };
}

function readFinishRestore(message: mokv.v1.IFinishRestoreCommand): LoggedOf<'finishRestore'> {
  const { restoreId, keys, leases, kept, revision, lastLeaseId, subjects, trust } = message;
  if (revision && revision > revisionMax)
    throw invalidCommandError(`an out-of-range restore revision (${revision})`);
  if (lastLeaseId && lastLeaseId > revisionMax)
    throw invalidCommandError(`an out-of-range restore lease ID (${lastLeaseId})`);
  return {
    type: 'finishRestore',
    restoreId: readBytes(restoreId),
    keys: keys ?? 0,
    revision: revision ?? 0,
    ...(leases ? { leases } : {}),
    ...(kept ? { kept } : {}),
    ...(lastLeaseId ? { lastLeaseId } : {}),
    ...(subjects ? { subjects: readSubjects(subjects) } : {}),
    ...(trust && { trust: readTrustChange(trust) }),
  };
}

function readRequest(message: mokv.v1.IRequestKey): LoggedRequest {
  const { client, sequence, firstOpen, commandHash } = message;
  if (!client?.length || !sequence) {
    throw invalidCommandError('a request ID without a client ID or sequence number');
  }
  return {
    client: byteStringOf(client),
    sequence,
    firstOpen: firstOpen ?? 0,
    commandHash: commandHash ?? 0,
  };
}

function readKey(key: Bytes): ByteString {
  if (!key?.length) throw invalidCommandError('empty key');
  if (key.length > limits.keyBytesMax) {
    throw invalidCommandError(`a key of ${key.length} bytes (limit: ${limits.keyBytesMax})`);
  }
  return byteStringOf(key);
}

function readValue(value: Bytes): Buffer {
  if (value && value.length > limits.valueBytesMax) {
    throw invalidCommandError(`a value of ${value.length} bytes (limit: ${limits.valueBytesMax})`);
  }
  return bufferOf(value ?? noBytes);
}

const noBytes = Buffer.alloc(0);

function readBytes(bytes: Bytes): ByteString {
  return byteStringOf(bytes ?? noBytes);
}

/** Creates the error for a malformed command in a log entry. No mokv version writes such commands. */
function invalidCommandError(rule: string): MokvError {
  return new MokvError('INVALID_ARGUMENT', rule);
}

/**
 * Reads the replicated size limits from a message, raising the history and session limits to their minimum if
 * necessary.
 */
export function readLimits({
  historyBytes,
  sessionsBytes,
  ceiling,
}: mokv.v1.IStateLimits): StateLimits {
  return {
    historyBytes: Math.max(historyBytes ?? 0, stateBytesMin),
    sessionsBytes: Math.max(sessionsBytes ?? 0, stateBytesMin),
    ...(ceiling && {
      ceiling: {
        bytes: ceiling.bytes ?? 0,
        heapBytes: ceiling.heapBytes ?? 0,
        storeBytes: ceiling.storeBytes ?? 0,
      },
    }),
  };
}
