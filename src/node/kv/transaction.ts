import { type ByteString, byteStringOf } from '../../shared/byte-string.ts';
import { invariant } from '../../shared/invariant.ts';
import type {
  RangeRead,
  Refused,
  Transaction,
  TransactionOperation,
  TransactionOutcome,
  TransactionResult,
} from './command.ts';
import { type Compare, compareHolds } from './condition.ts';
import { entriesBetween, type ItemEntry, type ItemsView } from './items.ts';
import type { Keyspace } from './keyspace.ts';

/** The keys as they were at a revision, or why the store does not know them. */
export type Past = (revision: number) => Pick<ItemsView, 'entries'> | Refused;

/** What a transaction will do. Nothing of it can fail. */
interface Plan {
  readonly type: 'plan';
  readonly succeeded: boolean;
  readonly steps: readonly Step[];
}

type Step =
  | Exclude<TransactionOperation<ByteString>, { type: 'txn' }>
  | Plan
  | { readonly type: 'past'; readonly entries: Iterable<ItemEntry> };

/**
 * Does all of a transaction or nothing. All comparisons, those of nested transactions too, see the keys as they were
 * before it. Each operation sees what those before it did.
 */
export function transact(
  keys: Keyspace,
  past: Past,
  transaction: Transaction<ByteString>,
): TransactionOutcome | Refused {
  const plan = planOf(keys, past, transaction);
  if ('refused' in plan) return plan.refused;
  const outcome = run(keys, plan);
  keys.mergeEvents();
  return outcome;
}

/** The operations of both lists and of all nested transactions, which themselves are among them. */
export function operationsOf<Value>({
  success,
  failure,
}: Transaction<Value>): TransactionOperation<Value>[] {
  const operations = success.concat(failure);
  // The loop goes on to what it adds.
  for (const operation of operations) {
    if (operation.type === 'txn') operations.push(...operation.success, ...operation.failure);
  }
  return operations;
}

function planOf(
  keys: Keyspace,
  past: Past,
  { compares, success, failure }: Transaction<ByteString>,
): Plan | { readonly refused: Refused } {
  const succeeded = compares.every((compare) => holds(keys, compare));
  const steps: Step[] = [];
  for (const operation of succeeded ? success : failure) {
    const step = stepOf(keys, past, operation);
    if ('refused' in step) return step;
    steps.push(step);
  }
  return { type: 'plan', succeeded, steps };
}

function stepOf(
  keys: Keyspace,
  past: Past,
  operation: TransactionOperation<ByteString>,
): Step | { readonly refused: Refused } {
  switch (operation.type) {
    case 'txn':
      return planOf(keys, past, operation);
    case 'set': {
      const refused = keys.missingFor(operation);
      return refused === undefined ? operation : { refused };
    }
    case 'range': {
      if (operation.revision === 0) return operation;
      const view = past(operation.revision);
      if ('type' in view) return { refused: view };
      return { type: 'past', entries: entriesBetween(view, operation.start, operation.end) };
    }
    default:
      return operation;
  }
}

/** A comparison of a range must hold for each of its keys. A range without any is like an absent key. */
function holds(keys: Keyspace, compare: Compare): boolean {
  const { key, end } = compare;
  if (!end) return compareHolds(compare, keys.get(key)) === true;
  let isEmpty = true;
  for (const [, item] of entriesBetween(keys.items(), key, byteStringOf(end) || undefined)) {
    if (!compareHolds(compare, item)) return false;
    isEmpty = false;
  }
  return !isEmpty || compareHolds(compare, undefined) === true;
}

function run(keys: Keyspace, { succeeded, steps }: Plan): TransactionOutcome {
  const results = steps.map((step) => resultOf(keys, step));
  return { type: 'txn', revision: keys.revision, succeeded, results };
}

function resultOf(keys: Keyspace, step: Step): TransactionResult {
  switch (step.type) {
    case 'plan':
      return run(keys, step);
    case 'get':
      return { type: 'get', item: keys.get(step.key) };
    case 'range':
      return { type: 'range', revision: keys.revision, entries: presentEntries(keys, step) };
    case 'past':
      return { type: 'range', revision: keys.revision, entries: step.entries };
    default: {
      const outcome = keys.write(step);
      invariant(outcome.type !== 'conditionFailed', 'operations of transactions have no condition');
      return outcome;
    }
  }
}

/** Most ranges have room for one key, which needs no view. */
function presentEntries(keys: Keyspace, { start, end }: RangeRead): Iterable<ItemEntry> {
  if (end !== `${start}\0`) return entriesBetween(keys.items(), start, end);
  const item = keys.get(start);
  return item === undefined ? [] : [[start, item]];
}
