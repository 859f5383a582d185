import { joinLines, splitTyped } from './shell-words.ts';

const limits = {
  /** Longer text would push the prompt off the screen. */
  shownChars: 400,
} as const;

/** Input of a terminal: keys, or pasted text as a whole. */
export type TypedInput =
  | { readonly type: 'keys'; readonly text: string }
  | { readonly type: 'paste'; readonly text: string };

/** Escape codes that switch bracketed paste on and off. */
export const bracketedPaste = { on: '\x1b[?2004h', off: '\x1b[?2004l' } as const;

const start = '\x1b[200~';
const end = '\x1b[201~';

/** Separates pasted text from keys (bracketed paste of xterm, DEC mode 2004). */
export class PasteFilter {
  #isPasting = false;
  #rest = '';

  /** Joins marks that arrive in pieces. Pasted text is returned as a whole when it ends. */
  push(text: string): TypedInput[] {
    const inputs: TypedInput[] = [];
    let rest = this.#rest + text;
    for (;;) {
      const mark = this.#isPasting ? end : start;
      const at = rest.indexOf(mark);
      if (at < 0) break;
      this.#emit(inputs, rest.slice(0, at));
      rest = rest.slice(at + mark.length);
      this.#isPasting = !this.#isPasting;
    }
    const kept = this.#isPasting ? rest.length : partialMark(rest);
    this.#emit(inputs, rest.slice(0, rest.length - kept));
    this.#rest = rest.slice(rest.length - kept);
    return inputs;
  }

  #emit(inputs: TypedInput[], text: string): void {
    if (text !== '') inputs.push({ type: this.#isPasting ? 'paste' : 'keys', text });
  }
}

/**
 * How many characters at the end may belong to a mark. Escape alone, or with one more key, counts
 * as a key.
 */
function partialMark(text: string): number {
  for (let length = Math.min(start.length - 1, text.length); length > 2; length -= 1) {
    if (start.startsWith(text.slice(-length))) return length;
  }
  return 0;
}

/** Text that was pasted into the current line. It does not run before Enter. */
export class PastedText {
  readonly #texts = new Map<string, string>();

  /** The text to show in the line: the pasted text, its lines joined into one, or a name for it. */
  shown(text: string): string {
    const lines = text.replace(/\r\n?/g, '\n').replace(/\n+$/, '');
    if (!lines.includes('\n')) return printable(lines);
    const { open, pipe } = splitTyped(lines);
    const joined = joinLines(lines);
    if ((open ?? pipe) === undefined && joined.length <= limits.shownChars)
      return printable(joined);
    const count = lines.split('\n').length;
    const name = `[paste ${this.#texts.size + 1}: ${count} lines]`;
    this.#texts.set(name, lines);
    return name;
  }

  /** Replaces the names in a line by the pasted texts, and forgets the texts. */
  expand(line: string): string {
    let expanded = line;
    for (const [name, text] of this.#texts) expanded = expanded.replace(name, () => text);
    this.#texts.clear();
    return expanded;
  }
}

/** Removes control characters, which would move the cursor of the line editor. */
function printable(text: string): string {
  return text.replaceAll('\t', ' ').replace(/\p{Cc}/gu, '');
}
