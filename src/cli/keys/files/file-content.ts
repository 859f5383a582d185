import { MokvError } from '../../../shared/errors.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { checkKey, checkValueSize } from '../../arguments/key-argument.ts';
import { KeyTally, keysText } from '../key-selection.ts';
import { isExportedTyped, yamlPathOf } from './yaml-tree.ts';

/** How a key differs from the file after `export -o yaml`. */
const losses = {
  quoted: 'quoted, as text',
  unquoted: 'unquoted, as number or boolean',
  blank: 'as ""',
  nested: 'nested at each /',
  listed: 'as list items',
} as const;

/** Collects what the reader of a format finds. Methods take names as in the file; fields have keys with the prefix. */
export class FileContent {
  readonly values = new Map<string, Uint8Array>();
  /** Keys with nothing after their `:` or `=`, which is also what a template with an unset variable produces. */
  readonly blank = new Set<string>();
  /** Keys that are empty because YAML read their value as syntax. */
  readonly swallowed = new Set<string>();
  /** Keys that the file mentions without giving a value. */
  readonly skipped = new Set<string>();
  /** For each list, what precedes the index in its keys: `hosts/`, or `hosts[` in a .properties file. */
  readonly lists = new Set<string>();
  /** The names from a .env file, without the prefix. They may stand for keys that are spelled otherwise. */
  readonly variables = new Set<string>();
  readonly notes: string[] = [];
  /** Whether the file says that it has only some of its source's keys. */
  isPartial = false;
  readonly #prefix: string;
  readonly #source: string;
  readonly #tallies = new Map<string, KeyTally>();
  readonly #losses = new Map<keyof typeof losses, Set<string>>();
  readonly #leaves = new Set<string>();

  constructor(prefix: string, source: string) {
    this.#prefix = prefix;
    this.#source = source;
  }

  set(name: string, value: string | Uint8Array): void {
    const key = checkKey(this.#prefix + name);
    checkValueSize(key, Buffer.byteLength(value));
    if (this.values.has(key)) this.noteRepeated(name);
    this.values.set(key, typeof value === 'string' ? Buffer.from(value) : value);
    this.blank.delete(key);
    this.checkCount(this.values.size);
  }

  /** For formats with types. `isTyped`: the file has a number, boolean or date here, not a string. */
  setScalar(name: string, text: string, isTyped: boolean): void {
    this.set(name, text);
    if (isTyped !== isExportedTyped(text)) this.noteLoss(name, isTyped ? 'quoted' : 'unquoted');
  }

  setBlank(name: string, kind: 'blank' | 'swallowed' = 'blank'): void {
    this.set(name, '');
    this[kind].add(this.#prefix + name);
  }

  skip(name: string, note?: string): void {
    this.checkCount(this.skipped.add(this.#prefix + name).size);
    if (note !== undefined) this.noteKey(name, note);
  }

  /** Moves what the file says about a name to another key. */
  rename(name: string, key: string): void {
    const from = this.#prefix + name;
    const value = this.values.get(from);
    this.values.delete(from);
    if (value !== undefined) this.values.set(key, value);
    for (const keys of [this.blank, this.skipped]) if (keys.delete(from)) keys.add(key);
  }

  addList(start: string): void {
    this.lists.add(this.#prefix + start);
  }

  /** Registers a leaf of a nested document and returns its name. Rejects `a/b` together with `a: {b}`. */
  addLeaf(path: readonly (string | number)[]): string {
    const name = path.join('/');
    if (this.#leaves.has(name)) {
      throw new MokvError('USAGE', `the key ${quoted(name)} is given twice`, {
        hint: 'remove one of them',
      });
    }
    if (name !== '') checkKey(name);
    this.checkCount(this.#leaves.add(name).size);
    // A top-level name such as `db/host` means its slashes as levels, unlike `example.com/tier`.
    const topLevels = /^[^/.]*\./.test(name) ? 1 : String(path[0]).split('/').length;
    if (yamlPathOf(name).length > topLevels + path.length - 1) this.noteLoss(name, 'nested');
    return name;
  }

  addEmptyCollection(path: readonly (string | number)[]): void {
    this.noteKey(this.addLeaf(path), 'left out, because an empty list or map holds no key');
  }

  checkCount(keys: number): void {
    if (keys <= limits.fileKeysMax) return;
    throw new MokvError('USAGE', `more than ${limits.fileKeysMax} keys in ${this.#source}`, {
      hint: "apply it in parts; 'mokv import' reads exports of any size",
    });
  }

  noteKey(name: string, note: string): void {
    const tally = this.#tallies.get(note) ?? new KeyTally();
    this.#tallies.set(note, tally);
    tally.add(this.#prefix + name);
  }

  noteRepeated(name: string): void {
    this.noteKey(name, 'given again; the last value counts');
  }

  noteLoss(name: string, loss: keyof typeof losses): void {
    this.#losses.set(loss, (this.#losses.get(loss) ?? new Set<string>()).add(this.#prefix + name));
  }

  warnings(): string[] {
    return [
      ...this.notes,
      ...[...this.#tallies].flatMap(([note, tally]) => tally.note(note) ?? []),
      ...(this.values.size === 0 ? [`there is no key in ${this.#source}`] : []),
    ];
  }

  /** Summarizes which of these keys an export would not print as the file has them. */
  roundTripNotes(keys: readonly string[]): string[] {
    return [...this.#losses].flatMap(([loss, affected]) => {
      const some = keys.filter((key) => affected.has(key));
      return some.length === 0 ? [] : `export -o yaml will print ${keysText(some)} ${losses[loss]}`;
    });
  }
}
