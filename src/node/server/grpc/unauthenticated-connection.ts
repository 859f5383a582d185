import { Socket } from 'node:net';
import type {
  TrackedConnection,
  UnauthenticatedConnections,
} from './unauthenticated-connections.ts';

export const unauthenticatedLimits = {
  /** A request without a valid credential on any connection, also decompressed. A login fits. */
  requestBytesMax: 8 * 1024,
  failedLoginsMax: 16,
  /** The time to authenticate after a rejected call, and to finish a request. It excludes the wait in the login queue. */
  deadlineMs: 10_000,
  /** The time to read the last responses after the node has begun to close the connection. */
  closingMs: 2000,
  /** Input is read in steps of this size. Tiny requests or chunks cost a thousand times as much as other bytes. */
  stepBytes: 1024,
  /** The work of a connection is measured in bytes of input, and each call adds this much. */
  callWork: 2048,
  /** After this much work, its input is read at a low priority. */
  throttledWork: 32 * 1024,
  /** Enough for thousands of calls with an expired token, or for 256 that fill their flow control window. */
  workMax: 32 * 1024 * 1024,
  /** Each poll subtracts this much, which is more than keep-alive pings add. */
  workPerPoll: 64,
  /** Input after the last response is discarded, because some clients read only when they have sent everything. */
  discardedBytesMax: 5 * 1024 * 1024,
  /** Nothing is read while more than this waits to be written. The responses to all streams of a connection fit. */
  unsentBytesMax: 256 * 1024,
  /** The memory of a call in flight without its input, about. */
  grpcCallBytes: 8 * 1024,
  httpCallBytes: 32 * 1024,
  /** The most that a call, or a frame or header block that is still arriving, can keep of the input. */
  inputBytesPerCall: 32 * 1024,
} as const;

const limits = unauthenticatedLimits;

/** The HTTP/1.1 or HTTP/2 server of a connection. */
export interface ProtocolSocket {
  readonly openRequests: number;
  /** Whether no request is open or has partly arrived. */
  readonly isIdle: boolean;
  /** The bytes of request bodies that wait for their reader. HTTP/2 limits those by flow control instead. */
  readonly unreadBytes?: number;
  /** Asks the client to disconnect. Requests that it has already sent are served. */
  close(): void;
  /** Accepts no further request, and closes the connection when the open ones are answered. */
  dismiss(): void;
}

/**
 * Limits the time, memory and CPU of one connection until it authenticates. While this listens for `readable`, the
 * socket gives its server only what is read here.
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
  /** Since the connection was last idle. */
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
    // HTTP/1.1 closes with this. It would reset a client that is still sending, which then loses its response.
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

  /** Starts the deadline. The client may have to log in first, so the number of such calls is not limited. */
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

  /** Enforces the deadline. To be called a few times per second. */
  poll(nowMs: number): void {
    if (!this.#isTracked) return;
    this.#work = Math.max(this.#work - limits.workPerPoll, 0);
    const isIdle = this.#protocol.isIdle && this.#socket.writableLength === 0;
    if (isIdle) this.#inputBytes = 0;
    if (this.#isClosing) {
      this.#protocol.dismiss(); // the client may ignore the request to disconnect
      if (this.#pendingLogins > 0) this.#deadlineMs = nowMs + limits.closingMs;
      else if (nowMs > this.#deadlineMs) this.#socket.destroy();
    } else if (this.#pendingLogins > 0 || (isIdle && !this.#hasRejectedCall)) {
      this.#deadlineMs = nowMs + limits.deadlineMs;
    } else if (nowMs > this.#deadlineMs) this.#close();
    if (this.#socket.readableLength > 0) this.#scheduleRead(); // it may have been backed up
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

  /** The servers pause the socket for backpressure, which has no effect on the reads here. */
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
