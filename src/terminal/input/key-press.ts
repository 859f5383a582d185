/** Key names for xterm-compatible terminals, indexed by the text after `ESC [` or `ESC O`. */
const sequences = {
  A: 'up',
  B: 'down',
  C: 'right',
  D: 'left',
  H: 'home',
  F: 'end',
  Z: 'shift-tab',
  '1~': 'home',
  '3~': 'delete',
  '4~': 'end',
  '5~': 'pageUp',
  '6~': 'pageDown',
  '7~': 'home',
  '8~': 'end',
  '1;5C': 'ctrl-right',
  '1;5D': 'ctrl-left',
  '3;5~': 'ctrl-delete',
  '1;3C': 'alt-f',
  '1;3D': 'alt-b',
  '3;3~': 'alt-d',
} as const;

const characters = {
  '\r': 'enter',
  '\n': 'enter',
  '\r\n': 'enter',
  '\t': 'tab',
  '\b': 'backspace',
  '\x7f': 'backspace',
  '\x1b': 'escape',
  '\x1e': 'ctrl-^',
  '\x1f': 'ctrl-_',
  // Terminals send Alt as Esc. Other combinations stay two key presses, since they may be just that.
  '\x1b\r': 'alt-enter',
  '\x1b\b': 'alt-backspace',
  '\x1b\x7f': 'alt-backspace',
  '\x1bb': 'alt-b',
  '\x1bd': 'alt-d',
  '\x1bf': 'alt-f',
  '\x1by': 'alt-y',
  '\x1b<': 'alt-<',
  '\x1b>': 'alt->',
} as const;

const names: ReadonlyMap<string, KeyPress> = new Map([
  ...Object.entries(characters),
  ...Object.entries(sequences).flatMap(([end, name]) =>
    [`\x1b[${end}`, `\x1bO${end}`].map((text) => [text, name] as const),
  ),
]);

/** A character, or a name such as `enter` or `ctrl-d`. */
export type KeyPress = string;

/** A left click or wheel step, with zero-based cell coordinates. */
export interface MouseEvent {
  readonly type: 'click' | 'wheelUp' | 'wheelDown';
  readonly column: number;
  readonly row: number;
}

/**
 * Matches one character or ECMA-48 sequence: CSI, SS3 plus one character, or a control string (used to report terminal
 * colors or versions). Also matches the Linux console's F1 (`ESC [ [ A`) and legacy mouse reports (`ESC [ M` plus three
 * raw bytes).
 */
const token =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: matches terminal escape sequences
  /\x1b\[M[^\x1b]{0,3}|\x1b\[\[?[0-?]*[ -/]*[@-~]|\x1bO[@-~]|\x1b[\]P^_X][^\x07\x1b]*(?:\x07|\x1b\\)|\x1b[\r\x08\x7fbdfy<>]|\r\n|./gsu;
// biome-ignore lint/suspicious/noControlCharactersInRegex: matches terminal escape sequences
const unfinished = /\x1b(?:\[M[^\x1b]{0,2}|\[\[?[0-?]*[ -/]*|O|[\]P^_X][^\x07\x1b]*\x1b?)?$/;

/**
 * Parses terminal input into key presses and mouse events. Other sequences, such as the reply to an editor's terminal
 * query, are dropped. `rest` is an incomplete trailing sequence.
 */
export function parseKeys(text: string): {
  readonly presses: readonly (KeyPress | MouseEvent)[];
  readonly rest: string;
} {
  const rest = unfinished.exec(text)?.[0] ?? '';
  const tokens = text.slice(0, text.length - rest.length).match(token) ?? [];
  return {
    presses: tokens.flatMap((one) => parseKeyPress(one) ?? parseMouseEvent(one) ?? []),
    rest,
  };
}

/** Whether the text starts with a mouse report's escape sequence, in SGR or legacy format. */
export function isMouseReport(text: string): boolean {
  return text.startsWith('\x1b[<') || text.startsWith('\x1b[M');
}

const mouseButtons: ReadonlyMap<number, MouseEvent['type']> = new Map([
  [0, 'click'],
  [64, 'wheelUp'],
  [65, 'wheelDown'],
]);

/** Parses a mouse report. Returns undefined for releases, unsupported buttons, and events with a modifier key. */
function parseMouseEvent(text: string): MouseEvent | undefined {
  if (!isMouseReport(text)) return undefined;
  const fields = text.slice(3);
  // Legacy mouse reports encode each field as one raw byte. Accept only ASCII, because UTF-8 decoding corrupts bytes
  // above 127.
  const raw = /^[ -\x7f]{3}$/.test(fields) ? [...fields].map((one) => one.charCodeAt(0) - 32) : [];
  const numbers = text[2] === 'M' ? raw : /^(\d+);(\d+);(\d+)M$/.exec(fields)?.slice(1).map(Number);
  const [button = -1, column = 0, row = 0] = numbers ?? [];
  const type = mouseButtons.get(button);
  return type && { type, column: column - 1, row: row - 1 };
}

function parseKeyPress(text: string): KeyPress | undefined {
  if (names.has(text) || text.startsWith('\x1b')) return names.get(text);
  const code = text.charCodeAt(0);
  if (code >= 1 && code <= 26) return `ctrl-${String.fromCharCode(code + 96)}`;
  return /\p{Cc}/u.test(text) ? undefined : text;
}

export function isCharacter(key: KeyPress): boolean {
  return [...key].length === 1;
}
