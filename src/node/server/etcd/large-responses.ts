import { MokvError } from '../../../shared/errors.ts';
import { poll } from '../../../shared/poll.ts';
import { serialQueue } from '../../../shared/serial-queue.ts';
import type { ServedCall } from '../grpc/rpc.ts';
import { messageLimits } from './method.ts';

const limits = {
  smallBytesMax: 2 * 1024 * 1024,
  /** How long a large response waits for its user to read the earlier ones. */
  waitMs: 30_000,
} as const;

type Call = Pick<ServedCall, 'user' | 'cancelled' | 'hasTooMuchUnread'>;

/** The memory of one response while it is being made. */
export interface ResponseRoom extends Disposable {
  /** Returns a promise if the response must wait before it grows. @throws RESOURCE_EXHAUSTED, or rejects with it */
  grow(bytes: number): Promise<void> | undefined;
  /** The same for bytes that are not counted yet, or never against the limit of one message. */
  expect(bytes: number): Promise<void> | undefined;
}

/** A small request can ask for hundreds of megabytes, so the large responses to a user are made one after the other. */
export class LargeResponses {
  readonly #queue = serialQueue();

  roomFor(call: Call): ResponseRoom {
    let size = 0;
    let turn: PromiseWithResolvers<void> | undefined;
    const expect = (bytes: number): Promise<void> | undefined => {
      if (size + bytes <= limits.smallBytesMax || turn !== undefined) return undefined;
      turn = Promise.withResolvers();
      return this.#take(call, turn.promise);
    };
    return {
      expect,
      grow: (bytes) => {
        size += bytes;
        if (size > messageLimits.responseBytesMax) throw tooLarge();
        return expect(0);
      },
      [Symbol.dispose]: () => turn?.resolve(),
    };
  }

  async #take(call: Call, released: Promise<void>): Promise<void> {
    const hasRoom = (): true | undefined => call.cancelled || !call.hasTooMuchUnread || undefined;
    const waited = this.#queue(() => poll(limits.waitMs, hasRoom), call.user);
    void this.#queue(() => released, call.user);
    if (!(await waited))
      throw new MokvError('RESOURCE_EXHAUSTED', 'this user does not read the answers to its calls');
    if (call.cancelled) throw new MokvError('CANCELLED', 'the caller has left');
  }
}

function tooLarge(): MokvError {
  const message = `the answer is larger than ${messageLimits.responseBytesMax} bytes`;
  return new MokvError('RESOURCE_EXHAUSTED', message, {
    hint: 'read with a limit, or by RangeStream',
  });
}
