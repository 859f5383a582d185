import { limits } from '../keys/size-limits.ts';
import { quoted } from '../text/quoted.ts';
import { isPlainObject } from './check-fields.ts';
import { halfCharacterIn } from './text.ts';

/** Parses JSON that a user gives. @throws SyntaxError, also for half of a character, which JSON.parse lets pass. */
export function parseJson(text: string): unknown {
  if (text.trimStart().startsWith('```')) {
    throw new SyntaxError('``` is the fence of Markdown, and no JSON');
  }
  // A reviver makes parsing several times slower.
  return JSON.parse(text, /\\ud[89a-f]/i.test(text) ? refuseHalfCharacter : undefined);
}

function refuseHalfCharacter(name: string, value: unknown): unknown {
  const defect = typeof value === 'string' ? halfCharacterIn(value) : undefined;
  if (defect === undefined) return value;
  throw new SyntaxError(`${name}: ${defect}`);
}

/** Parses an object about one key. It also refuses a field that is given twice, of which JSON.parse drops the first. */
export function parseJsonRecord(text: string): Readonly<Record<string, unknown>> {
  if (text.length > limits.recordPartsMax) checkTokenCount(text);
  const record = parseJson(text);
  if (!isPlainObject(record)) throw new SyntaxError('this is no JSON object');
  // Each name ends with a quote and a colon, so most records need no closer look.
  if ((text.match(/"\s*:/g)?.length ?? 0) > Object.keys(record).length) refuseRepeatedField(text);
  return record;
}

/** JSON.parse would take gigabytes for a line of millions of brackets. */
function checkTokenCount(text: string): void {
  const next = /["[{,]/g;
  let tokens = 0;
  for (let found = next.exec(text); found !== null; found = next.exec(text)) {
    if (found[0] === '"') next.lastIndex = endOfString(text, found.index) || text.length;
    tokens += 1;
    if (tokens > limits.recordPartsMax)
      throw new SyntaxError(`the object has more than ${limits.recordPartsMax} tokens`);
  }
}

function refuseRepeatedField(text: string): void {
  const names = new Set<string>();
  let depth = 0;
  let lastString = '';
  for (const { token } of tokensOf(text)) {
    if (token === '{') depth += 1;
    else if (token === '}') depth -= 1;
    else if (token !== ':') lastString = token;
    else if (depth === 1) {
      const name: string = lastString.includes('\\')
        ? JSON.parse(lastString)
        : lastString.slice(1, -1);
      if (names.has(name)) throw new SyntaxError(`${quoted(name)} is given twice`);
      names.add(name);
    }
  }
}

/** Puts blanks in place of the comments of JSON, as in tsconfig.json. Any text that is no such JSON stays as it is. */
export function withoutJsonComments(text: string): string {
  if (!/^\s*[{/]/.test(text)) return text;
  let blanked = '';
  for (const { token, start } of tokensOf(text)) {
    if (!token.startsWith('/')) continue;
    blanked += text.slice(blanked.length, start) + token.replace(/[^\r\n]/g, ' ');
  }
  if (blanked === '') return text;
  blanked += text.slice(blanked.length);
  try {
    // Editors that allow comments allow a last comma, too.
    JSON.parse(blanked.replace(/,\s*([}\]])/g, '$1'));
    return blanked;
  } catch {
    return text;
  }
}

/** The strings, comments, braces and colons of a document. */
function* tokensOf(text: string): Generator<{ readonly token: string; readonly start: number }> {
  const next = /["{}:]|\/\/[^\r\n]*|\/\*/g;
  for (let found = next.exec(text); found !== null; found = next.exec(text)) {
    const start = found.index;
    if (found[0] === '"') next.lastIndex = endOfString(text, start);
    else if (found[0] === '/*') next.lastIndex = text.indexOf('*/', start + 2) + 2;
    if (next.lastIndex <= start + (found[0] === '/*' ? 1 : 0)) return;
    yield { token: text.slice(start, next.lastIndex), start };
  }
}

/** The offset after the string whose quote is at `start`; 0 if the text ends within it. */
export function endOfString(text: string, start: number): number {
  for (let at = text.indexOf('"', start + 1); at !== -1; at = text.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (text[at - backslashes - 1] === '\\') backslashes += 1;
    if (backslashes % 2 === 0) return at + 1;
  }
  return 0;
}

/** Returns undefined for what is no JSON, such as a line that a crash has cut off. */
export function jsonOrNothing(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
