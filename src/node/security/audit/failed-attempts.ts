import type { AuditedAction } from '../../server/audit.ts';

const limits = {
  windowMs: 60_000,
  /** Records per window for one source, that is, one credential presented from one host. */
  recordsPerSourceMax: 5,
  /** Sources per window and reason. Each reason has its own, so that made-up tokens cannot hide a revoked certificate. */
  sourcesMax: 20,
} as const;

interface Source {
  recorded: number;
  suppressed: number;
  last: AuditedAction;
}

/**
 * Rate-limits the audit records of failed authentications, which anyone who can reach the port can cause. At the end of
 * each window, one record per source reports how many were suppressed.
 */
export class FailedAttempts {
  readonly #write: (attempt: AuditedAction) => void;
  readonly #byReason = new Map<string, Map<string, Source>>();
  #timer: NodeJS.Timeout | undefined;

  constructor(write: (attempt: AuditedAction) => void) {
    this.#write = write;
  }

  add(attempt: AuditedAction): void {
    this.#timer ??= setTimeout(() => this.flush(), limits.windowMs).unref();
    const { reason = '', user, serial, token } = attempt.object;
    const sources = this.#byReason.getOrInsertComputed(
      `${reason}`,
      () => new Map<string, Source>(),
    );
    const name = [attempt.caller.peer.replace(/:\d+$/, ''), user, serial, token].join();
    const isTracked = sources.has(name) || sources.size < limits.sourcesMax;
    // The remaining sources share one count, which must not be attributed to any of them.
    const key = isTracked ? name : '';
    const last = isTracked
      ? attempt
      : { ...attempt, caller: { user: undefined, peer: '*', auth: {} }, object: { reason } };
    const source = sources.getOrInsertComputed(key, () => ({ recorded: 0, suppressed: 0, last }));
    source.last = last;
    if (isTracked && source.recorded < limits.recordsPerSourceMax) {
      source.recorded += 1;
      this.#write(attempt);
    } else source.suppressed += 1;
  }

  /** Ends the current window. */
  flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const sources of this.#byReason.values()) {
      for (const { last, suppressed } of sources.values()) {
        if (suppressed > 0) this.#write({ ...last, object: { ...last.object, suppressed } });
      }
    }
    this.#byReason.clear();
  }
}
