import type { AccessClient } from '../../client/administration/access-client.ts';
import type { ClusterClient } from '../../client/administration/cluster-client.ts';
import type { StatusClient } from '../../client/administration/cluster-probe.ts';
import type { GossipClient } from '../../client/administration/gossip-client.ts';
import type { GuardClient } from '../../client/keys/guard-client.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { backoffMs } from '../../shared/async/backoff.ts';
import { MokvError } from '../../shared/errors.ts';
import { steadyTimeMs } from '../../shared/time/steady-time.ts';
import type { Failure, Part } from '../state/model.ts';
import type { DashboardState } from '../state/state.ts';
import type { PageCache } from './page-cache.ts';
import type { Polling } from './polling.ts';
import type { UpdateBuffer } from './update-buffer.ts';

/** Dependencies shared by all of the dashboard's polls and streams. */
export interface SourceContext {
  readonly client: SourceClient;
  readonly updates: UpdateBuffer;
  readonly polling: Polling;
  readonly pages: PageCache;
  /** Returns the current state. */
  readonly getState: () => DashboardState;
  readonly intervalMs: () => number;
}

/** The part of the client that the dashboard uses. */
export type SourceClient = Pick<
  KvClient,
  'range' | 'count' | 'watch' | 'history' | 'get' | 'leases'
> & {
  readonly cluster: Pick<
    ClusterClient,
    keyof StatusClient['cluster'] | 'stats' | 'clients' | 'raftLog' | 'nodeInfo'
  >;
  readonly guards: Pick<GuardClient, 'list' | 'listSecrets'>;
  readonly gossip: Pick<GossipClient, 'members'>;
  readonly access: Pick<AccessClient, 'whoAmI'>;
};

/** Retry delays in milliseconds, with exponential backoff from `initialMs` to `maxMs`. */
export const retryLimits = {
  initialMs: 500,
  maxMs: 5000,
  pollMsMin: 1000,
  /**
   * Retry a denied call after this long even if the user's access rules are unchanged, because a change to the access
   * model can also grant permission.
   */
  sameRulesMs: 15 * 60_000,
} as const;

/** Converts a MokvError to a `Failure`, and rethrows any other error. */
export function toFailure(error: unknown): Failure {
  if (!(error instanceof MokvError)) throw error;
  const type = error.code === 'PERMISSION_DENIED' ? 'denied' : 'failed';
  return { type, message: error.message, cause: error };
}

/** Shows the error in a pane until new data arrives. */
export function showFailure({ updates }: SourceContext, part: Part, error: unknown): Failure {
  const failure = toFailure(error);
  updates.add({ type: 'failure', part, failure }, 'soon');
  return failure;
}

export function retryMs(failures: number): number {
  return backoffMs(retryLimits, failures);
}

/**
 * Shows the error in the pane.
 * @returns how many milliseconds to wait before the next attempt.
 */
export async function afterFailure(
  context: SourceContext,
  part: Part,
  { error, failures }: { readonly error: unknown; readonly failures: number },
  signal: AbortSignal,
): Promise<number> {
  const { type } = showFailure(context, part, error);
  return type === 'denied' ? waitForAclChange(context, signal) : retryMs(failures);
}

/**
 * After a permission error, waits until the user's access rules change. Polls the rules, which any user may read,
 * because retrying the denied call would create an event and an audit record each time. `onContact` receives each
 * poll's result. Resolves with 0, meaning retry immediately.
 */
export async function waitForAclChange(
  { client, polling, intervalMs }: SourceContext,
  signal: AbortSignal,
  onContact?: (failure: Failure | undefined, waitMs: number) => void,
): Promise<number> {
  const rulesByNode = new Map<string, string>();
  const endMs = performance.now() + retryLimits.sameRulesMs;
  while (!signal.aborted && performance.now() < endMs) {
    const waitMs = Math.max(intervalMs(), retryLimits.pollMsMin);
    try {
      const perfDeadline = performance.now() + retryLimits.maxMs;
      const { nodeId, rules } = await client.access.whoAmI({ perfDeadline, signal });
      const text = JSON.stringify(rules);
      if ((rulesByNode.get(nodeId) ?? text) !== text) break;
      rulesByNode.set(nodeId, text);
      onContact?.(undefined, waitMs);
    } catch (error) {
      if (!signal.aborted) onContact?.(toFailure(error), waitMs);
    }
    await polling.pause(waitMs, signal);
  }
  return 0;
}

/**
 * Returns how long to wait before repeating a request that began at `startedMs` (from `performance.now`). The wait is
 * nine times the request's duration, so that repeated large scans use about 10% of the server's time. The wait is
 * capped, so that a request stalled by an outage does not delay the next one for too long.
 */
export function cooldownMs(startedMs: number, minMs: number): number {
  return Math.max(minMs, Math.min(9 * (performance.now() - startedMs), retryLimits.maxMs));
}

/**
 * Runs a pane's request and shows any error in that pane.
 * @returns how many milliseconds to wait.
 */
export async function poll(
  context: SourceContext,
  part: Part,
  signal: AbortSignal,
  request: () => Promise<void>,
): Promise<number> {
  const startedMs = performance.now();
  try {
    await request();
    return cooldownMs(startedMs, Math.max(context.intervalMs(), retryLimits.pollMsMin));
  } catch (error) {
    if (signal.aborted) return 0;
    return afterFailure(context, part, { error, failures: 1 }, signal);
  }
}

/** Converts a remaining TTL to an expiry time on the local clock, which may differ from the cluster's. */
export function expiryOf({
  remainingMs,
}: {
  readonly remainingMs?: number | undefined;
}): number | undefined {
  return remainingMs === undefined ? undefined : steadyTimeMs() + remainingMs;
}

/** Returns the local time at which a stale read's data was last up to date. */
export function staleSinceOf({ ageMs = 0 }: { readonly ageMs: number | undefined }): number {
  return steadyTimeMs() - ageMs;
}
