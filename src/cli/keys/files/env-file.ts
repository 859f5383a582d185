import { isUtf8 } from 'node:buffer';
import type { Item } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { placeIn } from '../../../shared/formats/text.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { malformed } from '../../errors.ts';
import { emptyKeyComments, isFolderKey } from './empty-keys.ts';
import type { FileContent } from './file-content.ts';
import { envAssignment, type FileOptions } from './file-format.ts';
import { Interpolator } from './interpolation.ts';
import { byVariableName, describeRenamed, variableName, verbatimName } from './variable-names.ts';

/** `DB_HOST` does not tell whether it was `db/host` or `db-host`, so this comment above it does. */
const keyComment = '# key: ';

/** Writes keys as a .env file that a shell can read, too. */
export function envOf(
  items: readonly Pick<Item, 'key' | 'value'>[],
  prefix: string,
  {
    keepNames,
    onRenamed,
  }: { keepNames?: boolean | undefined; onRenamed?: (notice: string) => void } = {},
): string {
  const folders = items.filter((item) => isFolderKey(item, prefix));
  const variables = items.filter((item) => !isFolderKey(item, prefix));
  const named = byVariableName(variables, prefix, keepNames ? verbatimName : variableName);
  const renamed = keepNames ? undefined : describeRenamed(named);
  if (renamed !== undefined) onRenamed?.(renamed);
  const lines = [...named].map(([name, { key, value }]) => {
    const text = Buffer.from(value).toString();
    if (!isUtf8(value) || /[\0\r\ufeff]/.test(text)) {
      throw new MokvError(
        'INVALID_ARGUMENT',
        `a .env file cannot hold the value of ${quoted(key)}`,
        {
          hint: 'it is not UTF-8, or has a NUL, a CR or a byte-order mark; -o yaml holds any value',
        },
      );
    }
    const relative = key.slice(prefix.length);
    return `${relative === name ? '' : `${keyComment}${relative}\n`}${name}=${wordOf(text)}\n`;
  });
  return emptyKeyComments(folders, prefix) + lines.join('');
}

/** Few readers of .env know the `'\''` of a shell, so a text with an apostrophe gets double quotes. */
function wordOf(text: string): string {
  if (/^[\w.,/@%+:-]+(?<!:)$/.test(text)) return text;
  return text.includes("'") ? `"${text.replaceAll(/["\\$`]/g, '\\$&')}"` : `'${text}'`;
}

export function readEnv(text: string, options: FileOptions, content: FileContent): void {
  const interpolator = new Interpolator(options);
  // A line that is appended to an export overrides the earlier one, and so shares its key.
  const variables = new Map<string, Variable>();
  const reader = new EnvReader(text, interpolator, options.format === 'compose');
  for (const variable of reader.variables()) {
    const earlier = variables.get(variable.name);
    const key = variable.key ?? earlier?.key;
    for (const note of interpolator.takeNotes()) content.noteKey(key ?? variable.name, note);
    if (earlier !== undefined) content.noteRepeated(key ?? variable.name);
    content.checkCount(variables.set(variable.name, { ...variable, key }).size);
  }
  for (const variable of variables.values()) addVariable(content, variable);
}

function addVariable(content: FileContent, { name, key, value }: Variable): void {
  if (key === undefined) content.variables.add(name);
  if (value === undefined) content.skip(key ?? name, 'skipped: no value in the file or in --var');
  else if (value === null) content.setBlank(key ?? name);
  else content.set(key ?? name, value);
}

interface Variable {
  readonly name: string;
  /** The relative key that the comment above it gives. */
  readonly key: string | undefined;
  /** Null if it is empty without being written as `""`. Undefined if Compose would read it from the environment. */
  readonly value: string | null | undefined;
}

/** Compose also accepts `NAME: value`, a name alone, and more characters in names. */
const composeAssignment = /^[ \t]*(?:export[ \t]+)?([\p{L}\w.[\]-]+)[ \t]*(?:[=:]|(?=\n|$))/u;

/** Reads a .env file. The package `dotenv` and Node's `parseEnv` skip wrong lines, whose keys --prune would delete. */
class EnvReader {
  readonly #text: string;
  readonly #interpolator: Interpolator;
  readonly #isCompose: boolean;
  #rest: string;

  constructor(text: string, interpolator: Interpolator, isCompose: boolean) {
    this.#text = text.replaceAll('\r\n', '\n');
    this.#rest = this.#text;
    this.#interpolator = interpolator;
    this.#isCompose = isCompose;
  }

  /** Throws USAGE with the number of the line. */
  *variables(): Generator<Variable, void, void> {
    let above = '';
    while (this.#rest !== '') {
      const comment = this.#takeLineEnd();
      if (comment === undefined) yield this.#variable(above);
      above = comment ?? '';
    }
  }

  #variable(above: string): Variable {
    const start = this.#text.length - this.#rest.length;
    try {
      const [head = '', name] =
        this.#take(this.#isCompose ? composeAssignment : envAssignment) ?? [];
      if (name === undefined) throw new Error('this is not NAME=value');
      const value = /[=:]$/.test(head) ? this.#value() : this.#interpolator.lookUp(name);
      if (this.#takeLineEnd() === undefined) throw new Error('text follows the closing quote');
      if (value !== undefined) this.#interpolator.define(name, value ?? '');
      const key = above.startsWith(keyComment) ? above.slice(keyComment.length) : '';
      return {
        name,
        value,
        key: [variableName(key), verbatimName(key)].includes(name) ? key : undefined,
      };
    } catch (error) {
      throw malformed(`line ${placeIn(this.#text, start).line}`, error);
    }
  }

  #value(): string | null {
    if (!this.#take(/^[ \t]*(?=["'])/)) return this.#bareValue() || null;
    const isWrittenEmpty = /^(""|'')/.test(this.#rest);
    return this.#quotedValue() || (isWrittenEmpty ? '' : null);
  }

  #bareValue(): string {
    const [written = ''] = this.#take(/^[^\n]*/) ?? [];
    const text = written.replace(/[ \t]#.*/s, '').trim();
    if (!this.#isCompose) {
      const hint = '--format compose reads it as part of the value';
      if (/^[`“”„‘’]/.test(text)) throw new MokvError('USAGE', `only ' and " are quotes`, { hint });
      if (written.startsWith('#'))
        throw new MokvError('USAGE', 'a # after the = may be a value or a comment', { hint });
    }
    return this.#interpolator.expand(text, 'bare');
  }

  /** Parts may follow each other, as in `'it'\''s'`. Compose writes that as `'it\'s'`. */
  #quotedValue(): string {
    const escaped = this.#isCompose ? this.#take(/^'([^'\\]*(?:\\.[^'\\]*)*)'/s)?.[1] : undefined;
    if (escaped !== undefined) return escaped.replaceAll("\\'", "'");
    let value = '';
    while (/^(["']|\\')/.test(this.#rest)) {
      const part = this.#take(/^(?:'([^']*)'|\\(')|"([^"\\]*(?:\\.[^"\\]*)*)")/s);
      if (part === null) throw new Error('a quote is not closed');
      const [, single, apostrophe, double = ''] = part;
      value += single ?? apostrophe ?? this.#interpolator.expand(double, 'quoted');
    }
    return value;
  }

  /** Returns the comment that ends the line, or undefined if something else comes first. */
  #takeLineEnd(): string | undefined {
    return this.#take(/^[ \t]*(#[^\n]*)?(\n|$)/)?.[0].trim();
  }

  #take(pattern: RegExp): RegExpExecArray | null {
    const match = pattern.exec(this.#rest);
    if (match !== null) this.#rest = this.#rest.slice(match[0].length);
    return match;
  }
}
