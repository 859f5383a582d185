import { types } from 'node:util';
import {
  type Check,
  type Checks,
  checkFields,
  isBoolean,
  isFunction,
  isMilliseconds,
  isOneOf,
  isPlainObject,
  isText,
  isTime,
  isWholeNumber,
  mustBe,
} from '../shared/check-fields.ts';
import { MokvError } from '../shared/errors.ts';
import { quoted } from '../shared/quoted.ts';
import type { Bytes, Condition, KeyRange, Transaction } from './kv-api.ts';

const isBytes: Check = (value) =>
  typeof value === 'string' || types.isUint8Array(value)
    ? undefined
    : 'a string, a Buffer or a Uint8Array';

const isSignal: Check = (value) =>
  typeof value === 'object' && value !== null && 'aborted' in value ? undefined : 'an AbortSignal';

const isObject: Check = (value) => (isPlainObject(value) ? undefined : 'an object');

const ofCondition: Readonly<Record<string, Checks>> = {
  absent: {},
  exists: {},
  revision: { revision: isWholeNumber },
  value: { value: isBytes },
} satisfies Record<Condition['type'], Checks>;

const isCondition: Check = (value) => {
  const type = isPlainObject(value) ? value.type : undefined;
  const checks = typeof type === 'string' ? ofCondition[type] : undefined;
  if (checks === undefined) {
    return "{ type: 'absent' }, { type: 'exists' }, { type: 'revision', revision } or { type: 'value', value }";
  }
  checkParts('the condition', value, checks);
  return undefined;
};

const isRequestId: Check = (value) => {
  checkParts('requestId', value, { client: isText, sequence: isWholeNumber }, {});
  return undefined;
};

/** The options of all methods. A read ignores most of other methods, so that one object can serve several calls. */
const options: Checks = {
  timeoutMs: isTime,
  deadline: isTime,
  patienceMs: isTime,
  signal: isSignal,
  consistency: isOneOf('linearizable', 'stale'),
  maxLagMs: isMilliseconds,
  revision: isWholeNumber,
  condition: isCondition,
  requestId: isRequestId,
  ttlMs: isMilliseconds,
  keepTtl: isBoolean,
  leaseId: isWholeNumber,
  returnPrevious: isBoolean,
  limit: isWholeNumber,
  reverse: isBoolean,
  keysOnly: isBoolean,
  delimiter: isText,
  match: isText,
  ignoreCase: isBoolean,
  dryRun: isBoolean,
  ifAbsent: isBoolean,
  fromRevision: isWholeNumber,
  initial: isBoolean,
  previous: isBoolean,
  progressIntervalMs: isMilliseconds,
  onProgress: isFunction,
  at: isObject,
};

const matchingMethods: readonly string[] = ['range', 'rangeAll', 'count'];

/** Refuses a pattern unless `method` selects by it: the caller would take all keys for those that match. */
export function checkOptions(given: unknown, method = ''): void {
  checkFields('the options', given, options);
  const { match, ignoreCase } = Object(given);
  if ((match ?? ignoreCase) === undefined || matchingMethods.includes(method)) return;
  const name = match === undefined ? 'ignoreCase' : 'match';
  throw new MokvError('USAGE', `this call has no option ${quoted(name)}`, {
    hint: `only ${matchingMethods.join(', ')} and entries of a view take a pattern`,
  });
}

/** Checks required arguments by the checks of the options that have the same names. */
export function checkGiven(given: Readonly<Record<string, unknown>>): void {
  for (const [name, value] of Object.entries(given)) {
    const expected = options[name]?.(value);
    if (expected !== undefined) throw mustBe(name, expected, value);
  }
}

/** The options that every write accepts. Those of reads have no effect. */
const ofEveryWrite = ['timeoutMs', 'deadline', 'patienceMs', 'signal', 'consistency', 'maxLagMs'];

/** The options of calls that write one key. A delete ignores those that only a set needs. */
export const keyWriteOptions = [
  ...['condition', 'ttlMs', 'keepTtl', 'leaseId', 'returnPrevious', 'requestId'],
];

/** Refuses unknown options. For example, a write that ignored a misspelled condition would do more than was meant. */
export function checkWriteOptions(given: object, own: readonly string[]): void {
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined || own.includes(name) || ofEveryWrite.includes(name)) continue;
    throw new MokvError('USAGE', `this call has no option ${quoted(name)}`, {
      hint: `it has ${[...own, ...ofEveryWrite.slice(0, 4)].join(', ')}`,
    });
  }
}

export function checkKey(key: unknown): void {
  if (typeof key !== 'string') throw mustBe('the key', 'a string', key);
  // In UTF-8 every unpaired surrogate becomes the same character, so two different keys would become one.
  if (!key.isWellFormed()) throw new MokvError('USAGE', 'the key holds half of a character');
}

/** The value as bytes. Bytes are copied, because the caller may change them while the operation waits. */
export function bytesOf(value: string | Uint8Array): Uint8Array {
  const expected = isBytes(value);
  if (expected === undefined) return Buffer.from(value);
  throw mustBe('the value', expected, value, 'json() of the client takes what JSON can say');
}

const rangeNames = ['prefix', 'start', 'end'] as const satisfies (keyof KeyRange)[];
const bounds: Checks = { prefix: isText, start: isText, end: isText };

/** Refuses a bound that is present and undefined: it was meant to limit the range. */
export function checkRange(range: unknown): void {
  checkFields('the range', range, bounds);
  for (const name of rangeNames) {
    if (!isPlainObject(range) || !(name in range) || range[name] !== undefined) continue;
    throw new MokvError('USAGE', `${name} of the range is undefined`, {
      hint: `leave it out when keys are meant without regard to their ${name}; {} is all keys`,
    });
  }
}

const comparison: Checks = {
  key: isText,
  relation: isOneOf('equal', 'notEqual', 'less', 'greater'),
  target: (value) => {
    const isOfValue = isPlainObject(value) && value.type === 'value';
    const types = ['modRevision', 'createRevision', 'version'];
    checkParts('target', value, isOfValue ? { value: isBytes } : { number: isWholeNumber });
    return isOfValue ? undefined : isOneOf('value', ...types)(Object(value).type);
  },
};

const ofKeyWrite: Checks = Object.fromEntries(
  Object.entries(options).filter(([name]) => keyWriteOptions.includes(name)),
);

/** The fields that each operation must have, and others that it may have. */
const operations: Readonly<Record<string, { readonly parts: Checks; readonly others?: Checks }>> = {
  get: { parts: { key: isText } },
  set: { parts: { key: isText, value: isBytes }, others: ofKeyWrite },
  delete: { parts: { key: isText }, others: ofKeyWrite },
  deleteRange: { parts: { range: isObject } },
  touch: { parts: { key: isText, ttlMs: isMilliseconds } },
};

export function checkOperation(operation: unknown): void {
  const type = isPlainObject(operation) ? operation.type : undefined;
  const known = typeof type === 'string' ? operations[type] : undefined;
  if (known === undefined) {
    const expected = isOneOf(...Object.keys(operations))(undefined) ?? '';
    throw mustBe('type of the operation', expected, type);
  }
  checkParts('the operation', operation, known.parts, known.others);
  if (type === 'deleteRange' && isPlainObject(operation)) checkRange(operation.range);
}

export function checkList(what: string, list: unknown): void {
  if (!Array.isArray(list)) throw mustBe(what, 'an array', list);
}

export function checkTransaction(transaction: Partial<Transaction<Bytes>>): void {
  const isList: Check = (value) => (Array.isArray(value) ? undefined : 'an array');
  const lists = { compares: isList, success: isList, failure: isList };
  checkFields('the transaction', transaction, lists);
  const { compares = [], success = [], failure = [] } = transaction;
  for (const one of compares) checkParts('a comparison', one, comparison);
  for (const operation of [...success, ...failure]) checkOperation(operation);
}

/** Checks an object that must have all `required` fields. Besides them it may have a type and the `allowed` ones. */
function checkParts(what: string, value: unknown, required: Checks, allowed: Checks = {}): void {
  checkFields(what, value, { type: isText, ...allowed, ...required });
  if (!isPlainObject(value)) return;
  for (const [name, check] of Object.entries(required)) {
    if (value[name] === undefined) {
      throw mustBe(`${name} of ${what}`, check(undefined) ?? 'given', undefined);
    }
  }
}
