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
import type { ServedCall } from '../grpc/served-call.ts';
import type { LocalNode } from '../local-node.ts';

const limits = {
  pollMs: 10,
  /** How often to check whether a member that has not answered has become stale. */
  staleCheckMs: 100,
  /** Stop waiting this long before the call's deadline, to leave time to respond. */
  responseMarginMs: 250,
  /** Longer than a member that is cut off takes to notice it. */
  totalMs: 5000,
} as const;

/** A change that this node has just applied. */
interface Change {
  readonly trust: TrustChange | undefined;
  readonly policy: Policy;
  readonly call: Pick<ServedCall, 'caller' | 'deadline'>;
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
  const { caller, deadline } = change.call;
  const { appliedIndex: index, raft } = node.status();
  const notifiedAtMs = performance.now() + limits.pollMs;
  const totalMs = scaleTimeout(limits.totalMs, node);
  const untilMs =
    performance.now() + Math.min(deadline - performance.now() - limits.responseMarginMs, totalMs);
  const peerOf = ({ id }: Leader) => node.status().raft.peers.find((peer) => peer.id === id);
  const confirm = async (member: Leader): Promise<string[] | undefined> => {
    await pause(limits.pollMs);
    const asked = callLeader(leaderCalls, clusterService.status, {}, { caller, member });
    const status = await asked.catch(ignoreMokvError);
    if (status) return status.appliedIndex >= index ? appliedWarnings(status, change) : undefined;
    // The call fails if the member runs Go mökv, or rejects this user.
    const { matchIndex = 0, lastContactMs = 0 } = peerOf(member) ?? {};
    return matchIndex >= index && lastContactMs < performance.now() - notifiedAtMs ? [] : undefined;
  };
  const waitFor = async (member: Leader): Promise<string[]> => {
    let asking: Promise<string[] | undefined> | undefined;
    do {
      if (peerOf(member)?.isStale) return laggingWarnings(member.id, change);
      // One call at a time, however slow.
      asking ??= confirm(member).finally(() => {
        asking = undefined;
      });
      const warnings = await within(limits.staleCheckMs, asking);
      if (warnings !== undefined) return warnings;
    } while (performance.now() < untilMs);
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

function appliedWarnings(
  { nodeId, sharedState }: mokv.v1.StatusResponse,
  { trust }: Change,
): string[] {
  return trust?.policy === undefined || sharedState ? [] : [unmanagedWarning(nodeId)];
}
