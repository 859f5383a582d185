import { MokvError } from '../../../shared/errors.ts';
import { poll } from '../../../shared/poll.ts';
import type { serialQueue } from '../../../shared/serial-queue.ts';
import type { ServedCall } from '../grpc/rpc.ts';
import { messageLimits } from './method.ts';

const limits = {
  smallBytesMax: 2 * 1024 * 1024,
  /** How long a large response waits for its user to read the earlier ones. */
  waitMs: 30_000,
} as const;

type Call = Pick<ServedCall, 'user' | 'cancelled' | 'makeRoom'>;

/** A small request can ask for hundreds of megabytes, so the large responses to a user are made one after the other. */
export type LargeResponses = ReturnType<typeof serialQueue>;

/** The memory of one response while it is being made. */
export class ResponseRoom {
  readonly #queue: LargeResponses;
  readonly #call: Call;
  #bytes = 0;
  #turn: PromiseWithResolvers<void> | undefined;

  constructor(queue: LargeResponses, call: Call) {
    this.#queue = queue;
    this.#call = call;
  }

  /** Returns a promise if the response must wait before it grows. @throws RESOURCE_EXHAUSTED, or rejects with it */
  grow(bytes: number): Promise<void> | undefined {
    this.#bytes += bytes;
    if (this.#bytes > messageLimits.responseBytesMax) throw tooLarge();
    return this.expect(0);
  }

  /** Waits as `grow` would for so many more bytes, and does not count them. */
  expect(bytes: number): Promise<void> | undefined {
    if (this.#bytes + bytes <= limits.smallBytesMax || this.#turn !== undefined) return undefined;
    this.#turn = Promise.withResolvers();
    return this.#take(this.#turn.promise);
  }

  [Symbol.dispose](): void {
    this.#turn?.resolve();
  }

  async #take(released: Promise<void>): Promise<void> {
    const call = this.#call;
    const hasRoom = (): true | undefined => call.cancelled || call.makeRoom() || undefined;
    const waited = this.#queue(() => poll(limits.waitMs, hasRoom), call.user);
    void this.#queue(() => released, call.user);
    if (!(await waited)) {
      throw new MokvError('RESOURCE_EXHAUSTED', 'this user does not read the answers to its calls');
    }
    if (call.cancelled) throw new MokvError('CANCELLED', 'the caller has left');
  }
}

function tooLarge(): MokvError {
  const message = `the answer is larger than ${messageLimits.responseBytesMax} bytes`;
  return new MokvError('RESOURCE_EXHAUSTED', message, {
    hint: 'read with a limit, or by RangeStream',
  });
}
