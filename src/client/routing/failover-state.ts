import type { MokvError } from '../../shared/errors.ts';
import type { CallLimits } from '../connection/call-limits.ts';
import type { CallOptions } from '../kv-api.ts';
import type { CallKind } from './call-kinds.ts';
import type { Route } from './route.ts';
import type { MonitoredAttempt } from './stall-monitor.ts';

export const failoverLimits = {
  /** Minimum timeout for one read attempt. Normally an attempt gets half of the call's remaining time. */
  attemptMs: 1000,
  /**
   * Minimum time that must remain before the deadline to try all servers again. With less time, the retry would just
   * time out and hide the more informative earlier errors.
   */
  passMs: 50,
} as const;

/** The failover state of one call. */
export interface FailoverState {
  readonly kind: CallKind;
  readonly call: CallLimits;
  readonly options: CallOptions;
  route: Route;
  /** The `performance.now()` time at which the call started. */
  readonly startedMs: number;
  sinceMs: number;
  /** Whether an earlier attempt got no response in its share of the call's time. */
  hasTimedOut: boolean;
}

export interface FailedAttempt {
  readonly control: MonitoredAttempt;
  readonly ms: number;
  readonly failure: MokvError;
}

/** Whether the final attempt, cut off by the deadline, has a less informative error than the earlier attempts. */
export function isLessInformative(
  { failure: { code }, ms }: FailedAttempt,
  { kind, route, startedMs, hasTimedOut }: FailoverState,
): boolean {
  const isSilent = code === 'DEADLINE_EXCEEDED' && kind.repeat === 'always';
  if (code !== 'UNAVAILABLE' && !isSilent) return false;
  if (route.summary().code === 'NO_LEADER') return true;
  // The timeout is the cause only if waiting for responses, rather than failing and retrying, used up the time.
  if (isSilent && (hasTimedOut || ms > (performance.now() - startedMs) / 2)) return false;
  return route.isRetrying && ms <= failoverLimits.attemptMs;
}

/**
 * Whether a RESOURCE_EXHAUSTED error should fail the call instead of being retried. Reads with a deadline are retried,
 * because the condition is usually temporary (e.g. too many concurrent lists for one user). Reads without a deadline
 * fail, to avoid retrying forever. Writes also fail, because write limits are high enough that reaching one should be
 * reported, except at a node's connection limit, where another node can take or forward them.
 */
export function isFinalLimit(
  { code, metadata }: MokvError,
  { repeat, isWatch }: CallKind,
  { perfDeadline }: CallLimits,
): boolean {
  if (code !== 'RESOURCE_EXHAUSTED' || isWatch) return false;
  const mayRetry = repeat === 'always' || metadata.limit === 'connections';
  return !mayRetry || perfDeadline === Number.POSITIVE_INFINITY;
}
