import { overloaded } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { formatBytes } from '../../../shared/text/quantity.ts';
import type { Tree } from '../../kv/tree/unshared-bytes.ts';
import { measureHeadroom } from '../../memory/headroom.ts';
import type { PinnedViews } from '../../memory/pinned-views.ts';
import { pacing } from '../../pacer/pacer.ts';
import type { ServedCall } from '../grpc/rpc.ts';
import { releaseSoon, sizes } from '../memory/call-memory.ts';
import type { Reservation } from '../memory/memory-queue.ts';
import { messageLimits } from './method.ts';

const limits = {
  /** The parts of a huge response are joined once for JSON, whose text is then streamed. */
  hugeCopiesMax: 2,
  /** A response of up to this share of the node's memory may exceed what the pool lends. It covers the limit of 0.3.0. */
  overdraftShare: 1 / 5,
} as const;

type Call = Pick<ServedCall, 'memory' | 'cancelled' | 'responseCopies'>;

/**
 * The memory of a response whose size is only known once it is built. It reserves the largest response of one queue, and
 * if it outgrows that, all of the next. So no two wait for each other with half of what they need.
 */
export class ResponseRoom implements Disposable {
  /** The trees that the response is read from. */
  readonly sources: Tree[] = [];
  readonly #call: Call;
  readonly #views: PinnedViews | undefined;
  readonly #fix: string;
  #bytes = 0;
  #large: Reservation | undefined;
  #huge: Reservation | undefined;

  /** `fix` says how the caller can get a smaller response. */
  constructor(call: Call, { views, fix = readLess }: { views?: PinnedViews; fix?: string } = {}) {
    this.#fix = fix;
    this.#views = views;
    this.#call = call;
  }

  /** Returns a promise if the response must wait before it grows. @throws RESOURCE_EXHAUSTED, or rejects with it */
  grow(bytes: number): Promise<void> | undefined {
    this.#bytes += bytes;
    if (this.#bytes > messageLimits.responseBytesMax) throw tooLarge();
    return this.#bytes > pacing.smallBytesMax ? this.expect(0) : this.#call.memory.roomFor(bytes);
  }

  /** Like `grow`, for bytes that are only needed to build the response, such as those of a sort. */
  expect(bytes: number): Promise<void> | undefined {
    const { memory, responseCopies } = this.#call;
    const allBytes = this.#bytes + bytes;
    if (allBytes <= pacing.smallBytesMax) return undefined;
    if (allBytes > sizes.largeBytesMax || this.#huge !== undefined)
      return this.#reserveHuge(
        this.#bytes * Math.min(responseCopies, limits.hugeCopiesMax) + bytes,
      );
    this.#large ??= memory.forGrowingResponse().reserve(sizes.largeBytesMax);
    return this.#large.turn && this.#wait(this.#large);
  }

  [Symbol.dispose](): void {
    const last = this.#huge ?? this.#large;
    if (last === undefined) return;
    this.#large?.resize(0);
    last.resize(this.#bytes);
    releaseSoon(last);
  }

  /** Only one huge response grows at a time, and it may use all that the pool has left for calls. */
  #reserveHuge(bytes: number): Promise<void> | undefined {
    const { memory } = this.#call;
    const { pool, queues } = memory.node;
    const { ceilingBytes } = queues.hugeResponses;
    this.#huge ??= memory.forResponse(Number.POSITIVE_INFINITY).reserve(ceilingBytes);
    const huge = this.#huge;
    if (huge.turn !== undefined) return this.#wait(huge);
    if (bytes <= huge.bytes) return undefined;
    const bytesMax = Math.max(
      huge.bytes + pool.limitOf('calls') - pool.used.calls,
      2 * sizes.largeBytesMax,
    );
    if (bytes > bytesMax && !this.#fitsProcess(bytes)) {
      queues.hugeResponses.rejections += 1;
      const message = `the response needs more than the ${formatBytes(Math.max(bytesMax, huge.bytes))} of memory that are free`;
      throw overloaded(message, `${this.#fix}, or raise memory-max`);
    }
    huge.resize(bytes);
    return undefined;
  }

  /** The pool assumes the worst case, so the process often has more. The encoded parts are resident already. */
  #fitsProcess(bytes: number): boolean {
    const { processBytes, promisedBytes } = this.#call.memory.node.pool;
    if (this.#bytes > limits.overdraftShare * processBytes) return false;
    return bytes - this.#bytes + promisedBytes <= measureHeadroom(processBytes);
  }

  /** What the response is made of stays alive meanwhile. */
  async #wait(reservation: Reservation): Promise<void> {
    const ended = Promise.withResolvers<never>();
    using _view =
      this.sources.length === 0
        ? undefined
        : this.#views?.read(this.sources, { cancel: ended.reject });
    await Promise.race([reservation.turn, ended.promise]);
    if (this.#call.cancelled) throw new MokvError('CANCELLED', 'the caller has left');
  }
}

const readLess = 'read in pages with a limit';

function tooLarge(): MokvError {
  const message = `the answer is larger than ${messageLimits.responseBytesMax} bytes`;
  return new MokvError('RESOURCE_EXHAUSTED', message, { hint: readLess });
}
