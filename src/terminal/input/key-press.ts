/** Key names by the final letter of their escape sequence, or by its number if it ends with a symbol. */
const sequences: Readonly<Record<string, KeyPress>> = {
  A: 'up',
  B: 'down',
  C: 'right',
  D: 'left',
  H: 'home',
  F: 'end',
  Z: 'shift-tab',
  1: 'home',
  3: 'delete',
  4: 'end',
  5: 'pageUp',
  6: 'pageDown',
  7: 'home',
  8: 'end',
};

/** The keys that act on a word with Ctrl or Alt, and the Emacs key for that. Other modifiers are ignored. */
const wordKeys: Readonly<Record<string, KeyPress>> = {
  left: 'alt-b',
  right: 'alt-f',
  delete: 'alt-d',
};

const characters: Readonly<Record<string, KeyPress>> = {
  '\r': 'enter',
  '\n': 'enter',
  '\r\n': 'enter',
  '\t': 'tab',
  '\b': 'backspace',
  '\x7f': 'backspace',
  '\x1b': 'escape',
  '\x1e': 'ctrl-^',
  '\x1f': 'ctrl-_',
};

/** A character, or a name such as `enter` or `ctrl-d`. */
export type KeyPress = string;

/** A left click or wheel step, with zero-based cell coordinates. */
export interface MouseEvent {
  readonly type: 'click' | 'wheelUp' | 'wheelDown';
  readonly column: number;
  readonly row: number;
}

const mouseButtons: ReadonlyMap<number, MouseEvent['type']> = new Map([
  [0, 'click'],
  [64, 'wheelUp'],
  [65, 'wheelDown'],
]);

/** Parses a mouse report. Returns undefined for releases, unsupported buttons, and events with a modifier key. */
export function parseMouseEvent(text: string): MouseEvent | undefined {
  if (!text.startsWith('\x1b[<') && !text.startsWith('\x1b[M')) return undefined;
  const fields = text.slice(3);
  // Legacy mouse reports encode each field as one raw byte. Accept only ASCII, because UTF-8 decoding corrupts bytes
  // above 127.
  const raw = /^[ -\x7f]{3}$/.test(fields) ? [...fields].map((one) => one.charCodeAt(0) - 32) : [];
  const numbers = text[2] === 'M' ? raw : /^(\d+);(\d+);(\d+)M$/.exec(fields)?.slice(1).map(Number);
  const [button = -1, column = 0, row = 0] = numbers ?? [];
  const type = mouseButtons.get(button);
  return type && { type, column: column - 1, row: row - 1 };
}

/** Names one character, Alt key or escape sequence. Returns undefined if it is not a key. */
export function parseKeyPress(text: string): KeyPress | undefined {
  if (text in characters) return characters[text];
  // Terminals send Alt as Esc.
  if (text.startsWith('\x1b'))
    return text.length === 2
      ? `alt-${parseKeyPress(text.charAt(1))}`
      : parseSequence(text.slice(1));
  const code = text.charCodeAt(0);
  if (code >= 1 && code <= 26) return `ctrl-${String.fromCharCode(code + 96)}`;
  return /\p{Cc}/u.test(text) ? undefined : text;
}

/**
 * xterm adds a parameter for the modifiers: 1 plus a mask of Shift (1), Alt (2), Ctrl (4) and Meta (8). rxvt changes
 * the last character instead: `^`, `@` or a lowercase letter after `O` means Ctrl.
 */
function parseSequence(text: string): KeyPress | undefined {
  const [, id = '', modifiers = '1'] = /^\[\[?(\d)(?:;(\d+))?[~$^@]$/.exec(text) ?? [];
  const [, mask = modifiers, letter = id] =
    /^[[O](?:(?:1;)?(\d+))?([A-Z]|(?<!\d)[a-d])$/.exec(text) ?? [];
  const name = sequences[letter.toUpperCase()];
  if (name === 'delete' && /;6~|@/.test(text)) return 'ctrl-k';
  const isWord = Number(mask) > 2 || /^O[a-d]|[@^]$/.test(text);
  return (isWord && name && wordKeys[name]) || name;
}

export function isCharacter(key: KeyPress): boolean {
  return [...key].length === 1;
}
