import { race } from '../../../shared/async/abort.ts';
import { overloadError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { formatBytes } from '../../../shared/text/quantity.ts';
import type { Tree } from '../../kv/tree/unshared-bytes.ts';
import { measureHeadroom } from '../../runtime/memory/headroom.ts';
import type { PinnedViews } from '../../runtime/memory/pinned-views.ts';
import { pacing } from '../../runtime/pacer/pacer.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import { releaseSoon, sizes } from '../memory/call-memory.ts';
import type { Reservation } from '../memory/memory-queue.ts';
import { messageLimits } from './method.ts';

const limits = {
  /**
   * A response over 4 MiB reserves at most this many times its size. Even the JSON gateway holds only two copies (the
   * encoded parts and their concatenation), because it streams the JSON text.
   */
  hugeCopiesMax: 2,
  /**
   * A response up to this fraction of the node's memory may exceed the memory pool's limit, so that a large
   * response does not fail only because the pool is small.
   */
  overdraftShare: 1 / 5,
} as const;

type Call = Pick<ServedCall, 'memory' | 'cancelled' | 'responseCopies'>;

/**
 * Reserves memory for a response whose size is unknown until it is built. A response that outgrows the small size class
 * reserves 4 MiB ("large"). If it outgrows that too, it reserves all the memory set aside for "huge" responses.
 * Reserving each maximum up front keeps two partially built responses from deadlocking.
 */
export class ResponseMemory implements Disposable {
  /** The store trees that the response is read from, which stay in memory while it is being built. */
  readonly sources: Tree[] = [];
  readonly #call: Call;
  readonly #views: PinnedViews | undefined;
  readonly #fix: string;
  #bytes = 0;
  #large: Reservation | undefined;
  #huge: Reservation | undefined;

  /** `fix` is an error hint on how to request a smaller response. */
  constructor(
    call: Call,
    { views, fix = paginateHint }: { views?: PinnedViews; fix?: string } = {},
  ) {
    this.#fix = fix;
    this.#views = views;
    this.#call = call;
  }

  /**
   * Adds `bytes` to the response. Returns a promise if it must wait for memory. Throws or rejects with
   * RESOURCE_EXHAUSTED.
   */
  grow(bytes: number): Promise<void> | undefined {
    this.#bytes += bytes;
    if (this.#bytes > messageLimits.responseBytesMax) throw responseTooLargeError();
    return this.#bytes > pacing.smallBytesMax
      ? this.expect(0)
      : this.#call.memory.reserveForResponse(bytes);
  }

  /**
   * Reserves `bytes` of temporary memory, such as a sort buffer. Unlike `grow`, it does not add to the response size.
   */
  expect(bytes: number): Promise<void> | undefined {
    const { memory, responseCopies } = this.#call;
    const allBytes = this.#bytes + bytes;
    if (allBytes <= pacing.smallBytesMax) return undefined;
    if (allBytes > sizes.largeBytesMax || this.#huge !== undefined)
      return this.#reserveHuge(
        this.#bytes * Math.min(responseCopies, limits.hugeCopiesMax) + bytes,
      );
    this.#large ??= memory.forGrowingResponse().reserve(sizes.largeBytesMax);
    return this.#large.granted && this.#wait(this.#large);
  }

  [Symbol.dispose](): void {
    const last = this.#huge ?? this.#large;
    if (last === undefined) return;
    this.#large?.resize(0);
    last.resize(this.#bytes);
    releaseSoon(last);
  }

  /**
   * Reserves memory for a response over 4 MiB. Only one is built at a time, and it may use all the memory that remains
   * available for calls.
   */
  #reserveHuge(bytes: number): Promise<void> | undefined {
    const { memory } = this.#call;
    const { pool, queues } = memory.node;
    const { ceilingBytes } = queues.hugeResponses;
    this.#huge ??= memory.forResponse(Number.POSITIVE_INFINITY).reserve(ceilingBytes);
    const huge = this.#huge;
    if (huge.granted !== undefined) return this.#wait(huge);
    if (bytes <= huge.bytes) return undefined;
    const bytesMax = Math.max(
      huge.bytes + pool.limitOf('calls') - pool.used.calls,
      2 * sizes.largeBytesMax,
    );
    if (bytes > bytesMax && !this.#fitsProcess(bytes)) {
      queues.hugeResponses.rejections += 1;
      const message = `the response needs more than the ${formatBytes(Math.max(bytesMax, huge.bytes))} of memory available`;
      // A response that is too large even without other calls would be built again in vain on each node.
      const scope = bytes > pool.limitOf('calls') ? 'cluster' : undefined;
      throw overloadError(message, `${this.#fix}, or raise memory-max`, scope);
    }
    huge.resize(bytes);
    return undefined;
  }

  /**
   * Whether the response fits in the process's measured free memory, which often exceeds the memory pool's worst-case
   * estimate. Parts already encoded are resident and not counted again.
   */
  #fitsProcess(bytes: number): boolean {
    const { processBytes, promisedBytes } = this.#call.memory.node.pool;
    if (this.#bytes > limits.overdraftShare * processBytes) return false;
    return bytes - this.#bytes + promisedBytes <= measureHeadroom(processBytes);
  }

  /**
   * Waits for the memory reservation to be granted. Meanwhile, `sources` is registered as an open store view, so that
   * the call can be canceled if it keeps too much overwritten data in memory.
   */
  async #wait(reservation: Reservation): Promise<void> {
    const ended = Promise.withResolvers<never>();
    using _view =
      this.sources.length === 0
        ? undefined
        : this.#views?.read(this.sources, { cancel: ended.reject });
    await race(reservation.granted, ended.promise);
    if (this.#call.cancelled) throw new MokvError('CANCELLED', 'the client canceled the request');
  }
}

const paginateHint = 'set a limit to paginate';

function responseTooLargeError(): MokvError {
  const message = `the response is larger than ${messageLimits.responseBytesMax} bytes`;
  return new MokvError('RESOURCE_EXHAUSTED', message, { hint: paginateHint });
}
