import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';

const limits = {
  /** Signals reach any thread, so Ctrl-C can arrive after the exit of the program that it stopped. */
  lateSignalMs: 20,
} as const;

export interface TakenSignal {
  callPrevious(): void;
  restore(): void;
}

/** Makes `listener` the only listener of a signal. */
export function takeSignal(signal: NodeJS.Signals, listener: () => void): TakenSignal {
  const others = process.listeners(signal);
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

/** While a program has the terminal, Ctrl-C reaches mokv too. It then calls `listener`, and does not stop mokv. */
export async function takingCtrlC<Result>(
  work: () => Promise<Result>,
  listener: () => void = () => undefined,
): Promise<Result> {
  const taken = takeSignal('SIGINT', listener);
  try {
    return await work();
  } finally {
    await delay(limits.lateSignalMs);
    // In a process that was delayed, timers run before pending signals.
    await nextTurn();
    taken.restore();
  }
}
