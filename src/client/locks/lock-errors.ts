import { type ErrorReason, hintOf, MokvError } from '../../shared/errors.ts';
import type { Hint } from '../../shared/text/hint.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { Item } from '../kv-api.ts';

/** `blocker` is the last key that was seen ahead in the queue. It counts only if there is no `outage`. */
export function acquireTimeoutError(
  name: string,
  blocker: Item | undefined,
  outage: MokvError | undefined,
  cause: unknown,
): MokvError {
  const timedOut = (why: string, reason: ErrorReason, hint: Hint | undefined): MokvError => {
    const message = `timed out waiting to acquire ${quoted(name)}: ${why}`;
    return new MokvError('DEADLINE_EXCEEDED', message, {
      hint,
      metadata: { reason },
      cause: outage ?? cause,
    });
  };
  if (blocker && !outage) return timedOut('it is already held', 'lock-held', strayKeyHint(blocker));
  if (outage && outage.code !== 'OUTCOME_UNKNOWN')
    return timedOut(outage.message, 'unavailable', hintOf(outage));
  return timedOut('the cluster did not respond in time', 'unavailable', "check 'mokv status'");
}

export function isLockHeld(error: unknown): boolean {
  return error instanceof MokvError && error.metadata.reason === 'lock-held';
}

/** Every key under a lock's prefix counts as a waiter, so an unleased key can block the lock indefinitely. */
export function strayKeyHint({ key, leaseId }: Item): string | undefined {
  if (leaseId !== 0) return undefined;
  return `${quoted(key)} is blocking the lock and has no lease; delete the key or use a different lock name`;
}

/** An unleased key never goes away, so a job that skips its turn when the lock is held would never run again. */
export function rejectStrayKey(name: string, blocker: Item | undefined): void {
  const hint = blocker && strayKeyHint(blocker);
  if (hint)
    throw new MokvError('CONDITION_FAILED', `lock ${quoted(name)} is already held`, { hint });
}

export function keyLostError(key: string): MokvError {
  const message = `the key ${quoted(key)} was deleted, or its lease has expired`;
  return new MokvError('NOT_FOUND', message, {
    hint: 'unless someone deleted it, use a longer TTL',
  });
}
