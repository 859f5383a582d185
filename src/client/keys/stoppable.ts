import { onAbort } from '../../shared/async/abort.ts';
import { errorForCaller } from '../routing/call-errors.ts';

/**
 * Wraps the generator from `begin` so that `return`, `await using` or the signal cancels its call immediately. A plain
 * generator would only stop after its next message, which may never arrive.
 */
export function stoppable<Item>(
  signal: AbortSignal | undefined,
  begin: (signal: AbortSignal) => AsyncGenerator<Item, void, void>,
): AsyncGenerator<Item, void, void> {
  const controller = new AbortController();
  const items = begin(controller.signal);
  const abort = (): void => controller.abort(signal?.reason);
  let interruption: Disposable | undefined;
  let isStopped = false;

  const stop = async (): Promise<IteratorResult<Item, void>> => {
    isStopped = true;
    interruption?.[Symbol.dispose]();
    controller.abort();
    await items.return();
    return { done: true, value: undefined };
  };

  const next = async (): Promise<IteratorResult<Item, void>> => {
    // Add the listener lazily, because the stream may never be read.
    if (interruption === undefined && signal?.aborted) abort();
    interruption ??= onAbort(signal, abort);
    try {
      const result = await items.next();
      if (result.done) interruption[Symbol.dispose]();
      return result;
    } catch (error) {
      interruption[Symbol.dispose]();
      if (isStopped) return { done: true, value: undefined };
      throw errorForCaller(error, signal);
    }
  };

  return {
    next,
    return: stop,
    throw: async (error) => {
      await stop();
      throw error;
    },
    [Symbol.asyncIterator]() {
      return this;
    },
    [Symbol.asyncDispose]: async () => {
      await stop();
    },
  };
}
