import { type ClientHttp2Stream, constants, type IncomingHttpHeaders } from 'node:http2';
import { encodeMessageFrame, MessageSplitter } from '../../api/message-frame.ts';
import type { Method } from '../../api/services.ts';
import { onAbort } from '../../shared/async/abort.ts';
import { messageOf } from '../../shared/errors.ts';
import { type AttemptControl, type CallLimits, remainingMs, timerMsMax } from './call-limits.ts';
import {
  cancelledError,
  connectionLostError,
  deadlineError,
  FailedCall,
  malformedResponse,
  nonGrpcError,
  parseStatusHeaders,
  refusedStreamError,
  stalledError,
} from './call-status.ts';

const limits = {
  /**
   * Number of unread messages at which the stream is paused. A soft limit: the remaining messages in the current chunk
   * are still buffered.
   */
  unreadMax: 16,
} as const;

/** Receives a call's response messages and final status. */
export interface CallListener<Response> {
  message(response: Response): void;
  /** Called once, after the last message. `failure` is undefined when the status is OK. */
  ended(failure: FailedCall | undefined): void;
}

/** The serialization functions that a client needs from a method definition. */
type ClientCodec<RequestShape, Response> = Pick<
  Method<RequestShape, unknown, never, Response>,
  'requestSerialize' | 'responseDeserialize'
>;

/**
 * A gRPC call on an HTTP/2 stream. It finishes when the status arrives, the deadline or idle timeout expires, the
 * signal aborts or the connection is lost.
 */
export class OpenCall<RequestShape, Response> {
  readonly #stream: ClientHttp2Stream;
  readonly #method: ClientCodec<RequestShape, Response>;
  readonly #listener: CallListener<Response>;
  readonly #splitter: MessageSplitter;
  readonly #interruption: Disposable;
  readonly #control: AttemptControl | undefined;
  readonly #deadlineTimer: NodeJS.Timeout | undefined;
  readonly #progressTimer: ProgressTimer | undefined;
  #status: 'OK' | FailedCall | undefined;
  #isFinished = false;
  #waitMs: number;
  /** Whether the reader of a response stream is still handling earlier messages, which suspends the idle timeout. */
  #isReaderBusy = false;
  #onDrain: (() => void) | undefined;

  constructor(
    stream: ClientHttp2Stream,
    method: ClientCodec<RequestShape, Response>,
    { perfDeadline, patienceMs, waitMs = Number.POSITIVE_INFINITY, signal, control }: CallLimits,
    listener: CallListener<Response>,
  ) {
    this.#stream = stream;
    this.#method = method;
    this.#listener = listener;
    this.#splitter = new MessageSplitter((bytes) => this.#deliver(bytes));
    this.#control = control;
    this.#waitMs = waitMs;
    if (control !== undefined) control.abandon = (reason) => this.abandon(reason);
    this.#interruption = onAbort(signal, () => this.cancel());
    const ms = remainingMs(perfDeadline);
    if (ms <= timerMsMax) {
      this.#deadlineTimer = setTimeout(() => this.#end(deadlineError()), Math.max(ms, 0));
    }
    if (patienceMs !== undefined) {
      this.#progressTimer = new ProgressTimer(patienceMs, () => {
        if (!this.#isReaderBusy) this.#end(stalledError(patienceMs));
      });
    }
    stream.on('response', (headers) => {
      const foreign = nonGrpcError(headers);
      if (foreign !== undefined) this.#end(foreign);
      this.#status = parseStatusHeaders(headers);
    });
    // Save the status but don't finish the call yet, because a paused stream emits its trailers before its buffered
    // messages.
    stream.on('trailers', (headers: IncomingHttpHeaders) => {
      this.#status ??= parseStatusHeaders(headers);
    });
    stream.on('data', (chunk: Buffer) => this.#receive(chunk));
    stream.on('end', () => {
      if (this.#status !== undefined) this.#end(this.#outcome(this.#status));
    });
    stream.on('drain', () => {
      this.#progressTimer?.stop();
      this.#onDrain?.();
    });
    // An error is always followed by 'close', which ends the call.
    stream.on('error', (error) => {
      if (error instanceof FailedCall) this.#status ??= error;
    });
    stream.on('close', () => {
      if (stream.rstCode === constants.NGHTTP2_REFUSED_STREAM)
        this.#status ??= refusedStreamError();
      // Read any remaining buffered data, which is still valid even if a reset or a closed connection destroyed the
      // stream while it was paused.
      for (let chunk = stream.read(); chunk !== null; chunk = stream.read()) this.#receive(chunk);
      this.#end(this.#outcome(this.#status ?? connectionLostError()));
    });
  }

  get isFinished(): boolean {
    return this.#isFinished;
  }

  /** @returns false on backpressure, in which case the caller should await `waitForDrain` before sending more. */
  send(request: RequestShape): boolean {
    if (this.#isFinished) return true;
    const canWrite = this.#stream.write(this.#encodeFrame(request));
    if (canWrite) this.#progressTimer?.stop();
    else this.#progressTimer?.restart();
    return canWrite;
  }

  /** Sends a single request and half-closes the stream. */
  sendOnly(request: RequestShape): void {
    this.#stream.end(this.#encodeFrame(request));
    this.#progressTimer?.restart();
  }

  /** Resolves when the send buffer has drained or the call has finished. */
  waitForDrain(): Promise<void> {
    return new Promise((resolve) => {
      this.#onDrain = resolve;
      if (this.#isFinished || !this.#stream.writableNeedDrain) resolve();
    });
  }

  endSending(): void {
    this.#stream.end();
    this.#progressTimer?.restart();
  }

  /** Stops reading until `resume` is called, applying backpressure to the server. */
  pause(): void {
    this.#stream.pause();
  }

  resume(): void {
    this.#stream.resume();
  }

  /** Waits for the next message of a response stream. Only this time counts toward `waitMs` and the idle timeout. */
  async waitFor(arrival: Promise<void>): Promise<void> {
    const startedMs = performance.now();
    const timer =
      this.#waitMs <= timerMsMax
        ? setTimeout(() => this.#end(deadlineError()), Math.max(this.#waitMs, 0))
        : undefined;
    this.#isReaderBusy = false;
    this.#progressTimer?.restart();
    await arrival;
    this.#isReaderBusy = true;
    clearTimeout(timer);
    this.#waitMs -= performance.now() - startedMs;
  }

  /** Fails the call with CANCELLED, unless it has already finished. */
  cancel(): void {
    this.#end(cancelledError);
  }

  /** Fails the call as if the connection were lost. Any response is discarded, and the call may have taken effect. */
  abandon(reason?: string): void {
    this.#end(connectionLostError(reason));
  }

  #encodeFrame(request: RequestShape): Buffer {
    const frame = encodeMessageFrame(this.#method.requestSerialize(request));
    if (this.#control !== undefined) this.#control.sentBytes += frame.length;
    return frame;
  }

  #receive(chunk: Buffer): void {
    if (this.#isFinished) return;
    if (this.#control !== undefined) {
      this.#control.idleMs = 0;
      this.#control.sentBytes = 0;
    }
    this.#progressTimer?.restart();
    try {
      this.#splitter.push(chunk);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.#end(malformedResponse(messageOf(error)));
    }
  }

  #deliver(bytes: Buffer): void {
    if (this.#isFinished) return;
    let response: Response;
    try {
      response = this.#method.responseDeserialize(bytes);
    } catch (error) {
      this.#end(malformedResponse(messageOf(error)));
      return;
    }
    this.#listener.message(response);
  }

  #outcome(status: 'OK' | FailedCall): FailedCall | undefined {
    if (status !== 'OK') return status;
    return this.#splitter.isBetweenMessages
      ? undefined
      : malformedResponse('the last message is truncated');
  }

  #end(failure: FailedCall | undefined): void {
    if (this.#isFinished) return;
    this.#isFinished = true;
    clearTimeout(this.#deadlineTimer);
    this.#progressTimer?.stop();
    this.#interruption[Symbol.dispose]();
    // Cancel the stream if it is still open. A call is over once its response is complete, even if the client has more
    // to send.
    if (!this.#stream.closed) this.#stream.close(constants.NGHTTP2_CANCEL);
    // Drain the stream, because Node.js does not release it until all its data has been read.
    this.#stream.resume();
    this.#onDrain?.();
    this.#listener.ended(failure);
  }
}

/**
 * Idle timer that fails a call when the server stops making progress. Stopped while the server is waiting for the
 * caller.
 */
class ProgressTimer {
  readonly #ms: number;
  readonly #onTimeout: () => void;
  #timer: NodeJS.Timeout | undefined;

  constructor(ms: number, onTimeout: () => void) {
    this.#ms = ms;
    this.#onTimeout = onTimeout;
  }

  restart(): void {
    if (this.#timer === undefined) this.#timer = setTimeout(this.#onTimeout, this.#ms);
    else this.#timer.refresh();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}

/** Buffers a call's messages for a reader that may be slower than the server. */
export class MessageQueue<Response> implements CallListener<Response> {
  #messages: Response[] = [];
  #end: { readonly failure: FailedCall | undefined } | undefined;
  #wake: (() => void) | undefined;
  #call: OpenCall<never, Response> | undefined;

  message(response: Response): void {
    this.#messages.push(response);
    if (this.#messages.length === limits.unreadMax) this.#call?.pause();
    this.#wake?.();
  }

  ended(failure: FailedCall | undefined): void {
    this.#end = { failure };
    this.#wake?.();
  }

  /** Yields the call's messages, then throws a FailedCall if the call failed. */
  async *of(call: OpenCall<never, Response>): AsyncGenerator<Response, void, void> {
    this.#call = call;
    for (;;) {
      const messages = this.#messages;
      this.#messages = [];
      if (messages.length >= limits.unreadMax) call.resume();
      for (const message of messages) {
        if (this.#end?.failure?.source === 'caller') break;
        yield message;
      }
      if (this.#messages.length === 0) {
        if (this.#end !== undefined) break;
        const { promise, resolve } = Promise.withResolvers<void>();
        this.#wake = resolve;
        await call.waitFor(promise);
      }
    }
    if (this.#end?.failure !== undefined) throw this.#end.failure;
  }
}
