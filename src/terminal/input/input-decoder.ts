// biome-ignore-all lint/suspicious/noControlCharactersInRegex: matches terminal escape sequences
import { type KeyPress, type MouseEvent, parseKeyPress, parseMouseEvent } from './key-press.ts';

const limits = {
  /** Esc also starts escape sequences, so it is reported as a key only if nothing follows within this time. */
  escapeMs: 50,
  /** After a pause this long, single characters are taken for typing instead of the rest of a sequence. */
  sequenceMs: 1000,
} as const;

export type Input =
  | KeyPress
  | MouseEvent
  | { readonly type: 'paste'; readonly text: string }
  /** The last `escape`, and any keys since, turned out to be the start of the input that follows. */
  | { readonly type: 'falseEscape' };

/** The markers of xterm's bracketed paste (DEC mode 2004). */
const paste = { start: '\x1b[200~', end: '\x1b[201~' } as const;

/**
 * A legacy mouse report (three raw bytes), rxvt's Shift keys, CSI, SS3, or a terminal's reply to a query. A reply must
 * start like a real one (OSC, DCS or kitty's APC), because Alt-], Alt-P and Alt-_ send the same introducers.
 */
const sequence =
  /^\x1b(?:\[M[^\x1b]{3}|\[\d+\$|\[(?!M)\[?[0-?]*\$?[@-Z^a-z~]|O[\d;]*[A-Za-z]|(?:\]\d|P[\d>!]|_G)\P{Cc}*(?:\x07|\x1b\\))/u;
const unfinished =
  /^\x1b(?:\[M[^\x1b]{0,2}|\[\[?[0-?]*\$?|O[\d;]*|[\]P_]|(?:\]\d|P[\d>!]|_G)\P{Cc}*\x1b?)?$/u;
/** A character or an Alt key. Other Alt keys stay two key presses, since they may be just that. */
const key = /^(?:\x1b[\r\x08\x7fbdfy<>[\]OP_]|\r\n|.)/su;
/** A valid CSI or SS3 sequence that no common key sends. If it arrives in pieces, it was typed. */
const unlikely =
  /^\x1b(?:\[[^\d<>?[A-IMO-SZa-e]|\[\[[^\dA-E]|\[[\d;]+[^\d;~$^@A-HMP-SZ]|O[^\dA-FHP-Sa-e])/;

/** The start of a sequence, or else Esc or an Alt key and what was typed next. */
const nothingHeld = {
  text: '',
  /** How many of its characters were handled as keys when a wait expired. */
  handled: 0,
  isEscapeReported: false,
  /** Whether it arrived one key at a time. If not, it waits for its end without a timeout. */
  isTypable: true,
  isStale: false,
};

/** Decodes terminal input that may be split anywhere. It has no clock: the caller reports pauses with `expire`. */
export class InputDecoder {
  #held = nothingHeld;
  #isAfterReturn = false;
  /** The last characters of an unfinished paste. Searching all of it on each read would take quadratic time. */
  #pasteTail: string | undefined;

  /** How long the input may pause before `expire` is due, or undefined for no limit. */
  get waitMs(): number | undefined {
    const { text, handled, isTypable, isStale } = this.#held;
    if (text === '' || !isTypable || (isStale && handled === text.length)) return undefined;
    return isStale || (text === '\x1b' && handled === 0) ? limits.escapeMs : limits.sequenceMs;
  }

  /** Reports the held text as keys. It stays held, because the rest of a sequence may still arrive. */
  expire(): readonly Input[] {
    const { text, handled } = this.#held;
    const isEscape = text === '\x1b' && handled === 0;
    const change = isEscape ? { isEscapeReported: true } : { isStale: true };
    this.#held = { ...this.#held, ...change, handled: text.length };
    return isEscape ? ['escape'] : [...text.slice(handled || 2)].flatMap(decode);
  }

  /** Decodes the next read. Drops unknown sequences, such as the reply to an editor's terminal query. */
  push(chunk: string): readonly Input[] {
    const tail = this.#pasteTail && this.#pasteTail + chunk;
    if (tail === undefined || tail.includes(paste.end)) return this.#decode(chunk);
    this.#pasteTail = tail.slice(-paste.end.length);
    this.#held = { ...this.#held, text: this.#held.text + chunk };
    return [];
  }

  #decode(chunk: string): readonly Input[] {
    const held = this.#held;
    const text = held.text + (this.#isAfterReturn ? chunk.replace(/^\n/, '') : chunk);
    const isKeys =
      (held.text !== '' && unlikely.test(text)) ||
      (held.isStale && held.isTypable && /^[a-z]$/i.test(chunk)) ||
      (held.handled > 0 && !sequence.test(text) && !unfinished.test(text));
    const { tokens, rest } = tokenize(isKeys ? text.slice(held.handled || 2) : text);
    this.#isAfterReturn = rest === '' && text.endsWith('\r');
    const isSame = !isKeys && tokens.length === 0;
    const isTypable = rest.length <= 2 || (isSame && held.isTypable && chunk.length === 1);
    this.#pasteTail = tailOfPaste(rest);
    this.#held = {
      ...(isSame ? held : nothingHeld),
      text: rest,
      isTypable: isTypable && this.#pasteTail === undefined,
    };
    const inputs = tokens.flatMap(decode);
    return held.isEscapeReported && !isKeys && !isSame
      ? [{ type: 'falseEscape' }, ...inputs]
      : inputs;
  }
}

function tailOfPaste(text: string): string | undefined {
  return text.startsWith(paste.start) ? text.slice(-paste.end.length) : undefined;
}

/** `rest` is an incomplete sequence or paste. */
function tokenize(text: string): { readonly tokens: readonly string[]; readonly rest: string } {
  const tokens: string[] = [];
  let rest = text;
  for (let token = firstToken(rest); token !== undefined; token = firstToken(rest)) {
    tokens.push(token);
    rest = rest.slice(token.length);
  }
  return { tokens, rest };
}

function firstToken(text: string): string | undefined {
  if (!text.startsWith(paste.start))
    return (sequence.exec(text) ?? (unfinished.test(text) ? undefined : key.exec(text)))?.[0];
  const end = text.indexOf(paste.end);
  return end < 0 ? undefined : text.slice(0, end + paste.end.length);
}

function decode(token: string): Input | readonly Input[] {
  if (!token.startsWith(paste.start)) return parseKeyPress(token) ?? parseMouseEvent(token) ?? [];
  const text = token.slice(paste.start.length, -paste.end.length);
  return text === '' ? [] : { type: 'paste', text };
}
