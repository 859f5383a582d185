import { type ClientHttp2Stream, constants, type IncomingHttpHeaders } from 'node:http2';
import { frameOf, MessageSplitter } from '../../api/message-frame.ts';
import type { Method } from '../../api/services.ts';
import { messageOf } from '../../shared/errors.ts';
import { type AttemptControl, type CallLimits, timerMsMax } from './call-limits.ts';
import {
  cancelledCall,
  FailedCall,
  foreignAnswer,
  lateCall,
  lostCall,
  malformedAnswer,
  refusedCall,
  silentCall,
  statusOfHeaders,
} from './call-status.ts';

const limits = {
  /**
   * Messages that wait for their reader, beside the rest of the piece that brought them; then the server has to wait.
   */
  unreadMax: 16,
} as const;

/** Receives the answer of a call. */
export interface CallListener<Response> {
  message(response: Response): void;
  /** Called once, after the last message. `failure` is undefined when the status is OK. */
  ended(failure: FailedCall | undefined): void;
}

/** The parts of a method whose responses are of this type. */
type MethodOf<RequestShape, Response> = Pick<
  Method<RequestShape, unknown, never, Response>,
  'requestSerialize' | 'responseDeserialize'
>;

/**
 * One gRPC call on its HTTP/2 stream. It ends with its status, its deadline, the patience of its caller, its signal or
 * the connection, whichever comes first.
 */
export class OpenCall<RequestShape, Response> {
  readonly #stream: ClientHttp2Stream;
  readonly #method: MethodOf<RequestShape, Response>;
  readonly #listener: CallListener<Response>;
  readonly #splitter: MessageSplitter;
  readonly #signal: AbortSignal | undefined;
  readonly #control: AttemptControl | undefined;
  readonly #deadlineTimer: NodeJS.Timeout | undefined;
  readonly #progressTimer: ProgressTimer | undefined;
  #status: 'OK' | FailedCall | undefined;
  #isOver = false;
  #onRoom: (() => void) | undefined;

  constructor(
    stream: ClientHttp2Stream,
    method: MethodOf<RequestShape, Response>,
    { deadline, patienceMs, signal, control }: CallLimits,
    listener: CallListener<Response>,
  ) {
    this.#stream = stream;
    this.#method = method;
    this.#listener = listener;
    this.#splitter = new MessageSplitter((bytes) => this.#take(bytes));
    this.#signal = signal;
    this.#control = control;
    if (control !== undefined) control.abandon = (reason) => this.lose(reason);
    signal?.addEventListener('abort', this.#onAbort, { once: true });
    const ms = deadline - Date.now();
    if (ms <= timerMsMax) {
      this.#deadlineTimer = setTimeout(() => this.#end(lateCall()), Math.max(ms, 0));
    }
    if (patienceMs !== undefined) {
      this.#progressTimer = new ProgressTimer(patienceMs, () => this.#end(silentCall(patienceMs)));
    }
    stream.on('response', (headers) => {
      const foreign = foreignAnswer(headers);
      if (foreign !== undefined) this.#end(foreign);
      this.#status = statusOfHeaders(headers);
    });
    // The trailers overtake the messages of a paused stream.
    stream.on('trailers', (headers: IncomingHttpHeaders) => {
      this.#status ??= statusOfHeaders(headers);
    });
    stream.on('data', (piece: Buffer) => this.#receive(piece));
    stream.on('end', () => {
      if (this.#status !== undefined) this.#end(this.#outcome(this.#status));
    });
    stream.on('drain', () => {
      this.#progressTimer?.stop();
      this.#onRoom?.();
    });
    // An error is always followed by 'close', which ends the call.
    stream.on('error', (error) => {
      if (error instanceof FailedCall) this.#status ??= error;
    });
    stream.on('close', () => {
      if (stream.rstCode === constants.NGHTTP2_REFUSED_STREAM) this.#status ??= refusedCall();
      // A reset or a closed connection destroys a paused stream, but the data that it has buffered is still valid.
      for (let piece = stream.read(); piece !== null; piece = stream.read()) this.#receive(piece);
      this.#end(this.#outcome(this.#status ?? lostCall()));
    });
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** @returns whether more may follow at once; if not, await `room` first. */
  send(request: RequestShape): boolean {
    if (this.#isOver) return true;
    const hasRoom = this.#stream.write(this.#frameOf(request));
    if (hasRoom) this.#progressTimer?.stop();
    else this.#progressTimer?.restart();
    return hasRoom;
  }

  /** Sends the only request of a call. */
  sendOnly(request: RequestShape): void {
    this.#stream.end(this.#frameOf(request));
    this.#progressTimer?.restart();
  }

  /** Resolves when the server has taken enough of what was sent, or the call is over. */
  room(): Promise<void> {
    return new Promise((resolve) => {
      this.#onRoom = resolve;
      if (this.#isOver || !this.#stream.writableNeedDrain) resolve();
    });
  }

  endSending(): void {
    this.#stream.end();
    this.#progressTimer?.restart();
  }

  /** Takes no more messages from the connection until `resume`, so that the server has to wait. */
  pause(): void {
    this.#stream.pause();
    this.#progressTimer?.stop();
  }

  resume(): void {
    this.#stream.resume();
    this.#progressTimer?.restart();
  }

  /** Ends it with CANCELLED, unless it has ended. */
  cancel(): void {
    this.#end(cancelledCall());
  }

  /** Ends it as if the connection had broken: its answer must not count, and the call may have had an effect. */
  lose(reason?: string): void {
    this.#end(lostCall(reason));
  }

  readonly #onAbort = (): void => this.cancel();

  #frameOf(request: RequestShape): Buffer {
    const frame = frameOf(this.#method.requestSerialize(request));
    if (this.#control !== undefined) this.#control.sentBytes += frame.length;
    return frame;
  }

  #receive(piece: Buffer): void {
    if (this.#isOver) return;
    if (this.#control !== undefined) {
      this.#control.idleMs = 0;
      this.#control.sentBytes = 0;
    }
    this.#progressTimer?.restart();
    try {
      this.#splitter.push(piece);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.#end(malformedAnswer(messageOf(error)));
    }
  }

  #take(bytes: Buffer): void {
    if (this.#isOver) return;
    let response: Response;
    try {
      response = this.#method.responseDeserialize(bytes);
    } catch (error) {
      this.#end(malformedAnswer(messageOf(error)));
      return;
    }
    this.#listener.message(response);
  }

  #outcome(status: 'OK' | FailedCall): FailedCall | undefined {
    if (status !== 'OK') return status;
    return this.#splitter.isBetweenMessages
      ? undefined
      : malformedAnswer('it ends within a message');
  }

  #end(failure: FailedCall | undefined): void {
    if (this.#isOver) return;
    this.#isOver = true;
    clearTimeout(this.#deadlineTimer);
    this.#progressTimer?.stop();
    this.#signal?.removeEventListener('abort', this.#onAbort);
    // A complete answer ends the call, even when this side has more to send.
    if (!this.#stream.closed) this.#stream.close(constants.NGHTTP2_CANCEL);
    // Node keeps a stream that the server has ended until all of it is read.
    this.#stream.resume();
    this.#onRoom?.();
    this.#listener.ended(failure);
  }
}

/** Ends a call whose server makes no progress for some time. It is stopped while the server waits for the caller. */
class ProgressTimer {
  readonly #ms: number;
  readonly #onOver: () => void;
  #timer: NodeJS.Timeout | undefined;

  constructor(ms: number, onOver: () => void) {
    this.#ms = ms;
    this.#onOver = onOver;
  }

  restart(): void {
    if (this.#timer === undefined) this.#timer = setTimeout(this.#onOver, this.#ms);
    else this.#timer.refresh();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}

/** Keeps the messages of a call for a reader that may be slower than the server. */
export class UnreadMessages<Response> implements CallListener<Response> {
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

  /** Throws the FailedCall that the call ended with. */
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
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      }
    }
    if (this.#end?.failure !== undefined) throw this.#end.failure;
  }
}
