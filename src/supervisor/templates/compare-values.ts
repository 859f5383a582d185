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
const versionOrder = new Intl.Collator('en', { numeric: true });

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
    return compare(left, right) === 0;
  const [x, y] = [Keyword.meaningOf(left), Keyword.meaningOf(right)];
  return x === y || spells(x, y) || spells(y, x);
}

/** Whether the value is `nil`, `empty` or `blank`. */
function isSpecialLiteral(value: unknown): value is { equals(other: unknown): unknown } {
  return value instanceof Drop && 'equals' in value;
}

function spells(text: unknown, other: unknown): boolean {
  if (typeof text !== 'string') return false;
  // Liquid has already rounded a literal of 2^53 or more.
  const isExact =
    typeof other === 'number' ? Math.abs(other) < 2 ** 53 : typeof other === 'boolean';
  if (isExact && text === `${other}`) return true;
  const isSimilar =
    typeof other === 'number'
      ? numeric.test(text) && Number(text) === other
      : typeof other === 'boolean'
        ? (other ? trueWord : falseWord).test(text)
        : (other === 'true' || other === 'false') && text.trim() === other;
  if (!isSimilar) return false;
  throw new MokvError('CONFIG', 'the compared values differ only in their spelling', {
    hint: 'compare key["NAME"] with a quoted string, or convert it first with | strip or | plus: 0',
  });
}

export function isNumeric(value: unknown): boolean {
  return typeof toValue(value) !== 'object' && numeric.test(`${value}`);
}

/** Orders two numbers or versions. Returns undefined for other values. */
export function compare(left: unknown, right: unknown): number | undefined {
  if ([left, right].some((one) => typeof toValue(one) === 'object')) return undefined;
  const [a, b] = [`${left}`, `${right}`];
  const asVersions = version.test(a) && version.test(b) ? versionOrder.compare(a, b) : undefined;
  if (!numeric.test(a) || !numeric.test(b)) return asVersions;
  const isRounded = [left, right].some((one) => typeof one === 'number');
  if (!isRounded && integer.test(a) && integer.test(b)) return Number(BigInt(a) - BigInt(b));
  const order = Math.sign(Number(a) - Number(b));
  // A number as one operand states the intent, unless the other has a trailing zero, as 1.10 has.
  const texts = [left, right].filter((one) => typeof one === 'string');
  const mayBeVersion = texts.length === 2 || texts[0]?.endsWith('0');
  if (!mayBeVersion || (asVersions ?? order) === order) return order;
  throw new MokvError('CONFIG', 'the values have one order as decimals and another as versions', {
    hint: 'convert a decimal first with | plus: 0, or a version to three parts with | append: ".0"',
  });
}

function meaningOf(value: unknown): unknown {
  return emptyCollections.has(value as object) ? null : Keyword.meaningOf(value);
}
