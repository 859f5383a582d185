/** Scans JSON text for strings and caller-selected tokens in linear time, without validating it. */
export class JsonScanner {
  readonly #text: string;
  readonly #pattern: RegExp;
  /** The first character of the current token. */
  mark = '';
  start = 0;
  end: number;
  /** If the text ends inside a string, the prefix to prepend to the next chunk to resume scanning. */
  openString: '' | '"' | '"\\' = '';

  /** `pattern` is a character class with the `g` flag. It matches `"` and the start of any other wanted token. */
  constructor(text: string, pattern: RegExp, from = 0) {
    this.#text = text;
    this.#pattern = pattern;
    this.end = from;
  }

  get token(): string {
    return this.#text.slice(this.start, this.end);
  }

  /** Moves to the next token, or returns false at the end of the text. */
  next(): boolean {
    this.#pattern.lastIndex = this.end;
    if (!this.#pattern.test(this.#text)) return false;
    this.start = this.#pattern.lastIndex - 1;
    this.mark = this.#text.charAt(this.start);
    this.end = this.mark === '"' ? this.#endOfString(this.start + 1) : this.start + 1;
    return true;
  }

  /** Extends the current token if the sticky `pattern` matches at its start. */
  extend(pattern: RegExp): boolean {
    pattern.lastIndex = this.start;
    if (!pattern.test(this.#text)) return false;
    this.end = pattern.lastIndex;
    return true;
  }

  #endOfString(from: number): number {
    const text = this.#text;
    for (let at = text.indexOf('"', from); at !== -1; at = text.indexOf('"', at + 1)) {
      if (!isEscaped(text, at)) return at + 1;
    }
    this.openString = isEscaped(text, text.length) ? '"\\' : '"';
    return text.length;
  }
}

function isEscaped(text: string, at: number): boolean {
  let backslashes = 0;
  while (text[at - backslashes - 1] === '\\') backslashes += 1;
  return backslashes % 2 === 1;
}
