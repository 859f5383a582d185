import { MokvError } from '../../shared/errors.ts';
import { checkKey, checkValueSize } from '../../shared/keys/check-key.ts';
import { formatKeyCount, KeyTally } from '../../shared/keys/key-samples.ts';
import { limits } from '../../shared/keys/size-limits.ts';
import { isExportedBare, toYamlPath } from '../../shared/keys/yaml-mapping.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { quoted } from '../../shared/text/quoted.ts';

/** Ways in which `export -o yaml` output can differ from the applied file. */
const losses = {
  quoted: 'quoted, as strings',
  unquoted: 'unquoted, as numbers or booleans',
  blank: 'as ""',
  nested: 'nested at each /',
  listed: 'as list items',
} as const;

/**
 * Collects the keys and warnings parsed from a file. Methods take names as written in the file; fields hold full keys,
 * including the prefix.
 */
export class FileContent {
  readonly values = new Map<string, Uint8Array>();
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
  readonly notes: string[] = [];
  /** Places where the file may have been meant differently. */
  readonly risks: Risk[] = [];
  /** True if the file is marked as a partial export. */
  isPartial = false;
  readonly prefix: string;
  readonly #source: string;
  readonly #tallies = new Map<string, KeyTally>();
  readonly #losses = new Map<keyof typeof losses, Set<string>>();
  readonly #leaves = new Set<string>();

  constructor(prefix: string, source: string) {
    this.prefix = prefix;
    this.#source = source;
  }

  set(name: string, value: string | Uint8Array): void {
    const key = checkKey(this.prefix + name);
    checkValueSize(key, Buffer.byteLength(value));
    if (this.values.has(key)) this.noteRepeated(name);
    this.values.set(key, typeof value === 'string' ? Buffer.from(value) : value);
    this.blank.delete(key);
    this.checkCount(this.values.size);
  }

  /**
   * Sets a value from a format that has non-string scalars, such as YAML. `isTyped` is true if the file had a number,
   * boolean or date rather than a string.
   */
  setScalar(name: string, text: string, isTyped: boolean): void {
    this.set(name, text);
    if (isTyped !== isExportedBare(text)) this.noteLoss(name, isTyped ? 'quoted' : 'unquoted');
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
  addLeaf(path: readonly (string | number)[]): string {
    const name = path.join('/');
    if (this.#leaves.has(name)) {
      throw new MokvError('USAGE', `duplicate key ${quoted(name)}`, {
        hint: 'remove one of the definitions',
      });
    }
    if (name !== '') checkKey(name);
    this.checkCount(this.#leaves.add(name).size);
    // Warn if a field name contains slashes, because `export -o yaml` would split it into nested maps. Skip the warning
    // for a top-level name such as `db/host`, which is meant as a path, unless it starts with a domain, as in
    // `example.com/tier`.
    const topLevels = /^[^/.]*\./.test(name) ? 1 : String(path[0]).split('/').length;
    if (toYamlPath(name).length > topLevels + path.length - 1) this.noteLoss(name, 'nested');
    return name;
  }

  addEmptyCollection(path: readonly (string | number)[]): void {
    this.noteKey(this.addLeaf(path), 'skipped: empty lists and maps produce no keys');
  }

  checkCount(keys: number): void {
    if (keys <= limits.fileKeysMax) return;
    throw new MokvError('USAGE', `more than ${limits.fileKeysMax} keys in ${this.#source}`, {
      hint: "split the input, or use 'mokv import', which reads exports of any size",
    });
  }

  noteKey(name: string, note: string): void {
    const tally = this.#tallies.getOrInsertComputed(note, () => new KeyTally());
    tally.add(this.prefix + name);
  }

  noteRepeated(name: string): void {
    this.noteKey(name, 'defined more than once; using the last value');
  }

  noteLoss(name: string, loss: keyof typeof losses): void {
    this.#losses.set(loss, (this.#losses.get(loss) ?? new Set<string>()).add(this.prefix + name));
  }

  warnings(): string[] {
    return [
      ...this.notes,
      ...[...this.#tallies].flatMap(([note, tally]) => tally.note(note) ?? []),
      ...(this.values.size === 0 ? [`no keys found in ${this.#source}`] : []),
    ];
  }

  /** Returns warnings for any of `keys` that would not round-trip through `export -o yaml`. */
  roundTripNotes(keys: readonly string[]): string[] {
    return [...this.#losses].flatMap(([loss, affected]) => {
      const some = keys.filter((key) => affected.has(key));
      return some.length === 0
        ? []
        : `export -o yaml will print ${formatKeyCount(some)} ${losses[loss]}`;
    });
  }
}
