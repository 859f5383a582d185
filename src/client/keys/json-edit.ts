import { isDeepStrictEqual } from 'node:util';
import { JsonScanner } from '../../shared/formats/json-scanner.ts';
import { ownValue } from '../../shared/own-value.ts';
import {
  type Container,
  hasToJson,
  isContainer,
  needsDigits,
  type Path,
  stringifyValue,
  valueError,
} from './json-values.ts';

/** A part of the stored JSON, and the result of decoding it. */
interface Origin {
  readonly stored: unknown;
  readonly before: unknown;
  readonly fields: ReadonlyMap<string, Origin>;
  /** Whether the schema stripped a field, at any depth. */
  readonly hasUnknown: boolean;
}

/**
 * Applies the changes to a decoded value to its stored JSON. This keeps what decoding loses: the spelling of numbers,
 * the fields that a schema strips, and the input of its transforms.
 */
export class JsonEdit {
  readonly #key: string;
  readonly #text: string;
  readonly #root: Origin;
  /** Finds an object's origin even if it was moved, as by sorting an array. */
  readonly #origins = new Map<unknown, Origin>();

  /** `before` and `old` are separate decodings of `text`, because the caller may modify `old` in place. */
  constructor(key: string, text: string, before: unknown, old: unknown) {
    this.#key = key;
    this.#text = text;
    const stored: unknown = JSON.parse(text, (_, one, { source = '' }: { source?: string } = {}) =>
      typeof one === 'number' && (`${one}` !== source || needsDigits(one))
        ? JSON.rawJSON(source)
        : one,
    );
    this.#root = this.#trace(stored, before, old);
  }

  apply(value: unknown): string {
    const edited = stringifyValue(value, (one) => this.#merge(one, this.#root));
    const unedited = JSON.stringify(this.#root.stored);
    if (edited === unedited) return this.#text;
    if (countNames(unedited) === countNames(this.#text)) return edited;
    throw valueError('CORRUPT', this.#key, 'has a duplicate name', 'replace the value with set');
  }

  #trace(stored: unknown, decoded: unknown, old: unknown): Origin {
    // A generated default, such as the current time, differs between the two decodings.
    const before = stored === undefined && !isDeepStrictEqual(decoded, old) ? copyOf(old) : decoded;
    const fields = new Map<string, Origin>();
    if (isOpen(stored, before) && isOpen(before, old) && isOpen(old)) {
      for (const name of Object.keys({ ...stored, ...before }))
        fields.set(
          name,
          this.#trace(ownValue(stored, name), ownValue(before, name), ownValue(old, name)),
        );
    }
    const isStripped = before === undefined && stored !== undefined;
    const hasUnknown = isStripped || fields.values().some((field) => field.hasUnknown);
    const origin = { stored, before, fields, hasUnknown };
    if (typeof old === 'object' && old !== null) this.#origins.set(old, origin);
    return origin;
  }

  #merge(value: unknown, inPlace: Origin | undefined): unknown {
    const origin = this.#origins.get(value) ?? inPlace;
    const same = [inPlace, origin].find((one) => one && isDeepStrictEqual(value, one.before));
    if (same) return same.stored;
    if (!isOpen(value)) return value;
    const fields =
      origin && isOpen(origin.stored, value) ? origin.fields : new Map<string, Origin>();
    if (Array.isArray(value)) return this.#mergeItems(value, [...fields.values()]);
    const names = [...new Set([...fields.keys(), ...Object.keys(value)])];
    return Object.fromEntries(
      names.map((name) => [name, this.#merge(ownValue(value, name), fields.get(name))]),
    );
  }

  #mergeItems(items: readonly unknown[], olds: readonly Origin[]): unknown[] {
    const byValue = new Map(olds.map((one) => [one.before, one]));
    const found = Array.from(items, (item, index) => {
      const inPlace = isDeepStrictEqual(item, olds[index]?.before) ? olds[index] : undefined;
      return this.#origins.get(item) ?? inPlace ?? byValue.get(item);
    });
    const gone = new Set(olds).difference(new Set(found));
    // A new item may be a modified copy of a removed one, or unrelated to it. An item that a schema hid is never removed.
    const hasNew = found.includes(undefined);
    if (gone.values().some((one) => one.hasUnknown && (hasNew || one.before === undefined))) {
      const hint = 'modify the items in place, or use a schema that keeps unknown fields';
      throw valueError(
        'USAGE',
        this.#key,
        'would lose data that the schema strips from an array',
        hint,
      );
    }
    const spare = olds.map((one) => (gone.has(one) ? one : undefined));
    return found.map((origin, index) => this.#merge(items[index], origin ?? spare[index]));
  }
}

/** Returns the first place where `actual` differs from `wanted`, except for what was not `written`, such as defaults. */
export function findMismatch(wanted: unknown, actual: unknown, written: unknown): Path | undefined {
  if (wanted === undefined || written === undefined || isDeepStrictEqual(wanted, actual))
    return undefined;
  if (!isOpen(wanted) || !isOpen(actual, wanted)) return [];
  for (const name of Object.keys(wanted)) {
    const path = findMismatch(
      wanted[name],
      ownValue(actual, name),
      isOpen(written, wanted) ? ownValue(written, name) : written,
    );
    if (path) return [name, ...path];
  }
  return Array.isArray(wanted) && wanted.length !== actual.length ? [] : undefined;
}

function copyOf(value: unknown): unknown {
  if (!isOpen(value)) return value;
  if (Array.isArray(value)) return value.map(copyOf);
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, copyOf(one)]));
}

/** Whether JSON writes the value property by property, and it is an array exactly if `like` is. */
function isOpen(value: unknown, like = value): value is Container {
  const isAlike = Array.isArray(value) === Array.isArray(like);
  return isAlike && isContainer(value) && !hasToJson(value) && !JSON.isRawJSON(value);
}

function countNames(text: string): number {
  let count = 0;
  for (const scanner = new JsonScanner(text, /[":]/g); scanner.next();)
    if (scanner.mark === ':') count += 1;
  return count;
}
