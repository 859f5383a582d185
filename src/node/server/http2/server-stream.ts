import { ReceiveState, type SendingStream, type SendState } from './flow-control.ts';

/** Receives a stream's inbound data and events. */
export interface StreamReader {
  /**
   * Delivers request data. For flow control, the bytes count as unread until `ServerStream.read` is called for them.
   */
  received(bytes: Buffer): void;
  /** Called when the peer has sent the whole request. */
  ended(): void;
  /** Called if the peer resets the stream, or the connection is lost, before the response is complete. */
  aborted(): void;
}

/** The connection interface that a stream depends on. */
export interface StreamHost {
  sendHead(stream: ServerStream, block: Uint8Array): void;
  sendData(stream: ServerStream, bytes: Uint8Array, sent: (() => void) | undefined): void;
  sendEnd(stream: ServerStream, block: Uint8Array): void;
  sendingEnded(stream: ServerStream): void;
  giveUp(stream: ServerStream): void;
  read(stream: ServerStream, bytes: number): void;
}

/** One request and its response. After the stream is closed, its methods do nothing. */
export class ServerStream implements SendingStream {
  readonly id: number;
  readonly send: SendState;
  readonly receive = new ReceiveState();
  /** Receives the request data. If undefined, incoming data is discarded. */
  reader: StreamReader | undefined;
  /** Bytes still expected according to the content-length header. */
  declaredBytes: number | undefined;
  /** Whether the response is complete, although part of it may still be queued. */
  isAnswered = false;
  readonly #host: StreamHost;
  #isClosed = false;
  #closed: (() => void) | undefined;

  constructor(id: number, send: SendState, host: StreamHost) {
    this.id = id;
    this.send = send;
    this.#host = host;
  }

  /** Whether both sides have ended, or the stream was aborted. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Sets the stream's only close listener. Calls it immediately if the stream is already closed. */
  onClosed(listener: () => void): void {
    if (this.isClosed) listener();
    else this.#closed = listener;
  }

  /** Called by the `StreamHost` when it removes the stream. */
  close(): void {
    this.#isClosed = true;
    this.#closed?.();
  }

  /** @param block the header block of an interim or final response */
  sendHead(block: Uint8Array): void {
    if (!this.isClosed) this.#host.sendHead(this, block);
  }

  /** @param sent called once the bytes have been handed to the socket or discarded */
  sendData(bytes: Uint8Array, sent?: () => void): void {
    if (this.isClosed || this.isAnswered) sent?.();
    else this.#host.sendData(this, bytes, sent);
  }

  /**
   * Ends the response. Only the first call has an effect.
   * @param block the trailers, which may be empty, or the header block of a response without data
   */
  sendEnd(block: Uint8Array): void {
    if (this.isClosed || this.isAnswered) return;
    this.isAnswered = true;
    this.#host.sendEnd(this, block);
  }

  /** Resets the stream and discards any unsent data. */
  giveUp(): void {
    if (!this.isClosed) this.#host.giveUp(this);
  }

  sendingEnded(): void {
    this.#host.sendingEnded(this);
  }

  /**
   * Grants flow-control credit for `bytes` more bytes of request data. May be called before those bytes have arrived.
   */
  read(bytes: number): void {
    if (!this.isClosed) this.#host.read(this, bytes);
  }
}
