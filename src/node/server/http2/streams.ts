import type { AbuseLimits } from './abuse-limits.ts';
import { ReceiveFlow, type ReceivingConnection, SendFlow } from './flow-control.ts';
import { type Frame, stripPadding, uint32At } from './frame-reader.ts';
import type { FrameWriter } from './frame-writer.ts';
import {
  ConnectionError,
  type ErrorCode,
  errorCode,
  flag,
  frameSizeError,
  frameType,
  protocolError,
  setting,
} from './protocol.ts';
import type { RequestFields } from './request-fields.ts';
import { ServerStream, type StreamHost } from './server-stream.ts';
import { StreamLimit } from './stream-limit.ts';
import { StreamTable } from './stream-table.ts';

/** A header block's stream ID and END_STREAM flag. */
interface Block {
  readonly streamId: number;
  readonly endsStream: boolean;
}

/** Called when a request starts. Must set the stream's reader. `fields` is valid only during the call. */
export type StreamOpened = (stream: ServerStream, fields: RequestFields) => void;

/**
 * Manages a connection's streams and handles stream-level frames (RFC 9113 §5.1). A stream error resets only that
 * stream; any other error closes the connection.
 */
export class Streams implements StreamHost, ReceivingConnection {
  readonly unrequestedBytesMax: () => number;
  readonly sendFlow: SendFlow;
  readonly limit: StreamLimit;
  readonly #receiveFlow: ReceiveFlow;
  readonly #streams = new StreamTable();
  readonly #writer: FrameWriter;
  readonly #abuse: AbuseLimits;
  readonly #opened: StreamOpened;
  /** Streams whose response is complete. They are reset if the client is still sending. */
  #completed: ServerStream[] = [];
  #acceptsMore = true;

  constructor(
    writer: FrameWriter,
    abuse: AbuseLimits,
    opened: StreamOpened,
    unrequestedBytesMax: () => number,
  ) {
    this.unrequestedBytesMax = unrequestedBytesMax;
    this.#writer = writer;
    this.#abuse = abuse;
    this.#opened = opened;
    this.sendFlow = new SendFlow(writer);
    this.limit = new StreamLimit(writer);
    this.#receiveFlow = new ReceiveFlow(writer, this);
  }

  get size(): number {
    return this.#streams.size;
  }

  get lastAcceptedId(): number {
    return this.#streams.lastAcceptedId;
  }

  all(): Iterable<ServerStream> {
    return this.#streams.all();
  }

  /** Updates the receive windows. Call after delivering data to readers. */
  updateWindows(): void {
    this.#receiveFlow.updateWindows(this.#abuse.nowMs);
  }

  announceWindow(bytes: number): void {
    this.limit.send(setting.initialWindowSize, bytes);
  }

  /** Ignores any streams that the peer opens from now on. */
  stopAccepting(): void {
    this.#acceptsMore = false;
    this.#streams.stopAccepting();
  }

  abortAll(): void {
    for (const stream of this.#streams.all()) this.#abort(stream);
  }

  /** Resets streams whose client is still sending after the response (RFC 9113 §8.1), freeing their slots. */
  resetCompleted(): void {
    if (this.#completed.length === 0) return;
    const completed = this.#completed;
    this.#completed = [];
    for (const stream of completed) {
      if (stream.isClosed) continue;
      this.#writer.reset(stream.id, errorCode.noError);
      this.#streams.ignore(stream.id);
      this.#remove(stream);
    }
  }

  /** Handles the header fields or the trailers of a request. */
  headers(block: Block, fields: RequestFields): void {
    const { streamId } = block;
    const stream = this.#streams.get(streamId);
    if (stream !== undefined) {
      this.#onTrailers(stream, block, fields);
      return;
    }
    if (this.#streams.inactiveState(streamId) !== 'idle') {
      this.#checkAbsent(streamId, frameType.headers);
      return;
    }
    this.#streams.noteOpened(streamId);
    if (!this.#acceptsMore) return;
    const rejection = this.#validateNewStream(fields);
    if (rejection === undefined) this.#open(block, fields);
    else this.#reject(streamId, rejection);
  }

  /** Handles DATA. */
  data(frame: Frame): void {
    const { streamId, start, end } = frame;
    const payload = stripPadding(frame);
    const stream = this.#streams.get(streamId);
    if (stream === undefined) this.#checkAbsent(streamId, frameType.data);
    this.#receiveFlow.onData(end - start);
    if (stream === undefined) return;
    const dataBytes = payload.end - payload.start;
    const fault = this.#validateData(stream, end - start, dataBytes);
    if (fault !== undefined) {
      this.#resetStream(stream, fault);
      return;
    }
    const endsStream = (frame.flags & flag.endStream) !== 0;
    if (dataBytes < end - start) stream.read(0); // replenish the window, which padding may have used up
    if (dataBytes > 0) this.#deliver(stream, frame.bytes.subarray(payload.start, payload.end));
    else if (!endsStream) this.#abuse.countIdleFrame();
    if (endsStream && !stream.isClosed) this.#onPeerEnd(stream);
  }

  /** Handles RST_STREAM. */
  reset({ streamId, start, end }: Frame): void {
    if (end - start !== 4) throw frameSizeError('RST_STREAM');
    const stream = this.#streams.get(streamId);
    if (stream === undefined) this.#checkAbsent(streamId, frameType.rstStream);
    else this.#abort(stream);
    // Count every reset toward the limit on no-op frames. A reset can race with the response, so open and closed
    // streams are treated alike.
    this.#abuse.countIdleFrame();
  }

  /** Handles WINDOW_UPDATE. */
  windowUpdate({ streamId, bytes, start, end }: Frame): void {
    if (end - start !== 4) throw frameSizeError('WINDOW_UPDATE');
    const increment = uint32At(bytes, start) & 0x7fff_ffff;
    if (streamId === 0) {
      if (increment === 0) throw protocolError('WINDOW_UPDATE increment must not be 0');
      this.sendFlow.growWindow(increment);
      return;
    }
    const stream = this.#streams.get(streamId);
    if (stream === undefined) {
      this.#checkAbsent(streamId, frameType.windowUpdate);
    } else if (increment === 0) {
      this.#resetStream(stream, errorCode.protocolError);
    } else if (!this.sendFlow.growStreamWindow(stream, increment)) {
      this.#resetStream(stream, errorCode.flowControlError);
    }
  }

  sendHead(stream: ServerStream, block: Uint8Array): void {
    this.#writer.headers(stream.id, 0, block);
  }

  sendData(stream: ServerStream, bytes: Uint8Array, sent: (() => void) | undefined): void {
    this.sendFlow.data(stream, bytes, sent);
  }

  sendEnd(stream: ServerStream, block: Uint8Array): void {
    this.sendFlow.end(stream, block);
  }

  giveUp(stream: ServerStream, code: ErrorCode = errorCode.enhanceYourCalm): void {
    this.#writer.reset(stream.id, code);
    this.#streams.ignore(stream.id);
    this.#abort(stream);
  }

  sendingEnded(stream: ServerStream): void {
    if (stream.receive.hasEnded) this.#remove(stream);
    else this.#completed.push(stream);
  }

  read(stream: ServerStream, bytes: number): void {
    this.#receiveFlow.read(stream.id, stream.receive, bytes);
  }

  #validateNewStream(fields: RequestFields): ErrorCode | undefined {
    if (!fields.isRequest) return errorCode.protocolError;
    return this.size >= this.limit.max ? errorCode.refusedStream : undefined;
  }

  #reject(streamId: number, code: ErrorCode): void {
    this.#writer.reset(streamId, code);
    this.#streams.ignore(streamId);
    // Exceeding the stream limit is not abuse: a well-behaved client may do so before it receives our SETTINGS.
    if (code !== errorCode.refusedStream) this.#abuse.countStreamError();
  }

  #open({ streamId, endsStream }: Block, fields: RequestFields): void {
    const stream = new ServerStream(streamId, this.sendFlow.open(), this);
    if (fields.contentLength !== undefined) stream.declaredBytes = Number(fields.contentLength);
    this.#streams.add(stream);
    this.#abuse.countRequest();
    this.#opened(stream, fields);
    if (endsStream && !stream.isClosed) this.#onPeerEnd(stream);
  }

  #onTrailers(stream: ServerStream, { endsStream }: Block, fields: RequestFields): void {
    if (stream.receive.hasEnded) this.#resetStream(stream, errorCode.streamClosed);
    else if (fields.isTooLarge) this.#resetStream(stream, errorCode.enhanceYourCalm);
    else if (endsStream && fields.isTrailers) this.#onPeerEnd(stream);
    else this.#resetStream(stream, errorCode.protocolError);
  }

  #validateData(
    stream: ServerStream,
    frameBytes: number,
    dataBytes: number,
  ): ErrorCode | undefined {
    if (stream.receive.hasEnded) return errorCode.streamClosed;
    if (!this.#receiveFlow.onStreamData(stream.receive, frameBytes, dataBytes)) {
      return errorCode.flowControlError;
    }
    if (stream.declaredBytes === undefined) return undefined;
    stream.declaredBytes -= dataBytes;
    return stream.declaredBytes < 0 ? errorCode.protocolError : undefined;
  }

  #deliver(stream: ServerStream, bytes: Buffer): void {
    if (stream.reader === undefined || stream.isAnswered) stream.read(bytes.length);
    else stream.reader.received(bytes);
  }

  #onPeerEnd(stream: ServerStream): void {
    if (stream.declaredBytes !== undefined && stream.declaredBytes > 0) {
      this.#resetStream(stream, errorCode.protocolError);
      return;
    }
    stream.receive.hasEnded = true;
    if (!stream.isAnswered) stream.reader?.ended();
    else if (stream.send.hasEnded) this.#remove(stream);
  }

  /**
   * Handles a frame for a stream that is not open.
   * @throws ConnectionError if a conforming peer could not have sent the frame
   */
  #checkAbsent(streamId: number, type: number): void {
    const isLate = type === frameType.rstStream || type === frameType.windowUpdate;
    switch (this.#streams.inactiveState(streamId)) {
      case 'idle':
        throw protocolError('received a frame for an idle stream');
      case 'ignored':
        return;
      case 'skipped':
        if (isLate) return;
        throw protocolError('stream IDs must increase');
      case 'closed':
        if (isLate) return;
        throw new ConnectionError(errorCode.streamClosed, 'received a frame for a closed stream');
    }
  }

  #resetStream(stream: ServerStream, code: ErrorCode): void {
    this.giveUp(stream, code);
    this.#abuse.countStreamError();
  }

  #abort(stream: ServerStream): void {
    const { reader, isAnswered } = stream;
    this.#remove(stream);
    if (!isAnswered) reader?.aborted();
  }

  #remove(stream: ServerStream): void {
    stream.close();
    this.#streams.remove(stream.id);
    this.sendFlow.drop(stream);
    this.#receiveFlow.drop(stream.receive);
  }
}
