import { Drop, toValue, toValueSync } from 'liquidjs';
import { MokvError } from '../../shared/errors.ts';
import { emptyCollections, Keyword } from './data-variable.ts';
import { ExactNumber } from './json-filters.ts';

// Many values are strings only because nobody recorded their type. These rules give the answer that holds for either
// type, and refuse if there is none.

const falseWord = /^\s*(false|no|off|0)\s*$/i;
const trueWord = /^\s*(true|yes|on|1)\s*$/i;
const numeric = /^\s*[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?\s*$/i;
const integer = /^\s*[+-]?\d+\s*$/;
const version = /^v?\d+(\.(0|[1-9]\d*))+$/;
const naturalOrder = new Intl.Collator('en', { numeric: true });

/** Returns undefined for a value that looks false, but that Liquid takes as true. */
export function truthOf(given: unknown): boolean | undefined {
  const value = toValue(meaningOf(given));
  if (value === 0 || (typeof value === 'string' && falseWord.test(value))) return undefined;
  return (value ?? false) !== false;
}

export function isEqual(left: unknown, right: unknown): boolean {
  const [a, b] = [toValue(left), toValue(right)];
  if (isSpecialLiteral(left))
    return [meaningOf(right), b].some((one) => toValueSync(left.equals(one)));
  if (isSpecialLiteral(right)) return isEqual(right, left);
  if (a === b) return true;
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, index) => isEqual(item, b[index]));
  if (left instanceof ExactNumber || right instanceof ExactNumber)
    return isNumeric(left) && isNumeric(right) && compare(left, right) === 0;
  const [x, y] = [Keyword.meaningOf(left), Keyword.meaningOf(right)];
  return x === y || spells(x, y) || spells(y, x);
}

/** Whether the value is `nil`, `empty` or `blank`. */
function isSpecialLiteral(value: unknown): value is { equals(other: unknown): unknown } {
  return value instanceof Drop && 'equals' in value;
}

function spells(text: unknown, other: unknown): boolean {
  if (typeof text !== 'string') return false;
  if (typeof other === 'boolean' && text === `${other}`) return true;
  const isSimilar =
    typeof other === 'number'
      ? numeric.test(text) && Number(text) === other
      : typeof other === 'boolean'
        ? (other ? trueWord : falseWord).test(text)
        : (other === 'true' || other === 'false') && text.trim() === other;
  if (!isSimilar) return false;
  // 010 may be octal or an ID, and Liquid has already rounded a literal of 2^53 or more.
  if (typeof other === 'number' && Math.abs(other) < 2 ** 53 && !/^\D*0\d/.test(text)) return true;
  throw new MokvError('CONFIG', 'the compared values differ only in their spelling', {
    hint: 'compare key["NAME"] with its exact text in quotes, such as "off"',
  });
}

export function isNumeric(value: unknown): boolean {
  return typeof toValue(value) !== 'object' && numeric.test(`${value}`);
}

/** Orders two numbers or versions, and is NaN if one is missing. Returns undefined for text and other values. */
export function compare(left: unknown, right: unknown): number | undefined {
  if ([left, right].some((one) => toValue(meaningOf(one)) == null)) return Number.NaN;
  if ([left, right].some((one) => typeof toValue(one) === 'object')) return undefined;
  const [a, b] = [`${left}`, `${right}`];
  // A number as one operand states the intent.
  const hasNumber = typeof left === 'number' || typeof right === 'number';
  const areVersions = !hasNumber && version.test(a) && version.test(b);
  if (!numeric.test(a) || !numeric.test(b)) {
    if (areVersions) return naturalOrder.compare(a, b);
    return hasNumber || areMisordered(a, b) ? rejectAsNumber() : undefined;
  }
  if (!hasNumber && integer.test(a) && integer.test(b)) return Number(BigInt(a) - BigInt(b));
  const order = Math.sign(Number(a) - Number(b));
  if (!areVersions || naturalOrder.compare(a, b) === order) return order;
  throw new MokvError('CONFIG', 'the values have one order as decimals and another as versions', {
    hint: 'convert one first: {% assign x = VALUE | plus: 0 %} for a decimal, or | append: ".0" for a version',
  });
}

/** Whether two amounts, such as 30s and 5s, are in another order as text. */
function areMisordered(a: string, b: string): boolean {
  return /^\d/.test(a) && /^\d/.test(b) && a < b !== naturalOrder.compare(a, b) < 0;
}

/** Converts an operand of arithmetic, for which Liquid would read 1e3 and "1m" as 1, and other text as 0. */
export function toNumber(operand: unknown): unknown {
  if (typeof toValue(operand) !== 'string') return operand;
  return isNumeric(operand) ? Number(`${operand}`) : rejectAsNumber();
}

function rejectAsNumber(): never {
  throw new MokvError('CONFIG', 'a value that is used as a number is not one', {
    hint: 'remove its unit first, as in {% assign n = VALUE | remove: "s" %}, or give it a default',
  });
}

function meaningOf(value: unknown): unknown {
  return emptyCollections.has(value as object) ? null : Keyword.meaningOf(value);
}
