import { Writable } from 'node:stream';
import type { ChalkInstance } from 'chalk';
import type { OutputStream } from '../command-context.ts';
import { writeRaw } from '../output/output.ts';
import { paintLines } from '../output/styled-output.ts';

const limits = {
  /** More output is printed as it comes. */
  heldBytes: 256 * 1024 * 1024,
} as const;

/** The stdout and stderr of commands. It remembers their unfinished last line, and can hold them back for a pager. */
export class TerminalOutput {
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  #lastLine = '';
  #held: { readonly data: Buffer[]; readonly messages: Buffer[]; bytes: number } | undefined;

  constructor(stdout: OutputStream, stderr: OutputStream, paint: ChalkInstance) {
    this.stdout = new WatchedStream(stdout, paint, (chunk) => this.#see(this.#passData(chunk)));
    this.stderr = new WatchedStream(stderr, paint, (chunk) => this.#see(this.#passMessage(chunk)));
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

  hold(): void {
    this.#held = { data: [], messages: [], bytes: 0 };
  }

  /** Returns what has not been printed since `hold`. */
  release(): { readonly data: Buffer; readonly messages: Buffer } {
    const { data = [], messages = [] } = this.#held ?? {};
    this.#held = undefined;
    return { data: Buffer.concat(data), messages: Buffer.concat(messages) };
  }

  #passData(chunk: Buffer): Buffer {
    if (this.#held === undefined) return chunk;
    this.#held.data.push(chunk);
    this.#held.bytes += chunk.length;
    return Buffer.concat(this.#held.bytes > limits.heldBytes ? this.#held.data.splice(0) : []);
  }

  /** A message waits only for the data before it. */
  #passMessage(chunk: Buffer): Buffer {
    if (!this.#held?.data.length) return chunk;
    this.#held.messages.push(chunk);
    return Buffer.alloc(0);
  }

  #see(chunk: Buffer): Buffer {
    const text = chunk.toString();
    const at = Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r'));
    this.#lastLine = at < 0 ? this.#lastLine + text : text.slice(at + 1);
    return chunk;
  }
}

class WatchedStream extends Writable {
  readonly #target: OutputStream;
  /** Returns what shall be printed now. */
  readonly #pass: (chunk: Buffer) => Buffer;
  readonly show: OutputStream['show'];

  constructor(target: OutputStream, paint: ChalkInstance, pass: (chunk: Buffer) => Buffer) {
    super();
    this.#target = target;
    this.#pass = pass;
    this.show = target.isTTY ? (lines) => writeRaw(this, paintLines(lines, paint)) : undefined;
  }

  get isTTY(): boolean {
    return this.#target.isTTY ?? false;
  }

  get columns(): number {
    return this.#target.columns ?? 80;
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    // Writes at once, so that the output of the line editor comes after it.
    if (this.#target.write(this.#pass(chunk))) done();
    else this.#target.once('drain', done);
  }
}
