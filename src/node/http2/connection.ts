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

/** What a connection reports. */
export interface ConnectionEvents {
  readonly opened: StreamOpened;
  /** The same as in ReceivingConnection. */
  readonly unaskedBytesMax: () => number;
  /** The peer has sent its preface and its first SETTINGS. */
  settingsReceived(): void;
  /** `takeOutput` has something to return, for the first time since its last call. */
  hasOutput(): void;
}

const pingPayload = Buffer.from('mokvping', 'latin1');
/** The payload of the PING whose answer shows that the peer has heard that the connection closes. */
const farewellPayload = Buffer.from('mokvbye!', 'latin1');

/**
 * The server's side of one HTTP/2 connection (RFC 9113). It is given what arrives, with the time,
 * and returns what to send. It has no socket, clock or timer.
 *
 *     preface ─▶ settings ─▶ open ─close()─▶ leaving ─peer knows─▶ closing ─last stream─▶ finished
 *        └───────────┴──────────┴──a rule is broken─┴─────────────────┴──────────────────────▲
 */
export class ServerConnection {
  /** How many of its own PINGs the peer has acknowledged. */
  answeredPings = 0;
  readonly #events: ConnectionEvents;
  readonly #writer: FrameWriter;
  readonly #streams: Streams;
  readonly #probes: BandwidthProbes;
  readonly #abuse = new AbuseLimits();
  readonly #fields = new RequestFields();
  readonly #reader = new FrameReader((frame) => this.#frame(frame));
  readonly #headerBlocks = new HeaderBlocks();
  #state: 'preface' | 'settings' | 'open' | 'leaving' | 'closing' | 'finished' = 'preface';
  #prefaceBytes = 0;

  constructor(events: ConnectionEvents) {
    this.#events = events;
    this.#writer = new FrameWriter(() => events.hasOutput());
    this.#probes = new BandwidthProbes(this.#writer);
    this.#streams = new Streams(this.#writer, this.#abuse, events.opened, events.unaskedBytesMax);
  }

  /** Sends the server's preface. */
  start(): void {
    this.#writer.settings([
      [setting.maxConcurrentStreams, initialStreamsMax],
      [setting.initialWindowSize, streamWindowBytes],
      [setting.maxHeaderListSize, listBytesMax],
    ]);
    this.#streams.regulate();
  }

  /**
   * Whether nothing more will arrive or be sent. The socket is closed once the output is written.
   */
  get isFinished(): boolean {
    const isDrained = this.#state === 'closing' && this.#streams.size === 0;
    return isDrained || this.#state === 'finished';
  }

  get openRequests(): number {
    return this.#streams.size;
  }

  /** Whether the connection is established, no stream is open, and no frame or header block has partly arrived. */
  get isIdle(): boolean {
    const isReceiving = this.#reader.hasPartialFrame || this.#headerBlocks.isOpen;
    return this.#state === 'open' && this.#streams.size === 0 && !isReceiving;
  }

  /** Changes how many streams the peer may have open. Those that are open go on. */
  limitStreams(max: number): void {
    if (!this.isFinished) this.#streams.limit.change(max);
  }

  /** @param nowMs the time of a clock that never goes back */
  receive(chunk: Buffer, nowMs: number): void {
    if (this.isFinished) return;
    this.#abuse.nowMs = nowMs;
    try {
      const start = this.#state === 'preface' ? this.#preface(chunk) : 0;
      if (start < chunk.length) this.#reader.push(chunk, start);
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      this.#fail(error);
    }
  }

  /**
   * Returns what to write. Streams that wait for room are notified first, so that their data can
   * leave in the same write.
   */
  takeOutput(): readonly Buffer[] {
    if (!this.isFinished) this.#probes.answerIfDue();
    this.#writer.rearm();
    this.#streams.sendFlow.notifySent();
    this.#streams.resetAnswered();
    return this.#writer.take();
  }

  /** The output that was taken has been written, so its memory can be used again. */
  outputWritten(): void {
    this.#writer.reuse();
  }

  /** The socket has enough to write. Data waits until `resume`. */
  pause(): void {
    this.#streams.sendFlow.pause();
  }

  resume(): void {
    this.#streams.sendFlow.resume();
  }

  ping(): void {
    this.#probes.answer();
    this.#writer.ping(0, pingPayload);
  }

  /**
   * Asks the peer to open no more streams. Those that it opens before it has heard of that are
   * served, and all may end normally (RFC 9113 §6.8).
   */
  close(): void {
    if (this.#state === 'preface' || this.#state === 'settings') this.acceptNoMore();
    if (this.#state !== 'open') return;
    this.#state = 'leaving';
    this.#writer.goAway(streamIdMax, errorCode.noError, '');
    this.#writer.ping(0, farewellPayload);
  }

  /** The peer is gone. */
  lost(): void {
    this.#state = 'finished';
    this.#streams.abortAll();
  }

  /** Like `close`, but streams that are on their way are not served. The peer learns which. */
  acceptNoMore(): void {
    if (this.#state === 'closing' || this.#state === 'finished') return;
    this.#state = 'closing';
    this.#streams.acceptNoMore();
    this.#writer.goAway(this.#streams.lastAcceptedId, errorCode.noError, '');
  }

  /** @returns where the frames begin in the chunk */
  #preface(chunk: Buffer): number {
    const rest = clientPreface.subarray(this.#prefaceBytes);
    const length = Math.min(rest.length, chunk.length);
    if (chunk.compare(rest, 0, length, 0, length) !== 0) {
      throw protocolError('it does not begin as HTTP/2');
    }
    this.#prefaceBytes += length;
    if (length === rest.length) this.#state = 'settings';
    return length;
  }

  #frame(frame: Frame): void {
    if (this.isFinished) return;
    if (this.#state === 'settings') this.#settle(frame);
    if (this.#headerBlocks.isOpen && frame.type !== frameType.continuation) {
      throw protocolError('a header block is interrupted');
    }
    switch (frame.type) {
      case frameType.data:
        this.#streams.data(frame);
        this.#streams.regulate();
        break;
      case frameType.headers:
        this.#headers(frame);
        break;
      case frameType.continuation:
        if (this.#headerBlocks.continue(frame)) this.#headersEnded();
        break;
      case frameType.rstStream:
        this.#streams.reset(frame);
        break;
      case frameType.windowUpdate:
        this.#streams.windowUpdate(frame);
        break;
      default:
        this.#frameOfConnection(frame);
    }
  }

  #frameOfConnection(frame: Frame): void {
    switch (frame.type) {
      case frameType.settings:
        this.#settings(frame);
        break;
      case frameType.ping:
        this.#ping(frame);
        break;
      case frameType.goAway:
        this.#goAway(frame);
        break;
      case frameType.priority:
        this.#priority(frame);
        break;
      case frameType.pushPromise:
        throw protocolError('a client pushes nothing');
      default: // of an extension, which nobody has agreed upon (RFC 9113 §5.5)
        this.#abuse.countIdleFrame();
    }
  }

  #settle({ type, flags }: Frame): void {
    if (type !== frameType.settings || (flags & flag.ack) !== 0) {
      throw protocolError('the first frame is not SETTINGS');
    }
    this.#state = 'open';
    this.#events.settingsReceived();
  }

  #headers(frame: Frame): void {
    if (frame.streamId % 2 === 0) throw protocolError('a client opens streams of odd numbers');
    if (this.#headerBlocks.begin(frame)) this.#headersEnded();
  }

  /**
   * Decodes every header block, even one that nobody wants, because HPACK makes later blocks depend
   * on it.
   */
  #headersEnded(): void {
    this.#fields.clear();
    this.#headerBlocks.decode(this.#fields);
    this.#streams.headers(this.#headerBlocks, this.#fields);
  }

  #settings(frame: Frame): void {
    if (frame.streamId !== 0) throw protocolError('SETTINGS is about the connection');
    if ((frame.flags & flag.ack) !== 0) {
      if (frame.end !== frame.start) throw frameSizeError('SETTINGS');
      this.#abuse.countIdleFrame();
      this.#streams.limit.settingsAcknowledged();
      return;
    }
    const windowBytes = initialWindowIn(frame);
    this.#writer.settingsAck(); // before what is sent because of them
    if (windowBytes === undefined) return;
    this.#abuse.countChangedWindows(this.#streams.size);
    this.#streams.sendFlow.changeStreamWindow(windowBytes, this.#streams.all());
  }

  #ping({ streamId, flags, bytes, start, end }: Frame): void {
    if (streamId !== 0) throw protocolError('PING is about the connection');
    if (end - start !== pingPayload.length) throw frameSizeError('PING');
    const payload = bytes.subarray(start, end);
    if ((flags & flag.ack) === 0) {
      if (payload.equals(probePayload)) this.#probes.received();
      else this.#writer.ping(flag.ack, payload);
      return;
    }
    if (payload.equals(pingPayload)) this.answeredPings += 1;
    if (this.#state === 'leaving' && payload.equals(farewellPayload)) this.acceptNoMore();
  }

  /** The peer will open no more streams. */
  #goAway({ streamId, start, end }: Frame): void {
    if (streamId !== 0) throw protocolError('GOAWAY is about the connection');
    if (end - start < 8) throw frameSizeError('GOAWAY');
    this.acceptNoMore();
  }

  /** Priorities are checked for their form and then ignored (RFC 9113 §5.3.2). */
  #priority({ streamId, bytes, start, end }: Frame): void {
    if (streamId === 0) throw protocolError('PRIORITY is about a stream');
    if (end - start !== 5) throw frameSizeError('PRIORITY');
    if ((uint32At(bytes, start) & 0x7fff_ffff) === streamId) {
      throw protocolError('a stream depends on itself');
    }
    this.#abuse.countIdleFrame();
  }

  #fail({ code, message }: ConnectionError): void {
    this.lost();
    this.#writer.goAway(this.#streams.lastAcceptedId, code, message);
  }
}

const settingBytes = 6;
const largestFrameBytes = 2 ** 24 - 1;

/**
 * Returns the initial window of streams, if a peer's SETTINGS change it. Other settings do not
 * matter to a server that pushes nothing, sends no frame above the smallest maximum, and does not
 * use the peer's header table.
 * @throws ConnectionError for values that are out of range (RFC 9113 §6.5.2)
 */
function initialWindowIn({ bytes, start, end }: Frame): number | undefined {
  if ((end - start) % settingBytes !== 0) {
    throw new ConnectionError(errorCode.frameSizeError, 'SETTINGS is of the wrong size');
  }
  let initialWindowBytes: number | undefined;
  for (let at = start; at < end; at += settingBytes) {
    const value = uint32At(bytes, at + 2);
    switch (bytes.readUInt16BE(at)) {
      case setting.enablePush:
        if (value > 1) throw badValue(errorCode.protocolError);
        break;
      case setting.initialWindowSize:
        if (value > windowBytesMax) throw badValue(errorCode.flowControlError);
        initialWindowBytes = value;
        break;
      case setting.maxFrameSize:
        if (value < payloadBytesMax || value > largestFrameBytes) {
          throw badValue(errorCode.protocolError);
        }
        break;
    }
  }
  return initialWindowBytes;
}

function badValue(code: ConnectionError['code']): ConnectionError {
  return new ConnectionError(code, 'a setting is out of range');
}
