import { isUtf8 } from 'node:buffer';
import { basename } from 'node:path';
import type { Item } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { malformed } from '../../errors.ts';
import { byVariableName, variableName } from './variable-names.ts';

const limits = {
  /** All that the references of a file stand for. */
  expandedCharsMax: 32 * 1024 * 1024,
} as const;

/** `DB_HOST` does not tell whether it was `db/host` or `db-host`, so this comment above it does. */
const keyComment = '# key: ';

/** Writes keys as a .env file that a shell can read, too. */
export function envOf(items: readonly Pick<Item, 'key' | 'value'>[], prefix: string): string {
  const lines = [...byVariableName(items, prefix)].map(([name, { key, value }]) => {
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
  return lines.join('');
}

/** Few readers of .env know the `'\''` of a shell, so a text with an apostrophe gets double quotes. */
function wordOf(text: string): string {
  if (/^[\w.,/@%+:-]+(?<!:)$/.test(text)) return text;
  return text.includes("'") ? `"${text.replaceAll(/["\\$`]/g, '\\$&')}"` : `'${text}'`;
}

const assignment = /^[ \t]*(?:export[ \t]+)?([A-Za-z_][\w.-]*)[ \t]*=/;

/** Decides by the first line. `env=prod/size: 3` could be YAML as well, and is unless the file is named like a .env. */
export function isEnvFile(path: string, text: string): boolean {
  const [first = ''] = /^[ \t]*[^\s#].*/m.exec(text) ?? [];
  if (/\.(ya?ml|json|toml|ini|properties)$/i.test(path)) return false;
  if (/\.env(\.|$)/i.test(basename(path))) return /^[^:{"']*=/.test(first);
  return assignment.test(first) && !/^\s*[^\s"']+\s*:(\s|$)/.test(first);
}

interface Variable {
  readonly name: string;
  /** The relative key that the comment above it gives. */
  readonly key: string | undefined;
  /** Null where nothing is written. */
  readonly value: string | null;
}

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '\n': '' };

/** Reads a .env file. The package `dotenv` and Node's `parseEnv` skip wrong lines, whose keys --prune would delete. */
export class EnvReader {
  readonly #text: string;
  readonly #values = new Map<string, string>();
  #rest: string;
  #expandedChars = 0;

  constructor(text: string) {
    this.#text = text.replaceAll('\r\n', '\n');
    this.#rest = this.#text;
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
      const name = this.#take(assignment)?.[1];
      if (name === undefined) throw new Error('this is not NAME=value');
      const value = this.#take(/^[ \t]*(?=["'])/) ? this.#quotedValue() : this.#bareValue();
      if (this.#takeLineEnd() === undefined) throw new Error('text follows the closing quote');
      this.#values.set(name, value ?? '');
      const key = above.startsWith(keyComment) ? above.slice(keyComment.length) : '';
      return { name, value, key: variableName(key) === name ? key : undefined };
    } catch (error) {
      const line = this.#text.slice(0, start).split('\n').length;
      throw malformed(`line ${line}`, error, "in NAME='value' the value is taken as it is");
    }
  }

  #bareValue(): string | null {
    const [written = ''] = this.#take(/^[^\n]*/) ?? [];
    const text = written.replace(/[ \t]#.*/s, '').trim();
    if (/^[`“”„‘’]/.test(text)) throw new Error(`only ' and " are quotes`);
    if (written.startsWith('#')) throw new Error('a # after the = may be a value or a comment');
    return text === ''
      ? null
      : text.replaceAll(/\\(\$)|\$(?:\{\w+\}|[A-Za-z_]\w*|[{(])/g, this.#resolve);
  }

  /** Parts may follow each other, as in `'it'\''s'`. */
  #quotedValue(): string {
    let value = '';
    while (/^(["']|\\')/.test(this.#rest)) {
      const part = this.#take(/^(?:'([^']*)'|\\(')|"([^"\\]*(?:\\.[^"\\]*)*)")/s);
      if (part === null) throw new Error('a quote is not closed');
      const [, single, apostrophe, double = ''] = part;
      value +=
        single ??
        apostrophe ??
        double.replaceAll(/\\([nrt\n"\\$`])|\$(?:\{\w+\}|[A-Za-z_]\w*|[{(])/g, this.#resolve);
    }
    return value;
  }

  /** What an escape or a reference stands for. The environment is never read, so a file means the same everywhere. */
  readonly #resolve = (written: string, escaped: string | undefined): string => {
    if (escaped !== undefined) return escapes[escaped] ?? escaped;
    const value = this.#values.get(written.replaceAll(/[${}]/g, ''));
    // The text after the $ may be a part of a password, and stays out of the message.
    if (value === undefined)
      throw new Error('what follows the $ is no variable of an earlier line');
    this.#expandedChars += value.length;
    if (this.#expandedChars > limits.expandedCharsMax)
      throw new Error('variables make the file too large');
    return value;
  };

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
