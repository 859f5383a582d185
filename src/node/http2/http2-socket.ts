import type { Socket } from 'node:net';
import { ServerConnection } from './connection.ts';
import type { RequestFields } from './request-fields.ts';
import type { ServerStream } from './server-stream.ts';

const limits = {
  /**
   * Nothing is read while more than this waits to be written: a client that reads no responses must
   * not send more requests.
   */
  unsentBytesMax: 256 * 1024,
  /** How long the client may take to close its side after the last frame. */
  lingerMs: 1000,
  keepAliveMs: 60_000,
  keepAliveTimeoutMs: 20_000,
  /** After this time the client must reconnect, so that its certificate is verified again. */
  connectionAgeMs: 60 * 60 * 1000,
  /** Then the calls that have no end of their own are ended, and after `lastCallsMs` the others. */
  connectionAgeGraceMs: 60_000,
  lastCallsMs: 10 * 60_000,
  /** The share by which the age varies at random. */
  connectionAgeJitter: 0.1,
} as const;

export interface Http2SocketEvents {
  /** The same as in ConnectionEvents. */
  opened(stream: ServerStream, fields: RequestFields): void;
  /** The same as in ConnectionEvents. */
  settingsReceived(): void;
  /** The connection is to end, because of its age. Calls that could go on for ever must end. */
  expired(): void;
}

/**
 * Serves a socket from which nothing has been read: moves bytes between it and a
 * `ServerConnection`, and sets the timers. All output of one turn of the event loop leaves in one
 * write.
 */
export class Http2Socket {
  readonly #socket: Socket;
  readonly #connection: ServerConnection;
  readonly #timers: NodeJS.Timeout[];
  #pongDue: NodeJS.Timeout | undefined;
  #isEnding = false;

  constructor(socket: Socket, { opened, settingsReceived, expired }: Http2SocketEvents) {
    this.#socket = socket;
    this.#connection = new ServerConnection({
      opened,
      settingsReceived,
      pingAcknowledged: () => clearTimeout(this.#pongDue),
      hasOutput: () => setImmediate(flush, this),
    });
    this.#timers = [setInterval(() => this.#ping(), limits.keepAliveMs).unref()];
    limitAge(socket, () => this.close(), expired);
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('drain', () => this.#drained());
    socket.once('close', () => this.#closed());
    socket.resume();
    this.#connection.start();
  }

  /** Asks the client to disconnect. Open calls may end normally. */
  close(): void {
    this.#connection.close();
    this.#endIfFinished();
  }

  /** Writes the output of the connection. */
  flush(): void {
    const socket = this.#socket;
    const pieces = this.#connection.takeOutput();
    if (!socket.writable) return;
    const [first] = pieces;
    if (pieces.length > 1) socket.cork();
    for (const piece of pieces) socket.write(piece);
    if (pieces.length > 1) socket.uncork();
    if (first !== undefined) this.#written();
    this.#endIfFinished();
  }

  #written(): void {
    const socket = this.#socket;
    if (socket.writableLength === 0) this.#connection.outputWritten();
    if (!socket.writableNeedDrain) {
      this.#connection.resume();
      return;
    }
    this.#connection.pause();
    if (socket.writableLength > limits.unsentBytesMax) socket.pause();
  }

  #drained(): void {
    this.#socket.resume();
    this.#connection.resume();
  }

  #receive(chunk: Buffer): void {
    this.#connection.receive(chunk, performance.now());
    this.#endIfFinished();
  }

  #endIfFinished(): void {
    if (!this.#connection.isFinished || this.#isEnding) return;
    this.#isEnding = true;
    this.flush();
    this.#socket.end();
    this.#timers.push(setTimeout(() => this.#socket.destroy(), limits.lingerMs).unref());
  }

  #closed(): void {
    for (const timer of this.#timers) clearTimeout(timer);
    clearTimeout(this.#pongDue);
    this.#isEnding = true;
    this.#connection.lost();
  }

  /** Ends the connection if nothing arrives after a PING, because the client is gone then. */
  #ping(): void {
    const { bytesRead } = this.#socket;
    this.#connection.ping();
    this.#pongDue = setTimeout(() => {
      if (this.#socket.bytesRead === bytesRead) this.#socket.destroy();
    }, limits.keepAliveTimeoutMs).unref();
  }
}

/** Has an old connection closed, then its endless calls ended, and at last destroys it. */
export function limitAge(socket: Socket, close: () => void, expired: () => void): void {
  const ageMs = connectionAgeMs();
  const timers = [
    setTimeout(close, ageMs).unref(),
    setTimeout(expired, ageMs + limits.connectionAgeGraceMs).unref(),
    setTimeout(() => socket.destroy(), ageMs + limits.lastCallsMs).unref(),
  ];
  socket.once('close', () => {
    for (const timer of timers) clearTimeout(timer);
  });
}

function flush(socket: Http2Socket): void {
  socket.flush();
}

/** The age varies, so that clients that connected together do not all reconnect together. */
function connectionAgeMs(): number {
  const jitter = limits.connectionAgeJitter * (2 * Math.random() - 1);
  return limits.connectionAgeMs * (1 + jitter);
}
