import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';

const limits = {
  /**
   * How long to keep intercepting Ctrl-C after the child exits. Ctrl-C sends SIGINT to both processes, but mokv's
   * signal may be delivered on another thread and handled only after the child's exit event.
   */
  lateSignalMs: 20,
} as const;

export interface InterceptedSignal {
  callPrevious(): void;
  restore(): void;
}

/** Replaces a signal's listeners with `listener` until `restore` is called. */
export function interceptSignal(signal: NodeJS.Signals, listener: () => void): InterceptedSignal {
  const others = process.listeners(signal) as NodeJS.SignalsListener[];
  process.on(signal, listener);
  for (const other of others) process.off(signal, other);
  return {
    callPrevious: () => {
      for (const other of others) other(signal);
    },
    restore: () => {
      for (const other of others) process.on(signal, other);
      process.off(signal, listener);
    },
  };
}

/**
 * Runs `work` with Ctrl-C routed to `listener` instead of stopping mokv. Used while a child program owns the terminal.
 */
export async function withCtrlCIntercepted<Result>(
  work: () => Promise<Result>,
  listener: () => void = () => undefined,
): Promise<Result> {
  const intercepted = interceptSignal('SIGINT', listener);
  try {
    return await work();
  } finally {
    await delay(limits.lateSignalMs);
    // Wait one more tick: after an event loop stall, timers run before pending signal handlers.
    await nextTurn();
    intercepted.restore();
  }
}
