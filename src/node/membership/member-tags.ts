import type { Member } from '../gossip/core/output.ts';
import { gossipTags } from '../gossip/tags.ts';

export interface JoinRequest {
  readonly token: string;
  readonly nonVoter: boolean;
  readonly address: string;
}

/** Returns the join requests of live members that no leader has acknowledged, by name. */
export function joinRequests(members: readonly Member[]): ReadonlyMap<string, JoinRequest> {
  const joined = joinedTokens(members);
  const requests = new Map<string, JoinRequest>();
  for (const member of members) {
    const { name, status, tags } = member;
    const [token, address] = [joinTokenOf(member), tags.get(gossipTags.rpcAddress)];
    if (status === 'alive' && token !== undefined && address !== undefined && !joined.has(token))
      requests.set(name, { token, address, nonVoter: !tags.has(gossipTags.join) });
  }
  return requests;
}

/** Whether the member has never caught up, and may still stop for lack of memory (admission.ts). */
export function isNewMember({ tags }: Member): boolean {
  return tags.get(gossipTags.memory) === 'new';
}

/** Returns the member's `founders` hash, or undefined if it is not bootstrapping. */
export function foundersTagOf({ status, tags }: Member): string | undefined {
  return status === 'alive' ? tags.get(gossipTags.founding) : undefined;
}

/** Whether the member had cluster data when last seen. Go mökv nodes don't report this and are assumed to have data. */
export function hasClusterData({ status, tags }: Pick<Member, 'status' | 'tags'>): boolean {
  if (status === 'left') return false;
  return (
    tags.has(gossipTags.cluster) ||
    (!tags.has(gossipTags.founding) && joinTokenOf({ tags }) === undefined)
  );
}

export function isInOtherCluster(
  { tags }: Pick<Member, 'tags'>,
  clusterId: string | undefined,
): boolean {
  const other = tags.get(gossipTags.cluster);
  return other !== undefined && clusterId !== undefined && other !== clusterId;
}

/** Returns the join tokens acknowledged in any member's `joined` tag. */
export function joinedTokens(members: readonly Member[]): ReadonlySet<string> {
  const texts = members.map(({ tags }) => tags.get(gossipTags.joined) ?? '');
  return new Set(texts.flatMap((text) => text.split(',')).filter((token) => token !== ''));
}

export function joinTokenOf({ tags }: Pick<Member, 'tags'>): string | undefined {
  return tags.get(gossipTags.join) ?? tags.get(gossipTags.joinNonVoter);
}
