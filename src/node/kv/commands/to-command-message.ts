import type { mokv } from '../../../api/gen/messages.js';
import { bytesOf } from '../../../shared/keys/byte-string.ts';
import type { KeyRange } from '../key-range.ts';
import { stampField } from '../stamp.ts';
import type { Command, SetWrite, Transaction, TransactionOperation, Write } from './command.ts';

export type BoundsMessage = Pick<mokv.v1.ITxnRange, 'start' | 'end'>;
export type WriteMessage = Pick<mokv.v1.ICommand, 'set' | 'delete' | 'deleteRange' | 'touch'>;

/** Builds the log message, without the request ID and author. */
export function toCommandMessage(command: Command): mokv.v1.ICommand {
  switch (command.type) {
    case 'txn':
      return { txn: toTransactionMessage(command) };
    case 'grantLease':
      return { grantLease: { ...command, owner: bytesOf(command.owner) } };
    case 'compact':
      return { compact: command.revision };
    case 'firstRevision':
      return { firstRevision: true };
    case 'refuse':
      return { refuse: true };
    case 'setLimits':
      return { setLimits: command.limits };
    case 'setRetention':
      return { setRetention: { ...command, prefix: bytesOf(command.prefix) } };
    case 'setSubject':
      return { setSubject: { ...command, subject: command.subject ?? null } };
    case 'purge':
      return { purge: toBoundsMessage(command) };
    case 'keepLease':
      return { keepLease: { leaseId: command.leaseId } };
    case 'revokeLease':
      return { revokeLease: { leaseId: command.leaseId } };
    case 'expire':
      return { expire: { keysMax: command.keysMax } };
    case 'stageRestore': {
      const keys = command.keys.map((staged) => ({
        ...staged,
        key: bytesOf(staged.key),
        stamp: stampField(staged.stamp),
      }));
      const [leases, kept] = [[...(command.leases ?? [])], [...(command.kept ?? [])]];
      const [restoreId, records] = [bytesOf(command.restoreId), command.records ?? null];
      return { stageRestore: { restoreId, keys, records, leases, kept } };
    }
    case 'finishRestore': {
      const { type: _, request: __, restoreId, ...rest } = command;
      return { finishRestore: { restoreId: bytesOf(restoreId), ...rest } };
    }
    default:
      return toWriteMessage(command);
  }
}

function toTransactionMessage({ compares, success, failure }: Transaction): mokv.v1.ITxnCommand {
  return {
    compares: compares.map((compare) => ({ ...compare, key: bytesOf(compare.key) })),
    success: success.map(toOperationMessage),
    failure: failure.map(toOperationMessage),
  };
}

function toOperationMessage(operation: TransactionOperation): mokv.v1.ITxnOperation {
  switch (operation.type) {
    case 'get':
      return { get: bytesOf(operation.key) };
    case 'range':
      return { range: { revision: operation.revision, ...toBoundsMessage(operation) } };
    case 'txn':
      return { txn: toTransactionMessage(operation) };
    default:
      return toWriteMessage(operation);
  }
}

function toBoundsMessage({ start, end }: KeyRange): BoundsMessage {
  return { start: bytesOf(start), end: end === undefined ? null : bytesOf(end) };
}

function toWriteMessage(write: Write): WriteMessage {
  switch (write.type) {
    case 'set':
      return { set: toSetMessage(write) };
    case 'delete': {
      const { type: _, key, ...options } = write;
      return { delete: { key: bytesOf(key), ...options } };
    }
    case 'deleteRange':
      return {
        deleteRange: { returnPrevious: write.returnPrevious ?? null, ...toBoundsMessage(write) },
      };
    case 'touch': {
      const { type: _, key, ...options } = write;
      return { touch: { key: bytesOf(key), ...options } };
    }
  }
}

function toSetMessage(write: SetWrite): Required<mokv.v1.ISetCommand> {
  return {
    key: bytesOf(write.key),
    // Omit an empty value: proto3 does not encode defaults, and the bytes must match what other nodes write.
    value: write.value.length > 0 ? write.value : null,
    valueType: write.valueType ?? null,
    increment: write.increment?.toString() ?? null,
    condition: write.condition ?? null,
    ttlMs: write.ttlMs ?? null,
    keepTtl: write.keepTtl ?? null,
    keepValue: write.keepValue ?? null,
    mustExist: write.mustExist ?? null,
    leaseId: write.leaseId ?? null,
    leaseAlias: write.leaseAlias ?? null,
    returnPrevious: write.returnPrevious ?? null,
  };
}
