import { joinLines, splitTyped } from './shell-words.ts';

const limits = {
  /** Maximum length of a multiline paste to show inline. Longer text would push the prompt off the screen. */
  shownChars: 400,
} as const;

/** Terminal input: keystrokes or one complete paste. */
export type TypedInput =
  | { readonly type: 'keys'; readonly text: string }
  | { readonly type: 'paste'; readonly text: string };

/** Escape codes that switch bracketed paste on and off. */
export const bracketedPaste = { on: '\x1b[?2004h', off: '\x1b[?2004l' } as const;

const start = '\x1b[200~';
const end = '\x1b[201~';

/** Separates pasted text from keystrokes using xterm bracketed paste (DEC mode 2004). */
export class PasteFilter {
  #isPasting = false;
  #rest = '';

  /** Handles paste markers split across chunks. Pasted text is returned only once it is complete. */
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
    const kept = this.#isPasting ? rest.length : partialMarkerLength(rest);
    this.#emit(inputs, rest.slice(0, rest.length - kept));
    this.#rest = rest.slice(rest.length - kept);
    return inputs;
  }

  #emit(inputs: TypedInput[], text: string): void {
    if (text !== '') inputs.push({ type: this.#isPasting ? 'paste' : 'keys', text });
  }
}

/**
 * Counts the trailing characters that may start a paste marker. Escape alone, or followed by one character, is treated
 * as a keystroke.
 */
function partialMarkerLength(text: string): number {
  for (let length = Math.min(start.length - 1, text.length); length > 2; length -= 1) {
    if (start.startsWith(text.slice(-length))) return length;
  }
  return 0;
}

/** Stores text pasted into the current input line, so that pasted commands do not run until the user presses Enter. */
export class PastedText {
  readonly #texts = new Map<string, string>();

  /**
   * Returns the text to insert into the input line for a paste. A multiline paste is joined into one line or, if it is
   * too long or cannot be joined safely, replaced with a placeholder.
   */
  add(text: string): string {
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

  /** Replaces the placeholders in a line with the pasted text, then clears the stored pastes. */
  expand(line: string): string {
    let expanded = line;
    for (const [name, text] of this.#texts) expanded = expanded.replace(name, () => text);
    this.#texts.clear();
    return expanded;
  }
}

/** Removes control characters, which would move the line editor's cursor. */
function printable(text: string): string {
  return text.replaceAll('\t', ' ').replace(/\p{Cc}/gu, '');
}
