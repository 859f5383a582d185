import { readFileSync } from 'node:fs';
import { connect as connectTcp, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { Target } from './plan.ts';

const bufferBytes = 1024 * 1024;
const nothing = Buffer.alloc(0);

/**
 * Parses received data; the buffer is reused afterwards. @returns the bytes consumed. The rest is passed again with
 * more data.
 */
export type Parser = (bytes: Buffer) => number;

/** Called when the connection is lost or cannot be established. */
export type OnLost = (error: Error) => void;

/**
 * The socket wrapper used by every system's client. Avoids per-call buffer allocations, and coalesces all output
 * triggered by one read into one write.
 */
export class Wire {
  /** The output buffer. Write to it at offsets returned by `reserve`. */
  output = Buffer.allocUnsafe(bufferBytes);
  readonly #socket: Socket;
  readonly #parse: Parser;
  #unread = nothing;
  #flushed = 0;
  #reserved = 0;

  /** Without `onLost`, losing the connection terminates the process. */
  constructor({ host, port, tls }: Target, parse: Parser, onLost: OnLost = fail) {
    this.#parse = parse;
    const buffer = Buffer.allocUnsafe(bufferBytes);
    const callback = (length: number): boolean => {
      this.#receive(buffer.subarray(0, length));
      return true;
    };
    const options = { host, port, onread: { buffer, callback } };
    if (tls === undefined) this.#socket = connectTcp(options);
    else {
      const [ca, cert, key] = [tls.ca, tls.cert, tls.key].map((file) => readFileSync(file));
      this.#socket = connectTls({ ...options, ca, cert, key, ALPNProtocols: ['h2'] });
    }
    this.#socket.setNoDelay(true);
    this.#socket.on('error', onLost);
    this.#socket.on('end', () => onLost(new Error('the server closed the connection')));
  }

  /** Reserves space in `output`. @returns the offset to write at. */
  reserve(bytes: number): number {
    if (this.#reserved + bytes > this.output.length) {
      // Allocate a new buffer, because the socket may still reference the full one.
      this.flush();
      this.output = Buffer.allocUnsafe(Math.max(bufferBytes, bytes));
      this.#flushed = 0;
      this.#reserved = 0;
    }
    this.#reserved += bytes;
    return this.#reserved - bytes;
  }

  /** Buffers the bytes until the current read has been handled, or until `flush`. */
  send(bytes: Uint8Array): void {
    const at = this.reserve(bytes.length);
    this.output.set(bytes, at);
  }

  flush(): void {
    if (this.#flushed === this.#reserved) return;
    this.#socket.write(this.output.subarray(this.#flushed, this.#reserved));
    this.#flushed = this.#reserved;
  }

  close(): void {
    this.#socket.destroy();
  }

  #receive(chunk: Buffer): void {
    const bytes = this.#unread.length === 0 ? chunk : Buffer.concat([this.#unread, chunk]);
    const used = this.#parse(bytes);
    this.#unread = used === bytes.length ? nothing : Buffer.from(bytes.subarray(used));
    this.flush();
  }
}

function fail(error: Error): never {
  throw error;
}

/** Parses the decimal number that precedes offset `end` in a text protocol line. */
export function numberBefore(bytes: Buffer, end: number): number {
  let value = 0;
  for (let at = end - 1, weight = 1; ; at -= 1, weight *= 10) {
    const digit = (bytes[at] ?? 0) - 0x30;
    if (digit < 0 || digit > 9) return value;
    value += digit * weight;
  }
}
