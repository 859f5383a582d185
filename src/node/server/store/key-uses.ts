import { type ByteString, isText, textOf } from '../../../shared/keys/byte-string.ts';
import type {
  CommandOutcome,
  Transaction,
  TransactionOperation,
  TransactionOutcome,
  TransactionResult,
  Write,
} from '../../kv/commands/command.ts';
import { rangeOfCompare } from '../../kv/commands/condition.ts';
import { isIncrement } from '../../kv/commands/increment.ts';
import {
  isOneKey,
  type KeyRange,
  type RangeName,
  rangeOfName,
  rangeOfPrefix,
} from '../../kv/key-range.ts';
import type { AuditedCaller } from '../audit.ts';
import type { ConnectionMemory } from '../memory/call-memory.ts';

/** Who uses the store, and through which method of an API. */
export interface Caller {
  readonly user: string;
  /** The address of its connection. */
  readonly peer: string;
  readonly method: string;
  readonly identity: AuditedCaller;
  readonly memory: Pick<ConnectionMemory, 'roomFor'>;
}

/** A range that may have the name which its caller gave it. Denials and the audit log repeat that. */
export interface NamedRange extends KeyRange {
  readonly name?: RangeName;
}

/** What an operation does to a key or a range. It decides on the rights and on the record in the audit log. */
export interface KeyUse {
  readonly operation: string;
  /** Undefined for a call that was refused before it named any. */
  readonly keys?: ByteString | NamedRange;
  readonly writes: boolean;
  /** Whether it reveals something of a value. */
  readonly reads: boolean;
  /** What the store has answered, once it has. */
  readonly result?: CommandOutcome | TransactionResult | undefined;
}

/** All that the operation may use, or with its result what it did use. */
export function usesOf(operation: TransactionOperation, result?: KeyUse['result']): KeyUse[] {
  switch (operation.type) {
    case 'get':
      return [{ ...readOf('get', operation.key), result }];
    case 'range':
      return [isOneKey(operation) ? readOf('get', operation.start) : readOf('list', operation)];
    case 'txn':
      return usesOfTransaction(operation, result?.type === 'txn' ? result : undefined);
    default: {
      const keys = operation.type === 'deleteRange' ? operation : operation.key;
      const name = isIncrement(operation) ? 'increment' : operation.type;
      return [{ operation: name, keys, writes: true, reads: revealsValue(operation), result }];
    }
  }
}

export function readOf(operation: string, keys: ByteString | NamedRange): KeyUse {
  return { operation, keys, writes: false, reads: true };
}

/** Each key and range of a transaction that was not executed counts, in both of its lists. */
function usesOfTransaction(
  { compares, success, failure }: Transaction,
  done: TransactionOutcome | undefined,
): KeyUse[] {
  const operations = done ? (done.succeeded ? success : failure) : success.concat(failure);
  const uses = compares.map((compare) =>
    readOf('compare', compare.end ? rangeOfCompare(compare) : compare.key),
  );
  for (const [at, each] of operations.entries()) uses.push(...usesOf(each, done?.results[at]));
  return uses;
}

function revealsValue(write: Write): boolean {
  if ('increment' in write || ('returnPrevious' in write && write.returnPrevious)) return true;
  return 'condition' in write && Boolean(write.condition.value);
}

export function namedRange(given: RangeName | null | undefined): NamedRange {
  const name = given ?? {};
  return { ...rangeOfName(name), name };
}

/** In the name of a range that came as bytes, an end that is no text gives way to one that leaves no key out. */
export function nameOfRange({ start, end, name }: NamedRange): RangeName {
  if (name !== undefined) return name;
  const [first = ''] = textOf(start).split('\ufffd');
  if (end === rangeOfPrefix(start).end) return { prefix: first };
  return end === undefined || !isText(end) ? { start: first } : { start: first, end: textOf(end) };
}
