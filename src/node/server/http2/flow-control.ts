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
  /** Maximum output to buffer before it is handed to the socket. */
  unsentBytesMax: 64 * 1024,
  /**
   * Maximum data written in one piece. Larger payloads are split even if they fit the flow-control windows, because the
   * socket buffers whatever it cannot send and TLS keeps a second copy.
   */
  singleWriteBytesMax: 128 * 1024,
  /**
   * How much a client may send on one stream, and on the whole connection, before the server
   * extends the window.
   */
  streamWindowBytes: 256 * 1024,
  connectionWindowBytes: 512 * 1024,
  /**
   * The reduced per-stream receive window, used while the connection has too much unread data. It is still large enough
   * for a keepalive message or a request's gRPC length prefix.
   */
  narrowWindowBytes: 256,
  /** Minimum time that windows stay reduced, because each resize costs both peers work for every open stream. */
  narrowMsMin: 1000,
} as const;

/** Outbound data that is queued because it did not fit in the flow-control window. */
interface QueuedData {
  bytes: Uint8Array;
  readonly sent: (() => void) | undefined;
}

/** The sending half of a stream. Only `SendFlow` changes it. */
export class SendState {
  windowBytes: number;
  /** Queued data. Undefined when empty, to avoid an allocation that most streams never need. */
  waiting: QueuedData[] | undefined;
  sentBytes = 0;
  /** Trailers to send once all queued data has been sent. */
  trailers: Uint8Array | undefined;
  hasEnded = false;

  constructor(windowBytes: number) {
    this.windowBytes = windowBytes;
  }
}

/** The stream interface that `SendFlow` depends on. */
export interface SendingStream {
  readonly id: number;
  readonly send: SendState;
  /** Called after the stream's last frame is written. */
  sendingEnded(): void;
}

/**
 * Outbound flow control (RFC 9113 §5.2). Data that fits the peer's windows is sent immediately. Queued data is sent
 * round-robin, one frame per stream.
 */
export class SendFlow {
  readonly #writer: FrameWriter;
  #windowBytes = initialWindowBytes;
  #streamWindowBytes = initialWindowBytes;
  /** Streams blocked only on the connection window, in round-robin order. */
  readonly #ready = new Set<SendingStream>();
  /** Callbacks to run when the buffered data is handed to the socket. */
  #sent: (() => void)[] = [];
  #isPaused = false;

  constructor(writer: FrameWriter) {
    this.#writer = writer;
  }

  open(): SendState {
    return new SendState(this.#streamWindowBytes);
  }

  /** @param sent called once all the data has been handed to the socket or discarded */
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

  /** Discards the stream's queued data. */
  drop(stream: SendingStream): void {
    const { waiting } = stream.send;
    if (waiting === undefined) return;
    this.#ready.delete(stream);
    stream.send.waiting = undefined;
    for (const { sent } of waiting) sent?.();
  }

  /** @throws ConnectionError if the window overflows */
  growWindow(increment: number): void {
    this.#windowBytes += increment;
    if (this.#windowBytes > windowBytesMax) throw windowOverflowError();
    this.#pump();
  }

  /** @returns false if the window overflows */
  growStreamWindow(stream: SendingStream, increment: number): boolean {
    const fits = this.#growWindow(stream, increment);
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
      if (!this.#growWindow(stream, change)) throw windowOverflowError();
    }
    this.#pump(); // send only after all windows are updated, so no stream uses its old window
  }

  /** Applies socket backpressure: data is queued until `resume` is called. */
  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#pump();
  }

  /** Runs the callbacks for data being handed to the socket. The callbacks may send more data. */
  notifySent(): void {
    if (this.#sent.length === 0) return;
    const sent = this.#sent;
    this.#sent = [];
    for (const notify of sent) notify();
  }

  /** @returns false if the window overflows */
  #growWindow(stream: SendingStream, increment: number): boolean {
    const { send } = stream;
    send.windowBytes += increment;
    if (send.waiting !== undefined) this.#ready.add(stream);
    return send.windowBytes <= windowBytesMax;
  }

  #fits({ windowBytes }: SendState, bytes: number): boolean {
    const available = Math.min(windowBytes, this.#windowBytes, limits.singleWriteBytesMax);
    return bytes <= available && this.#mayWrite();
  }

  #mayWrite(): boolean {
    return !this.#isPaused && this.#writer.sizeBytes < limits.unsentBytesMax;
  }

  #pump(): void {
    for (const stream of this.#ready) {
      if (this.#windowBytes <= 0 || !this.#mayWrite()) return;
      this.#ready.delete(stream);
      this.#sendNextFrame(stream);
      // If the stream can send more, put it at the back of the queue, where this loop will reach it again.
      if (stream.send.waiting !== undefined && stream.send.windowBytes > 0) this.#ready.add(stream);
    }
  }

  /** Sends one frame. */
  #sendNextFrame(stream: SendingStream): void {
    const { send } = stream;
    const { waiting = [] } = send;
    const [first] = waiting;
    if (first === undefined) return;
    const available = Math.min(send.windowBytes, this.#windowBytes, payloadBytesMax);
    if (first.bytes.length > Math.max(available, 0)) {
      if (available <= 0) return;
      this.#write(stream, copyIfLargeBuffer(first.bytes.subarray(0, available)));
      first.bytes = first.bytes.subarray(available);
      return;
    }
    this.#write(stream, copyIfLargeBuffer(first.bytes));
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

/** Copies a slice of a large buffer, so a frame queued on a stalled socket does not pin the whole response. */
function copyIfLargeBuffer(part: Uint8Array): Uint8Array {
  return part.buffer.byteLength > limits.singleWriteBytesMax ? Buffer.from(part) : part;
}

function windowOverflowError(): ConnectionError {
  return new ConnectionError(
    errorCode.flowControlError,
    'flow control window exceeds 2^31-1 bytes',
  );
}

export const { streamWindowBytes } = limits;

/** The receiving half of a stream. Only `ReceiveFlow` changes it. */
export class ReceiveState {
  /**
   * How many more bytes the peer may send on this stream. Not lowered when a SETTINGS frame reduces the window, because
   * the peer may not have received that frame yet.
   */
  windowBytes: number = limits.streamWindowBytes;
  /** Bytes received but not yet read. Negative if the reader has requested more than has arrived. */
  unreadBytes = 0;
  /** Bytes read but not yet credited back to the peer with a WINDOW_UPDATE. */
  readBytes = 0;
  hasEnded = false;
}

/** The connection interface that `ReceiveFlow` depends on. */
export interface ReceivingConnection {
  /**
   * Returns the maximum number of inbound bytes to buffer ahead of the stream readers. HTTP/2 always allows the peer to
   * send 64 KiB.
   */
  unrequestedBytesMax(): number;
  all(): Iterable<{ readonly id: number; readonly receive: ReceiveState }>;
  /** Sends a SETTINGS frame that changes the receive window of every stream. */
  announceWindow(bytes: number): void;
}

/**
 * Inbound flow control (RFC 9113 §5.2). A stream's window grows as its reader requests data. The connection window is
 * always replenished, because the peer decides which streams consume it. When too much data is unread, all stream
 * windows are reduced instead. Each WINDOW_UPDATE covers at least half a window. Permanently small windows would cost
 * every large request a round trip.
 */
export class ReceiveFlow {
  readonly #writer: FrameWriter;
  readonly #connection: ReceivingConnection;
  #windowBytes = initialWindowBytes;
  #unreadBytes = 0;
  /** Bytes that readers have requested but not yet received. */
  #requestedBytes = 0;
  /** When the stream windows were reduced, or undefined if they are at full size. */
  #narrowedAtMs: number | undefined;

  constructor(writer: FrameWriter, connection: ReceivingConnection) {
    this.#writer = writer;
    this.#connection = connection;
  }

  /** @throws ConnectionError when the peer exceeds the window */
  onData(bytes: number): void {
    this.#windowBytes -= bytes;
    if (this.#windowBytes < 0) {
      throw new ConnectionError(
        errorCode.flowControlError,
        'connection flow control window exceeded',
      );
    }
  }

  /** Accounts for data received on a stream. @returns false if the data exceeds the stream's window */
  onStreamData(state: ReceiveState, frameBytes: number, dataBytes: number): boolean {
    state.windowBytes -= frameBytes;
    if (state.windowBytes < 0) return false;
    this.#count(state, dataBytes);
    state.readBytes += frameBytes - dataBytes; // padding counts as already read
    return true;
  }

  /** Records that the stream's reader can accept `bytes` more bytes, whether or not they have arrived. */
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

  /** Removes a closed stream's unread bytes from the connection's total. */
  drop(state: ReceiveState): void {
    this.#count(state, -state.unreadBytes);
  }

  /** Replenishes the connection window and resizes stream windows. Call after delivering data to readers. */
  updateWindows(nowMs: number): void {
    const allowed = Math.max(
      Math.floor(this.#connection.unrequestedBytesMax()),
      initialWindowBytes,
    );
    if (this.#narrowedAtMs === undefined) {
      if (this.#unreadBytes > allowed / 2) this.#shrinkWindows(nowMs);
    } else if (this.#unreadBytes === 0 && nowMs - this.#narrowedAtMs >= limits.narrowMsMin) {
      this.#narrowedAtMs = undefined;
      this.#connection.announceWindow(limits.streamWindowBytes);
    }
    const available = this.#narrowedAtMs === undefined ? allowed - this.#unreadBytes : allowed;
    const wanted = Math.min(limits.connectionWindowBytes, available + this.#requestedBytes);
    if (this.#windowBytes > wanted / 2) return;
    this.#writer.windowUpdate(0, wanted - this.#windowBytes);
    this.#windowBytes = wanted;
  }

  #shrinkWindows(nowMs: number): void {
    this.#narrowedAtMs = nowMs;
    this.#connection.announceWindow(limits.narrowWindowBytes);
    for (const { id, receive } of this.#connection.all()) this.read(id, receive, 0);
  }

  #count(state: ReceiveState, bytes: number): void {
    const before = state.unreadBytes;
    state.unreadBytes += bytes;
    const unread = Math.max(state.unreadBytes, 0) - Math.max(before, 0);
    this.#unreadBytes += unread;
    this.#requestedBytes += unread - bytes;
  }
}
