import { ReceiveState, type SendingStream, type SendState } from './flow-control.ts';

/** Receives what arrives on a stream. */
export interface StreamReader {
  /** The bytes count as unread until `ServerStream.read` is called for them. */
  received(bytes: Buffer): void;
  /** The peer has sent the whole request. */
  ended(): void;
  /**
   * The stream ended before the response was complete: the peer reset it, or the connection was
   * lost.
   */
  aborted(): void;
}

/** What a stream needs of its connection. */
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
  /** Undefined when nobody wants the data. */
  reader: StreamReader | undefined;
  /** How many bytes of the declared content length are still to come. */
  declaredBytes: number | undefined;
  /** Whether the response is complete. It may not be sent yet. */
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

  /** Calls the listener when the stream is closed, at once if it is. There is only one listener. */
  onClosed(listener: () => void): void {
    if (this.isClosed) listener();
    else this.#closed = listener;
  }

  /** For the host, which has forgotten the stream. */
  close(): void {
    this.#isClosed = true;
    this.#closed?.();
  }

  /** @param block the header block of the response, or of an interim one before it */
  sendHead(block: Uint8Array): void {
    if (!this.isClosed) this.#host.sendHead(this, block);
  }

  /** @param sent is called when the bytes are handed to the socket, or never will be */
  sendData(bytes: Uint8Array, sent?: () => void): void {
    if (this.isClosed || this.isAnswered) sent?.();
    else this.#host.sendData(this, bytes, sent);
  }

  /** Called once. @param block the trailers, which may be empty, or the header block of a response without data */
  sendEnd(block: Uint8Array): void {
    if (this.isClosed || this.isAnswered) return;
    this.isAnswered = true;
    this.#host.sendEnd(this, block);
  }

  /** Resets the stream, and drops what it has not sent. */
  giveUp(): void {
    if (!this.isClosed) this.#host.giveUp(this);
  }

  sendingEnded(): void {
    this.#host.sendingEnded(this);
  }

  /** The reader has room for this many more bytes, which may have arrived or not. */
  read(bytes: number): void {
    if (!this.isClosed) this.#host.read(this, bytes);
  }
}
