import { addAbortListener } from 'node:events';

/** Resolves when the signal is aborted, or immediately if it already is. */
export function whenAborted(signal: AbortSignal): Promise<undefined> {
  if (signal.aborted) return Promise.resolve(undefined);
  return new Promise((resolve) => addAbortListener(signal, () => resolve(undefined)));
}
