import { statusCodes } from '../../../api/status.ts';
import { type CallStatus, statusOf } from '../../../api/status-of-error.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { RequestFields } from '../../http2/request-fields.ts';
import type { AuthContext } from '../access/authentication.ts';
import { type ConnectionMemory, sizes } from '../memory/call-memory.ts';
import type { LastingKind } from '../memory/client-memory.ts';
import type { Transfer } from '../memory/stall-detector.ts';
import { type CallStream, GrpcStream } from './call-stream.ts';
import type { LastingCalls } from './lasting-calls.ts';
import {
  checkAnswerSize,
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

/** The credentials of a TLS connection (connection-access.ts). */
export interface AccessChecks {
  /** Who makes a call with this header. A valid token authenticates the connection. */
  authOf(token: string | undefined): AuthContext;
  /** A successful login, which resolves with a token, authenticates the connection. A failed one counts against it. */
  trackLogin(login: Promise<string | undefined>): void;
  /** Looks for credentials that have become invalid, and enforces deadlines. */
  poll(nowMs: number): void;
}

/** The properties of a connection that its calls share. */
export interface Connection {
  readonly peer: string;
  /** Without a certificate it counts for all unauthenticated clients together, and then for the user of its first token. */
  memory: ConnectionMemory;
  /** What the handshake has shown. */
  readonly auth: AuthContext;
  /** Undefined on a node without TLS. */
  access: AccessChecks | undefined;
  /** Set while it has no valid credential. */
  unauthenticated: UnauthenticatedConnection | undefined;
  /** The calls that have presented a token, until their stream is closed. Undefined before the first one. */
  tokenCalls: Set<TransportCall> | undefined;
  /** Undefined for HTTP/1.1, which has one call at a time. */
  lastingCalls: LastingCalls | undefined;
  /** Brief calls that are still served although their caller has left or their deadline has passed. */
  abandonedCalls: number;
  /** Ends each call that has no end of its own, for the given reason. */
  readonly endless: Map<TransportCall, (reason: string) => void>;
}

/** How the methods of another program's API answer, where its clients expect something else than those of mokv. */
export interface Dialect {
  readonly responseBytesMax: number;
  translate(failure: CallStatus): CallStatus;
}

/** The longest that a timer of Node waits. One that is set for longer fires at once. */
const timerMsMax = 2 ** 31 - 1;

/**
 * One call on its stream: its headers, its requests and its responses. After the call has ended or its
 * caller has disconnected, sending has no effect and is no error.
 */
export class TransportCall implements Transfer {
  /** The cluster that the caller names in `clusterHeader`. */
  readonly clusterId: string | undefined;
  /** It names its cluster, and wants the call forwarded all the same. */
  readonly asksToForward: boolean;
  /** The caller wants no answer from a node that knows no leader. */
  readonly requiresLeader: boolean;
  readonly isMonitoring: boolean;
  dialect: Dialect | undefined;
  readonly memory: ConnectionMemory;
  readonly #auth: AuthContext;
  readonly #stream: CallStream;
  readonly #connection: Connection;
  readonly #request: RequestReader;
  #deadlineMs = Number.POSITIVE_INFINITY;
  #deadline: NodeJS.Timeout | undefined;
  #isCancelled = false;
  #isLasting = false;
  #isAnswered = false;
  /** What it is counted with as a brief call; 0 if it is none. */
  #briefBytes = 0;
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
    stream.readBy(this.#request);
  }

  /** Whether the caller has disconnected or its deadline has passed. */
  get cancelled(): boolean {
    return this.#isCancelled;
  }

  /** The deadline in Unix milliseconds; Infinity if there is none. */
  getDeadline(): number {
    return this.#deadlineMs;
  }

  get movedBytes(): number {
    return this.#stream.sentBytes;
  }

  /** How many times its size a response takes until it is read. */
  get responseCopies(): number {
    return this.#stream.responseCopies ?? 1;
  }

  getPeer(): string {
    return this.#connection.peer;
  }

  getAuthContext(): AuthContext {
    return this.#auth;
  }

  /** Adds the id of the cluster to the headers of the response. It must be called before anything is sent. */
  sendClusterId(id: string): void {
    this.#stream.sendClusterId?.(id);
  }

  /** Ends the call after this time if it is still open. To be called at most once. */
  expireIn(timeoutMs: number): void {
    this.#deadlineMs = Date.now() + timeoutMs;
    if (timeoutMs > timerMsMax) return;
    this.#deadline = setTimeout(() => this.#expire(), timeoutMs);
  }

  /** Notes that the call is served until this promise resolves, even if nobody waits for it any more. */
  servedUntil(served: Promise<void>): void {
    this.#served = served;
    if (this.#request.mayHoldMemory) void served.then(() => this.releaseRequest());
  }

  /** The request that is being served counts until the result is disposed of, and not only until the next is asked for. */
  keepRequest(): Disposable | undefined {
    return this.#request.takeReservation();
  }

  /** For a call that lasts as long as its caller likes: nobody can wait for the memory of its request. */
  releaseRequest(): void {
    this.keepRequest()?.[Symbol.dispose]();
  }

  /** Counts the call until its stream is closed and its handler has ended. @throws RESOURCE_EXHAUSTED */
  count(bytes: number): void {
    const connection = this.#connection;
    const isCounted = connection.lastingCalls !== undefined;
    if (isCounted) {
      this.memory.addCall(bytes);
      this.#briefBytes = bytes;
    }
    if (this.#auth.token !== undefined) {
      connection.tokenCalls = (connection.tokenCalls ?? new Set()).add(this);
    } else if (!isCounted) return;
    this.#stream.onClosed(() => {
      connection.tokenCalls?.delete(this);
      if (this.#isAnswered) this.#uncount();
      else void Promise.resolve(this.#served).then(() => this.#uncount());
    });
  }

  /** See AccessChecks.trackLogin. */
  trackLogin(login: Promise<string | undefined>): void {
    this.#connection.access?.trackLogin(login);
  }

  /** Counts the call as a lasting one from now on. @throws RESOURCE_EXHAUSTED */
  countAsLasting(kind: LastingKind): void {
    this.releaseRequest();
    if (this.#briefBytes === 0) return;
    this.#connection.lastingCalls?.add(kind);
    this.#uncount();
    this.#isLasting = true;
  }

  /** Calls the listener when `cancelled` becomes true. There is only one listener. */
  onCancelled(listener: () => void): void {
    this.#cancelled = listener;
  }

  /**
   * The next message of the caller, which can send no faster than they are read here, or why it cannot be read.
   * Undefined after the last one, and when the caller has disconnected or the call has ended.
   */
  nextMessage(): Promise<Buffer | MokvError | undefined> {
    const message = this.#request.nextMessage();
    if (this.#isLasting) void message.then(() => this.releaseRequest());
    return message;
  }

  /** Calls `done` with the only message of the caller, or with the error that the call is to end with. */
  onlyMessage(done: (message: Buffer | MokvError) => void): void {
    this.#request.onlyMessage(done);
  }

  /** Sends the headers of the response before there is a message, because some clients wait for them. */
  sendHead(): void {
    this.#stream.sendHead?.();
  }

  /** @param sent is called when the frames were handed to the socket, or cannot be sent any more. Then more may follow. */
  sendFrames(frames: Buffer, sent: () => void): void {
    this.#stream.sendFrames(frames, sent);
  }

  /** Sends the only message of a successful call, and ends it. @throws RESOURCE_EXHAUSTED when it is too large */
  sendOnly(parts: MessageParts): void {
    const bytes = sizeOfParts(parts);
    checkAnswerSize(bytes, this.dialect?.responseBytesMax);
    if (this.#stream.isOver) return;
    const reservation =
      bytes > sizes.freeBytes
        ? this.memory
            .forResponse(bytes)
            .take(bytes * this.responseCopies)
            .dependOn(this)
        : undefined;
    const pieces = framedParts(parts);
    for (const [at, piece] of pieces.entries()) {
      const isLast = at === pieces.length - 1;
      this.#stream.sendFrames(
        piece,
        isLast && reservation ? () => reservation[Symbol.dispose]() : undefined,
      );
    }
    this.sendStatus(undefined);
  }

  /** Takes no further requests, as if the caller had sent its last one. */
  endRequests(): void {
    this.#request.stop();
  }

  /** Ends the call although there may be more to send. The caller can continue with another call. */
  breakOff(reason: string): void {
    this.cutOff(statusOf(new MokvError('UNAVAILABLE', reason)));
  }

  /** Cancels the call as a lost connection would. Unlike an error of mokv, that leaves the outcome of a write open. */
  abort(reason: string): void {
    const stream = this.#stream;
    if (stream.isOver || !(stream instanceof GrpcStream)) stream.giveUp();
    else this.cutOff({ code: statusCodes.UNAVAILABLE, details: reason });
  }

  /** Drops the responses that the caller has not read, also after the call has ended. */
  giveUp(): void {
    this.#stream.giveUp();
  }

  /** Ends the call with this status; undefined stands for success. Only the first status is sent. */
  sendStatus(answer: CallStatus | undefined): void {
    if (this.#stream.isOver) return;
    clearTimeout(this.#deadline);
    this.#isAnswered = !this.#isCancelled;
    this.#stream.sendEnd(answer && (this.dialect?.translate(answer) ?? answer));
    this.#request.stop();
  }

  /** Ends the call. Its handler sees the same as when the caller disconnects. */
  cutOff(reason: CallStatus): void {
    if (this.#stream.isOver) return;
    this.#isCancelled = true;
    this.sendStatus(reason);
    this.#abandon();
  }

  #uncount(): void {
    this.memory.removeCall(this.#briefBytes);
    this.#briefBytes = 0;
    if (this.#isLasting) this.#connection.lastingCalls?.remove();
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
    if (this.#served !== undefined && !this.#isLasting) {
      connection.abandonedCalls += 1;
      void this.#served.then(() => {
        connection.abandonedCalls -= 1;
      });
    }
    this.#cancelled?.();
  }
}
