import type { Duplex } from 'node:stream';
import { finished } from 'node:stream/promises';
import { MokvError } from '../../shared/errors.ts';
import { InvariantViolation, invariant } from '../../shared/invariant.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { SnapshotMeta } from '../raft/entry.ts';
import type { ServerId } from '../raft/membership/configuration.ts';
import type { InstallSnapshot, RaftRequest, RaftResponse } from '../raft/messages.ts';
import { type DecodedRequest, decodeRequest, type Receiver } from './request-codec.ts';
import { encodeFailedInstall, encodeResponse } from './response-codec.ts';
import { RequestParser } from './rpc-parser.ts';
import { SnapshotBody } from './snapshot-stream.ts';

export const limits = {
  /** Requests of one connection that may wait for their responses. Above this, no more are read. */
  unansweredMax: 128,
  /** A request must be complete within this time after its first byte. */
  requestMs: 30_000,
  /** For a snapshot, the peer may take this time again for each portion of this size. */
  bodyPortionBytes: 256 * 1024,
  /**
   * If the core does not respond within one to two of these intervals, the connection is closed.
   * The response to a snapshot waits until that is restored.
   */
  answerMs: 300_000,
} as const;

export interface InboundOptions {
  /**
   * The node in the peer's certificate, if it names one. The peer may send requests only in the
   * name of that node.
   */
  readonly peerId: ServerId | undefined;
  /** Returns a request id that is unique in this process, and the id and address of this node. */
  nextReceiver(): Receiver;
  onRequest(request: RaftRequest, connection: InboundConnection): void;
  /** A part of a request or of a snapshot has arrived. */
  onPart(): void;
  /** Whether the core will refuse this snapshot. If so, it must not be stored. */
  willRefuse(request: InstallSnapshot): boolean;
  /**
   * Resolves when all `sizeBytes` are durable under the snapshot's name. May reject before it has
   * read everything. The chunks throw when the connection breaks.
   */
  receiveSnapshot(
    meta: SnapshotMeta,
    sizeBytes: number,
    chunks: AsyncIterable<Uint8Array>,
  ): Promise<void>;
}

/**
 * A connection on which a peer sends requests. There is no timeout between requests, because Go
 * peers keep idle connections in a pool (raft-wire §1).
 */
export class InboundConnection {
  readonly #socket: Duplex;
  readonly #options: InboundOptions;
  readonly #parser = new RequestParser();
  readonly #answers = new ResponseQueue();
  /** The first request without a response at the last check. */
  #awaited: number | undefined;
  /**
   * Set while a snapshot is received or too many requests wait. New bytes stay in the parser until
   * then.
   */
  #busy: Promise<void> | undefined;
  /** Called when bytes have arrived or the connection has ended. */
  #bytesCame: (() => void) | undefined;
  #roomMade: (() => void) | undefined;
  /** Runs while a part of a request has arrived. */
  #requestTimer: NodeJS.Timeout | undefined;
  #sender: ServerId | undefined;
  #failure: Error | undefined;

  constructor(socket: Duplex, options: InboundOptions) {
    this.#socket = socket;
    this.#options = options;
  }

  /** Ids of the requests without a response. */
  get unanswered(): readonly number[] {
    return this.#answers.rpcIds;
  }

  /** The node that sent the newest request. */
  get sender(): ServerId | undefined {
    return this.#sender;
  }

  /** Reads requests until the connection ends. Rejects if it ends because of an error. */
  async serve(): Promise<void> {
    const answerTimer = setInterval(() => this.#checkAnswers(), limits.answerMs).unref();
    try {
      const ended = finished(this.#socket, { writable: false });
      this.#socket.on('data', (chunk: Buffer) => this.#take(chunk));
      await ended;
    } finally {
      clearInterval(answerTimer);
      clearTimeout(this.#requestTimer);
      this.#socket.destroy();
      this.#bytesCame?.();
      await this.#busy;
    }
    if (this.#failure !== undefined) throw this.#failure;
  }

  answer(response: RaftResponse): void {
    this.#settle(response.rpcId, encodeResponse(response));
  }

  destroy(reason: string): void {
    this.#socket.destroy(new MokvError('UNAVAILABLE', reason));
  }

  #take(chunk: Buffer): void {
    this.#parser.push(chunk);
    if (this.#busy === undefined) this.#handleRequests();
    else {
      this.#socket.pause();
      this.#bytesCame?.();
    }
  }

  /** Handles all complete requests at once, until one of them takes longer. */
  #handleRequests(): void {
    let isAny = false;
    try {
      while (!this.#socket.destroyed) {
        const frame = this.#parser.next();
        if (frame === undefined) break;
        isAny = true;
        const receiver = this.#options.nextReceiver();
        const work = this.#handle(receiver.rpcId, decodeRequest(frame, receiver));
        const wait = work ?? this.#waitForRoom();
        if (wait !== undefined) {
          this.#beBusy(wait);
          break;
        }
      }
      this.#timeRequest(isAny);
    } catch (error) {
      this.#fail(error);
    }
  }

  #beBusy(wait: Promise<void>): void {
    this.#busy = wait.then(
      () => {
        this.#busy = undefined;
        this.#socket.resume();
        this.#handleRequests();
      },
      (error) => this.#fail(error),
    );
  }

  #fail(error: unknown): void {
    this.#failure ??= error instanceof Error ? error : new Error(String(error));
    this.#socket.destroy(this.#failure);
  }

  /**
   * Starts or stops the timer of the request that is arriving. Snapshots have timers of their own.
   */
  #timeRequest(isOneDone: boolean): void {
    const isInside = this.#busy === undefined && this.#parser.isInsideRequest;
    if (this.#requestTimer !== undefined && (isOneDone || !isInside)) {
      clearTimeout(this.#requestTimer);
      this.#requestTimer = undefined;
    }
    if (!isInside) return;
    this.#options.onPart();
    this.#requestTimer ??= setTimeout(() => this.destroy(tooSlow), limits.requestMs);
  }

  /** Returns a promise if the request takes longer. */
  #handle(rpcId: number, decoded: DecodedRequest): Promise<void> | undefined {
    this.#answers.open(rpcId);
    if (decoded.type === 'refused') return this.#refuse(rpcId, decoded);
    const { message, bodyBytes } = decoded;
    this.#checkSender(message);
    this.#sender = message.from;
    if (message.type === 'installSnapshot') return this.#receiveSnapshot(message, bodyBytes);
    this.#options.onRequest(message, this);
    return undefined;
  }

  async #refuse(
    rpcId: number,
    { answer, bodyBytes }: Extract<DecodedRequest, { readonly type: 'refused' }>,
  ): Promise<void> {
    await this.#bodyOf(bodyBytes).drain();
    this.#settle(rpcId, answer);
  }

  #checkSender({ from }: RaftRequest): void {
    const { peerId } = this.#options;
    if (peerId === undefined || from === peerId) return;
    throw new MokvError(
      'PERMISSION_DENIED',
      `a request of ${quoted(from)} with the certificate of ${quoted(peerId)}`,
    );
  }

  async #receiveSnapshot(request: InstallSnapshot, sizeBytes: number): Promise<void> {
    const body = this.#bodyOf(sizeBytes);
    try {
      if (!this.#options.willRefuse(request)) {
        await this.#options.receiveSnapshot(request.snapshot, sizeBytes, body);
      }
    } catch (error) {
      if (error instanceof InvariantViolation) throw error;
      await body.drain();
      // Other errors may contain file names, which the peer must not see.
      const reason = error instanceof MokvError ? error.message : 'the snapshot was not stored';
      this.#settle(request.rpcId, encodeFailedInstall(request.term, reason));
      return;
    }
    await body.drain();
    this.#options.onRequest(request, this);
  }

  #bodyOf(sizeBytes: number): SnapshotBody {
    const portions = Math.max(1, sizeBytes / limits.bodyPortionBytes);
    let waitMsLeft = limits.requestMs * portions;
    const read = async (count: number): Promise<Uint8Array | undefined> => {
      const start = performance.now();
      await this.#waitForBytes(Math.min(limits.requestMs, waitMsLeft));
      waitMsLeft -= performance.now() - start;
      const bytes = this.#parser.takeRaw(count);
      this.#options.onPart();
      return bytes.length > 0 ? bytes : undefined;
    };
    return new SnapshotBody(read, sizeBytes);
  }

  /** Waits until bytes are available or the peer has closed its side. */
  async #waitForBytes(waitMs: number): Promise<void> {
    if (this.#parser.isInsideRequest || this.#socket.destroyed) return;
    const timer = setTimeout(() => this.destroy(tooSlow), Math.max(0, waitMs));
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#bytesCame = resolve;
    this.#socket.resume();
    await promise;
    this.#bytesCame = undefined;
    clearTimeout(timer);
  }

  #settle(rpcId: number, answer: Buffer): void {
    for (const bytes of this.#answers.settle(rpcId, answer)) this.#socket.write(bytes);
    if (this.#answers.length < limits.unansweredMax) this.#roomMade?.();
  }

  /**
   * Returns a promise while reading must stop: too many requests wait for a response, or the peer
   * does not read its responses.
   */
  #waitForRoom(): Promise<void> | undefined {
    if (this.#answers.length < limits.unansweredMax && !this.#socket.writableNeedDrain) {
      return undefined;
    }
    return this.#untilRoom();
  }

  async #untilRoom(): Promise<void> {
    this.#socket.pause();
    if (this.#answers.length >= limits.unansweredMax) {
      await this.#untilClosedOr((resume) => {
        this.#roomMade = resume;
      });
    }
    if (this.#socket.writableNeedDrain) {
      await this.#untilClosedOr((resume) => this.#socket.once('drain', resume));
    }
  }

  async #untilClosedOr(subscribe: (resume: () => void) => void): Promise<void> {
    if (this.#socket.destroyed) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#socket.once('close', resolve);
    subscribe(resolve);
    await promise;
    this.#socket.off('close', resolve);
  }

  #checkAnswers(): void {
    const [next] = this.#answers.rpcIds;
    if (next !== undefined && next === this.#awaited) {
      this.destroy('requests stayed without an answer');
    }
    this.#awaited = next;
  }
}

const tooSlow = 'the peer stopped in the middle of a request';

interface Slot {
  readonly rpcId: number;
  answer: Buffer | undefined;
}

/** The responses of one connection. They are sent in the order of the requests (raft-wire §1). */
export class ResponseQueue {
  readonly #slots: Slot[] = [];

  /** Requests whose responses were not sent yet. */
  get length(): number {
    return this.#slots.length;
  }

  /** The ids of these requests. */
  get rpcIds(): readonly number[] {
    return this.#slots.map((slot) => slot.rpcId);
  }

  open(rpcId: number): void {
    this.#slots.push({ rpcId, answer: undefined });
  }

  /** Adds a response. Returns all responses that can be sent, in order. */
  settle(rpcId: number, answer: Buffer): readonly Buffer[] {
    const slot = this.#slots.find((candidate) => candidate.rpcId === rpcId);
    invariant(slot !== undefined && slot.answer === undefined, `no open request ${rpcId}`);
    slot.answer = answer;
    const ready: Buffer[] = [];
    for (let head = this.#slots[0]; head?.answer !== undefined; head = this.#slots[0]) {
      ready.push(head.answer);
      this.#slots.shift();
    }
    return ready;
  }
}
