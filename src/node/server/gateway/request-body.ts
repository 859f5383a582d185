import { MokvError } from '../../../shared/errors.ts';
import type { HttpExchange } from '../grpc/http-exchange.ts';
import type { StreamReader } from '../http2/server-stream.ts';
import { type ConnectionMemory, sizes, stalledRequestError } from '../memory/call-memory.ts';
import type { Reservation } from '../memory/memory-queue.ts';
import type { Transfer } from '../memory/stall-detector.ts';
import { ObjectSplitter, objectBytesMax } from './object-splitter.ts';

const limits = {
  /** Timeout for receiving a unary request's body, or each streamed request, measured from its first byte. */
  receiveTimeoutMs: 60_000,
  /** Bytes to read ahead once memory has been reserved for a request. */
  aheadBytes: 64 * 1024,
} as const;

/** Reads a request body, raw or as JSON objects, with backpressure. */
export class RequestBody implements StreamReader, Transfer {
  movedBytes = 0;
  /** Called if the client disconnects before the response is complete. */
  onDisconnect: (() => void) | undefined;
  readonly #exchange: HttpExchange;
  readonly #memory: ConnectionMemory;
  /** Buffers the body and splits it into JSON objects. Undefined after `drop`. */
  #objects: ObjectSplitter | undefined = new ObjectSplitter();
  #unreadBytes = 0;
  /** Memory reserved for the request object being received. */
  #reservation: Reservation | undefined;
  /** Tracks the memory used by body bytes that were received while `#reservation` was still pending. */
  #backlog: Reservation | undefined;
  #bytesMax: number = objectBytesMax;
  #awaitsContinue: boolean;
  #hasStalled = false;
  #hasEnded = false;
  #wake: (() => void) | undefined;

  constructor(exchange: HttpExchange, memory: ConnectionMemory) {
    this.#exchange = exchange;
    this.#memory = memory;
    this.#awaitsContinue = exchange.head.headers.expect?.toLowerCase() === '100-continue';
    exchange.setReader(this);
  }

  received(bytes: Buffer): void {
    this.movedBytes += bytes.length;
    this.#unreadBytes += bytes.length;
    if (this.#objects === undefined) this.#requestMore();
    else this.#objects.push(bytes);
    this.#wake?.();
  }

  ended(): void {
    this.#hasEnded = true;
    this.#wake?.();
  }

  aborted(): void {
    this.drop();
    this.onDisconnect?.();
  }

  giveUp(): void {
    this.#hasStalled = true;
    this.#wake?.();
  }

  limitTo(bytesMax: number): void {
    this.#bytesMax = Math.min(this.#bytesMax, bytesMax);
  }

  /** Transfers the last yielded object's memory reservation to the caller. */
  takeReservation(): Reservation | undefined {
    const reservation = this.#reservation?.dependOn(undefined);
    this.#reservation = undefined;
    this.#backlog?.resize(0);
    return reservation;
  }

  /** Discards buffered and future data, and ends any pending read. */
  drop(): void {
    this.#objects = undefined;
    this.takeReservation()?.[Symbol.dispose]();
    this.#requestMore();
    this.#wake?.();
  }

  /**
   * Yields the first object once the whole body has arrived. As in etcd, trailing data is ignored and an empty body
   * means `{}`.
   */
  async *only(): AsyncGenerator<Buffer, void, void> {
    const objects = await this.#readAll();
    if (objects === undefined) return;
    const object = objects.take();
    if (object === undefined) objects.end();
    yield object ?? Buffer.from('{}');
  }

  /** Yields the whole body unparsed. */
  async *raw(bytesMax: number): AsyncGenerator<Buffer, void, void> {
    this.limitTo(bytesMax);
    this.#checkSize(Number(this.#exchange.head.contentLength ?? 0));
    const objects = await this.#readAll();
    if (objects !== undefined) yield objects.takeRaw();
  }

  /** Yields each object as soon as it is complete. */
  async *each(): AsyncGenerator<Buffer, void, void> {
    let deadlineMs: number | undefined;
    while (this.#objects !== undefined) {
      const object = this.#objects.take();
      if (object !== undefined) {
        deadlineMs = undefined;
        yield object;
      } else if (this.#hasEnded) {
        this.#objects.end();
        this.drop();
      } else {
        if (this.#objects.bufferedBytes > 0)
          deadlineMs ??= performance.now() + limits.receiveTimeoutMs;
        await this.#waitForData(this.#objects, deadlineMs);
      }
    }
  }

  /** Waits for the whole body. Resolves with undefined if it was dropped. */
  async #readAll(): Promise<ObjectSplitter | undefined> {
    const deadlineMs = performance.now() + limits.receiveTimeoutMs;
    while (this.#objects !== undefined && !this.#hasEnded)
      await this.#waitForData(this.#objects, deadlineMs);
    const objects = this.#objects;
    this.#objects = undefined;
    this.#checkSize(objects?.bufferedBytes ?? 0);
    return objects;
  }

  #checkSize(bytes: number): void {
    if (bytes <= this.#bytesMax) return;
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      `the request body is larger than ${this.#bytesMax} bytes`,
      { metadata: { reason: 'too-large' } },
    );
  }

  async #waitForData(objects: ObjectSplitter, deadlineMs: number | undefined): Promise<void> {
    this.#checkSize(objects.bufferedBytes);
    if (this.#awaitsContinue) this.#exchange.sendContinue();
    this.#awaitsContinue = false;
    if (this.#hasStalled) throw stalledRequestError();
    if (objects.bufferedBytes <= sizes.freeBytes) this.#requestMore();
    else this.#reserveAndRead(objects.bufferedBytes);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#wake = resolve;
    if (deadlineMs === undefined) return promise;
    const leftMs = deadlineMs - performance.now();
    if (leftMs <= 0) throw receiveTimeoutError();
    const timer = setTimeout(() => reject(receiveTimeoutError()), leftMs);
    await promise;
    clearTimeout(timer);
  }

  /**
   * Reserves memory before reading more. Without a Content-Length, reserves the maximum size.
   * @throws RESOURCE_EXHAUSTED
   */
  #reserveAndRead(heldBytes: number): void {
    const bytes = Math.min(
      Number(this.#exchange.head.contentLength) || this.#bytesMax,
      this.#bytesMax,
    );
    if (this.#reservation === undefined) {
      this.#reservation = this.#memory.forRequest(bytes).reserve(bytes);
      void this.#reservation.granted?.then(() => this.#wake?.());
    }
    if (this.#reservation.granted !== undefined) {
      this.#backlog = this.#memory.addBacklog(
        heldBytes - (this.#backlog?.bytes ?? 0),
        this.#backlog,
      );
      return;
    }
    this.#backlog?.resize(0);
    this.#reservation.dependOn(this);
    this.#requestMore(limits.aheadBytes);
  }

  #requestMore(aheadBytes = 0): void {
    const bytes = Math.max(this.#unreadBytes + aheadBytes, 0);
    this.#unreadBytes -= bytes;
    this.#exchange.read(bytes);
  }
}

function receiveTimeoutError(): MokvError {
  const message = `timed out reading the request body after ${limits.receiveTimeoutMs / 1000} s`;
  return new MokvError('DEADLINE_EXCEEDED', message);
}
