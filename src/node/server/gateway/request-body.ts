import { MokvError } from '../../../shared/errors.ts';
import type { StreamReader } from '../../http2/server-stream.ts';
import type { HttpExchange } from '../grpc/http-exchange.ts';
import type { UserMemory } from '../grpc/per-user-limits.ts';
import { ObjectSplitter } from './object-splitter.ts';

const limits = {
  /** The time for the whole body of a single request, and in a stream for each request from its first byte on. */
  arrivalMs: 60_000,
} as const;

/** The JSON objects in the body of a request. The caller can send no faster than they are taken. */
export class RequestBody implements StreamReader {
  /** Is called when the caller leaves before the response is complete. */
  callerLeft: (() => void) | undefined;
  readonly #exchange: HttpExchange;
  readonly #memory: UserMemory;
  /** Undefined once the rest of the body is dropped. */
  #objects: ObjectSplitter | undefined = new ObjectSplitter();
  #unreadBytes = 0;
  /** The bytes that are counted in `#memory`. */
  #counted = 0;
  #hasEnded = false;
  #wake: (() => void) | undefined;

  constructor(exchange: HttpExchange, memory: UserMemory) {
    this.#exchange = exchange;
    this.#memory = memory;
    exchange.readBy(this);
  }

  received(bytes: Buffer): void {
    this.#unreadBytes += bytes.length;
    if (this.#objects === undefined) this.#askForMore();
    else this.#objects.push(bytes);
    this.#wake?.();
  }

  ended(): void {
    this.#hasEnded = true;
    this.#wake?.();
  }

  aborted(): void {
    this.drop();
    this.callerLeft?.();
  }

  /** Drops what has arrived and what is still to come. Whoever waits for it gets no more. */
  drop(): void {
    this.#objects = undefined;
    this.#counted = this.#memory.countArriving(0, this.#counted);
    this.#askForMore();
    this.#wake?.();
  }

  /** Yields the first object when the whole body is there. As in etcd, the rest is ignored, and nothing is `{}`. */
  async *only(): AsyncGenerator<Buffer, void, void> {
    const dueMs = performance.now() + limits.arrivalMs;
    while (this.#objects !== undefined && !this.#hasEnded) await this.#more(this.#objects, dueMs);
    if (this.#objects === undefined) return;
    const object = this.#objects.take();
    if (object === undefined) this.#objects.end();
    this.drop();
    yield object ?? Buffer.from('{}');
  }

  /** Yields each object as soon as it is there. */
  async *each(): AsyncGenerator<Buffer, void, void> {
    let dueMs: number | undefined;
    while (this.#objects !== undefined) {
      const object = this.#objects.take();
      if (object !== undefined) {
        dueMs = undefined;
        yield object;
      } else if (this.#hasEnded) {
        this.#objects.end();
        this.drop();
      } else {
        if (this.#objects.heldBytes > 0) dueMs ??= performance.now() + limits.arrivalMs;
        await this.#more(this.#objects, dueMs);
      }
    }
  }

  async #more(objects: ObjectSplitter, dueMs: number | undefined): Promise<void> {
    objects.checkSize();
    this.#counted = this.#memory.countArriving(objects.heldBytes, this.#counted);
    this.#askForMore();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#wake = resolve;
    if (dueMs === undefined) return promise;
    const leftMs = dueMs - performance.now();
    if (leftMs <= 0) throw late();
    const timer = setTimeout(() => reject(late()), leftMs);
    await promise;
    clearTimeout(timer);
  }

  #askForMore(): void {
    this.#exchange.read(this.#unreadBytes);
    this.#unreadBytes = 0;
  }
}

function late(): MokvError {
  const message = `the request did not arrive within ${limits.arrivalMs / 1000} s`;
  return new MokvError('DEADLINE_EXCEEDED', message);
}
