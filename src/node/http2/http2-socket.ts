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
  /**
   * A PING finds a host that is gone, because TCP gives up on it, and waits out a network that is down for minutes.
   * It is sent after so much silence, before the keep-alive of TCP (rpc-listener.ts), to which Node gives ten seconds.
   */
  pingMs: 25_000,
  /** A client that is merely held up answers no PING either. It has as long as at etcd. */
  silentMs: 2 * 60 * 60 * 1000,
  /** A slow client needs several turns of its event loop to resume a transfer, so a probe takes as many round trips. */
  probeRoundTrips: 3,
  /** For how long the result of a probe is valid. */
  probeValidMs: 2000,
} as const;

export const { silentMs } = limits;

export interface Http2SocketEvents {
  /** The same as in ConnectionEvents. */
  opened(stream: ServerStream, fields: RequestFields): void;
  /** The same as in ConnectionEvents. */
  settingsReceived(): void;
  /** The same as in ConnectionEvents. */
  readonly unaskedBytesMax: () => number;
}

/** Says whether a connection is served at once, or after others (pacer/crowd.ts). */
interface Turns {
  mayStep(): boolean;
  later(step: () => void): void;
}

/**
 * Serves a socket from which nothing has been read: moves bytes between it and a
 * `ServerConnection`, and sets the timers. All output of one turn of the event loop leaves in one
 * write.
 */
export class Http2Socket {
  readonly #socket: Socket;
  readonly #connection: ServerConnection;
  readonly #pingTimer = setInterval(() => this.#ping(), limits.pingMs).unref();
  #lingerTimer: NodeJS.Timeout | undefined;
  #unansweredPings = 0;
  #isEnding = false;
  /** While a probe is in progress: the value of `answeredPings` that completes it. */
  #probeGoal: number | undefined;
  #probedAtMs = Number.NEGATIVE_INFINITY;

  constructor(socket: Socket, turns: Turns, events: Http2SocketEvents) {
    this.#socket = socket;
    this.#connection = new ServerConnection({
      ...events,
      hasOutput: () => {
        // TLS never has written at once, so this is asked before the next output.
        if (socket.writableLength === 0) this.#connection.outputWritten();
        setImmediate(flush, this);
      },
    });
    socket.on('data', (chunk: Buffer) => {
      if (turns.mayStep()) this.#receive(chunk);
      else this.#receiveLater(chunk, turns);
    });
    socket.on('drain', () => this.#drained());
    socket.on('close', () => {
      if (turns.mayStep()) this.#closed();
      else turns.later(() => this.#closed());
    });
    socket.resume();
    this.#connection.start();
  }

  /** The same as in ServerConnection. */
  get openRequests(): number {
    return this.#connection.openRequests;
  }

  /** The same as in ServerConnection. */
  get isIdle(): boolean {
    return this.#connection.isIdle;
  }

  /** The same as in ServerConnection. */
  limitStreams(max: number): void {
    this.#connection.limitStreams(max);
  }

  /** Whether the client has just answered a series of PINGs. If not, this starts one. */
  probe(): boolean {
    if (performance.now() - this.#probedAtMs < limits.probeValidMs) return true;
    if (this.#probeGoal !== undefined) return false;
    this.#probeGoal = this.#connection.answeredPings + limits.probeRoundTrips;
    this.#connection.ping();
    return false;
  }

  /** Asks the client to disconnect. Open calls may end normally. */
  close(): void {
    this.#connection.close();
    this.#endIfFinished();
  }

  /** Like `close`, but without waiting for the client to agree. */
  dismiss(): void {
    this.#connection.acceptNoMore();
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
    this.#unansweredPings = 0;
    this.#pingTimer.refresh();
    const { answeredPings } = this.#connection;
    this.#connection.receive(chunk, performance.now());
    if (this.#connection.answeredPings > answeredPings) this.#continueProbe();
    this.#endIfFinished();
  }

  #continueProbe(): void {
    if (this.#probeGoal === undefined || this.#connection.isFinished) return;
    if (this.#connection.answeredPings < this.#probeGoal) this.#connection.ping();
    else {
      this.#probeGoal = undefined;
      this.#probedAtMs = performance.now();
    }
  }

  #receiveLater(chunk: Buffer, turns: Turns): void {
    const socket = this.#socket.pause();
    turns.later(() => {
      if (socket.destroyed) return;
      this.#receive(chunk);
      if (socket.writableLength <= limits.unsentBytesMax) socket.resume();
    });
  }

  #endIfFinished(): void {
    if (!this.#connection.isFinished || this.#isEnding) return;
    this.#isEnding = true;
    this.flush();
    this.#socket.end();
    this.#lingerTimer = setTimeout(() => this.#socket.destroy(), limits.lingerMs).unref();
  }

  #closed(): void {
    clearInterval(this.#pingTimer);
    clearTimeout(this.#lingerTimer);
    this.#isEnding = true;
    this.#connection.lost();
  }

  #ping(): void {
    if (this.#unansweredPings * limits.pingMs >= limits.silentMs) this.#socket.destroy();
    else this.#connection.ping();
    this.#unansweredPings += 1;
  }
}

function flush(socket: Http2Socket): void {
  socket.flush();
}
