import { okToStop } from '../../../shared/cluster/member-state.ts';
import type { Member } from '../../gossip/core/output.ts';
import { gossipTags } from '../../gossip/tags.ts';
import { isVoter, type ServerId } from '../../raft/membership/configuration.ts';
import type { RaftStatus } from '../../raft/status.ts';
import { voterStates } from '../../raft/voter-health.ts';
import { hasClusterData, joinTokenOf } from '../member-tags.ts';
import { isSurplus, isWanted, type Scale } from './stateful-set.ts';

/** This node's view of the cluster. */
export interface View {
  readonly self: ServerId;
  readonly status: RaftStatus;
  readonly members: readonly Member[];
  /** Voters with permission to stop. They may still respond, but must not count toward the quorum. */
  readonly stopping: readonly ServerId[];
}

/** A change that the leader makes to bring cluster membership in line with the StatefulSet's replica count. */
export type ScalingStep =
  | { readonly type: 'remove'; readonly id: ServerId }
  /** The leader's own pod was scaled down. It transfers leadership, and its successor removes it. */
  | { readonly type: 'handOver'; readonly id: ServerId }
  /** Prunes a pod that was scaled down while offline, which would otherwise stay in the gossip pool as failed. */
  | { readonly type: 'forget'; readonly id: ServerId }
  /** Re-adds a pod that returned with its old volume. Empty pods join through the reconciler instead. */
  | { readonly type: 'add'; readonly id: ServerId; readonly address: string };

/** Returns the steps that are currently safe. Run only one, since each can make the others unsafe. */
export function scalingSteps(view: View, scale: Scale): readonly ScalingStep[] {
  const { role, configurationIndex, commitIndex } = view.status;
  if (role !== 'leader' || configurationIndex > commitIndex) return [];
  return [
    ...removals(view, scale),
    ...view.members.flatMap((member) => stepFor(member, view.status, scale) ?? []),
  ];
}

/**
 * Returns the steps that remove scaled-down pods. The leader is removed last, so that leadership does not pass to a pod
 * that is also being removed.
 */
function removals(view: View, scale: Scale): ScalingStep[] {
  const { self, status } = view;
  const surplus = status.configuration.servers.filter(({ id }) => isSurplus(id, scale));
  return surplus
    .filter(({ id }) => (id !== self || surplus.length === 1) && keepsQuorumWithout(id, view))
    .map(({ id }) => ({ type: id === self ? 'handOver' : 'remove', id }));
}

function keepsQuorumWithout(id: ServerId, { status, stopping }: View): boolean {
  if (!isVoter(status.configuration, id)) return true;
  return okToStop(voterStates(status, id), stopping).ok;
}

function stepFor(member: Member, status: RaftStatus, scale: Scale): ScalingStep | undefined {
  const { name: id, tags } = member;
  const { configuration, cluster, expelled } = status;
  if (isVoter(configuration, id)) return undefined;
  if (member.status === 'failed' && isSurplus(id, scale)) return { type: 'forget', id };
  const address = tags.get(gossipTags.rpcAddress);
  const hasOurData =
    joinTokenOf(member) === undefined && tags.get(gossipTags.cluster) === cluster?.id;
  const isBack = member.status === 'alive' && hasOurData && isWanted(id, scale);
  if (!isBack || address === undefined || expelled?.has(id) === true) return undefined;
  return { type: 'add', id, address };
}

/**
 * Returns the pods that the first pod must wait for before bootstrapping a new cluster, or undefined if it must not
 * bootstrap. It waits for all pods, because a majority cannot rule out an existing cluster: after scaling from 1 to 3
 * replicas, two pods have no data and the third may be down.
 */
export function missingFounders(
  { self, members }: Pick<View, 'self' | 'members'>,
  { name, replicas, pods }: Scale,
): readonly string[] | undefined {
  const others = members.filter((member) => member.name !== self);
  if (replicas === 0 || others.some(hasClusterData)) return undefined;
  const present = others.filter(({ status }) => status === 'alive').map((member) => member.name);
  const all = Array.from({ length: Math.max(replicas, pods) }, (_, index) => `${name}-${index}`);
  return all.filter((id) => id !== self && !present.includes(id));
}
