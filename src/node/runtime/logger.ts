const limits = {
  intervalMs: 1000,
} as const;

/**
 * A structured logger: each line has facts and one constant sentence. Facts never contain a value of the store, a key
 * of a certificate or the gossip key. An `error` among them is logged with its stack.
 */
export interface Logger {
  /** Whether lines of this level are written. Callers check it to avoid collecting facts for nothing. */
  isLevelEnabled(level: 'debug'): boolean;
  debug(facts: object, message: string): void;
  info(facts: object, message: string): void;
  warn(facts: object, message: string): void;
  error(facts: object, message: string): void;
}

/** Logs a warning that anybody on the network can cause, at most once a second, with the number of suppressed ones. */
export function rateLimitedWarning(log: Logger, now: () => number): Logger['warn'] {
  let nextMs = Number.NEGATIVE_INFINITY;
  let suppressed = 0;
  return (facts, message) => {
    const at = now();
    if (at < nextMs) {
      suppressed += 1;
      return;
    }
    log.warn(suppressed === 0 ? facts : { ...facts, suppressed }, message);
    nextMs = at + limits.intervalMs;
    suppressed = 0;
  };
}
