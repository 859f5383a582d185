import { MokvError } from '../../shared/errors.ts';
import { listLength } from '../../shared/keys/lists.ts';
import { isMarker } from '../../shared/keys/value-type.ts';
import { parseScalar, toYamlPath } from '../../shared/keys/yaml-mapping.ts';
import { type Entry, invalidKeyError } from '../keys/key-entries.ts';
import { ExactNumber } from './json-filters.ts';
import { decodeValue } from './text-and-bytes.ts';
import type { ValueReader } from './value-reader.ts';
import { WrappedValue } from './wrap-liquid.ts';

interface Leaf {
  readonly entry: Entry;
  readonly path: readonly string[];
}

/** The lists and maps of `data` that are only a marker. A condition treats them like a missing key. */
export const emptyCollections = new WeakSet<object>();

/** Builds the `data` variable of a folder `depth` levels deep, with the nesting and types of `mokv export -o yaml`. */
export function createData(entries: readonly Entry[], depth: number, reader: ValueReader): object {
  const leaves = entries.map((entry) => {
    const path = toYamlPath(entry.name);
    // `toYamlPath` keeps a Kubernetes label such as `app.kubernetes.io/name` as one segment. Split the label at its
    // slash if the template accesses the domain as a folder, as in `folder["app.kubernetes.io"].data`.
    return { entry, path: path.length > depth ? path : entry.name.split('/') };
  });
  return createCollection(leaves, depth, reader);
}

function createCollection(leaves: readonly Leaf[], depth: number, reader: ValueReader): object {
  // A marker's name ends with a slash, so its path ends with an empty segment.
  const marker = leaves.find(({ entry, path }) => isMarker(entry) && path.length === depth + 1);
  const children = leaves.filter((leaf) => leaf !== marker);
  const groups = Map.groupBy(children, ({ path }) => path[depth] ?? '');
  const length = listLength([...groups.keys()], marker?.entry.valueType);
  const collection = length === undefined ? createMap() : Array(length).fill(null);
  for (const [name, group] of groups) {
    const entry = group.find(({ path }) => path.length === depth + 1)?.entry;
    const below = group.filter(({ path }) => path.length > depth + 1);
    const key = below.length === 0 ? entry?.key : undefined;
    const create = (): unknown => createNode(entry, below, depth + 1, reader);
    Object.defineProperty(collection, name, reader.lazyProperty(key, create));
  }
  if (length !== undefined) return collection;
  return Object.defineProperty(collection, Symbol.toPrimitive, { value: rejectAsText });
}

/**
 * Creates a map with `size` undefined. Otherwise Liquid would return the entry count for a missing key named "size".
 */
export function createMap(): object {
  return Object.defineProperty({}, 'size', { configurable: true });
}

/** Prevents filters such as `append` and `join` from printing "[object Object]". */
function rejectAsText(): never {
  throw new MokvError('CONFIG', 'a map cannot be used as text or as a number');
}

function createNode(
  entry: Entry | undefined,
  below: readonly Leaf[],
  depth: number,
  reader: ValueReader,
): unknown {
  if (entry && below.every((leaf) => isMarker(leaf.entry))) return createScalar(entry, reader);
  const collection = createCollection(below, depth, reader);
  if (Object.keys(collection).length === 0) emptyCollections.add(collection);
  // If a folder also exists as a key with an empty value, ignore that key as a placeholder, as `mokv export` does.
  return entry?.value.length ? new ValueAndFolder(entry.key, collection) : collection;
}

function createScalar(entry: Entry, { wrapped }: ValueReader): unknown {
  const text = decodeValue(entry);
  // 1.0 is how a whole number is written as a float, so unlike 1.10 it is a number in `json`.
  if (entry.valueType === 'literal' && /^-?(0|[1-9]\d{0,14})\.0$/.test(text))
    return wrapped.getOrInsertComputed(text, () => new ExactNumber(text));
  const value = parseScalar(text, entry.valueType);
  if (`${value}` === text && text !== 'false') return value;
  return wrapped.getOrInsertComputed(`${typeof value} ${text}`, () => new Keyword(text, value));
}

/**
 * A stored `false`, `False`, `True` or blank. It prints as it was stored, has its type in `json`, and has its `meaning`
 * in a condition, where even the string "false" is false.
 */
export class Keyword extends WrappedValue {
  readonly #text: string;
  readonly #typed: unknown;

  constructor(text: string, typed: unknown) {
    super();
    this.#text = text;
    this.#typed = typed;
  }

  static meaningOf(value: unknown): unknown {
    if (!(value instanceof Keyword)) return value;
    return value.#text === 'false' ? false : value.#typed;
  }

  override valueOf(): string | false {
    return this.#text !== 'false' && this.#text;
  }

  override toJSON(): unknown {
    return this.#typed;
  }

  [Symbol.toPrimitive](hint: string): unknown {
    return hint === 'number' ? Keyword.meaningOf(this) : this.#text;
  }
}

/**
 * A name that is both a key and a folder, such as `db` when `db/host` also exists. Templates can read `data.db.host`,
 * but using `data.db` as a value is ambiguous and throws.
 */
class ValueAndFolder extends WrappedValue {
  readonly #key: string;
  readonly #collection: object;

  constructor(key: string, collection: object) {
    super();
    this.#key = key;
    this.#collection = collection;
  }

  /** Exposes the folder's contents to Liquid, which calls this method before reading a property. */
  toLiquid(): object {
    return this.#collection;
  }

  override valueOf(): never {
    throw invalidKeyError(
      this.#key,
      'is both a value and a folder',
      'use key["NAME"] for the value, or folder["NAME"].data for the folder',
    );
  }
}

/** Returns the map whose entries `value.NAME` reads, if there is one. */
export function toMap(value: unknown): object | undefined {
  const map = value instanceof ValueAndFolder ? value.toLiquid() : value;
  return map && Object.getPrototypeOf(map) === Object.prototype ? map : undefined;
}
