import { ignoreMokvError, MokvError } from '../shared/errors.ts';
import { isJson } from '../shared/formats/json.ts';
import { limits } from '../shared/keys/size-limits.ts';

/** A parsed word and its offsets in the input. */
export interface Word {
  readonly value: string;
  /**
   * The word's value with quoted shell metacharacters replaced by `_`. Undefined if the word has no quoted
   * metacharacters.
   */
  readonly masked?: string;
  readonly start: number;
  readonly end: number;
}

export interface SplitText {
  /** The words of each command. Only the last command may be empty. */
  readonly commands: readonly (readonly Word[])[];
  /** The unterminated quote or trailing backslash, if the input continues on the next line. */
  readonly open: '"' | "'" | '\\' | undefined;
}

/**
 * Splits text into commands and words like a shell. `;` and newlines separate commands, `#` starts a comment, '...' is
 * literal, \x escapes x, and "..." supports \n, \r and \t.
 */
export function splitText(text: string): SplitText {
  const commands: Word[][] = [[]];
  let words = 0;
  for (let at = skipWhitespace(text, 0); at < text.length; at = skipWhitespace(text, at)) {
    const separator = /[;\n]/.test(text.charAt(at));
    if (separator) {
      if (commands.at(-1)?.length !== 0) commands.push([]);
      at += 1;
      continue;
    }
    words += 1;
    if (words > limits.recordPartsMax)
      throw new MokvError('USAGE', `line too long: more than ${limits.recordPartsMax} words`);
    const { open, ...word } = readWord(text, at);
    commands.at(-1)?.push(word);
    if (open !== undefined) return { commands, open };
    at = word.end;
  }
  return { commands, open: undefined };
}

/**
 * Splits interactive input. A lone, unquoted `|` ends the commands, and the text after it is returned as `pipe` for
 * /bin/sh. Scripts do not support pipes.
 */
export function splitTyped(text: string): SplitText & { readonly pipe?: string } {
  const whole = splitText(text);
  const bar = whole.commands.flat().find(({ start, end }) => text.slice(start, end) === '|');
  return bar === undefined
    ? whole
    : { ...splitText(text.slice(0, bar.start)), pipe: text.slice(bar.end).trim() };
}

/** Like `splitTyped`, for input that is still being edited: text with too many words has no commands. */
export function trySplitTyped(text: string): ReturnType<typeof splitTyped> {
  try {
    return splitTyped(text);
  } catch (error) {
    ignoreMokvError(error);
    return { commands: [], open: undefined };
  }
}

/** Skips whitespace, comments and line continuations. */
function skipWhitespace(text: string, from: number): number {
  return endOfRun(/(?:[^\S\n]+|\\\n|#[^\n]*)*/y, text, from);
}

/** Returns the end offset of a sticky pattern's match at `from`. */
function endOfRun(pattern: RegExp, text: string, from: number): number {
  pattern.lastIndex = from;
  return from + (pattern.exec(text)?.[0].length ?? 0);
}

function readWord(text: string, start: number): Word & Pick<SplitText, 'open'> {
  let value = '';
  let masked = '';
  let at = start;
  let open: SplitText['open'];
  while (at < text.length && !/[\s;]/.test(text.charAt(at))) {
    const read = readPiece(text, at);
    const isQuoted = /['"\\]/.test(text.charAt(at));
    value += read.piece;
    masked += isQuoted ? read.piece.replace(/[&|<>`$(]/g, '_') : read.piece;
    at = read.end;
    open = read.open;
  }
  return { value, start, end: at, open, ...(masked !== value && { masked }) };
}

const shellCharacters = /([&|<>`]|\$\()/;

/** Whether a POSIX shell would see an operator or a command substitution in the unquoted text. */
export function hasShellCharacter(text: string): boolean {
  return shellCharacters.test(text);
}

interface Piece extends Pick<SplitText, 'open'> {
  readonly piece: string;
  readonly end: number;
}

/** Reads the next part of a word: a quoted string, a backslash escape, or a run of ordinary characters. */
function readPiece(text: string, at: number): Piece {
  const character = text.charAt(at);
  if (character === '"') return readDoubleQuoted(text, at);
  if (character === "'") {
    const end = text.indexOf("'", at + 1);
    if (end < 0) return { piece: text.slice(at + 1), end: text.length, open: "'" };
    return { piece: text.slice(at + 1, end), end: end + 1, open: undefined };
  }
  if (character !== '\\') {
    const end = endOfRun(/[^\s;'"\\]*/y, text, at);
    return { piece: text.slice(at, end), end, open: undefined };
  }
  const escaped = text.charAt(at + 1);
  if (escaped === '') return { piece: '', end: text.length, open: '\\' };
  return { piece: escaped === '\n' ? '' : escaped, end: at + 2, open: undefined };
}

const controlCharacters: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

function readDoubleQuoted(text: string, start: number): Piece {
  let piece = '';
  for (let at = start + 1; at < text.length; at += 1) {
    const character = text.charAt(at);
    if (character === '"') return { piece, end: at + 1, open: undefined };
    if (character !== '\\') {
      const end = endOfRun(/[^"\\]*/y, text, at);
      piece += text.slice(at, end);
      at = end - 1;
      continue;
    }
    at += 1;
    piece += escapeInQuotes(text.charAt(at));
  }
  return { piece, end: text.length, open: '"' };
}

function escapeInQuotes(escaped: string): string {
  if (escaped === '\n') return '';
  const isLetter = /[A-Za-z0-9]/.test(escaped);
  return controlCharacters[escaped] ?? (isLetter ? `\\${escaped}` : escaped);
}

export function wordsOf(commands: SplitText['commands']): string[][] {
  return commands
    .filter((words) => words.length > 0)
    .map((words) => words.map(({ value }) => value));
}

/**
 * Whether the text has JSON without surrounding quotes. `splitText` would strip its double quotes, and would take the
 * first line of a pasted document as the whole value.
 */
export function hasBareJson(text: string, commands: SplitText['commands']): boolean {
  const opening = commands.flat().filter(({ start }) => /[[{]/.test(text.charAt(start)));
  const lastBracket = Math.max(text.lastIndexOf('}'), text.lastIndexOf(']'));
  const document = text.slice(opening[0]?.start ?? text.length, lastBracket + 1);
  const words = opening.map(({ start, end }) => text.slice(start, end));
  return [document, ...words].some((typed) => /["\n]/.test(typed) && isJson(typed));
}

/** Returns the words with quoted shell metacharacters masked, so that only unquoted ones remain. */
export function maskedWordsOf(commands: SplitText['commands']): string[][] {
  return commands.map((words) => words.map(({ value, masked = value }) => masked));
}

/** Strips a leading repeat count and `mokv` from a command. */
export function withoutRepeat(words: readonly string[]): readonly string[] {
  return /^(?:[1-9]\d*|mokv)$/.test(words[0] ?? '') ? withoutRepeat(words.slice(1)) : words;
}

/** Quotes a word on one line, so that splitText returns it unchanged. */
export function quoteWord(word: string): string {
  if (!hasShellCharacter(word) && /^[^\s;#'"\\][^\s;'"\\]*$/.test(word)) return word;
  const escaped = word
    .replace(/["\\]/g, '\\$&')
    .replaceAll('\n', '\\n')
    .replaceAll('\r', '\\r')
    .replaceAll('\t', '\\t');
  return `"${escaped}"`;
}

/** Joins commands into one line. */
export function joinCommands(commands: readonly (readonly string[])[]): string {
  return commands.map((words) => words.map(quoteWord).join(' ')).join('; ');
}

/**
 * Joins multiline input into one line, requoting words as needed. Unquoted shell operators and JSON are left unquoted,
 * because quoting them would turn input that the REPL rejects into a valid command.
 */
export function joinLines(text: string): string {
  const retype = ({ value, masked = value, start, end }: Word): string => {
    const typed = text.slice(start, end);
    if (/^[[{]\P{Cc}*$/u.test(typed)) return typed;
    if (!hasShellCharacter(masked)) return quoteWord(value);
    let at = 0;
    const parts = masked.split(shellCharacters).map((part) => {
      at += part.length;
      return part === '' || hasShellCharacter(part)
        ? part
        : quoteWord(value.slice(at - part.length, at));
    });
    return parts.join('');
  };
  return splitText(text)
    .commands.filter((words) => words.length > 0)
    .map((words) => words.map(retype).join(' '))
    .join('; ');
}

/** Rewrites a shell's `a && b` for the REPL, which has no `&&` but stops at the first error. Skips quoted words. */
export function asReplSteps(line: string): string {
  return line.replace(/(?<=[ =]| -\w)(?:'[^']*'|\\.)+| && /g, (text) =>
    text === ' && ' ? '; ' : text,
  );
}
