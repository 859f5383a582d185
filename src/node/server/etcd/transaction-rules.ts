import type { MokvError } from '../../../shared/errors.ts';
import type { ByteString } from '../../../shared/keys/byte-string.ts';
import { limits as sizes } from '../../../shared/keys/size-limits.ts';
import { sum } from '../../../shared/sum.ts';
import type { SetWrite, Transaction, TransactionOperation } from '../../kv/commands/command.ts';
import { contains, type KeyRange } from '../../kv/key-range.ts';
import { operationsOf } from '../../kv/transaction.ts';
import { isExpensive } from '../store/store-limits.ts';
import { etcdError } from './errors.ts';

// The rules that apply to an etcd transaction as a whole: its total size, and which writes it may combine.

export const limits = {
  /** Maximum operations and nested comparisons. Each entry of a full list can be a guarded write, as Dapr sends. */
  partsMax: 3 * sizes.txnListMax,
  /**
   * The limit if nesting adds more expensive operations than two lists can hold. Every node compares each range delete
   * with every other write, in one step.
   */
  expensivePartsMax: 4096,
} as const;

/** @throws INVALID_ARGUMENT */
export function checkTransaction(transaction: Transaction): void {
  const operations = operationsOf(transaction);
  const nested = operations.filter((each) => each.type === 'txn');
  const parts = operations.length + sum(nested, ({ compares }) => compares.length);
  if (parts > sizes.shortTxnListMax) checkSize([transaction, ...nested], parts);
  if (operations.length > 1) writesOf(transaction);
}

export function tooManyOperations(): MokvError {
  return etcdError('INVALID_ARGUMENT', 'too many operations in txn request');
}

function checkSize(transactions: readonly Transaction[], parts: number): void {
  const lists = transactions.flatMap(({ success, failure }) => [success, failure]);
  const expensive = lists.map((list) => list.filter(isExpensive).length);
  const hasManyExpensive = sum(expensive, (count) => count) > 2 * sizes.shortTxnListMax;
  if (
    expensive.some((count) => count > sizes.shortTxnListMax) ||
    parts > (hasManyExpensive ? limits.expensivePartsMax : limits.partsMax)
  ) {
    throw tooManyOperations();
  }
}

/**
 * Returns the writes that an operation may make.
 * @throws if one list has writes that etcd rejects as duplicates.
 */
function writesOf(operation: TransactionOperation): TransactionOperation[] {
  if (operation.type !== 'txn') return operation.type === 'range' ? [] : [operation];
  return writesOfList(operation.success).concat(writesOfList(operation.failure));
}

/**
 * etcd checks a list's deletes first, then its nested transactions in order, then its puts, and rejects a put of any
 * key that it has already seen. A nested transaction can therefore delete a key that an earlier one has put.
 */
function writesOfList(list: readonly TransactionOperation[]): TransactionOperation[] {
  if (list.length < 2) return list.flatMap(writesOf);
  const keys = new Set<ByteString>();
  const ranges: KeyRange[] = [];
  const isDuplicate = (put: SetWrite): boolean =>
    keys.has(put.key) || ranges.some((range) => forbids(range, put));
  return list
    .toSorted((one, other) => checkOrderOf(one) - checkOrderOf(other))
    .flatMap((operation) => {
      const writes = writesOf(operation);
      if (writes.some((write) => write.type === 'set' && isDuplicate(write)))
        throw etcdError('INVALID_ARGUMENT', 'duplicate key given in txn request');
      for (const write of writes) {
        if (write.type === 'deleteRange') ranges.push(write);
        else if ('key' in write) keys.add(write.key);
      }
      return writes;
    });
}

function checkOrderOf({ type }: TransactionOperation): number {
  if (type === 'set') return 2;
  return type === 'txn' ? 1 : 0;
}

/**
 * etcd allows puts in a deleted range that has no end, so a transaction can replace all keys. A put that needs the
 * deleted key is still rejected, because it would fail after the transaction has written.
 */
function forbids(deleted: KeyRange, { key, mustExist }: SetWrite): boolean {
  return contains(deleted, key) && (deleted.end !== undefined || mustExist === true);
}
