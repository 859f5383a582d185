import { setTimeout as delay } from 'node:timers/promises';
import { backoffMs } from '../../shared/async/backoff.ts';
import type { MokvError } from '../../shared/errors.ts';

const limits = {
  /** How long an update without a deadline keeps retrying on write conflicts. */
  updateMs: 30_000,
  retry: { initialMs: 1, maxMs: 64 },
} as const;

/** Repeats a read-modify-write until it has no conflict. Throws the last conflict after the deadline. */
export async function retryConflicts<Value>(
  attempt: (failures: number) => Promise<{ value: Value } | { conflict: MokvError }>,
  perfDeadline: number = performance.now() + limits.updateMs,
): Promise<Value> {
  for (let failures = 0; ; failures += 1) {
    const outcome = await attempt(failures);
    if ('value' in outcome) return outcome.value;
    if (performance.now() > perfDeadline) throw outcome.conflict;
    await delay(Math.random() * backoffMs(limits.retry, failures));
  }
}
