import { MokvError } from '../../../shared/errors.ts';
import { pacing } from '../../pacer/pacer.ts';
import type { ServedCall } from '../grpc/rpc.ts';
import { outOfMemory, releaseSoon, sizes } from '../memory/call-memory.ts';
import type { Reservation } from '../memory/memory-queue.ts';
import { messageLimits } from './method.ts';

type Call = Pick<ServedCall, 'memory' | 'cancelled'>;

/**
 * The memory of a response whose size shows only while it is being made. It waits for room for the largest response of
 * one queue, and if it outgrows that, of the next. So no two wait for each other with half of what they need.
 */
export class ResponseRoom implements Disposable {
  readonly #call: Call;
  #bytes = 0;
  #large: Reservation | undefined;
  #huge: Reservation | undefined;

  constructor(call: Call) {
    this.#call = call;
  }

  /** Returns a promise if the response must wait before it grows. @throws RESOURCE_EXHAUSTED, or rejects with it */
  grow(bytes: number): Promise<void> | undefined {
    this.#bytes += bytes;
    if (this.#bytes > sizes.largeBytesMax) this.#growHuge();
    return this.#bytes > pacing.smallBytesMax ? this.expect(0) : this.#call.memory.roomFor(bytes);
  }

  /** Waits as `grow` would for so many more bytes, and does not count them. */
  expect(bytes: number): Promise<void> | undefined {
    const { memory } = this.#call;
    const allBytes = this.#bytes + bytes;
    if (allBytes <= pacing.smallBytesMax || this.#huge !== undefined) return undefined;
    if (allBytes > sizes.largeBytesMax) {
      this.#huge = memory
        .forResponse(allBytes)
        .reserve(memory.node.queues.hugeResponses.ceilingBytes);
      return this.#huge.turn && this.#wait(this.#huge);
    }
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

  /** Only one huge response grows at a time, and it may use all that the pool has for calls. */
  #growHuge(): void {
    const { pool, queues } = this.#call.memory.node;
    const poolBytes = Math.max(pool.limitOf('calls'), 2 * sizes.largeBytesMax);
    const bytesMax = Math.min(poolBytes, messageLimits.responseBytesMax);
    if (this.#bytes > bytesMax) {
      queues.hugeResponses.rejections += 1;
      throw tooLarge(bytesMax);
    }
    const huge = this.#huge;
    if (huge && huge.turn === undefined && this.#bytes > huge.bytes) huge.resize(this.#bytes);
  }

  /** What the response is made of stays alive meanwhile. */
  async #wait(reservation: Reservation): Promise<void> {
    const { memory } = this.#call;
    const ended = Promise.withResolvers<never>();
    using _view = memory.node.views.hold(ended.reject);
    await Promise.race([reservation.turn, ended.promise]);
    if (this.#call.cancelled) throw new MokvError('CANCELLED', 'the caller has left');
  }
}

function tooLarge(bytesMax: number): MokvError {
  const message = `the answer is larger than ${bytesMax} bytes`;
  const hint = 'read with a limit, or by RangeStream';
  if (bytesMax < messageLimits.responseBytesMax) return outOfMemory(message, hint);
  return new MokvError('RESOURCE_EXHAUSTED', message, { hint });
}
