import { isUtf8 } from 'node:buffer';
import { MokvError } from '../../shared/errors.ts';
import { malformedInputError } from '../../shared/failures.ts';
import { positionAt } from '../../shared/formats/text.ts';
import { KeyTally } from '../../shared/keys/key-samples.ts';
import { isMarker } from '../../shared/keys/value-type.ts';
import {
  byVariableName,
  describeRenamed,
  keepNamesHint,
  variableName,
  verbatimName,
} from '../../shared/keys/variable-names.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { shellWord } from '../../shared/text/shell-word.ts';
import { emptyKeyComments, isFolderKey, type Leaf } from './empty-keys.ts';
import type { FileContent } from './file-content.ts';
import { type ExportOptions, envAssignment, type FileOptions } from './file-format.ts';
import { Interpolator, unescapedNote } from './interpolation.ts';

/** Starts the comment that records a variable's key, since `DB_HOST` could come from `db/host` or `db-host`. */
const keyComment = '# key: ';

/** Ends a script, which a .env reader would change. As the first line, it would comment out an unquoted `eval $(…)`. */
const scriptEnd = '# For a shell only, not a .env file.\n';

/** bash or zsh evaluates what is assigned to these as arithmetic, in which `a[$(command)]` runs the command. */
const integerNames =
  /^(S?RANDOM|SECONDS|OPTIND|HIST(CMD|SIZE)|SAVEHIST|MAILCHECK|BASHPID|E?[UG]ID|ERRNO|SHLVL|LINES|COLUMNS|FUNCNEST|KEYTIMEOUT|LISTMAX|TRY_BLOCK_.*|ZLE_RPROMPT_INDENT)$/;

function selectVariables(items: readonly Leaf[], prefix: string, options: ExportOptions) {
  const { keepNames, literalKeys, onNote } = options;
  const isFolder = (item: Leaf): boolean =>
    literalKeys ? isMarker(item) : isFolderKey(item, prefix);
  const variables = items.filter((item) => !isFolder(item));
  const named = byVariableName(variables, prefix, keepNames ? verbatimName : variableName);
  const renamed = keepNames ? undefined : describeRenamed(named);
  if (renamed !== undefined) onNote?.(renamed, keepNamesHint);
  return { named, folders: items.filter(isFolder) };
}

/** Formats keys as `export` commands for a POSIX shell. Latin-1 maps each byte to one character and back. */
export function formatShell(items: readonly Leaf[], prefix: string, options: ExportOptions = {}) {
  const lines = [...selectVariables(items, prefix, options).named].map(([name, { key, value }]) => {
    const text = Buffer.from(value).toString('latin1');
    const reject = (why: string): never => {
      throw new MokvError('INVALID_ARGUMENT', `cannot write ${quoted(key)} to a shell: ${why}`);
    };
    if (!/^[A-Za-z_]\w*$/.test(name)) reject('not a valid variable name');
    if (text.includes('\0')) reject('the value contains a NUL');
    if (integerNames.test(name) && /\D/.test(text)) reject(`${name} takes only numbers`);
    return `export ${name}=${shellWord(text)}\n`;
  });
  return Buffer.from(lines.join('') + scriptEnd, 'latin1');
}

export function formatEnv(items: readonly Leaf[], prefix: string, options: ExportOptions = {}) {
  const { named, folders } = selectVariables(items, prefix, options);
  const lines = [...named].map(([name, { key, value }]) => {
    const written = isUtf8(value) ? quoteEnvValue(Buffer.from(value).toString()) : undefined;
    if (written === undefined) {
      const message = `cannot write the value of ${quoted(key)} so that all .env parsers read it alike`;
      const hint = "use -o sh for a shell, -o yaml for apply, or 'mokv run' to start a program";
      throw new MokvError('INVALID_ARGUMENT', message, { hint });
    }
    const relative = key.slice(prefix.length);
    return `${relative === name ? '' : `${keyComment}${relative}\n`}${name}=${written}\n`;
  });
  return emptyKeyComments(folders, prefix) + lines.join('');
}

/**
 * Quotes a value so that Node.js, Docker Compose, python-dotenv and shells all read it unchanged, if that is possible.
 * They have no escape in common, and python-dotenv expands `${A}` and `\\` even in single quotes. bash can drop a DEL.
 */
function quoteEnvValue(text: string): string | undefined {
  if (/^[\w.,/@%+:-]+(?<!:)$/.test(text)) return text;
  if (/[\0\r\ufeff]|\$\{(?![\w.-]*:[^-])|\\(\\|$)/.test(text)) return undefined;
  if (!text.includes("'")) return `'${text}'`;
  return /["`\x7f]|\\[\n$'0abfnrtv]|\$[^ \n%&'),./:;<>\]|}]/.test(text) ? undefined : `"${text}"`;
}

export function readEnv(text: string, options: FileOptions, content: FileContent): void {
  if (text.endsWith(scriptEnd)) {
    const hint = 'apply the output of export -o env or -o yaml instead';
    throw new MokvError('USAGE', 'the output of export -o sh is only for a shell', { hint });
  }
  const interpolator = new Interpolator(options);
  // If a variable is defined twice, the later value wins but keeps the key from the earlier `# key:` comment. This lets
  // users append overrides to an exported file.
  const variables = new Map<string, Variable>();
  const reader = new EnvReader(text, interpolator, options.format === 'compose');
  const unescaped = new KeyTally();
  for (const variable of reader.variables()) {
    const earlier = variables.get(variable.name);
    const key = variable.key ?? earlier?.key;
    for (const note of interpolator.takeNotes()) {
      if (note === unescapedNote) unescaped.add(content.prefix + (key ?? variable.name));
      else content.noteKey(key ?? variable.name, note);
    }
    if (earlier !== undefined) content.noteRepeated(key ?? variable.name);
    content.checkCount(variables.set(variable.name, { ...variable, key }).size);
  }
  for (const variable of variables.values()) addVariable(content, variable);
  // The author may have meant `$$NAME` as a `$` followed by the value of NAME.
  const message = unescaped.note(unescapedNote);
  if (message === undefined) return;
  const hint =
    'add --format env to read $$ as $, or --no-interpolate to keep $$; for a $ before a variable, write \\$$NAME';
  content.risks.push({ check: 'ambiguous-value', message, hint });
}

function addVariable(content: FileContent, { name, key, value }: Variable): void {
  if (key === undefined) content.variables.add(name);
  if (value === undefined) content.skip(key ?? name, 'skipped: no value in the file or in --var');
  else if (value === null) content.setBlank(key ?? name);
  else content.set(key ?? name, value);
}

interface Variable {
  readonly name: string;
  /** The relative key from the preceding `# key:` comment, if any. */
  readonly key: string | undefined;
  /**
   * Null for an unquoted empty value (`NAME=`). Undefined for a bare `NAME`, which Docker Compose would read from the
   * environment.
   */
  readonly value: string | null | undefined;
}

/** Compose also accepts `NAME: value`, bare names, and more characters in names. */
const composeAssignment = /^[ \t]*(?:export[ \t]+)?([\p{L}\w.[\]-]+)[ \t]*(?:[=:]|(?=\n|$))/u;

/** The padded last line of Base64. With one `=`, only the full line before it tells it from an empty variable. */
const wrappedBase64 =
  /(?:[^\W_]{4})*[^\W_]{2}==$|(?<=[\w+/]{64}\n)(?=\w*[a-z])(?:[^\W_]{4})*[^\W_]{3}=$/my;

/**
 * A strict .env parser that rejects invalid lines. `dotenv` and Node's `parseEnv` silently skip such lines, so `apply
 * --prune` would treat the keys on those lines as removed and delete them.
 */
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

  /** Throws USAGE with the line number on a syntax error. */
  *variables(): Generator<Variable, void, void> {
    let above = '';
    while (this.#rest !== '') {
      const comment = this.#takeLineEnd();
      if (comment === undefined) yield this.#readVariable(above);
      above = comment ?? '';
    }
  }

  #readVariable(above: string): Variable {
    const start = this.#text.length - this.#rest.length;
    try {
      wrappedBase64.lastIndex = start;
      if (wrappedBase64.test(this.#text))
        throw new Error('the line looks like the end of wrapped Base64; put the value in quotes');
      const [head = '', name] =
        this.#take(this.#isCompose ? composeAssignment : envAssignment) ?? [];
      if (name === undefined) throw new Error('expected NAME=value');
      const value = /[=:]$/.test(head) ? this.#readValue() : this.#interpolator.lookUp(name);
      if (this.#takeLineEnd() === undefined)
        throw new Error('unexpected text after the closing quote');
      if (value !== undefined) this.#interpolator.define(name, value ?? '');
      const key = above.startsWith(keyComment) ? above.slice(keyComment.length) : '';
      return {
        name,
        value,
        key: [variableName(key), verbatimName(key)].includes(name) ? key : undefined,
      };
    } catch (error) {
      throw malformedInputError(`line ${positionAt(this.#text, start).line}`, error);
    }
  }

  #readValue(): string | null {
    if (!this.#take(/^[ \t]*(?=["'])/)) return this.#readBareValue() || null;
    const isWrittenEmpty = /^(""|'')/.test(this.#rest);
    return this.#readQuotedValue() || (isWrittenEmpty ? '' : null);
  }

  #readBareValue(): string {
    const [written = ''] = this.#take(/^[^\n]*/) ?? [];
    const text = written.replace(/[ \t]#.*/s, '').trim();
    if (!this.#isCompose) {
      const hint = 'use --format compose to treat the character as part of the value';
      if (/^[`“”„‘’]/.test(text))
        throw new MokvError('USAGE', `unsupported quote character: use ' or "`, { hint });
      if (written.startsWith('#'))
        throw new MokvError('USAGE', 'ambiguous # after =: it could start a value or a comment', {
          hint,
        });
    }
    return this.#interpolator.expand(text, 'bare');
  }

  /** Concatenates adjacent quoted parts, as in `'it'\''s'`. The Compose equivalent is `'it\'s'`. */
  #readQuotedValue(): string {
    const escaped = this.#isCompose ? this.#take(/^'([^'\\]*(?:\\.[^'\\]*)*)'/s)?.[1] : undefined;
    if (escaped !== undefined) return escaped.replaceAll("\\'", "'");
    let value = '';
    while (/^(["']|\\')/.test(this.#rest)) {
      const part = this.#take(/^(?:'([^']*)'|\\(')|"([^"\\]*(?:\\.[^"\\]*)*)")/s);
      if (part === null) throw new Error('unterminated quote');
      const [, single, apostrophe, double = ''] = part;
      value += single ?? apostrophe ?? this.#interpolator.expand(double, 'quoted');
    }
    return value;
  }

  /** Consumes the end of the line and returns any trailing comment. Returns undefined if other text comes first. */
  #takeLineEnd(): string | undefined {
    return this.#take(/^[ \t]*(#[^\n]*)?(\n|$)/)?.[0].trim();
  }

  #take(pattern: RegExp): RegExpExecArray | null {
    const match = pattern.exec(this.#rest);
    if (match !== null) this.#rest = this.#rest.slice(match[0].length);
    return match;
  }
}
