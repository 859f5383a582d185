import { readFileSync } from 'node:fs';
import { connect as connectTcp, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { Target } from './plan.ts';

const bufferBytes = 1024 * 1024;
const nothing = Buffer.alloc(0);

/** Takes what has arrived, which is overwritten afterwards. @returns how many bytes it has used; the rest comes again. */
export type Parser = (bytes: Buffer) => number;

/** The connection was lost, or never stood. */
export type OnLost = (error: Error) => void;

/**
 * A socket as the clients of all systems use it. It makes no buffer for a call or an answer, and what is
 * sent in reply to one read leaves in one write.
 */
export class Wire {
  /** Where `reserve` has made room. */
  output = Buffer.allocUnsafe(bufferBytes);
  readonly #socket: Socket;
  readonly #parse: Parser;
  #unread = nothing;
  #flushed = 0;
  #reserved = 0;

  /** Without `onLost` the process ends with the connection. */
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

  /** @returns where in `output` so many bytes are to be written. */
  reserve(bytes: number): number {
    if (this.#reserved + bytes > this.output.length) {
      // The socket may still hold parts of the full buffer.
      this.flush();
      this.output = Buffer.allocUnsafe(Math.max(bufferBytes, bytes));
      this.#flushed = 0;
      this.#reserved = 0;
    }
    this.#reserved += bytes;
    return this.#reserved - bytes;
  }

  /** The bytes leave after the current read, or by `flush`. */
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

/** The decimal number that ends before `end`, in a line of a text protocol. */
export function numberBefore(bytes: Buffer, end: number): number {
  let value = 0;
  for (let at = end - 1, weight = 1; ; at -= 1, weight *= 10) {
    const digit = (bytes[at] ?? 0) - 0x30;
    if (digit < 0 || digit > 9) return value;
    value += digit * weight;
  }
}
