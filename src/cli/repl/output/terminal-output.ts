import { Writable } from 'node:stream';
import type { ChalkInstance } from 'chalk';
import type { OutputStream } from '../../framework/command-context.ts';
import { writeRaw } from '../../framework/output/output.ts';
import { paintLines } from '../../framework/output/styled-output.ts';

const limits = {
  /** Buffered output beyond this size is flushed to the terminal instead of paged. */
  bufferedBytes: 256 * 1024 * 1024,
  /** A prompt is much shorter. Output such as `watch -0` never ends its line. */
  lastLineCharacters: 4096,
} as const;

/** The stdout and stderr for REPL commands. Tracks the unterminated last line and can buffer output for a pager. */
export class TerminalOutput {
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  #lastLine = '';
  #buffered: { readonly data: Buffer[]; readonly messages: Buffer[]; bytes: number } | undefined;

  constructor(stdout: OutputStream, stderr: OutputStream, paint: ChalkInstance) {
    this.stdout = new WatchedStream(stdout, paint, (chunk) =>
      this.#trackLastLine(this.#writeData(chunk)),
    );
    this.stderr = new WatchedStream(stderr, paint, (chunk) =>
      this.#trackLastLine(this.#writeMessage(chunk)),
    );
  }

  /** The unterminated last line of output, which a prompt must not overwrite. */
  get lastLine(): string {
    return this.#lastLine;
  }

  /** Starts a new line unless the cursor is already on one. */
  ensureNewLine(): void {
    // Output from `watch --exec` bypasses this class, so the cursor may be mid-line even if `#lastLine` is empty. Print
    // a full row of spaces and a carriage return, which moves to a new line only if the cursor was past column 0.
    const spaces = `${' '.repeat(this.stdout.columns || 80)}\r`;
    this.stdout.write(this.#lastLine === '' ? spaces : '\n');
  }

  /** Called after the line editor has finished the last line with a newline. */
  forgetLastLine(): void {
    this.#lastLine = '';
  }

  hold(): void {
    this.#buffered = { data: [], messages: [], bytes: 0 };
  }

  /** Stops buffering and returns the output buffered since `hold`. */
  release(): { readonly data: Buffer; readonly messages: Buffer } {
    const { data = [], messages = [] } = this.#buffered ?? {};
    this.#buffered = undefined;
    return { data: Buffer.concat(data), messages: Buffer.concat(messages) };
  }

  #writeData(chunk: Buffer): Buffer {
    if (this.#buffered === undefined) return chunk;
    this.#buffered.data.push(chunk);
    this.#buffered.bytes += chunk.length;
    return Buffer.concat(
      this.#buffered.bytes > limits.bufferedBytes ? this.#buffered.data.splice(0) : [],
    );
  }

  /** Buffers stderr only if earlier stdout data is buffered, to preserve their order. */
  #writeMessage(chunk: Buffer): Buffer {
    if (!this.#buffered?.data.length) return chunk;
    this.#buffered.messages.push(chunk);
    return Buffer.alloc(0);
  }

  #trackLastLine(chunk: Buffer): Buffer {
    const text = chunk.toString();
    const at = Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r'));
    const line = at < 0 ? this.#lastLine + text : text.slice(at + 1);
    this.#lastLine = line.slice(-limits.lastLineCharacters);
    return chunk;
  }
}

class WatchedStream extends Writable {
  readonly #target: OutputStream;
  /** Filters a chunk, returning the bytes to print now. */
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
    return this.#target.columns || 80;
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    // Write immediately so that later line editor output stays in order.
    if (this.#target.write(this.#pass(chunk))) done();
    else this.#target.once('drain', done);
  }
}
