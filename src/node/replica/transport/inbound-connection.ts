import type { Duplex } from 'node:stream';
import { finished } from 'node:stream/promises';
import { MokvError } from '../../../shared/errors.ts';
import { InvariantViolation, invariant } from '../../../shared/invariant.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { SnapshotMeta } from '../../raft/entry.ts';
import type { ServerId } from '../../raft/membership/configuration.ts';
import type { InstallSnapshot, RaftRequest, RaftResponse } from '../../raft/messages.ts';
import { type DecodedRequest, decodeRequest, type Receiver } from './request-codec.ts';
import { encodeFailedInstall, encodeResponse } from './response-codec.ts';
import { RequestParser } from './rpc-parser.ts';
import { SnapshotBody } from './snapshot-stream.ts';

export const limits = {
  /** Maximum requests awaiting a response per connection. Reading pauses at this limit. */
  pendingMax: 128,
  /** A request must be complete within this time after its first byte. */
  requestMs: 30_000,
  /** Sets the minimum transfer rate for an incoming snapshot: this many bytes per `requestMs`. */
  bodyPortionBytes: 256 * 1024,
  /**
   * How often to check for stuck requests. The connection is closed if the same request is awaiting a response at two
   * consecutive checks. The interval is long because the response to a snapshot waits for the restore.
   */
  responseTimeoutMs: 300_000,
} as const;

export interface InboundOptions {
  /** The node ID in the peer's certificate, if any. The peer may send requests only as that node. */
  readonly peerId: ServerId | undefined;
  /** Returns a process-unique request ID, along with this node's ID and address. */
  nextReceiver(): Receiver;
  onRequest(request: RaftRequest, connection: InboundConnection): void;
  /** Called when part of a request or snapshot arrives. */
  onPart(): void;
  /** Whether the Raft core will reject this snapshot, in which case it must not be stored. */
  willReject(request: InstallSnapshot): boolean;
  /**
   * Resolves once all `sizeBytes` are durable under the snapshot's final name. May reject before reading everything.
   * Iterating `chunks` throws if the connection breaks.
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
  readonly #responses = new ResponseQueue();
  /** The oldest pending request as of the last check. */
  #awaited: number | undefined;
  /**
   * Set while a snapshot is being received or too many requests are pending. New bytes stay in the parser until it
   * resolves.
   */
  #busy: Promise<void> | undefined;
  /** Called when bytes have arrived or the connection has ended. */
  #onBytes: (() => void) | undefined;
  #onCapacity: (() => void) | undefined;
  /** Runs while a request is partially received. */
  #requestTimer: NodeJS.Timeout | undefined;
  #sender: ServerId | undefined;
  #failure: Error | undefined;

  constructor(socket: Duplex, options: InboundOptions) {
    this.#socket = socket;
    this.#options = options;
  }

  /** IDs of the requests awaiting a response. */
  get pendingRpcIds(): readonly number[] {
    return this.#responses.rpcIds;
  }

  /** The node that sent the newest request. */
  get sender(): ServerId | undefined {
    return this.#sender;
  }

  /** Reads requests until the connection ends. Rejects if it ends because of an error. */
  async serve(): Promise<void> {
    const responseTimer = setInterval(
      () => this.#checkResponseTimeout(),
      limits.responseTimeoutMs,
    ).unref();
    try {
      const ended = finished(this.#socket, { writable: false });
      this.#socket.on('data', (chunk: Buffer) => this.#onData(chunk));
      await ended;
    } finally {
      clearInterval(responseTimer);
      clearTimeout(this.#requestTimer);
      this.#socket.destroy();
      this.#onBytes?.();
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

  #onData(chunk: Buffer): void {
    this.#parser.push(chunk);
    if (this.#busy === undefined) this.#handleRequests();
    else {
      this.#socket.pause();
      this.#onBytes?.();
    }
  }

  /** Handles complete requests synchronously, stopping at the first one that has to wait. */
  #handleRequests(): void {
    let hasHandledAny = false;
    try {
      while (!this.#socket.destroyed) {
        const frame = this.#parser.next();
        if (frame === undefined) break;
        hasHandledAny = true;
        const receiver = this.#options.nextReceiver();
        const work = this.#handle(receiver.rpcId, decodeRequest(frame, receiver));
        const wait = work ?? this.#waitIfFull();
        if (wait !== undefined) {
          this.#suspendUntil(wait);
          break;
        }
      }
      this.#timeRequest(hasHandledAny);
    } catch (error) {
      this.#fail(error);
    }
  }

  #suspendUntil(wait: Promise<void>): void {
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
    this.#failure ??= Error.isError(error) ? error : new Error(String(error));
    this.#socket.destroy(this.#failure);
  }

  /** Starts or stops the timer for the partially received request. Snapshots use separate timers. */
  #timeRequest(isOneDone: boolean): void {
    const isInside = this.#busy === undefined && this.#parser.isInsideRequest;
    if (this.#requestTimer !== undefined && (isOneDone || !isInside)) {
      clearTimeout(this.#requestTimer);
      this.#requestTimer = undefined;
    }
    if (!isInside) return;
    this.#options.onPart();
    this.#requestTimer ??= setTimeout(() => this.destroy(stalledMessage), limits.requestMs);
  }

  /** Returns a promise if the request cannot be handled synchronously. */
  #handle(rpcId: number, decoded: DecodedRequest): Promise<void> | undefined {
    this.#responses.open(rpcId);
    if (decoded.type === 'refused') return this.#reject(rpcId, decoded);
    const { message, bodyBytes } = decoded;
    this.#checkSender(message);
    this.#sender = message.from;
    if (message.type === 'installSnapshot') return this.#receiveSnapshot(message, bodyBytes);
    this.#options.onRequest(message, this);
    return undefined;
  }

  async #reject(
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
      `request from ${quoted(from)} was sent with the certificate of ${quoted(peerId)}`,
    );
  }

  async #receiveSnapshot(request: InstallSnapshot, sizeBytes: number): Promise<void> {
    const body = this.#bodyOf(sizeBytes);
    try {
      if (!this.#options.willReject(request)) {
        await this.#options.receiveSnapshot(request.snapshot, sizeBytes, body);
      }
    } catch (error) {
      if (error instanceof InvariantViolation) throw error;
      await body.drain();
      // Send only MokvError messages to the peer. Other errors may reveal local file names.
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
    const timer = setTimeout(() => this.destroy(stalledMessage), Math.max(0, waitMs));
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#onBytes = resolve;
    this.#socket.resume();
    await promise;
    this.#onBytes = undefined;
    clearTimeout(timer);
  }

  #settle(rpcId: number, answer: Buffer): void {
    for (const bytes of this.#responses.settle(rpcId, answer)) this.#socket.write(bytes);
    if (this.#responses.length < limits.pendingMax) this.#onCapacity?.();
  }

  /**
   * Applies backpressure: returns a promise if too many requests are pending or the peer is not reading its responses.
   */
  #waitIfFull(): Promise<void> | undefined {
    if (this.#responses.length < limits.pendingMax && !this.#socket.writableNeedDrain) {
      return undefined;
    }
    return this.#waitForCapacity();
  }

  async #waitForCapacity(): Promise<void> {
    this.#socket.pause();
    if (this.#responses.length >= limits.pendingMax) {
      await this.#untilClosedOr((resume) => {
        this.#onCapacity = resume;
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

  #checkResponseTimeout(): void {
    const [next] = this.#responses.rpcIds;
    if (next !== undefined && next === this.#awaited) {
      this.destroy('timed out responding to requests');
    }
    this.#awaited = next;
  }
}

const stalledMessage = 'the peer stalled in the middle of a request';

interface Slot {
  readonly rpcId: number;
  answer: Buffer | undefined;
}

/** Queues a connection's responses so that they are sent in request order (raft-wire §1). */
export class ResponseQueue {
  readonly #slots: Slot[] = [];

  /** The number of requests whose responses have not been sent. */
  get length(): number {
    return this.#slots.length;
  }

  /** The IDs of the requests whose responses have not been sent. */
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
