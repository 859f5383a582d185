import { invariant } from '../../shared/invariant.ts';
import { type ByteString, byteStringOf } from '../../shared/keys/byte-string.ts';
import { type StoredBytes, sliceStored } from '../../shared/keys/stored-bytes.ts';
import type {
  FailedOutcome,
  RangeRead,
  Transaction,
  TransactionOperation,
  TransactionOutcome,
  TransactionResult,
} from './commands/command.ts';
import { type Compare, compareHolds, hasEmptyCondition } from './commands/condition.ts';
import { applyIncrement, isIncrement } from './commands/increment.ts';
import type { History } from './history/history.ts';
import { contains, isOneKey } from './key-range.ts';
import type { Keyspace } from './keyspace.ts';
import { ItemRange } from './tree/item-range.ts';
import type { ItemsView } from './tree/items.ts';

export const limits = {
  /**
   * Maximum number of keys and history events that a transaction may visit, which bounds how long it blocks the event
   * loop. A range comparison visits every key in the range. Reading at a past revision visits every event since that
   * revision, although the first such revision in a transaction is not counted. All nodes must use the same limit,
   * because it determines whether a replicated transaction fails.
   */
  visitsMax: 250_000,
} as const;

type PastView = Pick<ItemsView, 'entries'>;
type LazyRange = () => ItemRange;

export interface PastReader extends Pick<History, 'since'> {
  /** Returns the keys at a past revision, or the reason they are unavailable. */
  at(revision: number): PastView | FailedOutcome;
}

/** The steps a transaction will run, with all branches resolved. */
interface Plan {
  readonly type: 'plan';
  readonly succeeded: boolean;
  readonly steps: readonly Step[];
}

type Step =
  | Exclude<TransactionOperation<Buffer>, { type: 'txn' }>
  | Plan
  | { readonly type: 'past'; readonly found: LazyRange };

/**
 * Runs a transaction atomically. All comparisons, including nested ones, see the state before the transaction. Each
 * operation sees the effects of earlier operations.
 */
export function transact(
  keys: Keyspace,
  past: PastReader,
  transaction: Transaction<Buffer>,
): TransactionOutcome | FailedOutcome {
  const plan = new Planner(keys, past).plan(transaction);
  if ('refused' in plan) return plan.refused;
  const failure = findFailure(keys, plan);
  if (failure !== undefined) return failure;
  const outcome = run(keys, plan);
  keys.mergeEvents();
  return outcome;
}

/** Flattens both branches recursively. The result includes the nested transactions themselves. */
export function operationsOf<Value>({
  success,
  failure,
}: Transaction<Value>): TransactionOperation<Value>[] {
  const operations = [...success, ...failure];
  // The loop also visits the operations it appends.
  for (const operation of operations) {
    if (operation.type === 'txn') operations.push(...operation.success, ...operation.failure);
  }
  return operations;
}

/** Whether the operation can fail the whole transaction depending on the key's current value. */
export function canFail<Part extends { readonly type: string }>(
  part: Part,
): part is Part & { readonly key: ByteString } {
  return hasEmptyCondition(part) || isIncrement(part);
}

type OrFailure<Part> = Part | { readonly refused: FailedOutcome };

/** Resolves a transaction's branches and detects failures before anything is written. */
class Planner {
  readonly #keys: Keyspace;
  readonly #past: PastReader;
  #views: Map<number, PastView> | undefined;
  #visitsLeft: number = limits.visitsMax;

  constructor(keys: Keyspace, past: PastReader) {
    this.#keys = keys;
    this.#past = past;
  }

  plan({ compares, success, failure }: Transaction<Buffer>): OrFailure<Plan> {
    const succeeded = compares.every((compare) => this.#holds(compare));
    if (this.#visitsLeft < 0) return { refused: workLimitExceeded };
    const steps: Step[] = [];
    for (const operation of succeeded ? success : failure) {
      const step = this.#planStep(operation);
      if ('refused' in step) return step;
      steps.push(step);
    }
    return { type: 'plan', succeeded, steps };
  }

  #planStep(operation: TransactionOperation<Buffer>): OrFailure<Step> {
    switch (operation.type) {
      case 'txn':
        return this.plan(operation);
      case 'set': {
        const refused = this.#keys.findMissing(operation);
        return refused === undefined ? operation : { refused };
      }
      case 'range': {
        const { revision } = operation;
        if (revision === 0) return operation;
        const view = this.#views?.get(revision) ?? this.#newView(revision);
        return 'type' in view
          ? { refused: view }
          : { type: 'past', found: readRange(view, operation) };
      }
      default:
        return operation;
    }
  }

  #newView(revision: number): PastView | FailedOutcome {
    const view = this.#past.at(revision);
    if ('type' in view) return view;
    if (this.#views !== undefined) {
      for (const { events } of this.#past.since(revision + 1))
        this.#visitsLeft -= events.length || 1;
    }
    this.#views ??= new Map();
    this.#views.set(revision, view);
    return this.#visitsLeft < 0 ? workLimitExceeded : view;
  }

  /** A range comparison must hold for every key in the range. An empty range is treated as a missing key. */
  #holds(compare: Compare): boolean {
    const { key, end } = compare;
    if (!end) return compareHolds(compare, this.#keys.get(key)) === true;
    let isEmpty = true;
    for (const [, item] of this.#keys.items().entries(key, byteStringOf(end) || undefined)) {
      // Count this key toward the transaction's work limit, plus one unit per KiB of the compared value, since large
      // values take longer to compare.
      this.#visitsLeft -= 1 + ((compare.value?.length ?? 0) >> 10);
      if (this.#visitsLeft < 0 || !compareHolds(compare, item)) return false;
      isEmpty = false;
    }
    return !isEmpty || compareHolds(compare, undefined) === true;
  }
}

const workLimitExceeded: FailedOutcome = {
  type: 'rejected',
  reason: `the transaction looks at more than ${limits.visitsMax} keys and events: compare smaller ranges, or read fewer old revisions`,
};

/**
 * Dry-runs the transaction and returns the failure of the first increment or conditional set that would fail. Nested
 * transactions and etcd-only options need no handling, because they cannot be combined with these operations.
 */
function findFailure(keys: Keyspace, { steps }: Plan): FailedOutcome | undefined {
  const fallible = steps.filter(canFail);
  if (fallible.length === 0) return undefined;
  const values = new Map(fallible.map(({ key }) => [key, keys.get(key)?.value]));
  for (const step of steps) {
    if (step.type === 'set' && step.condition && values.get(step.key)?.length)
      return { type: 'conditionFailed', revision: keys.revision, current: keys.get(step.key) };
    if (isIncrement(step)) {
      const value = applyIncrement(step.key, values.get(step.key), step.increment);
      if (typeof value !== 'string') return value;
      values.set(step.key, value);
    } else simulateStep(values, step);
  }
  return undefined;
}

function simulateStep(values: Map<ByteString, StoredBytes | undefined>, step: Step): void {
  // Convert the value to its stored form, in which a counter is a string.
  if (step.type === 'set') values.set(step.key, sliceStored(step.value, 0, step.value.length));
  if (step.type === 'delete') values.delete(step.key);
  if (step.type !== 'deleteRange') return;
  for (const key of values.keys()) if (contains(step, key)) values.delete(key);
}

function run(keys: Keyspace, { succeeded, steps }: Plan): TransactionOutcome {
  const results = steps.map((step) => runStep(keys, step));
  return { type: 'txn', revision: keys.revision, succeeded, results };
}

function runStep(keys: Keyspace, step: Step): TransactionResult {
  switch (step.type) {
    case 'plan':
      return run(keys, step);
    case 'get':
      return { type: 'get', item: keys.get(step.key) };
    case 'range':
      return { type: 'range', revision: keys.revision, entries: readCurrentRange(keys, step) };
    case 'past':
      return { type: 'range', revision: keys.revision, entries: step.found };
    default: {
      const outcome = keys.write(step);
      invariant(
        outcome.type !== 'conditionFailed' && outcome.type !== 'noCounter',
        'conditions and increments must be checked before the first write',
      );
      return outcome;
    }
  }
}

/**
 * Reads a range at the current revision. Most ranges cover a single key, which is looked up directly to avoid creating
 * a point-in-time view of the store.
 */
function readCurrentRange(keys: Keyspace, range: RangeRead): LazyRange {
  if (!isOneKey(range)) return readRange(keys.items(), range);
  const packed = keys.packed(range.start);
  return () => ItemRange.of(packed === undefined ? [] : [packed]);
}

function readRange(view: PastView, { start, end }: RangeRead): LazyRange {
  return () => view.entries(start, end);
}
