import { Drop, type Liquid, toValue } from 'liquidjs';
import { MokvError } from '../../shared/errors.ts';
import { isExportedTyped, toYamlPath } from '../../shared/keys/yaml-mapping.ts';
import { type Entry, invalidKeyError } from '../keys/key-entries.ts';
import { createMap, decodeValue, lazyProperty } from './lazy-values.ts';
import type { Budget } from './step-budget.ts';
import { wrapFilters, wrapOperators } from './wrap-liquid.ts';

interface Leaf {
  readonly entry: Entry;
  readonly path: readonly string[];
}

const mapSizes = new WeakMap<object, number>();

/** Builds the `data` variable of a folder `depth` levels deep, with the nesting and types of `mokv export -o yaml`. */
export function createData(entries: readonly Entry[], depth: number, budget: Budget): object {
  const leaves = entries.map((entry) => {
    const path = toYamlPath(entry.name);
    // `toYamlPath` keeps a Kubernetes label such as `app.kubernetes.io/name` as one segment. Split the label at its
    // slash if the template accesses the domain as a folder, as in `folder["app.kubernetes.io"].data`.
    return { entry, path: path.length > depth ? path : entry.name.split('/') };
  });
  return createCollection(leaves, depth, budget);
}

function createCollection(leaves: readonly Leaf[], depth: number, budget: Budget): object {
  const groups = Map.groupBy(leaves, ({ path }) => path[depth] ?? '');
  const isList = groups.size > 0 && [...groups].every((_, index) => groups.has(`${index}`));
  const collection = isList ? [] : createMap();
  for (const [name, group] of groups) {
    const property = lazyProperty(budget, () => createNode(group, depth + 1, budget));
    Object.defineProperty(collection, name, property);
  }
  if (isList) return collection;
  mapSizes.set(collection, groups.size);
  return Object.defineProperty(collection, Symbol.toPrimitive, { value: rejectAsText });
}

/** Prevents filters such as `append` and `join` from printing "[object Object]". */
function rejectAsText(): never {
  throw new MokvError('CONFIG', 'a map cannot be used as text or as a number');
}

function createNode(leaves: readonly Leaf[], depth: number, budget: Budget): unknown {
  const entry = leaves.find(({ path }) => path.length === depth)?.entry;
  const below = leaves.filter(({ path }) => path.length > depth);
  if (entry && below.length === 0) return parseScalar(decodeValue(entry));
  const collection = createCollection(below, depth, budget);
  // If a folder also exists as a key with an empty value, ignore that key as a placeholder, as `mokv export` does.
  return entry?.value.length ? new ValueAndFolder(entry.key, collection) : collection;
}

function parseScalar(text: string): unknown {
  if (text === 'false') return storedFalse;
  return isExportedTyped(text) ? JSON.parse(text) : text;
}

/**
 * Base class for values that need special handling in filters. Liquid unwraps a `Drop` with `valueOf`, so an instance
 * behaves like the plain value, but filters can still detect its class.
 */
export abstract class WrappedValue extends Drop {
  abstract override valueOf(): unknown;

  override toString(): string {
    return `${this.valueOf()}`;
  }

  toJSON(): unknown {
    return this.valueOf();
  }
}

/**
 * Represents a key whose value is `false`. Liquid's `default` filter treats a plain false as missing, so without this
 * wrapper `data.tls | default: true` would override the stored value.
 */
const storedFalse = new (class extends WrappedValue {
  override valueOf(): boolean {
    return false;
  }
})();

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

/**
 * Adapts Liquid's filters and operators to the maps and booleans in the `data` template variable. All other values keep
 * Liquid's default behavior.
 */
export function adaptEngineToData(liquid: Liquid): void {
  wrapFilters(liquid, ['default'], (run, [value]) => (value === storedFalse ? value : run()));
  // Make the `size` filter count a map's entries. By default, Liquid returns the entry named "size", or 0 if there is
  // none.
  wrapFilters(liquid, ['size'], (run, [value]) => mapSizes.get(toValue(value)) ?? run());
  // Liquid's `contains` supports only strings and lists, and would always return false for a map.
  wrapOperators(liquid, ['contains'], (run, [map, name]) =>
    mapSizes.has(toValue(map)) ? Object.prototype.propertyIsEnumerable.call(map, `${name}`) : run(),
  );
  // Convert `storedFalse` to a plain false, because Liquid doesn't unwrap it when comparing with its `blank` literal.
  wrapOperators(liquid, ['==', '!='], (run, operands) => run(operands.map(unwrapFalse)));
}

/** Returns the map whose entries `value.NAME` reads, if there is one. */
export function toMap(value: unknown): object | undefined {
  const map = value instanceof ValueAndFolder ? value.toLiquid() : value;
  return map && Object.getPrototypeOf(map) === Object.prototype ? map : undefined;
}

export function unwrapFalse(value: unknown): unknown {
  return value === storedFalse ? false : value;
}
