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
  /** More is written in parts even if the windows have room: a socket keeps what it cannot send, and TLS a copy. */
  atOnceBytesMax: 128 * 1024,
  /**
   * How much a client may send on one stream, and on the whole connection, before the server
   * extends the window.
   */
  streamWindowBytes: 256 * 1024,
  connectionWindowBytes: 512 * 1024,
  /** The window of a stream while too much is unread. It has room for a keep-alive, and for the size of any request. */
  narrowWindowBytes: 256,
  /** Windows stay narrow for so long, because each change costs both sides a step for each stream. */
  narrowMsMin: 1000,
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
      this.#write(stream, detached(first.bytes.subarray(0, room)));
      first.bytes = first.bytes.subarray(room);
      return;
    }
    this.#write(stream, detached(first.bytes));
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

/** A frame in a socket that is stuck must not keep all of a large response in memory. */
function detached(part: Uint8Array): Uint8Array {
  return part.buffer.byteLength > limits.atOnceBytesMax ? Buffer.from(part) : part;
}

function overflow(): ConnectionError {
  return new ConnectionError(errorCode.flowControlError, 'a window is larger than 2^31-1 bytes');
}

export const { streamWindowBytes } = limits;

/** The receiving half of a stream. Only `ReceiveFlow` changes it. */
export class ReceiveState {
  /** As if windows were never narrowed: the peer may not have heard of that yet. */
  windowBytes: number = limits.streamWindowBytes;
  /** Bytes that have arrived and are not read yet. Below 0, the reader has asked for bytes that are to come. */
  unreadBytes = 0;
  /** Bytes that are read and for which the window has not been extended yet. */
  readBytes = 0;
  hasEnded = false;
}

/** What `ReceiveFlow` needs of its connection. */
export interface ReceivingConnection {
  /** How much may arrive that no reader has asked for. HTTP/2 itself allows 64 KiB. */
  unaskedBytesMax(): number;
  all(): Iterable<{ readonly id: number; readonly receive: ReceiveState }>;
  /** Sends SETTINGS that change the windows of all streams. */
  announceWindow(bytes: number): void;
}

/**
 * The windows that this server grants (RFC 9113 §5.2). The window of a stream is extended by what
 * its reader asks for. That of the connection never stays closed, because the peer decides which
 * streams use it. When too much is unread, the windows of all streams are narrowed instead. Each
 * extension is at least half a window.
 */
export class ReceiveFlow {
  readonly #writer: FrameWriter;
  readonly #connection: ReceivingConnection;
  #windowBytes = initialWindowBytes;
  #unreadBytes = 0;
  /** What readers have asked for, and has not arrived. */
  #askedBytes = 0;
  /** Undefined while the windows are wide. */
  #narrowedAtMs: number | undefined;

  constructor(writer: FrameWriter, connection: ReceivingConnection) {
    this.#writer = writer;
    this.#connection = connection;
  }

  /** @throws ConnectionError when the peer exceeds the window */
  arrived(bytes: number): void {
    this.#windowBytes -= bytes;
    if (this.#windowBytes < 0) {
      throw new ConnectionError(errorCode.flowControlError, 'more arrives than the window allows');
    }
  }

  /** Counts data of a stream. @returns false when it exceeds the stream's window */
  arrivedOn(state: ReceiveState, frameBytes: number, dataBytes: number): boolean {
    state.windowBytes -= frameBytes;
    if (state.windowBytes < 0) return false;
    this.#count(state, dataBytes);
    state.readBytes += frameBytes - dataBytes; // of padding there is nothing to read
    return true;
  }

  /** The stream's reader has room for this many more bytes, which may have arrived or not. */
  read(streamId: number, state: ReceiveState, bytes: number): void {
    this.#count(state, -bytes);
    state.readBytes += bytes;
    const isWide = this.#narrowedAtMs === undefined;
    const windowBytes = isWide ? limits.streamWindowBytes : limits.narrowWindowBytes;
    if (state.hasEnded || state.readBytes < windowBytes / 2) return;
    this.#writer.windowUpdate(streamId, state.readBytes);
    state.windowBytes += state.readBytes;
    state.readBytes = 0;
  }

  /** The stream has ended. Its unread data does not count for the connection any more. */
  drop(state: ReceiveState): void {
    this.#count(state, -state.unreadBytes);
  }

  /** Extends the window of the connection. To be called after readers have seen what has arrived. */
  regulate(nowMs: number): void {
    const allowed = Math.max(Math.floor(this.#connection.unaskedBytesMax()), initialWindowBytes);
    if (this.#narrowedAtMs === undefined) {
      if (this.#unreadBytes > allowed / 2) this.#narrow(nowMs);
    } else if (this.#unreadBytes === 0 && nowMs - this.#narrowedAtMs >= limits.narrowMsMin) {
      this.#narrowedAtMs = undefined;
      this.#connection.announceWindow(limits.streamWindowBytes);
    }
    const room = this.#narrowedAtMs === undefined ? allowed - this.#unreadBytes : allowed;
    const wanted = Math.min(limits.connectionWindowBytes, room + this.#askedBytes);
    if (this.#windowBytes > wanted / 2) return;
    this.#writer.windowUpdate(0, wanted - this.#windowBytes);
    this.#windowBytes = wanted;
  }

  #narrow(nowMs: number): void {
    this.#narrowedAtMs = nowMs;
    this.#connection.announceWindow(limits.narrowWindowBytes);
    for (const { id, receive } of this.#connection.all()) this.read(id, receive, 0);
  }

  #count(state: ReceiveState, bytes: number): void {
    const before = state.unreadBytes;
    state.unreadBytes += bytes;
    const unread = Math.max(state.unreadBytes, 0) - Math.max(before, 0);
    this.#unreadBytes += unread;
    this.#askedBytes += unread - bytes;
  }
}
