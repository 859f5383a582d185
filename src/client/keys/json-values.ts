import { types } from 'node:util';
import { type ErrorCode, MokvError } from '../../shared/errors.ts';
import { mustBe } from '../../shared/formats/check-fields.ts';
import { parseExactJson, significantDigits } from '../../shared/formats/json.ts';
import { quoted } from '../../shared/text/quoted.ts';

export type Path = readonly (PropertyKey | { readonly key: PropertyKey })[];
export type Container = Readonly<Record<string, unknown>>;

export function valueError(
  code: ErrorCode,
  key: string,
  problem: string,
  hint?: string,
): MokvError {
  return new MokvError(code, `the value of ${quoted(key)} ${problem}`, { hint });
}

/** Describes a place within a value, for the end of a message. */
export function at(path: Path): string {
  const names = Array.from(path, (part) => String(typeof part === 'object' ? part.key : part));
  return names.length === 0 ? '' : ` at ${quoted(names.join('.'))}`;
}

/** Parses JSON, or returns undefined. A number that a double cannot hold becomes a bigint or a `JSON.rawJSON` object. */
export function parseValue(text: string): unknown {
  return parseExactJson(text, (source) => {
    const number = Number(source);
    if (/^-?\d+$/.test(source))
      return `${number}` === source && BigInt(number) === BigInt(source) ? number : BigInt(source);
    const digits = significantDigits(source) ?? '0';
    // C and others print a double with more digits than it needs, such as 0.10000000000000001.
    const spellings = [`${number}`, number.toPrecision(Math.min(digits.length, 100))];
    const isDouble = digits === '0' || spellings.map(significantDigits).includes(digits);
    return isDouble ? number : JSON.rawJSON(source);
  });
}

/** Like JSON.stringify, but writes a bigint as an integer, and throws USAGE instead of dropping or mangling data. */
export function stringifyValue(given: unknown, prepare = (one: unknown): unknown => one): string {
  try {
    const value = prepare(given);
    // A replacer is several times slower, so use it only if needed.
    if (!checkJson(value, [])) return JSON.stringify(value);
    return JSON.stringify(value, (_, one) =>
      needsDigits(one) ? JSON.rawJSON(`${BigInt(one)}`) : one,
    );
  } catch (error) {
    // A circular structure overflows the stack.
    throw error instanceof MokvError ? error : mustBe('the value', 'JSON-serializable', given);
  }
}

/** Throws unless JSON can represent the value. Returns whether any part of it `needsDigits`. */
function checkJson(given: unknown, path: PropertyKey[]): boolean {
  if (isScalar(given)) return needsDigits(given);
  const value =
    hasToJson(given) && !isLossy(given) ? given.toJSON(String(path.at(-1) ?? '')) : given;
  if (needsDigits(value)) return true;
  if (isScalar(value) || (value === undefined && typeof path.at(-1) === 'string')) return false;
  if (!isContainer(value)) throw mustBe(`the value${at(path)}`, 'JSON-serializable', value);
  let hasDigits = false;
  for (const name of Array.isArray(value) ? value.keys() : Object.keys(value)) {
    path.push(name);
    hasDigits = checkJson(value[name], path) || hasDigits;
    path.pop();
  }
  return hasDigits;
}

/** JSON.stringify rejects a bigint, and writes another integer in place of a double from 2^53 to 10^21. */
export function needsDigits(value: unknown): boolean {
  if (typeof value !== 'number') return typeof value === 'bigint';
  return Math.abs(value) > Number.MAX_SAFE_INTEGER && Math.abs(value) < 1e21;
}

function isScalar(value: unknown): boolean {
  return (
    typeof value === 'string' ||
    typeof value === 'boolean' ||
    value === null ||
    Number.isFinite(value)
  );
}

/** Whether the value is one of the built-ins whose `toJSON` mangles it: a Buffer or an invalid Date. */
function isLossy(value: unknown): boolean {
  return ArrayBuffer.isView(value) || (types.isDate(value) && Number.isNaN(value.getTime()));
}

export function hasToJson(value: unknown): value is { toJSON(name: string): unknown } {
  return typeof (value as Container | undefined)?.toJSON === 'function';
}

/** Whether a value keeps its data in its properties, unlike a Map or an Error. The tag is the same in every realm. */
export function isContainer(value: unknown): value is Container {
  return Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]';
}
