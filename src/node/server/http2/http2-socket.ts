import type { Socket } from 'node:net';
import { unshared } from '../../../shared/keys/byte-string.ts';
import { ServerConnection } from './connection.ts';
import type { RequestFields } from './request-fields.ts';
import type { ServerStream } from './server-stream.ts';

const limits = {
  /**
   * Reading pauses when more than this is waiting to be written, so a client that does not read responses cannot keep
   * sending requests.
   */
  unsentBytesMax: 256 * 1024,
  /**
   * A connection that waits for its turn keeps reading up to this much. Otherwise each small write, such as a client's
   * retry, would wait for a turn of its own, and the connection would fall further and further behind.
   */
  waitingBytesMax: 4096,
  /** How long the client may take to close its side after the last frame. */
  lingerMs: 1000,
  /**
   * Idle time before sending a PING. If the host is dead, TCP retransmission of the PING eventually fails, but an
   * outage of several minutes is tolerated. Must be shorter than the TCP keepalive delay (rpc-listener.ts), because
   * Node drops a connection after only ten seconds of unacknowledged keepalives.
   */
  pingMs: 25_000,
  /** How long PINGs may go unacknowledged. Generous, as in etcd, because the client may only be stalled. */
  silentMs: 2 * 60 * 60 * 1000,
  /**
   * Consecutive PINGs that a client must acknowledge to count as responsive (see `probe`). One is not enough, because a
   * slow client needs several ticks of its own event loop to resume a stalled transfer.
   */
  probeRoundTrips: 3,
  /** How long the result of a successful PING liveness check (`probe`) stays valid. */
  probeValidMs: 2000,
} as const;

export const { silentMs } = limits;

/** See `ConnectionEvents` for a description of each callback. */
export interface Http2SocketEvents {
  opened(stream: ServerStream, fields: RequestFields): void;
  settingsReceived(): void;
  readonly unrequestedBytesMax: () => number;
}

/** Decides whether a connection is served immediately or queued behind others (see pacer/connection-scheduler.ts). */
interface ConnectionScheduler {
  mayStep(): boolean;
  later(step: () => void): void;
}

/**
 * Connects a socket to a `ServerConnection` and manages its timers. The socket must not have been read from. Output is
 * batched into one write per event loop tick.
 */
export class Http2Socket {
  readonly #socket: Socket;
  readonly #connection: ServerConnection;
  readonly #pingTimer = setInterval(() => this.#ping(), limits.pingMs).unref();
  #lingerTimer: NodeJS.Timeout | undefined;
  #unackedPings = 0;
  #isEnding = false;
  /** Input that waits for the connection's turn. */
  #waiting: { readonly chunks: Buffer[]; bytes: number } | undefined;
  /** The `ackedPings` count at which the current liveness probe succeeds; undefined if none is in progress. */
  #probeGoal: number | undefined;
  #probedAtMs = Number.NEGATIVE_INFINITY;

  constructor(socket: Socket, scheduler: ConnectionScheduler, events: Http2SocketEvents) {
    this.#socket = socket;
    this.#connection = new ServerConnection({
      ...events,
      hasOutput: () => {
        // Recycle the previous output's buffers here rather than right after writing them, because TLS writes never
        // complete synchronously.
        if (socket.writableLength === 0) this.#connection.outputWritten();
        setImmediate(flush, this);
      },
    });
    socket.on('data', (received: Buffer) => {
      const chunk = unshared(received);
      if (this.#waiting === undefined && scheduler.mayStep()) this.#receive(chunk);
      else this.#receiveLater(chunk, scheduler);
    });
    // Serve a client's last requests before the socket closes.
    socket.on('end', () => this.#receiveWaiting());
    socket.on('drain', () => this.#onDrain());
    socket.on('close', () => {
      if (scheduler.mayStep()) this.#onClose();
      else scheduler.later(() => this.#onClose());
    });
    socket.resume();
    this.#connection.start();
  }

  get openRequests(): number {
    return this.#connection.openRequests;
  }

  get isIdle(): boolean {
    return this.#connection.isIdle;
  }

  limitStreams(max: number): void {
    this.#connection.limitStreams(max);
  }

  /**
   * Checks that the client is responsive. Returns true if it recently acknowledged a series of PINGs. Otherwise returns
   * false and starts a series, unless one is in progress.
   */
  probe(): boolean {
    if (performance.now() - this.#probedAtMs < limits.probeValidMs) return true;
    if (this.#probeGoal !== undefined) return false;
    this.#probeGoal = this.#connection.ackedPings + limits.probeRoundTrips;
    this.#connection.ping();
    return false;
  }

  /** Starts a graceful shutdown, allowing in-flight calls to finish. */
  close(): void {
    this.#connection.close();
    this.#endIfFinished();
  }

  /** Like `close`, but does not wait for the client's acknowledgment. */
  dismiss(): void {
    this.#connection.stopAccepting();
  }

  /** Writes the connection's pending output to the socket. */
  flush(): void {
    const socket = this.#socket;
    const pieces = this.#connection.takeOutput();
    if (!socket.writable) return;
    const [first] = pieces;
    if (pieces.length > 1) socket.cork();
    for (const piece of pieces) socket.write(piece);
    if (pieces.length > 1) socket.uncork();
    if (first !== undefined) this.#onWritten();
    this.#endIfFinished();
  }

  #onWritten(): void {
    const socket = this.#socket;
    if (!socket.writableNeedDrain) {
      this.#connection.resume();
      return;
    }
    this.#connection.pause();
    if (socket.writableLength > limits.unsentBytesMax) socket.pause();
  }

  #onDrain(): void {
    this.#socket.resume();
    this.#connection.resume();
  }

  #receive(chunk: Buffer): void {
    this.#unackedPings = 0;
    this.#pingTimer.refresh();
    const { ackedPings } = this.#connection;
    this.#connection.receive(chunk, performance.now());
    if (this.#connection.ackedPings > ackedPings) this.#continueProbe();
    this.#endIfFinished();
  }

  #continueProbe(): void {
    if (this.#probeGoal === undefined || this.#connection.isFinished) return;
    if (this.#connection.ackedPings < this.#probeGoal) this.#connection.ping();
    else {
      this.#probeGoal = undefined;
      this.#probedAtMs = performance.now();
    }
  }

  #receiveLater(chunk: Buffer, scheduler: ConnectionScheduler): void {
    if (this.#waiting === undefined) scheduler.later(() => this.#receiveWaiting());
    this.#waiting ??= { chunks: [], bytes: 0 };
    this.#waiting.chunks.push(chunk);
    this.#waiting.bytes += chunk.length;
    if (this.#waiting.bytes >= limits.waitingBytesMax) this.#socket.pause();
  }

  #receiveWaiting(): void {
    const socket = this.#socket;
    const chunks = this.#waiting?.chunks ?? [];
    this.#waiting = undefined;
    for (const chunk of chunks) if (!socket.destroyed) this.#receive(chunk);
    if (socket.writableLength <= limits.unsentBytesMax) socket.resume();
  }

  #endIfFinished(): void {
    if (!this.#connection.isFinished || this.#isEnding) return;
    this.#isEnding = true;
    this.flush();
    this.#socket.end();
    this.#lingerTimer = setTimeout(() => this.#socket.destroy(), limits.lingerMs).unref();
  }

  #onClose(): void {
    clearInterval(this.#pingTimer);
    clearTimeout(this.#lingerTimer);
    this.#isEnding = true;
    this.#connection.onDisconnect();
  }

  #ping(): void {
    if (this.#unackedPings * limits.pingMs >= limits.silentMs) this.#socket.destroy();
    else this.#connection.ping();
    this.#unackedPings += 1;
  }
}

function flush(socket: Http2Socket): void {
  socket.flush();
}
