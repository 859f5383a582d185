import { MokvError } from '../../shared/errors.ts';
import { checkKey, checkValueSize } from '../../shared/keys/check-key.ts';
import { KeyTally } from '../../shared/keys/key-samples.ts';
import { listLength } from '../../shared/keys/lists.ts';
import { limits } from '../../shared/keys/size-limits.ts';
import type { FolderType, ValueType } from '../../shared/keys/value-type.ts';
import { scalarType, toYamlPath } from '../../shared/keys/yaml-mapping.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { fileHint, limitTree } from '../tree-size.ts';

/** The position of a value in a nested document. List indexes are numbers. */
export type DocumentPath = readonly (string | number)[];

interface Folder {
  readonly type: FolderType;
  /** The children that have keys. */
  readonly names: Set<string>;
}

/**
 * Collects the keys and warnings parsed from a file. Methods take names as written in the file; fields hold full keys,
 * including the prefix.
 */
export class FileContent {
  readonly values = new Map<string, Uint8Array>();
  /** Has no entry for a key from a format without types, such as .env. */
  readonly types = new Map<string, ValueType | undefined>();
  /** For each key of an export, when it expires by `steadyTimeMs`, or undefined if it is permanent. */
  readonly expiries = new Map<string, number | undefined>();
  /**
   * Keys with nothing after their `:` or `=`, or whose file in a directory is empty. This may be a mistake, e.g. if the
   * file was rendered from a template with an unset variable.
   */
  readonly blank = new Set<string>();
  /** Keys that are empty because their unquoted value starts with |, > or #, which YAML parses as syntax. */
  readonly swallowed = new Set<string>();
  /** Keys that the file mentions without giving a value. */
  readonly skipped = new Set<string>();
  /**
   * For each list in the file, the key prefix that its elements share: `hosts/` for `hosts/0`, or `hosts[` for
   * `hosts[0]` in a .properties file.
   */
  readonly lists = new Set<string>();
  /**
   * Variable names from a .env file, without the prefix. A name such as `DB_HOST` may refer to the existing key
   * `db/host`.
   */
  readonly variables = new Set<string>();
  /** Keys whose name in the document has a slash, at which `export -o yaml` splits it. */
  readonly split = new Set<string>();
  readonly notes: string[] = [];
  /** Places where the file may have been meant differently. */
  readonly risks: Risk[] = [];
  /** True if the file is marked as a partial export. */
  isPartial = false;
  /** For a directory, reads a hidden file, if it exists. */
  readHidden?: (name: string) => Promise<Buffer | undefined>;
  readonly prefix: string;
  readonly #source: string;
  readonly #hold: ReturnType<typeof limitTree>;
  readonly #tallies = new Map<string, KeyTally>();
  readonly #folders = new Map<string, Folder>();
  readonly #leaves = new Set<string>();

  constructor(prefix: string, source: string) {
    this.prefix = prefix;
    this.#source = source;
    this.#hold = limitTree(source, fileHint);
  }

  set(name: string, value: string | Uint8Array): void {
    const key = checkKey(this.prefix + name);
    checkValueSize(key, Buffer.byteLength(value));
    if (this.values.has(key)) this.noteRepeated(name);
    const bytes = typeof value === 'string' ? Buffer.from(value) : value;
    this.values.set(key, this.#hold({ key, value: bytes }).value);
    this.blank.delete(key);
    this.checkCount(this.values.size);
  }

  setType(name: string, type: ValueType | undefined): void {
    this.types.set(this.prefix + name, type);
  }

  /** `isLiteral` is true if the file has a number, boolean or date rather than a string. */
  setScalar(name: string, text: string, isLiteral: boolean): void {
    this.set(name, text);
    const looksLikeFolder = text === '' && name.endsWith('/');
    this.setType(name, looksLikeFolder ? 'string' : scalarType(text, isLiteral));
  }

  setBlank(name: string, kind: 'blank' | 'swallowed' = 'blank'): void {
    this.set(name, '');
    this[kind].add(this.prefix + name);
  }

  skip(name: string, note?: string): void {
    this.checkCount(this.skipped.add(this.prefix + name).size);
    if (note !== undefined) this.noteKey(name, note);
  }

  /** Moves the value parsed for `name` to `key`, along with its entries in the `blank` and `skipped` sets. */
  rename(name: string, key: string): void {
    const from = this.prefix + name;
    const value = this.values.get(from);
    this.values.delete(from);
    if (value !== undefined) this.values.set(key, value);
    for (const keys of [this.blank, this.skipped]) if (keys.delete(from)) keys.add(key);
  }

  addList(start: string): void {
    this.lists.add(this.prefix + start);
  }

  /**
   * Registers a leaf of a nested document and returns its slash-joined name. Throws on duplicates, e.g. if the file has
   * both `a/b: 1` and `a: {b: 2}`.
   */
  addLeaf(path: DocumentPath, isNull = false): string {
    const name = path.join('/');
    if (this.#leaves.has(name)) {
      throw new MokvError('USAGE', `duplicate key ${quoted(name)}`, {
        hint: 'remove one of the definitions',
      });
    }
    if (name !== '') checkKey(name);
    this.checkCount(this.#leaves.add(name).size);
    this.#addParents(path, isNull);
    // A top-level name such as `db/host` is meant as a path, unless it starts with a domain, as in `example.com/tier`.
    const topLevels = /^[^/.]*\./.test(name) ? 1 : String(path[0]).split('/').length;
    if (toYamlPath(name).length > topLevels + path.length - 1) this.split.add(this.prefix + name);
    return name;
  }

  /** Registers a list or map of a nested document. Only one without leaves needs this. */
  addFolder(path: DocumentPath, type: FolderType): void {
    this.#folderAt(checkKey(`${path.join('/')}/`), type);
    this.#addParents(path, false);
  }

  /** Adds a marker for each folder whose keys don't show its type: it is empty, or has nulls or numbered fields. */
  addMarkers(): void {
    for (const [name, { type, names }] of this.#folders) {
      const guess = listLength([...names]) === undefined ? 'map' : 'list';
      if ((names.size > 0 && guess === type) || this.values.get(this.prefix + name)?.length)
        continue;
      this.set(name, '');
      this.setType(name, type);
    }
  }

  #addParents(path: DocumentPath, isNull: boolean): void {
    let parent = `${path[0]}/`;
    for (const [at, part] of path.slice(1).entries()) {
      const { names } = this.#folderAt(parent, typeof part === 'number' ? 'list' : 'map');
      if (!isNull || at < path.length - 2) names.add(`${part}`.split('/', 1).join());
      parent += `${part}/`;
    }
  }

  #folderAt(name: string, type: FolderType): Folder {
    if (type === 'list') this.addList(name);
    return this.#folders.getOrInsertComputed(name, () => ({ type, names: new Set() }));
  }

  checkCount(keys: number): void {
    if (keys <= limits.fileKeysMax) return;
    const message = `more than ${limits.fileKeysMax} keys in ${this.#source}`;
    throw new MokvError('USAGE', message, { hint: fileHint });
  }

  noteKey(name: string, note: string): void {
    const tally = this.#tallies.getOrInsertComputed(note, () => new KeyTally());
    tally.add(this.prefix + name);
  }

  noteRepeated(name: string): void {
    this.noteKey(name, 'defined more than once; using the last value');
  }

  warnings(): string[] {
    return [
      ...this.notes,
      ...[...this.#tallies].flatMap(([note, tally]) => tally.note(note) ?? []),
      ...(this.values.size === 0 ? [`no keys found in ${this.#source}`] : []),
    ];
  }
}
