import { prefixBytes } from '../../../src/api/message-frame.ts';
import { flags, sendMessage } from './frames.ts';
import type { Wire } from './wire.ts';

/** The part of a connection that a stream needs. */
export interface StreamTransport {
  /** Reserves bytes in the connection window. Returns false if they don't fit. */
  take(bytes: number): boolean;
  readonly wire: Wire;
}

/** A client-streaming call. Queues messages that don't fit in the server's flow control windows. */
export class RequestStream {
  readonly #id: number;
  readonly #carrier: StreamTransport;
  readonly #initialWindowBytes: number;
  #window: number;
  readonly #waiting: Uint8Array[] = [];

  constructor(id: number, carrier: StreamTransport, windowBytes: number) {
    this.#id = id;
    this.#carrier = carrier;
    this.#initialWindowBytes = windowBytes;
    this.#window = windowBytes;
  }

  /** The caller must not modify the message until its response arrives. */
  send(message: Uint8Array): void {
    if (message.length + prefixBytes > this.#initialWindowBytes) {
      throw new RangeError(`a message of ${message.length} bytes is larger than the window`);
    }
    if (this.#waiting.length > 0 || !this.#isSent(message)) this.#waiting.push(message);
  }

  grew(bytes: number): void {
    this.#window += bytes;
    this.resume();
  }

  resume(): void {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      if (!this.#isSent(next)) return;
      this.#waiting.shift();
    }
  }

  #isSent(message: Uint8Array): boolean {
    const bytes = message.length + prefixBytes;
    if (this.#window < bytes || !this.#carrier.take(bytes)) return false;
    this.#window -= bytes;
    sendMessage(this.#carrier.wire, this.#id, message, flags.none);
    return true;
  }
}
