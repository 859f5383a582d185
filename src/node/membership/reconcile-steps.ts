import type { Member } from '../gossip/core/output.ts';
import { gossipTags } from '../gossip/tags.ts';
import { type Configuration, type Server, serverOf } from '../raft/membership/configuration.ts';
import type { NewMember } from '../server/administration/cluster-service.ts';

/** A membership change that the leader makes to bring the Raft configuration in line with gossip. */
export type Step =
  | ({ readonly type: 'add' } & NewMember)
  /**
   * Demotes a voter that has lost its disk, and promotes it again once it has caught up. The node is not removed in
   * between, which keeps the leader from raising the cluster version beyond what the node supports. Raft
   * usually does this first (raft/membership/record-directories.ts), but not for a node at a new address.
   */
  | ({ readonly type: 'readd' } & NewMember)
  | { readonly type: 'move'; readonly id: string; readonly address: string }
  | { readonly type: 'remove'; readonly id: string };

/**
 * Returns the first required membership change that `isDue` accepts. For the local node, only an address change is
 * considered. `invited` lists the nodes that await promotion.
 */
export function nextStep(
  members: readonly Member[],
  self: string,
  { invited = [], ...configuration }: Configuration & { readonly invited?: readonly string[] },
  isDue: (step: Step) => boolean,
): Step | undefined {
  const joined = joinedTokens(members);
  for (const member of members) {
    const server = serverOf(configuration, member.name);
    const step =
      member.name === self ? moveStep(member, server) : stepFor(member, server, joined, invited);
    if (step !== undefined && isDue(step)) return step;
  }
  return undefined;
}

/**
 * Returns the membership change that a gossip member needs, if any. Failed members are not removed, and mokv nodes are
 * added only if they request to join or were invited.
 */
function stepFor(
  member: Member,
  server: Server | undefined,
  joined: ReadonlySet<string>,
  invited: readonly string[],
): Step | undefined {
  const { name: id, status, tags } = member;
  if (status === 'left') return server === undefined ? undefined : { type: 'remove', id };
  const address = tags.get(gossipTags.rpcAddress);
  if (status !== 'alive' || address === undefined) return undefined;
  const request = joinRequest(tags);
  if (request !== undefined && !joined.has(request.token)) {
    const type = server?.suffrage === 'voter' || server?.isReturning ? 'readd' : 'add';
    return { type, id, address, nonVoter: request.nonVoter };
  }
  if (server !== undefined) return moveStep(member, server);
  // Go mökv nodes never set the `join` tag, and neither does a former member that was invited back with its data.
  const isExpected = !tags.has(gossipTags.version) || invited.includes(id);
  return isExpected ? { type: 'add', id, address, nonVoter: false } : undefined;
}

/**
 * Returns a `move` step if the RPC address that the server advertises over gossip differs from its address in the Raft
 * configuration. The reconciler verifies a remote server's certificate before applying the step.
 */
function moveStep({ name: id, tags }: Member, server: Server | undefined): Step | undefined {
  const address = tags.get(gossipTags.rpcAddress);
  if (server === undefined || address === undefined || server.address === address) return undefined;
  return { type: 'move', id, address };
}

/**
 * Selects the address changes that can be committed as one configuration change. Addresses must be unique, so a change
 * is deferred if the new address still belongs to a server that is not also moving.
 */
export function batchableMoves(
  moves: ReadonlyMap<string, string>,
  { servers }: Configuration,
): ReadonlyMap<string, string> {
  const staying = new Set(servers.filter(({ id }) => !moves.has(id)).map(({ address }) => address));
  const possible = new Map([...moves].filter(([, address]) => !staying.has(address)));
  return possible.size === moves.size ? possible : batchableMoves(possible, { servers });
}

/** Returns the node's join request, or undefined if it is not requesting to join. */
function joinRequest(
  tags: Member['tags'],
): { readonly token: string; readonly nonVoter: boolean } | undefined {
  const voter = tags.get(gossipTags.join);
  if (voter !== undefined) return { token: voter, nonVoter: false };
  const nonVoter = tags.get(gossipTags.joinNonVoter);
  return nonVoter === undefined ? undefined : { token: nonVoter, nonVoter: true };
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
    (!tags.has(gossipTags.founding) && joinRequest(tags) === undefined)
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

/** Returns the tokens of pending join requests. */
export function joinTokens(members: readonly Member[]): ReadonlySet<string> {
  return new Set(members.flatMap((member) => joinTokenOf(member) ?? []));
}

export function joinTokenOf({ tags }: Member): string | undefined {
  return joinRequest(tags)?.token;
}
