import type { FrameWriter } from './frame-writer.ts';
import {
  ConnectionError,
  errorCode,
  flag,
  initialWindowBytes,
  payloadBytesMax,
  windowBytesMax,
} from './protocol.ts';

const limits = {
  /** Data that may be written before the socket has taken what it got before. */
  unsentBytesMax: 64 * 1024,
  /** More is written in parts even if the windows have room, because TLS encrypts a write in one go. */
  atOnceBytesMax: 4 * 1024 * 1024,
  /**
   * How much a client may send on one stream, and on the whole connection, before the server
   * extends the window. With the default of 64 KiB for the connection, a pipeline that waits for
   * its turn would block the other calls.
   */
  streamWindowBytes: 256 * 1024,
  connectionWindowBytes: 512 * 1024,
  /** Unread data of a connection. Above this, its window grows only when data is read. */
  unreadBytesMax: 8 * 1024 * 1024,
} as const;

/** Data that did not fit into the window. */
interface Waiting {
  bytes: Uint8Array;
  readonly sent: (() => void) | undefined;
}

/** The sending half of a stream. Only `SendFlow` changes it. */
export class SendState {
  windowBytes: number;
  /** Undefined in place of an empty list, because most streams never need one. */
  waiting: Waiting[] | undefined;
  sentBytes = 0;
  /** To be sent after all data. */
  trailers: Uint8Array | undefined;
  hasEnded = false;

  constructor(windowBytes: number) {
    this.windowBytes = windowBytes;
  }
}

/** What `SendFlow` needs of a stream. */
export interface SendingStream {
  readonly id: number;
  readonly send: SendState;
  /** The last frame of the stream was written. */
  sendingEnded(): void;
}

/**
 * Sends the data of streams within the windows that the peer grants (RFC 9113 §5.2). Data that fits
 * is sent at once. When data has to wait, the streams take turns of one frame each.
 */
export class SendFlow {
  readonly #writer: FrameWriter;
  #windowBytes = initialWindowBytes;
  #streamWindowBytes = initialWindowBytes;
  /** Streams that only wait for the connection's window, in the order of their turns. */
  readonly #ready = new Set<SendingStream>();
  /** Callbacks to call when the data written before them is handed to the socket. */
  #sent: (() => void)[] = [];
  #isHeldBack = false;

  constructor(writer: FrameWriter) {
    this.#writer = writer;
  }

  open(): SendState {
    return new SendState(this.#streamWindowBytes);
  }

  /** @param sent is called when all data is handed to the socket, or never will be */
  data(stream: SendingStream, bytes: Uint8Array, sent: (() => void) | undefined): void {
    const { send } = stream;
    if (send.waiting === undefined && this.#fits(send, bytes.length)) {
      this.#write(stream, bytes);
      if (sent !== undefined) this.#sent.push(sent);
      return;
    }
    send.waiting ??= [];
    send.waiting.push({ bytes, sent });
    this.#ready.add(stream);
    this.#pump();
  }

  end(stream: SendingStream, trailers: Uint8Array): void {
    if (stream.send.waiting !== undefined) stream.send.trailers = trailers;
    else this.#end(stream, trailers);
  }

  /** The stream sends nothing more. */
  drop(stream: SendingStream): void {
    const { waiting } = stream.send;
    if (waiting === undefined) return;
    this.#ready.delete(stream);
    stream.send.waiting = undefined;
    for (const { sent } of waiting) sent?.();
  }

  /** @throws ConnectionError when the window becomes too large */
  widen(increment: number): void {
    this.#windowBytes += increment;
    if (this.#windowBytes > windowBytesMax) throw overflow();
    this.#pump();
  }

  /** @returns false when the window becomes too large */
  widenStream(stream: SendingStream, increment: number): boolean {
    const fits = this.#widen(stream, increment);
    if (fits) this.#pump();
    return fits;
  }

  /**
   * Changes the initial window of all streams (RFC 9113 §6.9.2).
   * @throws ConnectionError when a window becomes too large
   */
  changeStreamWindow(bytes: number, streams: Iterable<SendingStream>): void {
    const change = bytes - this.#streamWindowBytes;
    this.#streamWindowBytes = bytes;
    if (change === 0) return;
    for (const stream of streams) {
      if (!this.#widen(stream, change)) throw overflow();
    }
    this.#pump(); // not before: no stream may send within its window of before
  }

  /** The socket has more to write than it should. Data waits until `resume`. */
  pause(): void {
    this.#isHeldBack = true;
  }

  resume(): void {
    this.#isHeldBack = false;
    this.#pump();
  }

  /** Calls those who wait until their data is handed to the socket. They may send more. */
  notifySent(): void {
    if (this.#sent.length === 0) return;
    const sent = this.#sent;
    this.#sent = [];
    for (const notify of sent) notify();
  }

  /** @returns false when the window becomes too large */
  #widen(stream: SendingStream, increment: number): boolean {
    const { send } = stream;
    send.windowBytes += increment;
    if (send.waiting !== undefined) this.#ready.add(stream);
    return send.windowBytes <= windowBytesMax;
  }

  #fits({ windowBytes }: SendState, bytes: number): boolean {
    const room = Math.min(windowBytes, this.#windowBytes, limits.atOnceBytesMax);
    return bytes <= room && this.#mayWrite();
  }

  #mayWrite(): boolean {
    return !this.#isHeldBack && this.#writer.sizeBytes < limits.unsentBytesMax;
  }

  #pump(): void {
    for (const stream of this.#ready) {
      if (this.#windowBytes <= 0 || !this.#mayWrite()) return;
      this.#ready.delete(stream);
      this.#turn(stream);
      // The stream goes to the end of the queue, and this loop reaches it again.
      if (stream.send.waiting !== undefined && stream.send.windowBytes > 0) this.#ready.add(stream);
    }
  }

  /** Sends one frame. */
  #turn(stream: SendingStream): void {
    const { send } = stream;
    const { waiting = [] } = send;
    const [first] = waiting;
    if (first === undefined) return;
    const room = Math.min(send.windowBytes, this.#windowBytes, payloadBytesMax);
    if (first.bytes.length > Math.max(room, 0)) {
      if (room <= 0) return;
      this.#write(stream, first.bytes.subarray(0, room));
      first.bytes = first.bytes.subarray(room);
      return;
    }
    this.#write(stream, first.bytes);
    waiting.shift();
    if (first.sent !== undefined) this.#sent.push(first.sent);
    if (waiting.length > 0) return;
    send.waiting = undefined;
    if (send.trailers !== undefined) this.#end(stream, send.trailers);
  }

  #write({ id, send }: SendingStream, bytes: Uint8Array): void {
    send.sentBytes += bytes.length;
    send.windowBytes -= bytes.length;
    this.#windowBytes -= bytes.length;
    if (bytes.length <= payloadBytesMax) {
      this.#writer.data(id, bytes);
      return;
    }
    for (let at = 0; at < bytes.length; at += payloadBytesMax) {
      this.#writer.data(id, bytes.subarray(at, at + payloadBytesMax));
    }
  }

  #end(stream: SendingStream, trailers: Uint8Array): void {
    if (trailers.length === 0) this.#writer.endOfData(stream.id);
    else this.#writer.headers(stream.id, flag.endStream, trailers);
    stream.send.hasEnded = true;
    stream.sendingEnded();
  }
}

function overflow(): ConnectionError {
  return new ConnectionError(errorCode.flowControlError, 'a window is larger than 2^31-1 bytes');
}

export const { streamWindowBytes } = limits;

/** The receiving half of a stream. Only `ReceiveFlow` changes it. */
export class ReceiveState {
  windowBytes: number = limits.streamWindowBytes;
  /** Bytes that have arrived and are not read yet. */
  unreadBytes = 0;
  /** Bytes that are read and for which the window has not been extended yet. */
  readBytes = 0;
  hasEnded = false;
}

/**
 * The windows that this server grants (RFC 9113 §5.2). The window of a stream is extended as its
 * data is read, that of the connection unless too much is unread. Each extension is at least half a
 * window.
 */
export class ReceiveFlow {
  readonly #writer: FrameWriter;
  #windowBytes = initialWindowBytes;
  #unreadBytes = 0;

  constructor(writer: FrameWriter) {
    this.#writer = writer;
  }

  /** Extends the connection's window. SETTINGS can set only those of streams. */
  start(): void {
    this.#giveBack();
  }

  /** @throws ConnectionError when the peer exceeds the window */
  arrived(bytes: number): void {
    this.#windowBytes -= bytes;
    if (this.#windowBytes < 0) {
      throw new ConnectionError(errorCode.flowControlError, 'more arrives than the window allows');
    }
    this.#giveBack();
  }

  /** Counts data of a stream. @returns false when it exceeds the stream's window */
  arrivedOn(state: ReceiveState, frameBytes: number, dataBytes: number): boolean {
    state.windowBytes -= frameBytes;
    if (state.windowBytes < 0) return false;
    state.unreadBytes += dataBytes;
    this.#unreadBytes += dataBytes;
    state.readBytes += frameBytes - dataBytes; // of padding there is nothing to read
    return true;
  }

  /** The stream's reader has read this many bytes. */
  read(streamId: number, state: ReceiveState, bytes: number): void {
    state.unreadBytes -= bytes;
    state.readBytes += bytes;
    this.#unreadBytes -= bytes;
    if (!state.hasEnded && state.readBytes >= limits.streamWindowBytes / 2) {
      this.#writer.windowUpdate(streamId, state.readBytes);
      state.windowBytes += state.readBytes;
      state.readBytes = 0;
    }
    this.#giveBack();
  }

  /** The stream has ended. Its unread data does not count for the connection any more. */
  drop(state: ReceiveState): void {
    this.#unreadBytes -= state.unreadBytes;
    state.unreadBytes = 0;
    this.#giveBack();
  }

  #giveBack(): void {
    const room = limits.unreadBytesMax - this.#unreadBytes;
    const increment = Math.min(limits.connectionWindowBytes, room) - this.#windowBytes;
    if (increment < limits.connectionWindowBytes / 2) return;
    this.#writer.windowUpdate(0, increment);
    this.#windowBytes += increment;
  }
}
