import { types } from 'node:util';
import { MokvError } from '../shared/errors.ts';
import {
  type Check,
  type Checks,
  checkFields,
  isAbsent,
  isBoolean,
  isFunction,
  isMilliseconds,
  isOneOf,
  isPlainObject,
  isText,
  isTime,
  isWholeNumber,
  knownFields,
  mustBe,
} from '../shared/formats/check-fields.ts';
import { parseCounter } from '../shared/keys/counter.ts';
import { valueTypes } from '../shared/keys/value-type.ts';
import { ownValue } from '../shared/own-value.ts';
import { isOtherSpelling } from '../shared/text/nearest-name.ts';
import { quoted } from '../shared/text/quoted.ts';
import { withMonotonicDeadline } from './connection/call-limits.ts';
import type {
  AnyOperation,
  AnyTransaction,
  Bytes,
  CallOptions,
  Condition,
  ContactListeners,
  ImportOptions,
  KeyRange,
  RangeOptions,
  ReadOptions,
  SetOptions,
  WatchOptions,
} from './kv-api.ts';

const isBytes: Check = (value) =>
  typeof value === 'string' || types.isUint8Array(value)
    ? undefined
    : 'a string, a Buffer or a Uint8Array';

const isSignal: Check = (value) =>
  typeof value === 'object' && value !== null && 'aborted' in value ? undefined : 'an AbortSignal';

const isObject: Check = (value) => (isPlainObject(value) ? undefined : 'an object');

const conditionChecks: Readonly<Record<string, Checks>> = {
  absent: {},
  exists: {},
  revision: { revision: isWholeNumber },
  value: { value: isBytes },
} satisfies Record<Condition['type'], Checks>;

const isCondition: Check = (value) => {
  const type = isPlainObject(value) ? value.type : undefined;
  const checks = typeof type === 'string' ? ownValue(conditionChecks, type) : undefined;
  if (checks === undefined) {
    return "{ type: 'absent' }, { type: 'exists' }, { type: 'revision', revision } or { type: 'value', value }";
  }
  checkObject('the condition', value, checks);
  return undefined;
};

export const isRequestId: Check = (value) => {
  checkObject('requestId', value, { client: isText, sequence: isWholeNumber });
  return undefined;
};

/** Extends a check to accept Infinity and Number.MAX_VALUE, which callers use to mean "unlimited". */
const orUnlimited =
  (check: Check): Check =>
  (value) =>
    isUnlimited(value) ? undefined : check(value);

function isUnlimited(value: unknown): boolean {
  return typeof value === 'number' && value >= Number.MAX_VALUE;
}

/** Converts a limit, duration or revision to its wire form: an integer, with 0 meaning unlimited. */
export function toWireNumber(value: number): number {
  return isUnlimited(value) ? 0 : Math.floor(value);
}

/**
 * Validates a limit. A fractional value is rounded down, but a value between 0 and 1 is rejected, because rounding it
 * to 0 would mean unlimited.
 */
const isLimit = orUnlimited((value) =>
  isWholeNumber(typeof value === 'number' && value > 1 ? Math.floor(value) : value),
);

/** Rejects numbers beyond 2^53, which have already lost precision. */
export const isAmount: Check = (value) =>
  Number.isSafeInteger(value) ||
  (typeof value === 'bigint' && parseCounter(`${value}`) !== undefined)
    ? undefined
    : 'a safe integer or a signed 64-bit bigint';

export const isDuration = orUnlimited(isMilliseconds);

/**
 * Maps each option to its validator. The type requires an entry for every option, because an option without a validator
 * is silently dropped.
 */
type ChecksOf<Fields> = Readonly<Record<Exclude<keyof Fields, 'perfDeadline'>, Check>>;

const callChecks: ChecksOf<CallOptions> = {
  timeoutMs: isTime,
  deadline: isTime,
  patienceMs: isTime,
  signal: isSignal,
};
const listChecks = {
  ...callChecks,
  consistency: isOneOf('linearizable', 'stale'),
  maxLagMs: isDuration,
};
const readChecks: ChecksOf<ReadOptions> = {
  ...listChecks,
  revision: orUnlimited(isWholeNumber),
  kept: isBoolean,
};
const rangeChecks: ChecksOf<RangeOptions> = {
  ...readChecks,
  limit: isLimit,
  reverse: isBoolean,
  keysOnly: isBoolean,
  delimiter: isText,
  match: isText,
  ignoreCase: isBoolean,
  onRestricted: isFunction,
  softDelimiter: isText,
  sizes: isBoolean,
  retainedSizes: isBoolean,
  valueContains: isText,
  valueBytesMax: isWholeNumber,
  authors: isBoolean,
  predecessorOf: isWholeNumber,
};
const contactChecks: ChecksOf<ContactListeners> = {
  onOutOfTouch: isFunction,
  onInTouch: isFunction,
};
const watchChecks: ChecksOf<WatchOptions> = {
  ...contactChecks,
  signal: isSignal,
  fromRevision: isWholeNumber,
  initial: isBoolean,
  keysOnly: isBoolean,
  previous: isBoolean,
  progressIntervalMs: isDuration,
};
export const isValueType = isOneOf(...valueTypes);
const noteChecks = { note: isText, changeset: isText };
const importChecks: ChecksOf<ImportOptions> = {
  ifAbsent: isBoolean,
  dryRun: isBoolean,
  onProgress: isFunction,
  ...noteChecks,
};
const requestChecks = { ...callChecks, requestId: isRequestId };
const writeChecks = { requestId: isRequestId, ...noteChecks };
const keyWriteChecks = { condition: isCondition, ...writeChecks };
const deleteChecks = { ...keyWriteChecks, returnPrevious: isBoolean };
const setChecks: ChecksOf<Omit<SetOptions, keyof CallOptions>> = {
  ...deleteChecks,
  ttlMs: isDuration,
  valueType: isValueType,
  keepTtl: isBoolean,
  ifEmpty: isBoolean,
  leaseId: isWholeNumber,
};

/**
 * Options that filter keys. Methods that do not support filtering must reject them, because ignoring a filter would
 * select every key.
 */
const filterOptions = ['match', 'ignoreCase', 'valueContains'];

/**
 * Options that restrict what a write changes. Methods that do not support them must reject them, to avoid changing more
 * data than intended.
 */
const narrowingOptions = [...filterOptions, 'condition', 'ifAbsent', 'dryRun', 'requestId'];

/**
 * Options that `increment` rejects. Includes TTLs and leases, because ignoring them would create a counter that never
 * expires.
 */
const rejectedByIncrement = [...narrowingOptions, 'ttlMs', 'leaseId'];

/**
 * Option names that other libraries use to narrow a range. Range deletes reject them, because ignoring them would
 * delete too many keys.
 */
const foreignRangeOptions = [
  'limit',
  'suffix',
  'pattern',
  'from',
  'to',
  'after',
  'before',
  'until',
  'stop',
  'gt',
  'gte',
  'lt',
  'lte',
  'startKey',
  'startAfter',
  'endKey',
  'rangeEnd',
];

interface Options {
  readonly known: Checks;
  /** Options that the method rejects. Other unknown options are ignored, so one object can be shared between calls. */
  readonly refused: readonly string[];
}

function defineOptions(known: Checks, rejected: readonly string[] = []): Options {
  return { known, refused: rejected.filter((name) => !(name in known)) };
}

const methods = {
  get: defineOptions(readChecks, filterOptions),
  find: defineOptions(readChecks, filterOptions),
  list: defineOptions(listChecks, filterOptions),
  range: defineOptions(rangeChecks),
  rangeAll: defineOptions(rangeChecks),
  count: defineOptions(rangeChecks),
  watch: defineOptions(watchChecks, filterOptions),
  history: defineOptions(
    {
      ...callChecks,
      ...contactChecks,
      fromRevision: isWholeNumber,
      previous: isBoolean,
      keysOnly: isBoolean,
      onRestricted: isFunction,
    },
    filterOptions,
  ),
  follow: defineOptions(
    { ...contactChecks, timeoutMs: isTime, signal: isSignal, cacheFile: isText },
    filterOptions,
  ),
  register: defineOptions({ ...callChecks, ...contactChecks, ttlMs: isMilliseconds }, [
    ...narrowingOptions,
    'leaseId',
  ]),
  set: defineOptions({ ...setChecks, ...callChecks }, narrowingOptions),
  delete: defineOptions({ ...deleteChecks, ...callChecks }, narrowingOptions),
  touch: defineOptions({ ...keyWriteChecks, ...callChecks }, narrowingOptions),
  increment: defineOptions({ ...writeChecks, ...callChecks }, rejectedByIncrement),
  deleteRange: defineOptions({ ...writeChecks, dryRun: isBoolean, ...callChecks }, [
    ...narrowingOptions,
    'limit',
  ]),
  txn: defineOptions({ ...writeChecks, ...callChecks }, narrowingOptions),
  batch: defineOptions({ ...noteChecks, ...callChecks }, narrowingOptions),
  import: defineOptions({ ...importChecks, ...callChecks }, narrowingOptions),
  newChangeset: defineOptions(callChecks),
  revisionAt: defineOptions(callChecks),
  retention: defineOptions(callChecks, narrowingOptions),
  guards: defineOptions(callChecks),
  setGuard: defineOptions({ ...callChecks, force: isBoolean, dryRun: isBoolean }, narrowingOptions),
  outcome: defineOptions(callChecks),
  sessions: defineOptions({ ...callChecks, limit: isLimit }),
  grantLease: defineOptions(requestChecks, ['condition']),
  keepLease: defineOptions(callChecks),
  revokeLease: defineOptions(requestChecks, narrowingOptions),
  leases: defineOptions({ ...callChecks, limit: isLimit, leaseId: isWholeNumber, at: isObject }),
  lock: defineOptions({ ...callChecks, ...contactChecks, ttlMs: isMilliseconds }),
  observe: defineOptions({ ...contactChecks, signal: isSignal }),
  getServers: defineOptions(callChecks),
  /** Options for the admin methods of `client.cluster`, `client.access` and `client.gossip`. */
  node: defineOptions({ ...callChecks, at: isObject }),
};

export type Method = keyof typeof methods;

/** A default that needs no validation, for the methods that are called most often. */
export const noOptions = Object.freeze({});

/** Validates the options and returns only those that the method supports. `deadline` becomes `perfDeadline`. */
export function validateOptions<Given extends object>(
  method: Method,
  given: Given,
): Partial<Given> {
  if (given === noOptions) return given;
  const { known, refused: rejected } = methods[method];
  const options = knownFields('the options', given, known);
  const name = findActiveField(given, rejected);
  if ('perfDeadline' in given && 'deadline' in known)
    Reflect.set(options, 'perfDeadline', given.perfDeadline);
  if (name === undefined) return withMonotonicDeadline(options);
  throw new MokvError('USAGE', `this method does not support the option ${quoted(name)}`, {
    hint: filterOptions.includes(name)
      ? "patterns are only supported by range, rangeAll, count and a view's entries"
      : `supported options: ${Object.keys(known).join(', ')}`,
  });
}

/**
 * Finds a field that matches one of `names` in any spelling. Skips no-op values such as `dryRun: false` and `limit:
 * Infinity`.
 */
function findActiveField(fields: object, names: readonly string[]): string | undefined {
  for (const written in fields) {
    if (!names.some((name) => isOtherSpelling(written, name))) continue;
    const value: unknown = Reflect.get(fields, written);
    if (value && !isUnlimited(value)) return written;
  }
  return undefined;
}

function rejectFields(what: string, fields: object, names: readonly string[]): void {
  const name = findActiveField(fields, names);
  if (name === undefined) return;
  throw new MokvError('USAGE', `${quoted(name)} is not supported in ${what}`, {
    hint: 'ignoring this field could change more data than intended; remove it to proceed anyway',
  });
}

/** Validates a required argument. */
export function checkRequired(name: string, value: unknown, check: Check): void {
  const expected = check(value);
  if (expected !== undefined) throw mustBe(name, expected, value);
}

export function checkKey(key: unknown): void {
  if (typeof key !== 'string') throw mustBe('the key', 'a string', key);
  // UTF-8 encoding replaces every unpaired surrogate with U+FFFD, so distinct keys could collide.
  if (!key.isWellFormed()) throw new MokvError('USAGE', 'the key contains an unpaired surrogate');
}

/** Converts a value to bytes. Buffers are copied because the caller may modify them while the operation is queued. */
export function toValueBytes(value: string | Uint8Array): Uint8Array {
  const expected = isBytes(value);
  if (expected === undefined) return Buffer.from(value);
  throw mustBe(
    'the value',
    expected,
    value,
    "use the client's json() view to store any JSON-serializable value",
  );
}

const boundNames = ['prefix', 'start', 'end'] as const satisfies (keyof KeyRange)[];
const bounds: Checks = { prefix: isText, start: isText, end: isText };

/**
 * Validates the bounds of a range read. An undefined bound is ignored, e.g. `start` on the first page of a pagination
 * loop.
 */
export function validateRange(range: KeyRange): KeyRange {
  return knownFields('the range', range, bounds);
}

/**
 * Validates the bounds of a range delete, rejecting anything that could delete more keys than intended. `outer` is the
 * enclosing operation or the call options, and may be the same object as the range.
 */
export function validateDeleteRange(given: KeyRange, outer: object): KeyRange {
  const range = validateRange(given);
  for (const name of boundNames) {
    if (given[name] === null) throw mustBe(name, 'a string', null);
    if (name in given && !given[name]) {
      const problem = given[name] === '' ? 'empty' : 'undefined';
      throw new MokvError('USAGE', `the range's ${name} is ${problem}`, {
        hint: 'omit a bound that should not limit the range; {} selects all keys',
      });
    }
  }
  // Options such as `dryRun` have no effect inside the range, so reject them there unless they are also set on the
  // enclosing operation or call options.
  const unhandled = narrowingOptions.filter((name) => !Reflect.get(outer, name));
  rejectFields('the range', given, [...unhandled, ...foreignRangeOptions]);
  rejectFields('the options', outer, foreignRangeOptions);
  // If the range is open-ended, reject unknown fields: they may be misnamed bounds.
  if (!range.prefix && !(range.start && range.end)) checkFields('the range', given, bounds);
  const missing = boundNames.filter((name) => !range[name]);
  const misplaced = findActiveField(outer, missing);
  if (misplaced !== undefined) {
    throw new MokvError('USAGE', `${misplaced} must be specified inside the range`);
  }
  return range;
}

const comparison: Checks = {
  key: isText,
  relation: isOneOf('equal', 'notEqual', 'less', 'greater'),
  target: (value) => {
    const isValueTarget = isPlainObject(value) && value.type === 'value';
    const types = ['modRevision', 'createRevision', 'version'];
    checkObject('target', value, isValueTarget ? { value: isBytes } : { number: isWholeNumber });
    return isValueTarget ? undefined : isOneOf('value', ...types)(Object(value).type);
  },
};

interface Shape extends Options {
  readonly required: Checks;
}

function defineShape(required: Checks, others: Checks = {}, rejected = narrowingOptions): Shape {
  return { required, ...defineOptions({ type: isText, ...required, ...others }, rejected) };
}

const operations: Readonly<Record<string, Shape>> = {
  get: defineShape({ key: isText }, {}, []),
  set: defineShape({ key: isText, value: isBytes }, setChecks),
  delete: defineShape({ key: isText }, deleteChecks),
  deleteRange: defineShape({ range: isObject }, {}, [...narrowingOptions, 'limit']),
  touch: defineShape({ key: isText, ttlMs: isDuration }),
  increment: defineShape({ key: isText }, { by: isAmount, ...writeChecks }, [
    ...rejectedByIncrement,
    'value',
  ]),
} satisfies Record<AnyOperation['type'], Shape>;

export function checkOperation(operation: AnyOperation<Bytes>): void {
  const type = isPlainObject(operation) ? operation.type : undefined;
  const shape = typeof type === 'string' ? ownValue(operations, type) : undefined;
  if (shape === undefined) {
    const expected = isOneOf(...Object.keys(operations))(undefined) ?? '';
    throw mustBe('the operation type', expected, type);
  }
  checkObject('the operation', operation, shape.required, shape.known);
  rejectFields('the operation', operation, shape.refused);
  if (operation.type === 'deleteRange') validateDeleteRange(operation.range, operation);
}

export const isList: Check = (value) => (Array.isArray(value) ? undefined : 'an array');

const lists: Checks = { compares: isList, success: isList, failure: isList };

export function checkTransaction(transaction: Partial<AnyTransaction<Bytes>>): void {
  const { compares, success, failure } = knownFields('the transaction', transaction, lists);
  // If `compares`, `success` or `failure` is missing, reject unknown fields, because the caller may have misnamed it
  // (e.g. `if` for `compares`).
  if (!(compares && success && failure)) checkFields('the transaction', transaction, lists);
  rejectFields('the transaction', transaction, narrowingOptions);
  for (const one of compares ?? []) checkObject('a comparison', one, comparison);
  for (const operation of [...(success ?? []), ...(failure ?? [])]) checkOperation(operation);
}

/**
 * Validates an object's fields. The fields in `required` must be present, and the remaining fields in `known` are
 * optional.
 */
function checkObject(what: string, value: unknown, required: Checks, known = required): void {
  if (!isPlainObject(value)) throw mustBe(what, 'an object', value);
  knownFields(what, value, known);
  for (const [name, check] of Object.entries(required)) {
    if (!isAbsent(value[name])) continue;
    throw mustBe(`${name} of ${what}`, check(undefined) ?? 'given', value[name]);
  }
}
