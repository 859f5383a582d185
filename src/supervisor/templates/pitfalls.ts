import { isExportedTyped, toYamlPath } from '../../shared/keys/yaml-mapping.ts';
import { toMap, unwrapFalse } from './data-variable.ts';
import { folderViews } from './folder-variables.ts';

/**
 * A likely mistake in a template: an expression that is valid Liquid but probably doesn't do what its author intended.
 */
export interface Pitfall {
  /**
   * The value that triggered the warning, used to identify the template variable that holds it. The value may be a
   * secret, so warnings include it only if it is a known word such as "false".
   */
  readonly value: unknown;
  /** Defaults to `template-type`. */
  readonly check?: 'template-map';
  readonly message: string;
  /** `source` is the variable as written in the template, if known. */
  readonly hint: (source: string | undefined) => string;
  readonly isTruthTest?: boolean;
}

const falseWord = /^(false|no|off|0)$/i;
const trueWord = /^(true|yes|on|1)$/i;
const numeric = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i;

export const replacedFalse: Pitfall = {
  value: false,
  message: 'the default filter replaces false with true',
  hint: () => 'write default: true, allow_false: true',
};

/** Finds values such as "false" and 0, which are truthy in Liquid. Only nil and the boolean false are falsy. */
export function findTruthinessPitfall(values: Iterable<unknown>): Pitfall | undefined {
  for (const value of values) {
    if (value !== 0 && !(typeof value === 'string' && falseWord.test(value.trim()))) continue;
    const word = value === 0 ? '0' : `"${value.trim()}"`;
    const hint = (source = 'VALUE'): string => {
      const typed = value === 'false' && toDataExpression(source);
      return `use ${typed || `${source} != ${word}`}; to test only that it exists, use ${source} != nil`;
    };
    const message = `the ${value === 0 ? 'number' : 'string'} ${word} is truthy in a condition`;
    return { value, message, hint, isTruthTest: true };
  }
  return undefined;
}

/**
 * Detects a comparison that fails only because the types differ, such as "5" and 5. Returns undefined if one of the
 * candidates equals `wanted` exactly.
 */
export function findEqualityPitfall(
  wanted: unknown,
  candidates: Iterable<unknown>,
): Pitfall | undefined {
  let trap: Pitfall | undefined;
  for (const candidate of candidates) {
    const [left, right] = [unwrapFalse(wanted), unwrapFalse(candidate)];
    if (left === right) return undefined;
    trap ??= findTypeMismatch(left, right) ?? findTypeMismatch(right, left);
  }
  return trap;
}

function findTypeMismatch(text: unknown, typed: unknown): Pitfall | undefined {
  if (typeof text !== 'string') return undefined;
  const isSpelled =
    typeof typed === 'boolean'
      ? (typed ? trueWord : falseWord).test(text.trim())
      : typeof typed === 'number' && parseNumber(text) === typed;
  if (!isSpelled) return undefined;
  const hint = (source?: string): string => {
    const spelling = isExportedTyped(text) && text === `${typed}` && toDataExpression(source);
    if (spelling) return `use ${spelling}`;
    return 'quote the literal to compare with a string; omit the quotes for a boolean or number from the "data" variable';
  };
  return {
    value: text,
    message: `a string never equals a ${typeof typed}, even if they look the same`,
    hint,
  };
}

/** Finds numeric strings whose lexicographic order differs from their numeric order. */
export function findOrderingPitfall(left: unknown, right: unknown): Pitfall | undefined {
  if (typeof left !== 'string' || typeof right !== 'string') return undefined;
  const difference = parseNumber(left) - parseNumber(right);
  if (!(left < right ? difference > 0 : difference < 0)) return undefined;
  const hint = (source?: string): string => {
    const spelling = isExportedTyped(left) && isExportedTyped(right) && toDataExpression(source);
    if (spelling) return `use ${spelling}`;
    return `read the numbers from the "data" variable, or convert the string: {% assign n = ${source ?? 'VALUE'} | plus: 0 %}`;
  };
  return {
    value: left,
    message: 'these numbers are compared as strings, so 10 sorts before 9',
    hint,
  };
}

/** Checks `value.size` or `value.first`. In standard Liquid, they return a map's entry count and its first entry. */
export function findPropertyPitfall(value: unknown, name: string): Pitfall | undefined {
  const map = toMap(value);
  if (!map || Object.prototype.propertyIsEnumerable.call(map, name)) return undefined;
  // The objects of `parse_json` do have a size. Only `createMap` hides it.
  if (name === 'size' && !Object.hasOwn(map, name) && !folderViews.has(map)) return undefined;
  return mapPitfall(map, name);
}

/** Checks `value | size` or `value | first`. */
export function findFilterPitfall(name: string, value: unknown, result: unknown) {
  const map = toMap(value);
  const isWrong = map && (folderViews.has(map) || (!result && Object.keys(map).length > 0));
  return isWrong ? mapPitfall(map, name) : undefined;
}

function mapPitfall(value: object, name: string): Pitfall {
  const use = name === 'size' ? '{% assign n = data.NAME | size %}' : 'a loop with limit: 1';
  const hint = (): string =>
    `use folder["NAME"].keys.${name} or ${use}; to read a key with that name, write ["${name}"]`;
  return { value, check: 'template-map', message: `"${name}" does not work on this map`, hint };
}

function parseNumber(text: string): number {
  return numeric.test(text.trim()) ? Number(text) : Number.NaN;
}

/** Turns `key["db/tls"]` into `data.db.tls`, and `one.key.tls` into `one.data.tls`. */
function toDataExpression(source: string | undefined): string | undefined {
  const [, owner = '', dotted, , bracketed] =
    /^(.*\.)?key(?:\.([^.[]+)|\[(["'])(.*)\3\])$/.exec(source ?? '') ?? [];
  const name = dotted ?? bracketed;
  if (name === undefined) return undefined;
  const steps = toYamlPath(name).map((part) =>
    /^[a-z_][\w-]*$/i.test(part) ? `.${part}` : `[${JSON.stringify(part)}]`,
  );
  return `${owner}data${steps.join('')}`;
}
