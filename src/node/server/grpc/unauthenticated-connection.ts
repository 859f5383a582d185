import { Socket } from 'node:net';
import type {
  TrackedConnection,
  UnauthenticatedConnections,
} from './unauthenticated-connections.ts';

export const unauthenticatedLimits = {
  /**
   * Maximum size, after decompression, of a request without valid credentials on any connection. Enough for a login.
   */
  requestBytesMax: 8 * 1024,
  failedLoginsMax: 16,
  /** Time allowed to authenticate after a rejected call, or to finish a request. Excludes time in the login queue. */
  deadlineMs: 10_000,
  /** Time allowed to read the last responses once the node starts closing the connection. */
  closingMs: 2000,
  /** Input is read in steps of this size, because tiny requests or chunks cost up to 1,000 times more CPU per byte. */
  stepBytes: 1024,
  /** Estimated CPU cost ("work") of one call, where processing one input byte costs 1. */
  callWork: 2048,
  /** A connection is read at low priority while its estimated CPU cost (see `callWork`) exceeds this value. */
  throttledWork: 32 * 1024,
  /**
   * A connection is closed when its estimated CPU cost (see `callWork`) exceeds this value. The limit allows thousands
   * of calls with an expired token, or 256 calls that each fill their flow-control window.
   */
  workMax: 32 * 1024 * 1024,
  /**
   * Amount by which a connection's estimated CPU cost decays on each `poll`, so that keep-alive pings alone never get
   * it throttled or closed.
   */
  workPerPoll: 64,
  /**
   * Maximum input to read and discard after the last response. Some clients do not read the response until they have
   * sent their whole request.
   */
  discardedBytesMax: 5 * 1024 * 1024,
  /** Reading pauses while more than this is waiting to be written. Large enough for a response on every stream. */
  unsentBytesMax: 256 * 1024,
  /** Approximate memory per in-flight call, excluding its input. */
  grpcCallBytes: 8 * 1024,
  httpCallBytes: 32 * 1024,
  /** Upper bound on the input retained by one call, or by a partially received frame or header block. */
  inputBytesPerCall: 32 * 1024,
} as const;

const limits = unauthenticatedLimits;

/** The HTTP/1.1 or HTTP/2 protocol handler for a connection. */
export interface ProtocolSocket {
  readonly openRequests: number;
  /** True if there are no open or partially received requests. */
  readonly isIdle: boolean;
  /** Buffered request body bytes. HTTP/1.1 only: HTTP/2 bounds them with flow control. */
  readonly unreadBytes?: number;
  /** Starts a graceful close. Requests that the client has already sent are still served. */
  close(): void;
  /** Stops accepting requests, and closes the connection once the open ones complete. */
  dismiss(): void;
}

/**
 * Limits a connection's time, memory and CPU until it authenticates. Listening for `readable` pauses the socket, so the
 * HTTP server receives only the data that this class reads.
 *
 * Age is not limited, because legitimate clients keep unused connections. A busy connection is deprioritized first,
 * since closing it would only add the cost of another handshake.
 */
export class UnauthenticatedConnection implements TrackedConnection {
  readonly address: string;
  readonly sinceMs = performance.now();
  readonly #all: UnauthenticatedConnections;
  readonly #socket: Socket;
  readonly #protocol: ProtocolSocket;
  readonly #calls: { readonly abandonedCalls: number };
  #callBytes: number = limits.grpcCallBytes;
  #work = 0;
  /** Bytes read since the connection was last idle. */
  #inputBytes = 0;
  #discardedBytes = 0;
  #pendingLogins = 0;
  #failedLogins = 0;
  #hasRejectedCall = false;
  #deadlineMs = this.sinceMs + limits.deadlineMs;
  #isClosing = false;
  #isReadScheduled = false;
  #isTracked = true;

  constructor(
    all: UnauthenticatedConnections,
    socket: Socket,
    protocol: ProtocolSocket,
    calls: { readonly abandonedCalls: number },
  ) {
    this.address = socket.remoteAddress ?? '';
    this.#all = all;
    this.#socket = socket;
    this.#protocol = protocol;
    this.#calls = calls;
    socket.on('readable', this.#scheduleRead).on('close', this.#untrack);
    // Make destroySoon, which the HTTP/1.1 server calls, only half-close the socket. Destroying it while the client is
    // still sending would reset the connection before the client could read its response.
    socket.destroySoon = socket.end;
  }

  get busyBytes(): number {
    const calls = this.#protocol.openRequests + this.#calls.abandonedCalls;
    const inputBytesMax = this.#protocol.isIdle ? 0 : (calls + 1) * limits.inputBytesPerCall;
    const { readableLength, writableLength } = this.#socket;
    const bufferedBytes = Math.min(this.#inputBytes, inputBytesMax) + readableLength;
    return calls * this.#callBytes + bufferedBytes + writableLength;
  }

  /** Counts a request that has no valid token. */
  countCall(protocol: 'gRPC' | 'HTTP'): void {
    if (protocol === 'HTTP') this.#callBytes = limits.httpCallBytes;
    this.#addWork(limits.callWork);
  }

  /**
   * Starts the authentication deadline. Rejected calls are not capped, because a client may send many before it logs
   * in.
   */
  noteRejectedCall(): void {
    this.#hasRejectedCall = true;
  }

  loginStarted(): void {
    this.#pendingLogins += 1;
  }

  loginFailed(cause: 'wrong password' | 'unavailable'): void {
    this.#pendingLogins -= 1;
    this.#hasRejectedCall = true;
    if (cause === 'wrong password') this.#failedLogins += 1;
    if (this.#failedLogins >= limits.failedLoginsMax) this.#close();
  }

  /** Enforces the connection's deadline. Call a few times per second. */
  poll(nowMs: number): void {
    if (!this.#isTracked) return;
    this.#work = Math.max(this.#work - limits.workPerPoll, 0);
    const isIdle = this.#protocol.isIdle && this.#socket.writableLength === 0;
    if (isIdle) this.#inputBytes = 0;
    if (this.#isClosing) {
      this.#protocol.dismiss(); // stop accepting requests, in case the client ignores the graceful close
      if (this.#pendingLogins > 0) this.#deadlineMs = nowMs + limits.closingMs;
      else if (nowMs > this.#deadlineMs) this.#socket.destroy();
    } else if (this.#pendingLogins > 0 || (isIdle && !this.#hasRejectedCall)) {
      this.#deadlineMs = nowMs + limits.deadlineMs;
    } else if (nowMs > this.#deadlineMs) this.#close();
    if (this.#socket.readableLength > 0) this.#scheduleRead(); // resume after backpressure
    this.#updateMemory();
  }

  /** Lifts the limits, because the connection has authenticated. */
  release(): void {
    this.#untrack();
    this.#socket.off('readable', this.#scheduleRead).off('close', this.#untrack);
    this.#socket.destroySoon = Socket.prototype.destroySoon;
  }

  evict(): void {
    this.#untrack();
    this.#all.countClosing(this.#socket);
    // The GOAWAY is written first, so that the client knows which calls it can retry.
    this.#protocol.dismiss();
    setImmediate(() => this.#socket.destroy());
  }

  #close(): void {
    if (this.#isClosing || !this.#isTracked) return;
    this.#isClosing = true;
    this.#deadlineMs = performance.now() + limits.closingMs;
    this.#protocol.close();
  }

  readonly #untrack = (): void => {
    this.#isTracked = false;
    this.#all.remove(this);
  };

  readonly #scheduleRead = (): void => {
    if (!this.#isReadScheduled)
      this.#all.scheduleRead(this.#read, this.#work > limits.throttledWork);
    this.#isReadScheduled = true;
    this.#updateMemory();
  };

  readonly #read = (): void => {
    const socket = this.#socket;
    this.#isReadScheduled = false;
    if (!this.#isTracked || socket.destroyed) return;
    if (socket.writableEnded) {
      socket.removeAllListeners('data');
      this.#close();
      this.#discardedBytes += socket.read()?.length ?? 0;
    } else if (this.#isBackedUp) return;
    else {
      const isPart = socket.readableLength > limits.stepBytes;
      const bytes: number = socket.read(isPart ? limits.stepBytes : undefined)?.length ?? 0;
      this.#inputBytes += bytes;
      this.#addWork(bytes);
    }
    if (!this.#isTracked) return;
    if (this.#discardedBytes > limits.discardedBytesMax) socket.destroy();
    else if (socket.readableLength > 0) this.#scheduleRead();
  };

  /** Checks backpressure explicitly, because the HTTP servers' socket.pause() does not affect manual reads. */
  get #isBackedUp(): boolean {
    const { unreadBytes = 0 } = this.#protocol;
    const { requestBytesMax, unsentBytesMax } = limits;
    return unreadBytes > requestBytesMax || this.#socket.writableLength > unsentBytesMax;
  }

  #addWork(work: number): void {
    this.#work += work;
    if (this.#work > limits.workMax) this.#close();
    this.#updateMemory();
  }

  #updateMemory(): void {
    if (this.#isTracked) this.#all.updateMemory(this);
  }
}
