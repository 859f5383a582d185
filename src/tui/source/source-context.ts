import type { AccessClient } from '../../client/administration/access-client.ts';
import type { ClusterClient } from '../../client/administration/cluster-client.ts';
import type { GossipClient } from '../../client/administration/gossip-client.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { backoffMs } from '../../shared/async/backoff.ts';
import { MokvError } from '../../shared/errors.ts';
import type { Failure, Part } from '../state/model.ts';
import type { DashboardState } from '../state/state.ts';
import type { KnownPages } from './known-pages.ts';
import type { Polling } from './polling.ts';
import type { UpdateBuffer } from './update-buffer.ts';

/** What the parts of the source share. */
export interface SourceContext {
  readonly client: SourceClient;
  readonly updates: UpdateBuffer;
  readonly polling: Polling;
  readonly pages: KnownPages;
  /** Returns the current state. */
  readonly stateOf: () => DashboardState;
  readonly intervalMs: () => number;
}

/** The part of the client that the dashboard uses. */
export type SourceClient = Pick<
  KvClient,
  'range' | 'count' | 'watch' | 'history' | 'get' | 'leases' | 'sessions'
> & {
  readonly cluster: Pick<
    ClusterClient,
    'status' | 'statusAt' | 'leaderStatus' | 'events' | 'stats' | 'raftLog' | 'nodeInfo'
  >;
  readonly gossip: Pick<GossipClient, 'members'>;
  readonly access: Pick<AccessClient, 'whoAmI'>;
};

/** Milliseconds to wait after a failure; the time doubles up to `maxMs`. */
export const retryLimits = {
  initialMs: 500,
  maxMs: 5000,
  pollMsMin: 1000,
  /** A right can also come with another model, which the rules of a user do not show. */
  sameRulesMs: 15 * 60_000,
} as const;

/** Describes an expected error, and throws any other. */
export function failureOf(error: unknown): Failure {
  if (!(error instanceof MokvError)) throw error;
  const type = error.code === 'PERMISSION_DENIED' ? 'denied' : 'failed';
  return { type, message: error.message, cause: error };
}

/** Shows the error in a pane, until its next data come. */
export function showFailure({ updates }: SourceContext, part: Part, error: unknown): Failure {
  const failure = failureOf(error);
  updates.add({ type: 'failure', part, failure }, 'soon');
  return failure;
}

export function retryMs(failures: number): number {
  return backoffMs(retryLimits, failures);
}

/** Shows why a pane gets no data. @returns how many milliseconds to wait before the next attempt. */
export async function afterFailure(
  context: SourceContext,
  part: Part,
  { error, failures }: { readonly error: unknown; readonly failures: number },
  signal: AbortSignal,
): Promise<number> {
  const { type } = showFailure(context, part, error);
  return type === 'denied' ? untilRulesChange(context, signal) : retryMs(failures);
}

/**
 * Waits after a denial until the rules about this user have changed. Each denied call is an event
 * and an audit record, whereas everybody may ask for their own rules. `onContact` hears how each
 * such question went. Resolves with 0, the time that is left to wait.
 */
export async function untilRulesChange(
  { client, polling, intervalMs }: SourceContext,
  signal: AbortSignal,
  onContact?: (failure: Failure | undefined, waitMs: number) => void,
): Promise<number> {
  const rulesByNode = new Map<string, string>();
  const endMs = Date.now() + retryLimits.sameRulesMs;
  while (!signal.aborted && Date.now() < endMs) {
    const waitMs = Math.max(intervalMs(), retryLimits.pollMsMin);
    try {
      const deadline = Date.now() + retryLimits.maxMs;
      const { nodeId, rules } = await client.access.whoAmI({ deadline, signal });
      const text = JSON.stringify(rules);
      if ((rulesByNode.get(nodeId) ?? text) !== text) break;
      rulesByNode.set(nodeId, text);
      onContact?.(undefined, waitMs);
    } catch (error) {
      if (!signal.aborted) onContact?.(failureOf(error), waitMs);
    }
    await polling.pause(waitMs, signal);
  }
  return 0;
}

/**
 * How long to rest after a request that began at `startedMs` (of `performance.now`). One that goes
 * through a million keys keeps its server busy for about a tenth of the time. The rest has a limit,
 * because the request may have waited out an outage.
 */
export function restMs(startedMs: number, leastMs: number): number {
  return Math.max(leastMs, Math.min(9 * (performance.now() - startedMs), retryLimits.maxMs));
}

/** Makes the request of a pane, and shows its failure there. @returns how many milliseconds to wait. */
export async function poll(
  context: SourceContext,
  part: Part,
  signal: AbortSignal,
  request: () => Promise<void>,
): Promise<number> {
  const startedMs = performance.now();
  try {
    await request();
    return restMs(startedMs, Math.max(context.intervalMs(), retryLimits.pollMsMin));
  } catch (error) {
    if (signal.aborted) return 0;
    return afterFailure(context, part, { error, failures: 1 }, signal);
  }
}

/** When something expires by the clock of this machine, which may differ from that of the cluster. */
export function expiryOf({
  remainingMs,
}: {
  readonly remainingMs?: number | undefined;
}): number | undefined {
  return remainingMs === undefined ? undefined : Date.now() + remainingMs;
}

/** When the data of a stale read was last current, by the clock of this machine. */
export function staleSinceOf({ ageMs = 0 }: { readonly ageMs: number | undefined }): number {
  return Date.now() - ageMs;
}
