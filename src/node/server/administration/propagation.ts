import { setTimeout as pause } from 'node:timers/promises';
import type { mokv } from '../../../api/gen/messages.js';
import { clusterService } from '../../../api/services.ts';
import { within } from '../../../shared/async/within.ts';
import { scaleTimeout } from '../../../shared/cluster/election-timeout.ts';
import { ignoreMokvError } from '../../../shared/errors.ts';
import type { TrustChange } from '../../kv/trust.ts';
import type { Leader } from '../../raft/output.ts';
import type { Policy } from '../access/policy.ts';
import { callLeader, type LeaderCalls } from '../grpc/leader-calls.ts';
import type { ServedCall } from '../grpc/rpc.ts';
import type { LocalNode } from '../local-node.ts';

const limits = {
  pollMs: 10,
  /** How long to wait for one status. As much time is left for responding before the call's deadline. */
  statusMs: 250,
  /** Longer than a member that is cut off takes to notice it. */
  totalMs: 5000,
} as const;

/** A change that this node has just applied. */
interface Change {
  readonly trust: TrustChange | undefined;
  readonly policy: Policy;
  readonly call: Pick<ServedCall, 'identity' | 'deadline'>;
}

export function unmanagedWarning(id: string): string {
  return `${id} is not a managed member, and keeps its own policy file`;
}

/**
 * Waits until every member enforces the change, because each authorizes calls from its own copy. Resolves with a
 * warning for each member that may not.
 */
export async function waitUntilEnforced(
  node: LocalNode,
  leaderCalls: LeaderCalls,
  change: Change,
): Promise<string[]> {
  const { identity, deadline } = change.call;
  const { appliedIndex: index, raft } = node.status();
  const notifiedAtMs = performance.now() + limits.pollMs;
  const totalMs = scaleTimeout(limits.totalMs, node);
  const untilMs = Math.min(deadline - 2 * limits.statusMs, Date.now() + totalMs);
  const check = async (member: Leader): Promise<string[] | undefined> => {
    const peer = node.status().raft.peers.find(({ id }) => id === member.id);
    if (peer?.isCurrent === false) return laggingWarnings(member.id, change);
    const { matchIndex = 0, lastContactMs = 0 } = peer ?? {};
    const wasNotified = matchIndex >= index && lastContactMs < performance.now() - notifiedAtMs;
    const asked = callLeader(leaderCalls, clusterService.status, {}, { identity, member });
    const status = await within(limits.statusMs, asked.catch(ignoreMokvError));
    // A member returns no status if it is too old, or rejects this user.
    if (status === undefined) return wasNotified ? [] : undefined;
    return status.appliedIndex >= index ? appliedWarnings(status, change) : undefined;
  };
  const waitFor = async (member: Leader): Promise<string[]> => {
    do {
      await pause(limits.pollMs);
      const warnings = await check(member);
      if (warnings !== undefined) return warnings;
    } while (Date.now() < untilMs);
    return [`this change may take a few more seconds to reach ${member.id}`];
  };
  const others = raft.configuration.servers.filter(({ id }) => id !== node.id);
  return (await Promise.all(others.map(waitFor))).flat();
}

/** A stale member rejects cluster users by itself, but keeps serving those in its policy file. */
function laggingWarnings(id: string, { trust, policy }: Change): string[] {
  const revokesFileUser = trust?.revocations?.some(({ user }) => !user || policy.isInFile(user));
  return trust?.policy || revokesFileUser
    ? [`${id} is unreachable or behind, and enforces this only once it has caught up`]
    : [];
}

/** Undefined for a member of release 0.5 that has applied a policy, but not installed it yet. */
function appliedWarnings(
  { nodeId, sharedState }: mokv.v1.StatusResponse,
  { trust }: Change,
): string[] | undefined {
  if (trust?.policy === undefined) return [];
  if (!sharedState) return [unmanagedWarning(nodeId)];
  return sharedState.policy?.state === 'behind' ? undefined : [];
}
