import { AbuseLimits } from './abuse-limits.ts';
import { BandwidthProbes, probePayload } from './bandwidth-probes.ts';
import { streamWindowBytes } from './flow-control.ts';
import { type Frame, FrameReader, uint32At } from './frame-reader.ts';
import { FrameWriter } from './frame-writer.ts';
import { HeaderBlocks } from './header-blocks.ts';
import {
  ConnectionError,
  clientPreface,
  errorCode,
  flag,
  frameSizeError,
  frameType,
  payloadBytesMax,
  protocolError,
  setting,
  streamIdMax,
  windowBytesMax,
} from './protocol.ts';
import { listBytesMax, RequestFields } from './request-fields.ts';
import { initialStreamsMax } from './stream-limit.ts';
import { type StreamOpened, Streams } from './streams.ts';

/** Callbacks invoked by a `ServerConnection`. */
export interface ConnectionEvents {
  readonly opened: StreamOpened;
  /** Returns the maximum number of inbound bytes to buffer ahead of the stream readers. */
  readonly unrequestedBytesMax: () => number;
  /** Called when the peer's connection preface and first SETTINGS frame have arrived. */
  settingsReceived(): void;
  /** Called when output first becomes available after a call to `takeOutput`. */
  hasOutput(): void;
}

const pingPayload = Buffer.from('mokvping', 'latin1');
/** The payload of the PING that follows GOAWAY. Its ACK confirms that the peer has received the GOAWAY. */
const shutdownPingPayload = Buffer.from('mokvbye!', 'latin1');

/**
 * The server side of an HTTP/2 connection (RFC 9113). Performs no I/O and has no clock or timers: the caller passes in
 * received bytes and the current time, and collects the bytes to send.
 *
 *     preface ─▶ settings ─▶ open ─close()─▶ leaving ─PING acked─▶ closing ─last stream─▶ finished
 *        └───────────┴──────────┴──connection error─┴─────────────────┴──────────────────────▲
 */
export class ServerConnection {
  /** The number of server PINGs that the peer has acknowledged. */
  ackedPings = 0;
  readonly #events: ConnectionEvents;
  readonly #writer: FrameWriter;
  readonly #streams: Streams;
  readonly #probes: BandwidthProbes;
  readonly #abuse = new AbuseLimits();
  readonly #fields = new RequestFields();
  readonly #reader = new FrameReader((frame) => this.#onFrame(frame));
  readonly #headerBlocks = new HeaderBlocks();
  #state: 'preface' | 'settings' | 'open' | 'leaving' | 'closing' | 'finished' = 'preface';
  #prefaceBytes = 0;

  constructor(events: ConnectionEvents) {
    this.#events = events;
    this.#writer = new FrameWriter(() => events.hasOutput());
    this.#probes = new BandwidthProbes(this.#writer);
    this.#streams = new Streams(
      this.#writer,
      this.#abuse,
      events.opened,
      events.unrequestedBytesMax,
    );
  }

  /** Sends the server's preface. */
  start(): void {
    this.#writer.settings([
      [setting.maxConcurrentStreams, initialStreamsMax],
      [setting.initialWindowSize, streamWindowBytes],
      [setting.maxHeaderListSize, listBytesMax],
    ]);
    this.#streams.updateWindows();
  }

  /** Whether the connection is done sending and receiving. The socket is closed once the output is flushed. */
  get isFinished(): boolean {
    const isDrained = this.#state === 'closing' && this.#streams.size === 0;
    return isDrained || this.#state === 'finished';
  }

  get openRequests(): number {
    return this.#streams.size;
  }

  /** Whether the connection is established and has no open streams or partially received frames or header blocks. */
  get isIdle(): boolean {
    const isReceiving = this.#reader.hasPartialFrame || this.#headerBlocks.isOpen;
    return this.#state === 'open' && this.#streams.size === 0 && !isReceiving;
  }

  /** Changes the peer's concurrent stream limit. Streams that are already open are unaffected. */
  limitStreams(max: number): void {
    if (!this.isFinished) this.#streams.limit.change(max);
  }

  /** @param nowMs the current time from a monotonic clock */
  receive(chunk: Buffer, nowMs: number): void {
    if (this.isFinished) return;
    this.#abuse.nowMs = nowMs;
    try {
      const start = this.#state === 'preface' ? this.#readPreface(chunk) : 0;
      if (start < chunk.length) this.#reader.push(chunk, start);
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      this.#fail(error);
    }
  }

  /**
   * Returns the pending output. Notifies streams waiting on backpressure first, so their data can be included in the
   * same write.
   */
  takeOutput(): readonly Buffer[] {
    if (!this.isFinished) this.#probes.acknowledgeIfDue();
    this.#writer.rearm();
    this.#streams.sendFlow.notifySent();
    this.#streams.resetCompleted();
    return this.#writer.take();
  }

  /** Signals that the buffers from `takeOutput` have been written and can be reused. */
  outputWritten(): void {
    this.#writer.reuse();
  }

  /** Applies socket backpressure: data is queued until `resume` is called. */
  pause(): void {
    this.#streams.sendFlow.pause();
  }

  resume(): void {
    this.#streams.sendFlow.resume();
  }

  ping(): void {
    this.#probes.acknowledge();
    this.#writer.ping(0, pingPayload);
  }

  /**
   * Starts a graceful shutdown (RFC 9113 §6.8). Streams that the peer opens before it receives the GOAWAY are still
   * served, and all streams may run to completion.
   */
  close(): void {
    if (this.#state === 'preface' || this.#state === 'settings') this.stopAccepting();
    if (this.#state !== 'open') return;
    this.#state = 'leaving';
    this.#writer.goAway(streamIdMax, errorCode.noError, '');
    this.#writer.ping(0, shutdownPingPayload);
  }

  /** Aborts all streams after the connection is lost. */
  onDisconnect(): void {
    this.#state = 'finished';
    this.#streams.abortAll();
  }

  /** Like `close`, but stops accepting streams immediately. The GOAWAY carries the last accepted stream ID. */
  stopAccepting(): void {
    if (this.#state === 'closing' || this.#state === 'finished') return;
    this.#state = 'closing';
    this.#streams.stopAccepting();
    this.#writer.goAway(this.#streams.lastAcceptedId, errorCode.noError, '');
  }

  /** @returns the offset of the first frame in the chunk */
  #readPreface(chunk: Buffer): number {
    const rest = clientPreface.subarray(this.#prefaceBytes);
    const length = Math.min(rest.length, chunk.length);
    if (chunk.compare(rest, 0, length, 0, length) !== 0) {
      throw protocolError('invalid HTTP/2 connection preface');
    }
    this.#prefaceBytes += length;
    if (length === rest.length) this.#state = 'settings';
    return length;
  }

  #onFrame(frame: Frame): void {
    if (this.isFinished) return;
    if (this.#state === 'settings') this.#completeHandshake(frame);
    if (this.#headerBlocks.isOpen && frame.type !== frameType.continuation) {
      throw protocolError('expected a CONTINUATION frame');
    }
    switch (frame.type) {
      case frameType.data:
        this.#streams.data(frame);
        this.#streams.updateWindows();
        break;
      case frameType.headers:
        this.#onHeaders(frame);
        break;
      case frameType.continuation:
        if (this.#headerBlocks.continue(frame)) this.#onHeadersEnd();
        break;
      case frameType.rstStream:
        this.#streams.reset(frame);
        break;
      case frameType.windowUpdate:
        this.#streams.windowUpdate(frame);
        break;
      default:
        this.#handleControlFrame(frame);
    }
  }

  #handleControlFrame(frame: Frame): void {
    switch (frame.type) {
      case frameType.settings:
        this.#onSettings(frame);
        break;
      case frameType.ping:
        this.#onPing(frame);
        break;
      case frameType.goAway:
        this.#onGoAway(frame);
        break;
      case frameType.priority:
        this.#onPriority(frame);
        break;
      case frameType.pushPromise:
        throw protocolError('clients must not send PUSH_PROMISE');
      default: // ignore unknown extension frames (RFC 9113 §5.5)
        this.#abuse.countIdleFrame();
    }
  }

  #completeHandshake({ type, flags }: Frame): void {
    if (type !== frameType.settings || (flags & flag.ack) !== 0) {
      throw protocolError('the first frame is not SETTINGS');
    }
    this.#state = 'open';
    this.#events.settingsReceived();
  }

  #onHeaders(frame: Frame): void {
    if (frame.streamId % 2 === 0) throw protocolError('client stream IDs must be odd');
    if (this.#headerBlocks.begin(frame)) this.#onHeadersEnd();
  }

  /** Decodes every header block, even for ignored streams, because later blocks depend on the HPACK state. */
  #onHeadersEnd(): void {
    this.#fields.clear();
    this.#headerBlocks.decode(this.#fields);
    this.#streams.headers(this.#headerBlocks, this.#fields);
  }

  #onSettings(frame: Frame): void {
    if (frame.streamId !== 0) throw protocolError('SETTINGS must use stream ID 0');
    if ((frame.flags & flag.ack) !== 0) {
      if (frame.end !== frame.start) throw frameSizeError('SETTINGS');
      this.#abuse.countIdleFrame();
      this.#streams.limit.settingsAcknowledged();
      return;
    }
    const windowBytes = parseInitialWindow(frame);
    this.#writer.settingsAck(); // the ACK must precede any data that the new settings unblock
    if (windowBytes === undefined) return;
    this.#abuse.countChangedWindows(this.#streams.size);
    this.#streams.sendFlow.changeStreamWindow(windowBytes, this.#streams.all());
  }

  #onPing({ streamId, flags, bytes, start, end }: Frame): void {
    if (streamId !== 0) throw protocolError('PING must use stream ID 0');
    if (end - start !== pingPayload.length) throw frameSizeError('PING');
    const payload = bytes.subarray(start, end);
    if ((flags & flag.ack) === 0) {
      if (payload.equals(probePayload)) this.#probes.received();
      else this.#writer.ping(flag.ack, payload);
      return;
    }
    if (payload.equals(pingPayload)) this.ackedPings += 1;
    if (this.#state === 'leaving' && payload.equals(shutdownPingPayload)) this.stopAccepting();
  }

  /** Handles GOAWAY, after which the peer opens no more streams. */
  #onGoAway({ streamId, start, end }: Frame): void {
    if (streamId !== 0) throw protocolError('GOAWAY must use stream ID 0');
    if (end - start < 8) throw frameSizeError('GOAWAY');
    this.stopAccepting();
  }

  /** Validates a PRIORITY frame and otherwise ignores it (RFC 9113 §5.3.2). */
  #onPriority({ streamId, bytes, start, end }: Frame): void {
    if (streamId === 0) throw protocolError('PRIORITY must not use stream ID 0');
    if (end - start !== 5) throw frameSizeError('PRIORITY');
    if ((uint32At(bytes, start) & 0x7fff_ffff) === streamId) {
      throw protocolError('a stream cannot depend on itself');
    }
    this.#abuse.countIdleFrame();
  }

  #fail({ code, message }: ConnectionError): void {
    this.onDisconnect();
    this.#writer.goAway(this.#streams.lastAcceptedId, code, message);
  }
}

const settingBytes = 6;
const largestFrameBytes = 2 ** 24 - 1;

/**
 * Returns the initial stream window size from a SETTINGS frame, if present. Other settings are irrelevant, because this
 * server never pushes, exceeds the default frame size limit, or uses the peer's dynamic table.
 * @throws ConnectionError if a value is out of range (RFC 9113 §6.5.2)
 */
function parseInitialWindow({ bytes, start, end }: Frame): number | undefined {
  if ((end - start) % settingBytes !== 0) {
    throw new ConnectionError(errorCode.frameSizeError, 'invalid SETTINGS frame size');
  }
  let initialWindowBytes: number | undefined;
  for (let at = start; at < end; at += settingBytes) {
    const value = uint32At(bytes, at + 2);
    switch (bytes.readUInt16BE(at)) {
      case setting.enablePush:
        if (value > 1) throw invalidSettingError(errorCode.protocolError);
        break;
      case setting.initialWindowSize:
        if (value > windowBytesMax) throw invalidSettingError(errorCode.flowControlError);
        initialWindowBytes = value;
        break;
      case setting.maxFrameSize:
        if (value < payloadBytesMax || value > largestFrameBytes) {
          throw invalidSettingError(errorCode.protocolError);
        }
        break;
    }
  }
  return initialWindowBytes;
}

function invalidSettingError(code: ConnectionError['code']): ConnectionError {
  return new ConnectionError(code, 'SETTINGS value out of range');
}
