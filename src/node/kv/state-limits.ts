const mebibyte = 1024 * 1024;

/**
 * How much the state machine remembers beside its keys. These are rules of the state machine, so only the command
 * `setLimits` changes them.
 */
export interface StateLimits {
  readonly historyBytes: number;
  readonly sessionsBytes: number;
}

export const defaultStateLimits: StateLimits = {
  historyBytes: 64 * mebibyte,
  sessionsBytes: 128 * mebibyte,
};

/** Either must hold what the largest transaction leaves. */
export const stateBytesMin = 8 * mebibyte;

export function areSameLimits(a: StateLimits, b: StateLimits): boolean {
  return a.historyBytes === b.historyBytes && a.sessionsBytes === b.sessionsBytes;
}
