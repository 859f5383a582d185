const limits = {
  intervalMs: 1000,
} as const;

/**
 * A structured logger: each line has fields and a constant message. Fields must never contain stored values, private
 * keys or the gossip key. An `error` field is logged with its stack.
 */
export interface Logger {
  /** Lets callers skip building fields for a disabled level. */
  isLevelEnabled(level: 'debug'): boolean;
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}

/** Rate-limits a remotely triggerable warning to once per second, and logs how many were suppressed. */
export function rateLimitedWarning(log: Logger, now: () => number): Logger['warn'] {
  let nextMs = Number.NEGATIVE_INFINITY;
  let suppressed = 0;
  return (fields, message) => {
    const at = now();
    if (at < nextMs) {
      suppressed += 1;
      return;
    }
    log.warn(suppressed === 0 ? fields : { ...fields, suppressed }, message);
    nextMs = at + limits.intervalMs;
    suppressed = 0;
  };
}
