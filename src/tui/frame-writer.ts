import { stripVTControlCharacters } from 'node:util';
import { graphemesOf, widthOf } from '../terminal/terminal-text.ts';
import { defaultSize } from './state/state.ts';

// biome-ignore-start lint/suspicious/noControlCharactersInRegex: these match escape sequences
/** Ink's cursor movements and erasures before a frame. */
const framePrefix = /^(?:\x1b\[\d*[AGHJK])*/;
/** A style, padding, a run of border characters, or a run of text. */
const token = /\x1b\[[\d;]*m| {2,}|[─-╿]+|(?:(?! {2})[^\x1b─-╿])+/gu;
// biome-ignore-end lint/suspicious/noControlCharactersInRegex: these match escape sequences
/** Anything but ASCII and the characters of borders and charts. */
const uncertainWidth = /[^\p{ASCII}─-▟]/u;
const border = /^[─-╿]/u;
const synchronizedUpdate = ['\x1b[?2026h', '\x1b[?2026l'];

/**
 * Returns the stream that Ink writes its frames to. Terminals disagree about the width of Indic clusters, emoji and
 * newly assigned characters, so each changed row is drawn at an absolute position with autowrap off. Autowrap is turned
 * on again in the same write, which leaves nothing to restore when the dashboard exits or lends the terminal. A
 * serial console reports a size of 0, for which the stream reports the default.
 */
export function frameWriter(stdout: NodeJS.WriteStream): NodeJS.WriteStream {
  let shown: readonly string[] = [];
  const write = (chunk: string, done?: () => void): boolean => {
    if (stripVTControlCharacters(chunk) === '') {
      // Other sequences may erase the screen or switch to another one.
      if (chunk !== '' && !synchronizedUpdate.includes(chunk)) shown = [];
      return stdout.write(chunk, done);
    }
    const rows = chunk.replace(framePrefix, '').split('\n');
    if (rows.length !== shown.length) shown = [];
    const changes = rows.map((row, at) =>
      row === shown[at] ? '' : `\x1b[${at + 1}H\x1b[${shown.length ? 'K' : 'J'}${anchored(row)}`,
    );
    shown = rows;
    return stdout.write(`\x1b[?7l${changes.join('')}\x1b[?7h`, done);
  };
  return new Proxy(stdout, {
    get: (target, name) => {
      if (name === 'columns' || name === 'rows') return target[name] || defaultSize[name];
      const value: unknown = name === 'write' ? write : Reflect.get(target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

/**
 * Moves the cursor to its intended column at the first padding or border after text of uncertain width. Text that the
 * terminal draws wider than expected can use the padding, and is cut off only where the next column or border begins.
 */
function anchored(row: string): string {
  if (!uncertainWidth.test(row)) return row;
  let column = 0;
  let uncertainCells = 0;
  const anchor = (): string => {
    uncertainCells = 0;
    return `\x1b[${column + 1}G\x1b[K`;
  };
  return row.replace(token, (text) => {
    if (text.startsWith('\x1b')) return text;
    const before = uncertainCells > 0 && border.test(text) ? anchor() : '';
    const cells = cellsOf(text);
    column += cells;
    if (uncertainWidth.test(text)) uncertainCells += cells;
    if (uncertainCells === 0 || !/^ {2,}$/.test(text)) return before + text;
    // Extra spaces keep a selection bar unbroken after text that is narrower than expected.
    return text + ' '.repeat(uncertainCells) + anchor();
  });
}

/** Counts cells as Ink does when it composes a row. */
function cellsOf(text: string): number {
  if (!uncertainWidth.test(text)) return text.length;
  return graphemesOf(text).reduce((sum, one) => sum + Math.max(widthOf(one), 1), 0);
}
