import { firstWhere } from '../binary-search.ts';
import { isStackOverflow } from '../errors.ts';
import { limits } from '../keys/size-limits.ts';
import { quoted } from '../text/quoted.ts';
import { isPlainObject } from './check-fields.ts';
import { JsonScanner } from './json-scanner.ts';
import { describeUnpairedSurrogate, positionAt } from './text.ts';

/**
 * Parses user-supplied JSON.
 * @throws SyntaxError without any of the text, including for unpaired surrogates, which JSON.parse accepts.
 */
export function parseJson(text: string): unknown {
  if (text.trimStart().startsWith('```')) {
    throw new SyntaxError('unexpected Markdown code fence (```) in JSON');
  }
  // Use the reviver only when needed, since it makes parsing several times slower.
  const reviver = /\\ud[89a-f]/i.test(text) ? rejectUnpairedSurrogate : undefined;
  try {
    return JSON.parse(text, reviver);
  } catch (error) {
    if (isStackOverflow(error)) throw new SyntaxError('nested too deeply', { cause: error });
    throw hasExcerpt(error) ? unexpectedCharacterError(text) : error;
  }
}

/** For an unexpected character, V8 quotes the surrounding text instead of giving the position. */
function hasExcerpt(error: unknown): boolean {
  // biome-ignore lint/plugin: V8's syntax errors differ only in their text.
  return error instanceof SyntaxError && error.message.endsWith('is not valid JSON');
}

/** The character ends the shortest prefix that fails in the same way. */
function unexpectedCharacterError(text: string): SyntaxError {
  const offset = firstWhere(text, (_, at) => {
    try {
      JSON.parse(text.slice(0, at + 1));
      return false;
    } catch (error) {
      return hasExcerpt(error);
    }
  });
  const { line, col } = positionAt(text, offset);
  return new SyntaxError(
    `Unexpected character in JSON at position ${offset} (line ${line} column ${col})`,
  );
}

function rejectUnpairedSurrogate(name: string, value: unknown): unknown {
  const defect = typeof value === 'string' ? describeUnpairedSurrogate(value) : undefined;
  if (defect === undefined) return value;
  throw new SyntaxError(`${name}: ${defect}`);
}

/** Parses the JSON record for one key. Rejects duplicate fields, which JSON.parse would silently overwrite. */
export function parseJsonRecord(text: string): Readonly<Record<string, unknown>> {
  if (text.length > limits.recordPartsMax) checkTokenCount(text);
  const record = parseJson(text);
  if (!isPlainObject(record)) throw new SyntaxError('expected a JSON object');
  // Cheap precheck: a duplicate is only possible if `":` occurs more often than there are fields.
  if ((text.match(/"\s*:/g)?.length ?? 0) > Object.keys(record).length) rejectDuplicateField(text);
  return record;
}

/** Limits the token count, because JSON.parse would use gigabytes on a line with millions of brackets. */
function checkTokenCount(text: string): void {
  const scanner = new JsonScanner(text, /["[{,]/g);
  for (let tokens = 1; scanner.next(); tokens += 1) {
    if (tokens > limits.recordPartsMax)
      throw new SyntaxError(`the object has more than ${limits.recordPartsMax} tokens`);
  }
}

function rejectDuplicateField(text: string): void {
  const names = new Set<string>();
  let depth = 0;
  let lastString = '';
  for (const scanner = new JsonScanner(text, /["{}:]/g); scanner.next();) {
    if (scanner.mark === '{') depth += 1;
    else if (scanner.mark === '}') depth -= 1;
    else if (scanner.mark === '"') lastString = scanner.token;
    else if (depth === 1) {
      const name: string = lastString.includes('\\')
        ? JSON.parse(lastString)
        : lastString.slice(1, -1);
      if (names.has(name)) throw new SyntaxError(`duplicate field ${quoted(name)}`);
      names.add(name);
    }
  }
}

/** Replaces comments in JSONC (as in tsconfig.json) with spaces. Returns any other text unchanged. */
export function withoutJsonComments(text: string): string {
  if (!/^\s*[{/]/.test(text)) return text;
  let blanked = '';
  for (const scanner = new JsonScanner(text, /["/]/g); scanner.next();) {
    if (scanner.mark === '"') continue;
    if (!scanner.extend(/\/\/[^\r\n]*|\/\*.*?\*\//sy)) return text;
    blanked += text.slice(blanked.length, scanner.start) + scanner.token.replace(/[^\r\n]/g, ' ');
  }
  if (blanked === '') return text;
  blanked += text.slice(blanked.length);
  // JSONC also allows trailing commas.
  return isJson(blanked.replace(/,\s*([}\]])/g, '$1')) ? blanked : text;
}

/**
 * Like JSON.parse, but lets the caller preserve numbers that may lose precision as doubles. `convert` receives the
 * source text of each such number and returns a replacement value, or undefined to keep the double. Identical literals
 * share one replacement. Returns undefined for invalid JSON, or if it is nested too deeply to convert them.
 */
export function parseExactJson(text: string, convert: (source: string) => unknown): unknown {
  // A reviver doubles the time to parse, so use it only if needed.
  if (!longNumber.test(text)) return tryParseJson(text);
  const converted = new Map<string, unknown>();
  return tryParseJson(text, (_name, value, { source = '' }: { source?: string } = {}) =>
    typeof value === 'number' && longNumber.test(source)
      ? (converted.getOrInsertComputed(source, convert) ?? value)
      : value,
  );
}

/** Matches a number with an exponent or more than 15 digits, which is all that a double preserves. */
const longNumber = /(?:^|[:,[])\s*-?(?:[\d.]{16}|[\d.]+e)/i;

/** Returns undefined for zero. */
export function significantDigits(text: string): string | undefined {
  return /[1-9](\d*[1-9])?/.exec(text.replace(/e.*|\./gi, ''))?.[0];
}

export function isJson(text: string): boolean {
  return tryParseJson(text) !== undefined;
}

/** Returns undefined for invalid JSON, such as a line truncated by a crash. */
export function tryParseJson(text: string, reviver?: Parameters<typeof JSON.parse>[1]): unknown {
  try {
    return JSON.parse(text, reviver);
  } catch {
    return undefined;
  }
}
