import { clusterHeader } from '../../../api/cluster-header.ts';
import { type CallStatus, toCallStatus } from '../../../api/error-status.ts';
import { statusCodes } from '../../../api/status.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { AuthContext } from '../access/authentication.ts';
import type { ClientConnection } from '../activity/origin.ts';
import type { RequestFields } from '../http2/request-fields.ts';
import { type ConnectionMemory, sizes } from '../memory/call-memory.ts';
import type { LongLivedKind } from '../memory/client-memory.ts';
import type { Transfer } from '../memory/stall-detector.ts';
import { type CallStream, GrpcStream } from './call-stream.ts';
import type { LongLivedCalls } from './long-lived-calls.ts';
import {
  checkResponseSize,
  framedParts,
  limits as frameLimits,
  type MessageParts,
  sizeOfParts,
} from './message-frames.ts';
import { RequestReader } from './request-reader.ts';
import {
  type UnauthenticatedConnection,
  unauthenticatedLimits,
} from './unauthenticated-connection.ts';

/** Credential checks for a TLS connection, implemented in connection-access.ts. */
export interface AccessChecks {
  /** Authenticates a call by its token header. A valid token also marks the connection as authenticated. */
  authenticate(token: string | undefined): AuthContext;
  /**
   * Tracks a password login. Success (a token) authenticates the connection; failure counts toward its limit on failed
   * logins.
   */
  trackLogin(login: Promise<string | undefined>): void;
  /** Checks for expired or revoked credentials and enforces the authentication deadline. */
  poll(nowMs: number): void;
}

/** Connection state shared by all of its calls. */
export interface Connection {
  readonly peer: string;
  readonly client: ClientConnection;
  /**
   * Memory accounting for this connection. Without a client certificate, usage is charged to a budget shared by
   * unauthenticated clients until a valid token arrives, and then to that token's user.
   */
  memory: ConnectionMemory;
  /** The credentials from the TLS handshake. */
  readonly auth: AuthContext;
  /** The connection's credential checks. Undefined on a node without TLS. */
  access: AccessChecks | undefined;
  /** Set while the connection has no valid credential. */
  unauthenticated: UnauthenticatedConnection | undefined;
  /** Open calls that presented a token. Allocated on first use. */
  tokenCalls: Set<TransportCall> | undefined;
  /** Tracks the connection's long-lived streams. Undefined for HTTP/1.1, which has one call at a time. */
  longLivedCalls: LongLivedCalls | undefined;
  /** Number of short requests whose handlers are still running after cancellation or timeout. */
  abandonedCalls: number;
  /** Maps each open-ended call to a function that terminates it. */
  readonly endless: Map<TransportCall, (reason: string) => void>;
}

/** Response limits and error mapping for a compatibility API such as etcd's. */
export interface Dialect {
  readonly responseBytesMax: number;
  translate(failure: CallStatus): CallStatus;
}

/** Node's maximum timer delay. Longer timers fire immediately. */
const timerMsMax = 2 ** 31 - 1;

/**
 * The transport side of one call: headers, requests and responses. Sending is a no-op after the call has ended or the
 * client has disconnected.
 */
export class TransportCall implements Transfer {
  /** The cluster ID that the client sent in `clusterHeader`. */
  readonly clusterId: string | undefined;
  /** Whether a mokv client, which normally routes to the leader itself, requested forwarding. */
  readonly asksToForward: boolean;
  /** Whether the client wants the call to fail if this node has no leader. */
  readonly requiresLeader: boolean;
  readonly isMonitoring: boolean;
  dialect: Dialect | undefined;
  /** The size of the responses passed to the transport so far. */
  responseBytes = 0;
  readonly memory: ConnectionMemory;
  readonly #auth: AuthContext;
  readonly #stream: CallStream;
  readonly #connection: Connection;
  readonly #request: RequestReader;
  #deadlineMs = Number.POSITIVE_INFINITY;
  #deadline: NodeJS.Timeout | undefined;
  #isCancelled = false;
  #isLongLived = false;
  #hasResponded = false;
  /** Per-call overhead charged to the connection, in bytes. 0 unless the call is counted as a short request. */
  #shortCallBytes = 0;
  #cancelled: (() => void) | undefined;
  #served: Promise<void> | undefined;

  constructor(
    stream: CallStream,
    {
      encoding,
      clusterId,
      asksToForward,
      requiresLeader,
      isMonitoring,
    }: Pick<
      RequestFields,
      'encoding' | 'clusterId' | 'asksToForward' | 'requiresLeader' | 'isMonitoring'
    >,
    connection: Connection,
    auth: AuthContext,
  ) {
    this.#auth = auth;
    this.memory = connection.memory;
    this.clusterId = clusterId;
    this.asksToForward = asksToForward;
    this.requiresLeader = requiresLeader;
    this.isMonitoring = isMonitoring;
    this.#stream = stream;
    this.#connection = connection;
    const bytesMax =
      auth.isUnauthenticated || connection.unauthenticated
        ? unauthenticatedLimits.requestBytesMax
        : frameLimits.messageBytesMax;
    this.#request = new RequestReader(stream, { encoding, bytesMax }, connection.memory, () =>
      this.#cancel(),
    );
    stream.setReader(this.#request);
  }

  /** Whether the caller has disconnected or its deadline has passed. */
  get cancelled(): boolean {
    return this.#isCancelled;
  }

  /** The deadline as a `performance.now()` time; Infinity if there is none. */
  getDeadline(): number {
    return this.#deadlineMs;
  }

  get movedBytes(): number {
    return this.#stream.sentBytes;
  }

  /** Memory used by an unread response, as a multiple of its encoded size. */
  get responseCopies(): number {
    return this.#stream.responseCopies ?? 1;
  }

  get client(): ClientConnection {
    return this.#connection.client;
  }

  getPeer(): string {
    return this.#connection.peer;
  }

  getAuthContext(): AuthContext {
    return this.#auth;
  }

  /** Adds the cluster ID to the response headers. Must be called before anything is sent. */
  sendClusterId(id: string): void {
    this.#stream.addHeader?.(clusterHeader.name, id);
  }

  /** Sets the call's deadline to `timeoutMs` from now. Must be called at most once. */
  expireIn(timeoutMs: number): void {
    this.#deadlineMs = performance.now() + timeoutMs;
    if (timeoutMs > timerMsMax) return;
    this.#deadline = setTimeout(() => this.#expire(), timeoutMs);
  }

  /** Registers the handler's promise. The handler may keep running after the client has disconnected. */
  trackHandler(served: Promise<void>): void {
    this.#served = served;
    if (this.#request.mayHoldMemory) void served.then(() => this.releaseRequest());
  }

  /** Holds the current request's memory until the result is disposed, instead of releasing it on the next read. */
  keepRequest(): Disposable | undefined {
    return this.#request.takeReservation();
  }

  /** Releases the request's memory early, so that a long-lived call does not block others waiting for it. */
  releaseRequest(): void {
    this.keepRequest()?.[Symbol.dispose]();
  }

  /**
   * Charges `bytes` of per-call overhead to the connection until the stream has closed and the handler has returned.
   * @throws RESOURCE_EXHAUSTED
   */
  count(bytes: number): void {
    const connection = this.#connection;
    const isCounted = connection.longLivedCalls !== undefined;
    if (isCounted) {
      this.memory.addCall(bytes);
      this.#shortCallBytes = bytes;
    }
    if (this.#auth.token !== undefined) {
      connection.tokenCalls = (connection.tokenCalls ?? new Set()).add(this);
    } else if (!isCounted) return;
    this.#stream.onClosed(() => {
      connection.tokenCalls?.delete(this);
      if (this.#hasResponded) this.#releaseCallBytes();
      else void Promise.resolve(this.#served).then(() => this.#releaseCallBytes());
    });
  }

  /** See AccessChecks.trackLogin. */
  trackLogin(login: Promise<string | undefined>): void {
    this.#connection.access?.trackLogin(login);
  }

  /**
   * Counts the call as a long-lived stream instead of a short request, and releases its request memory.
   * @throws RESOURCE_EXHAUSTED
   */
  markLongLived(kind: LongLivedKind): void {
    this.releaseRequest();
    if (this.#shortCallBytes === 0) return;
    this.#connection.longLivedCalls?.add(kind);
    this.#releaseCallBytes();
    this.#isLongLived = true;
  }

  /** Sets the listener to call on cancellation. Only one listener is supported. */
  onCancelled(listener: () => void): void {
    this.#cancelled = listener;
  }

  /**
   * Reads the next message, with backpressure. Resolves with an error if it cannot be read, or with undefined once the
   * request stream or the call has ended.
   */
  nextMessage(): Promise<Buffer | MokvError | undefined> {
    const message = this.#request.nextMessage();
    if (this.#isLongLived) void message.then(() => this.releaseRequest());
    return message;
  }

  /** Calls `done` with the single request message, or with the error that should fail the call. */
  onlyMessage(done: (message: Buffer | MokvError) => void): void {
    this.#request.onlyMessage(done);
  }

  /** Sends the response headers early, because some clients wait for them. */
  sendHead(): void {
    this.#stream.sendHead?.();
  }

  /** @param sent called once the frames are written to the socket or discarded; more can then be sent */
  sendFrames(frames: Buffer, sent: () => void): void {
    this.responseBytes += frames.length;
    this.#stream.sendFrames(frames, sent);
  }

  /** Sends a unary response and completes the call. @throws RESOURCE_EXHAUSTED if the response is too large */
  sendOnly(parts: MessageParts): void {
    const bytes = sizeOfParts(parts);
    this.responseBytes = bytes;
    checkResponseSize(bytes, this.dialect?.responseBytesMax);
    if (this.#stream.isOver) return;
    const release = bytes > sizes.freeBytes ? this.#holdResponse(bytes) : undefined;
    const pieces = framedParts(parts);
    let left = pieces.length;
    for (const piece of pieces) {
      left -= 1;
      this.#stream.sendFrames(piece, left === 0 ? release : undefined);
    }
    this.sendStatus(undefined);
  }

  /** Charges a response's memory to the connection, and returns a function that releases it. */
  #holdResponse(bytes: number): () => void {
    const reservation = this.memory
      .forResponse(bytes)
      .take(bytes * this.responseCopies)
      .dependOn(this);
    return () => reservation[Symbol.dispose]();
  }

  /** Stops reading requests, as if the client had half-closed the stream. */
  endRequests(): void {
    this.#request.stop();
  }

  /** Terminates the call with UNAVAILABLE, so that the client can resume on a new one. */
  terminate(reason: string): void {
    this.cutOff(toCallStatus(new MokvError('UNAVAILABLE', reason)));
  }

  /**
   * Aborts the call as if the connection had been lost. Unlike a regular mokv error, this signals to the client that a
   * write's outcome is unknown.
   */
  abort(reason: string): void {
    const stream = this.#stream;
    if (stream.isOver || !(stream instanceof GrpcStream)) stream.giveUp();
    else this.cutOff({ code: statusCodes.UNAVAILABLE, details: reason });
  }

  /** Drops unread responses, even if the call has already ended. */
  giveUp(): void {
    this.#stream.giveUp();
  }

  /** Ends the call with this status, or with OK if undefined. Only the first status is sent. */
  sendStatus(status: CallStatus | undefined): void {
    if (this.#stream.isOver) return;
    clearTimeout(this.#deadline);
    this.#hasResponded = !this.#isCancelled;
    this.#stream.sendEnd(status && (this.dialect?.translate(status) ?? status));
    this.#request.stop();
  }

  /** Ends the call with an error. The handler sees it as canceled by the client. */
  cutOff(reason: CallStatus): void {
    if (this.#stream.isOver) return;
    this.#isCancelled = true;
    this.sendStatus(reason);
    this.#abandon();
  }

  #releaseCallBytes(): void {
    this.memory.removeCall(this.#shortCallBytes);
    this.#shortCallBytes = 0;
    if (this.#isLongLived) this.#connection.longLivedCalls?.remove();
  }

  #expire(): void {
    this.cutOff({ code: statusCodes.DEADLINE_EXCEEDED, details: 'Deadline exceeded' });
  }

  #cancel(): void {
    clearTimeout(this.#deadline);
    this.#isCancelled = true;
    this.#abandon();
  }

  #abandon(): void {
    const connection = this.#connection;
    if (this.#served !== undefined && !this.#isLongLived) {
      connection.abandonedCalls += 1;
      void this.#served.then(() => {
        connection.abandonedCalls -= 1;
      });
    }
    this.#cancelled?.();
  }
}
