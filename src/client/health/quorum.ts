import type { mokv } from '../../api/gen/messages.js';
import { faultTolerantVotersMin, majorityOf } from '../../shared/cluster/majority.ts';
import type { Quorum } from '../../shared/cluster/member-state.ts';
import { count } from '../../shared/text/quantity.ts';
import { isLeaderUnreachable } from './cluster-view.ts';
import { type HealthContext, idsOf } from './finding.ts';

export function countVoters(servers: readonly mokv.v1.IRaftServer[]): number {
  return servers.filter((server) => server.voter).length;
}

/** Computes the quorum size and failure tolerance, assuming that all voters are healthy. */
export function quorumRecord(voters: number) {
  const needed = majorityOf(voters);
  return { voters, needed, can_lose: Math.max(voters - needed, 0) };
}

export function quorumText(voters: number): string {
  const { needed, can_lose } = quorumRecord(voters);
  return `${count(voters, 'voter')}, needs ${needed}, can lose ${can_lose}`;
}

/**
 * Whether the cluster's failure tolerance can be determined. This needs the leader's status, which shows whether the
 * voters can reach each other. Without a leader, the client can only detect that too few voters are running.
 */
export function isToleranceKnown(facts: HealthContext): boolean {
  if (facts.status.role === 'leader') return true;
  return !isLeaderUnreachable(facts) && facts.quorum.failureTolerance < 0;
}

/**
 * Whether the status comes from a leader that reaches a quorum. Otherwise the reporting node may be the one that is cut
 * off, and the members that it misses may be the quorum, so no fix may tell the operator to stop or restart them.
 */
export function speaksForQuorum({ status, quorum }: HealthContext): boolean {
  return status.role === 'leader' && quorum.inContact >= quorum.needed;
}

/** Explains why invited nodes do not vote yet. Empty if there are none. */
export function promotionNotes({ members, quorum }: HealthContext): string[] {
  const ids = idsOf(members.filter((member) => member.awaits_promotion));
  if (ids.length === 0) return [];
  const hasEnough = quorum.voters + ids.length >= faultTolerantVotersMin;
  return [
    `${ids.join(', ')} will vote once ${hasEnough ? `${ids.length > 1 ? 'they have' : 'it has'} caught up` : 'a third node joins'}`,
  ];
}

/** Describes how many more failures the cluster can currently tolerate. */
export function toleranceText(facts: HealthContext): string {
  const { voters, healthy, needed, failureTolerance } = facts.quorum;
  if (!isToleranceKnown(facts))
    return `${count(voters, 'voter')}, needs ${needed}, failure tolerance unknown`;
  if (healthy === voters) return [quorumText(voters), ...promotionNotes(facts)].join('; ');
  const tolerance = failureTolerance < 0 ? 'quorum lost' : `can lose ${failureTolerance} more`;
  return `${healthyVotersText(facts.quorum)}, needs ${needed}, ${tolerance}`;
}

/**
 * Formats the number of healthy voters, e.g. "2 of 3 voters in contact". The wording depends on whether the other
 * voters are lagging, unable to vote or unreachable.
 */
export function healthyVotersText({ voters, inContact, voting, healthy }: Quorum): string {
  const state = healthy < voting ? 'current' : voting < inContact ? 'can vote' : 'in contact';
  return `${healthy} of ${count(voters, 'voter')} ${state}`;
}

/**
 * Returns `critical` if quorum is lost, or `warning` if one more failure would cause quorum loss. Does not warn about a
 * cluster of one or two voters that are all healthy.
 */
export function quorumSeverity({
  voters,
  healthy,
  needed,
}: Quorum): 'critical' | 'warning' | undefined {
  if (healthy < needed) return 'critical';
  return healthy === needed && healthy < voters ? 'warning' : undefined;
}
