import { MokvError } from '../errors.ts';
import { ownValue } from '../own-value.ts';
import { isOtherSpelling, isTypo, nearestName } from '../text/nearest-name.ts';
import { quoted } from '../text/quoted.ts';

/** Returns a description of the expected value, such as "a number", or undefined if the value is valid. */
export type Check = (value: unknown) => string | undefined;

export type Checks = Readonly<Record<string, Check>>;

/**
 * Validates an options object at runtime, so that typos by JavaScript callers are not silently ignored.
 * @throws USAGE for an unknown field or an invalid value.
 */
export function checkFields(what: string, fields: unknown, checks: Checks): void {
  if (!isPlainObject(fields)) throw mustBe(what, 'an object', fields);
  for (const name in fields) {
    const check = ownValue(checks, name);
    const value = fields[name];
    if (check === undefined) throw unknownFieldError(what, name, Object.keys(checks));
    if (value === undefined) continue;
    const expected = check(value);
    if (expected !== undefined) throw mustBe(name, expected, value);
  }
}

/**
 * Picks and validates the non-null fields listed in `checks`. Ignores other fields, because structural typing lets
 * callers pass larger objects, such as their config or a previously read item.
 * @throws USAGE for an invalid value or a misspelled field name.
 */
export function knownFields<Fields extends object>(
  what: string,
  fields: Fields,
  checks: Checks,
): Partial<Fields> {
  if (!isPlainObject(fields)) throw mustBe(what, 'an object', fields);
  for (const name in fields) {
    const intended = Object.hasOwn(checks, name)
      ? undefined
      : findIntendedField(fields, name, checks);
    if (intended !== undefined) throw unknownFieldError(what, name, [intended], intended);
  }
  const known: Record<string, unknown> = {};
  for (const name in checks) {
    const value = fields[name];
    if (isAbsent(value)) continue;
    const expected = checks[name]?.(value);
    if (expected !== undefined) throw mustBe(name, expected, value);
    known[name] = value;
  }
  return known as Partial<Fields>;
}

/**
 * Returns the known field that `written` is a misspelling of, if any. Skips fields that are already set, and similar
 * names whose value has the wrong type: a `tracer` object is not a typo for the `trace` function.
 */
export function findIntendedField(
  fields: Readonly<Record<string, unknown>>,
  written: string,
  checks: Checks,
): string | undefined {
  const value = fields[written];
  if (isAbsent(value)) return undefined;
  return Object.keys(checks).find(
    (name) =>
      isAbsent(fields[name]) &&
      (isOtherSpelling(written, name) ||
        (isTypo(written, name) && checks[name]?.(value) === undefined)),
  );
}

export function isAbsent(value: unknown): value is null | undefined {
  return value === undefined || value === null;
}

/**
 * Creates an error such as `ttlMs must be a number of milliseconds, got a string`. Omits string values, which may be
 * secrets.
 */
export function mustBe(name: string, expected: string, value: unknown, hint?: string): MokvError {
  return new MokvError('USAGE', `${name} must be ${expected}, got ${describeType(value)}`, {
    hint,
  });
}

export const isBoolean: Check = (value) =>
  typeof value === 'boolean' ? undefined : 'true or false';

export const isText: Check = (value) => (typeof value === 'string' ? undefined : 'a string');

export const isFunction: Check = (value) =>
  typeof value === 'function' ? undefined : 'a function';

/** Validates a non-negative duration in milliseconds. A fractional part is allowed but has no effect. */
export const isMilliseconds: Check = (value) =>
  typeof value === 'number' && value >= 0 && value <= Number.MAX_SAFE_INTEGER
    ? undefined
    : 'a number of milliseconds';

/** Accepts any number. Infinity means that there is no limit. */
export const isTime: Check = (value) =>
  typeof value === 'number' && !Number.isNaN(value) ? undefined : 'a number of milliseconds';

export const isWholeNumber: Check = (value) =>
  Number.isSafeInteger(value) && Number(value) >= 0 ? undefined : 'a whole number';

export function isOneOf(...names: readonly string[]): Check {
  const [last = '', ...others] = names.map((name) => `'${name}'`).reverse();
  const list = `${others.reverse().join(', ')} or ${last}`;
  return (value) => (names.some((name) => name === value) ? undefined : list);
}

export function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function unknownFieldError(
  what: string,
  name: string,
  names: readonly string[],
  nearest = nearestName(name, names),
): MokvError {
  return new MokvError('USAGE', `unknown field ${quoted(name)} in ${what}`, {
    hint: nearest ? `did you mean "${nearest}"?` : `valid fields: ${names.join(', ')}`,
  });
}

function describeType(value: unknown): string {
  if (value === null || value === undefined || Number.isNaN(value)) return String(value);
  if (Array.isArray(value)) return 'an array';
  if (typeof value === 'object') return `an object (${value.constructor?.name ?? 'Object'})`;
  return typeof value === 'number' ? `${value}` : `a ${typeof value}`;
}
