import { Drop } from 'liquidjs';
import { type Entry, valuesOf } from '../keys/key-entries.ts';
import { createData, createMap } from './data-variable.ts';
import { decodeValue } from './text-and-bytes.ts';
import { memoize, type ValueReader } from './value-reader.ts';

/**
 * Creates the variables for one render. Values are decoded lazily, so a binary value only affects templates that read
 * it.
 */
export function createView(entries: readonly Entry[], reader: ValueReader): object {
  return createFolderView('', new Folder(sortListItems(entries), '', reader));
}

/** Matches a list index in a key, such as the 10 in `rules/10`, `rules/10/x` and `hosts[10]`. */
const listIndex = /(?<=^|\/)(?:0|[1-9]\d{0,14})(?=\/|$)|(?<=\[)(?:0|[1-9]\d{0,14})(?=\])/g;

/**
 * Sorts by name, with list indexes in numeric order. Unlike `findLists`, this allows gaps left by null or deleted
 * items. Sequences that don't start at 0 or 1, such as ports, sort as ordinary names.
 */
function sortListItems(entries: readonly Entry[]): Entry[] {
  const lists = new Set<string>();
  for (const { name } of entries) {
    for (const { 0: digits, index } of name.matchAll(listIndex))
      if (Number(digits) <= 1) lists.add(name.slice(0, index));
  }
  const padIndexes = (name: string): string =>
    name.replace(listIndex, (digits: string, index: number) =>
      lists.has(name.slice(0, index)) ? digits.padStart(15, '0') : digits,
    );
  return entries
    .map((entry) => ({ entry, order: padIndexes(entry.name) }))
    .sort((a, b) => (a.order < b.order ? -1 : 1))
    .map(({ entry }) => entry);
}

/**
 * A folder of keys, as exposed to templates. Its properties are computed lazily and cached, so a lookup in a loop does
 * not rescan the keys.
 */
class Folder {
  readonly #entries: readonly Entry[];
  /** The folder's path with a trailing slash, or an empty string for the root. */
  readonly #path: string;
  readonly #reader: ValueReader;

  constructor(entries: readonly Entry[], path: string, reader: ValueReader) {
    this.#entries = entries;
    this.#path = path;
    this.#reader = reader;
  }

  readonly key = memoize((): object => {
    const key = createMap();
    for (const entry of valuesOf(this.#entries))
      Object.defineProperty(key, this.#nameOf(entry), this.#valueOf(entry));
    return key;
  });

  readonly keys = memoize((): object[] =>
    valuesOf(this.#entries).map((entry) =>
      Object.defineProperty({ name: this.#nameOf(entry) }, 'value', this.#valueOf(entry)),
    ),
  );

  readonly folders = memoize((): object[] =>
    [...this.#children()]
      .filter(([, child]) => valuesOf(child.#entries).length > 0)
      .map(([name, child]) => createFolderView(name, child)),
  );

  readonly data = memoize((): object =>
    createData(this.#entries, this.#path.split('/').length - 1, this.#reader),
  );

  readonly #children = memoize((): Map<string, Folder> => {
    const nested = this.#entries.filter((entry) => this.#nameOf(entry).includes('/'));
    const groups = Map.groupBy(nested, (entry) => this.#nameOf(entry).split('/', 1).join());
    return new Map(Array.from(groups, ([name, below]) => [name, this.#createChild(name, below)]));
  });

  /**
   * Returns the named subfolder, or an empty folder if it doesn't exist. This lets a template loop over a service's
   * instances even when none are registered.
   */
  child(name: string): Folder {
    return this.#children().get(name) ?? this.#createChild(name, []);
  }

  #createChild(name: string, entries: readonly Entry[]): Folder {
    return new Folder(entries, `${this.#path}${name}/`, this.#reader);
  }

  #nameOf(entry: Entry): string {
    return entry.name.slice(this.#path.length);
  }

  #valueOf(entry: Entry): PropertyDescriptor {
    return this.#reader.lazyProperty(entry.key, () => decodeValue(entry));
  }
}

export const folderViews = new WeakSet<object>();

function createFolderView(name: string, folder: Folder): object {
  const view = { name };
  folderViews.add(view);
  const define = (part: string, get: () => object, enumerable = true): void => {
    // Templates can overwrite these built-in variables, e.g. with `{% increment key %}`, so each one needs a setter.
    const set = (value: unknown): object =>
      Object.defineProperty(view, part, { value, writable: true });
    Object.defineProperty(view, part, { get, set, enumerable, configurable: true });
  };
  define('key', folder.key);
  define('keys', folder.keys);
  define('folder', () => new Subfolders(folder));
  define('folders', folder.folders);
  // Non-enumerable, so `folder["web"] | json` omits `data`.
  define('data', folder.data, false);
  return view;
}

class Subfolders extends Drop {
  readonly #parent: Folder;

  constructor(parent: Folder) {
    super();
    this.#parent = parent;
  }

  override liquidMethodMissing(given: string | number): object {
    const name = `${given}`.replace(/\/$/, '');
    const folder = name.split('/').reduce((parent, part) => parent.child(part), this.#parent);
    return createFolderView(name, folder);
  }
}
