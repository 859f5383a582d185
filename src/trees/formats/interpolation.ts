import { MokvError } from '../../shared/errors.ts';
import { limits as sizes } from '../../shared/keys/size-limits.ts';
import type { FileOptions } from './file-format.ts';

const limits = {
  /** Maximum total length of all variable expansions in a file. */
  expandedCharsMax: 32 * 1024 * 1024,
  /** Maximum nesting depth of defaults, as in `${A:-${B:-x}}`. */
  depthMax: 100,
} as const;

export const unescapedNote = 'with $$, which could mean $ or $$';

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '\n': '' };

/** Splits a value into escapes, references, braces and runs of other text. */
const tokenPatterns = {
  bare: /\\\$|\$(?:\{\w+(?:\}|:?[-+?])|[A-Za-z_]\w*|[{($])|[^\\${}]+|./gs,
  quoted: /\\[nrt\n"\\$`]|\$(?:\{\w+(?:\}|:?[-+?])|[A-Za-z_]\w*|[{($])|[^\\${}]+|./gs,
} as const;

type Tokens = Iterator<RegExpExecArray>;

/** Expands variables in .env values. It never reads the environment, so results are the same on every machine. */
export class Interpolator {
  readonly #options: FileOptions;
  readonly #overrides: ReadonlyMap<string, string>;
  readonly #values = new Map<string, string>();
  /** Warnings for the value being expanded. */
  readonly #pending = new Set<string>();
  #expandedChars = 0;
  #isDollarEscaped = false;

  constructor(options: FileOptions) {
    this.#options = options;
    this.#overrides = new Map(options.var?.map(parseVariable));
  }

  /**
   * Returns a variable's value. `--var` takes precedence over definitions in the .env file, as environment variables do
   * in Docker Compose.
   */
  lookUp(name: string): string | undefined {
    return this.#overrides.get(name) ?? this.#values.get(name);
  }

  define(name: string, value: string): void {
    this.#values.set(name, value);
  }

  /** Returns and clears the pending warnings. */
  takeNotes(): string[] {
    const notes = [...this.#pending];
    this.#pending.clear();
    return notes;
  }

  expand(text: string, style: keyof typeof tokenPatterns): string {
    if (!/[\\$]/.test(text)) return text;
    // In Compose mode, `$$` is always an escaped `$`. Otherwise it is an escape only if the value contains `$$NAME`,
    // `$${` or `$$(`, so a password like `pa$$` stays intact.
    this.#isDollarEscaped = this.#options.format === 'compose' || /\$\$[A-Za-z_{(]/.test(text);
    return this.#expandTokens(text.matchAll(tokenPatterns[style]), 0, true);
  }

  /**
   * Expands tokens up to the brace that closes this nesting level. If `isUsed` is false, as for the default of a
   * variable that is set, the tokens are parsed but not evaluated.
   */
  #expandTokens(tokens: Tokens, depth: number, isUsed: boolean): string {
    if (depth > limits.depthMax)
      throw syntaxError(`variables are nested more than ${limits.depthMax} levels deep`);
    let result = '';
    let braces = 0;
    for (let next = tokens.next(); !next.done; next = tokens.next()) {
      const [token] = next.value;
      braces += Number(token === '{') - Number(token === '}');
      if (depth > 0 && braces < 0) return result;
      result += this.#expandToken(token, tokens, depth, isUsed);
      if (result.length > sizes.valueBytesMax) throw tooLargeError();
    }
    if (depth > 0) throw syntaxError('missing closing brace in variable reference');
    return result;
  }

  #expandToken(token: string, tokens: Tokens, depth: number, isUsed: boolean): string {
    if (/^\\./s.test(token)) return escapes[token.charAt(1)] ?? token.charAt(1);
    if (!/^\$./.test(token) || this.#options.interpolate === false) return token;
    return this.#expandReference(token, tokens, depth, isUsed);
  }

  #expandReference(token: string, tokens: Tokens, depth: number, isUsed: boolean): string {
    const [, name, colon, operator] = /^\$\{?(\w+)(:)?([-+?])?/.exec(token) ?? [];
    if (name === undefined) return this.#expandDollar(token);
    if (operator === undefined) return isUsed ? this.#substitute(name) : '';
    const isSet = colon ? Boolean(this.lookUp(name)) : this.lookUp(name) !== undefined;
    const usesWord = isSet === (operator === '+');
    const word = this.#expandTokens(tokens, depth + 1, isUsed && usesWord);
    if (!isUsed) return '';
    if (!usesWord) return isSet ? this.#substitute(name) : '';
    if (operator !== '?') return word;
    throw new MokvError('USAGE', `the variable ${name} is required`, {
      hint: `the environment is never read; use --var ${name}=VALUE`,
    });
  }

  /** Handles `$$`, `$(`, or a `${` that doesn't start a valid reference. */
  #expandDollar(token: string): string {
    if (token === '$(' && this.#options.format === 'compose') return token;
    if (token !== '$$') throw syntaxError(`unsupported substitution after ${token}`);
    if (!this.#isDollarEscaped)
      this.#pending.add('with $$ kept as written; --format compose reads it as $');
    else if (!this.#options.format) this.#pending.add(unescapedNote);
    return this.#isDollarEscaped ? '$' : token;
  }

  #substitute(name: string): string {
    const value = this.lookUp(name);
    if (value === undefined && this.#options.format !== 'compose') {
      // Keep the name out of the message: the text after the $ may be part of a password.
      const message = 'reference to a variable that is not defined on an earlier line';
      throw new MokvError('USAGE', message, {
        hint: 'set it with --var NAME=VALUE, keep the text with --no-interpolate, or read it as empty with --format compose',
      });
    }
    if (value === undefined)
      this.#pending.add('with an unset variable expanded to an empty string; set it with --var');
    this.#expandedChars += value?.length ?? 0;
    if (this.#expandedChars > limits.expandedCharsMax) throw tooLargeError();
    return value ?? '';
  }
}

function parseVariable(text: string): [name: string, value: string] {
  const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(text) ?? [];
  if (name !== undefined) return [name, value];
  throw new MokvError('USAGE', 'invalid --var: expected NAME=value', {
    hint: 'to pass an environment variable from your shell: --var HOME="$HOME"',
  });
}

function syntaxError(message: string): MokvError {
  return new MokvError('USAGE', message, { hint: '--no-interpolate keeps the text as written' });
}

function tooLargeError(): MokvError {
  return new MokvError('USAGE', 'the expanded value is too large', {
    hint: `the limit is ${sizes.valueBytesMax} bytes per value and ${limits.expandedCharsMax} characters for all expansions`,
  });
}
