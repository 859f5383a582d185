import { prefixBytes } from '../../../src/api/message-frame.ts';
import {
  flags,
  frameHeaderBytes,
  frames,
  sendFrame,
  sendMessage,
  sendWindowUpdate,
  settings,
} from './frames.ts';
import { HeaderEncoder } from './header-encoder.ts';
import type { Target } from './plan.ts';
import { RequestStream, type StreamTransport } from './request-stream.ts';
import { type OnLost, Wire } from './wire.ts';

const limits = {
  /** Larger than any stream in a benchmark, so stream window updates are never needed. */
  streamWindowBytes: 2 ** 31 - 1,
  connectionWindowBytes: 2 ** 30,
  headerTableBytes: 4096,
} as const;

const defaultWindowBytes = 65_535;
const settingBytes = 6;

export interface ResponseListener {
  /** Receives the next chunk of the response body, split at any byte. The buffer is reused afterwards. */
  data(bytes: Buffer, start: number, end: number): void;
  /** Called when the stream closes for any reason. */
  ended(): void;
}

interface Request {
  readonly path: string;
  readonly message: Uint8Array;
  readonly listener: ResponseListener;
}

/**
 * A minimal HTTP/2 client connection for gRPC calls. Writes frames directly to leave as much CPU as possible to the
 * servers under test.
 */
export class LeanConnection {
  readonly #wire: Wire;
  readonly #headers: HeaderEncoder;
  readonly #listeners = new Map<number, ResponseListener>();
  readonly #requests = new Map<number, RequestStream>();
  readonly #blocked: Request[] = [];
  readonly #carrier: StreamTransport;
  readonly #ready = Promise.withResolvers<void>();
  #nextStream = 1;
  #sendWindow = defaultWindowBytes;
  #streamWindow = defaultWindowBytes;
  #receivedBytes = 0;

  private constructor(target: Target, onLost: OnLost | undefined) {
    this.#wire = new Wire(target, (bytes) => this.#parse(bytes), onLost);
    this.#headers = new HeaderEncoder(target.tls === undefined ? 'http' : 'https');
    this.#carrier = { take: (bytes) => this.#take(bytes), wire: this.#wire };
    sendPreface(this.#wire);
  }

  /** Resolves when the server has sent its settings. */
  static async open(target: Target, onLost?: OnLost): Promise<LeanConnection> {
    const connection = new LeanConnection(target, onLost);
    await connection.#ready.promise;
    return connection;
  }

  /** Starts a call with one request. It is sent with the other calls of this event loop tick, or on `flush`. */
  call(path: string, message: Uint8Array, listener: ResponseListener): void {
    if (!this.#take(message.length + prefixBytes)) {
      this.#blocked.push({ path, message, listener });
      return;
    }
    sendMessage(this.#wire, this.#opened(path, listener), message, flags.endStream);
  }

  /** Starts a client-streaming call. */
  stream(path: string, listener: ResponseListener): RequestStream {
    const id = this.#opened(path, listener);
    const request = new RequestStream(id, this.#carrier, this.#streamWindow);
    this.#requests.set(id, request);
    return request;
  }

  flush(): void {
    this.#wire.flush();
  }

  close(): void {
    this.#wire.close();
  }

  #opened(path: string, listener: ResponseListener): number {
    const stream = this.#nextStream;
    this.#nextStream += 2;
    this.#listeners.set(stream, listener);
    const head = { type: frames.headers, flags: flags.endHeaders, stream };
    sendFrame(this.#wire, head, this.#headers.encode(path));
    return stream;
  }

  #take(bytes: number): boolean {
    if (this.#sendWindow < bytes) return false;
    this.#sendWindow -= bytes;
    return true;
  }

  #parse(bytes: Buffer): number {
    let at = 0;
    while (bytes.length - at >= frameHeaderBytes) {
      const end = at + frameHeaderBytes + (bytes.readUInt32BE(at) >>> 8);
      if (end > bytes.length) break;
      this.#frame(bytes, at, end);
      at = end;
    }
    return at;
  }

  #frame(bytes: Buffer, at: number, end: number): void {
    const flag = bytes[at + 4] ?? 0;
    const stream = bytes.readUInt32BE(at + 5);
    const start = at + frameHeaderBytes;
    switch (bytes[at + 3]) {
      case frames.data:
        if (end > start) this.#listeners.get(stream)?.data(bytes, start, end);
        this.#received(end - start);
        break;
      case frames.headers:
        if ((flag & flags.endStream) !== 0) this.#ended(stream);
        break;
      case frames.resetStream:
        this.#ended(stream);
        break;
      case frames.settings:
        if ((flag & flags.ack) === 0) this.#settings(bytes.subarray(start, end));
        break;
      case frames.ping:
        if ((flag & flags.ack) === 0) this.#acknowledge(frames.ping, bytes.subarray(start, end));
        break;
      case frames.goAway:
        throw new Error(`the server sent GOAWAY: ${bytes.subarray(start + 8, end)}`);
      case frames.windowUpdate:
        this.#windowGrew(stream, bytes.readUInt32BE(start));
    }
  }

  #acknowledge(type: number, payload: Buffer): void {
    sendFrame(this.#wire, { type, flags: flags.ack, stream: 0 }, payload);
  }

  #received(bytes: number): void {
    this.#receivedBytes += bytes;
    if (this.#receivedBytes < limits.connectionWindowBytes / 2) return;
    sendWindowUpdate(this.#wire, this.#receivedBytes);
    this.#receivedBytes = 0;
  }

  #ended(stream: number): void {
    const listener = this.#listeners.get(stream);
    this.#listeners.delete(stream);
    this.#requests.delete(stream);
    listener?.ended();
  }

  #settings(payload: Buffer): void {
    for (let at = 0; at < payload.length; at += settingBytes) {
      const value = payload.readUInt32BE(at + 2);
      const id = payload.readUInt16BE(at);
      if (id === settings.headerTableSize && value < limits.headerTableBytes) {
        throw new Error(`the server's header table is too small: ${value} bytes`);
      }
      if (id === settings.initialWindowSize) this.#streamWindowIs(value);
    }
    this.#acknowledge(frames.settings, Buffer.alloc(0));
    this.#ready.resolve();
  }

  #streamWindowIs(bytes: number): void {
    if (bytes < defaultWindowBytes) {
      throw new Error(`the server's stream window is too small: ${bytes} bytes`);
    }
    const grown = bytes - this.#streamWindow;
    this.#streamWindow = bytes;
    for (const request of this.#requests.values()) request.grew(grown);
  }

  #windowGrew(stream: number, bytes: number): void {
    if (stream !== 0) {
      this.#requests.get(stream)?.grew(bytes);
      return;
    }
    this.#sendWindow += bytes;
    for (const { path, message, listener } of this.#blocked.splice(0)) {
      this.call(path, message, listener);
    }
    for (const request of this.#requests.values()) request.resume();
  }
}

function sendPreface(wire: Wire): void {
  const wanted = Buffer.alloc(settingBytes * 2);
  wanted.writeUInt16BE(settings.enablePush, 0);
  wanted.writeUInt32BE(0, 2);
  wanted.writeUInt16BE(settings.initialWindowSize, settingBytes);
  wanted.writeUInt32BE(limits.streamWindowBytes, settingBytes + 2);
  wire.send(Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'));
  sendFrame(wire, { type: frames.settings, flags: flags.none, stream: 0 }, wanted);
  sendWindowUpdate(wire, limits.connectionWindowBytes - defaultWindowBytes);
  wire.flush();
}
