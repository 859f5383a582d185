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

/** Restores a paste's newlines, which terminals send as CR. */
export function pastedText(text: string): string {
  return text.replace(/\r\n?/g, '\n');
}

/** Like `pastedText`, without the final newlines, which would only add empty lines. */
export function pastedLines(text: string): string {
  return pastedText(text).replace(/(?<!\n)\n+$/, '');
}
