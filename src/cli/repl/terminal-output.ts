import { Writable } from 'node:stream';
import type { OutputStream } from '../command-context.ts';

/** Remembers the unfinished last line that commands have written to stdout or stderr. */
export class TerminalOutput {
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  #lastLine = '';

  constructor(stdout: OutputStream, stderr: OutputStream) {
    this.stdout = new WatchedStream(stdout, (text) => this.#see(text));
    this.stderr = new WatchedStream(stderr, (text) => this.#see(text));
  }

  /** A prompt must not overwrite this text. */
  get lastLine(): string {
    return this.#lastLine;
  }

  /** Starts a new line unless the cursor is already on one. */
  freshLine(): void {
    // What `watch --exec` runs writes unseen. A row of blanks wraps only if that has left text before the cursor.
    const blanks = `${' '.repeat(this.stdout.columns ?? 80)}\r`;
    this.stdout.write(this.#lastLine === '' ? blanks : '\n');
  }

  /** Called when the line editor has drawn and ended the last line. */
  forgetLastLine(): void {
    this.#lastLine = '';
  }

  #see(text: string): void {
    const at = Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r'));
    this.#lastLine = at < 0 ? this.#lastLine + text : text.slice(at + 1);
  }
}

class WatchedStream extends Writable {
  readonly #target: OutputStream;
  readonly #see: (text: string) => void;

  constructor(target: OutputStream, see: (text: string) => void) {
    super();
    this.#target = target;
    this.#see = see;
  }

  get isTTY(): boolean {
    return this.#target.isTTY ?? false;
  }

  get columns(): number {
    return this.#target.columns ?? 80;
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#see(chunk.toString());
    // Writes at once, so that the output of the line editor comes after it.
    if (this.#target.write(chunk)) done();
    else this.#target.once('drain', done);
  }
}
