import type { Member } from '../gossip/core/output.ts';
import { type Configuration, type Server, serverOf } from '../raft/membership/configuration.ts';
import type { NewMember } from '../server/administration/cluster-service.ts';

/** The gossip tags of a node. mökv nodes have only the first of them. */
export const gossipTags = {
  rpcAddress: 'rpc_addr',
  /** The address of the same port for clients, if it is another one. */
  clientAddress: 'client_addr',
  version: 'mokv',
  commit: 'commit',
  /** Set by a node without data that wants to be a voter. The value is a token that no other start has. */
  join: 'join',
  /**
   * Set instead of `join` by a node that is to stay a non-voter. A leader that does not know this tag ignores the
   * node.
   */
  joinNonVoter: 'join_nonvoter',
  /**
   * Set by a founder that knows no cluster, or has bootstrapped one that has no leader yet. The value identifies its
   * list of founders.
   */
  founding: 'founding',
  /** The id of the node's cluster. A leader ignores members of other clusters. */
  cluster: 'cluster',
  /**
   * The tokens of nodes that this node has added as the leader, separated by commas. Those nodes then remove their
   * `join` tag.
   */
  joined: 'joined',
  /** Set by a node with backup-dir: when it last saved and failed, and whether it saves now (backup/schedule.ts). */
  backup: 'backup',
  /** The hashes of the node's store at one index (verification/contents-report.ts). */
  contents: 'contents',
  /** What the node has room for (member-memory.ts). */
  memory: 'memory',
} as const;

/** A difference between gossip and the Raft configuration that the leader corrects. */
export type Step =
  | ({ readonly type: 'add' } & NewMember)
  /**
   * A voter that has lost its disk is demoted, and promoted once it has caught up. It stays a member throughout, so no
   * leader raises the cluster version beyond what it supports.
   */
  | ({ readonly type: 'readd' } & NewMember)
  | { readonly type: 'move'; readonly id: string; readonly address: string }
  | { readonly type: 'remove'; readonly id: string };

/** Returns the first step that is due. For this node itself, only a move is possible. */
export function nextStep(
  members: readonly Member[],
  self: string,
  configuration: Configuration,
  isDue: (step: Step) => boolean,
): Step | undefined {
  const joined = joinedTokens(members);
  for (const member of members) {
    const server = serverOf(configuration, member.name);
    const step = member.name === self ? moveOf(member, server) : stepFor(member, server, joined);
    if (step !== undefined && isDue(step)) return step;
  }
  return undefined;
}

/** Only deliberate changes count: a failed member stays, and a node that did not ask to join is not added. */
function stepFor(
  member: Member,
  server: Server | undefined,
  joined: ReadonlySet<string>,
): Step | undefined {
  const { name: id, status, tags } = member;
  if (status === 'left') return server === undefined ? undefined : { type: 'remove', id };
  const address = tags.get(gossipTags.rpcAddress);
  if (status !== 'alive' || address === undefined) return undefined;
  const wish = joinWish(tags);
  if (wish !== undefined && !joined.has(wish.token)) {
    const type = server?.suffrage === 'voter' ? 'readd' : 'add';
    return { type, id, address, nonVoter: wish.nonVoter };
  }
  // mökv nodes have no tag for joining, so they are added as soon as they are in the pool.
  if (server !== undefined) return moveOf(member, server);
  return tags.has(gossipTags.version) ? undefined : { type: 'add', id, address, nonVoter: false };
}

/**
 * Returns a move if the server has another address than in the configuration. Before the change, the reconciler checks
 * the certificate of every server except this one.
 */
function moveOf({ name: id, tags }: Member, server: Server | undefined): Step | undefined {
  const address = tags.get(gossipTags.rpcAddress);
  if (server === undefined || address === undefined || server.address === address) return undefined;
  return { type: 'move', id, address };
}

/**
 * Selects the moves that one change can contain. No two servers may have the same address, so a server has to wait
 * while its new address belongs to one that is not known to have moved.
 */
export function movesTogether(
  moves: ReadonlyMap<string, string>,
  { servers }: Configuration,
): ReadonlyMap<string, string> {
  const staying = new Set(servers.filter(({ id }) => !moves.has(id)).map(({ address }) => address));
  const possible = new Map([...moves].filter(([, address]) => !staying.has(address)));
  return possible.size === moves.size ? possible : movesTogether(possible, { servers });
}

/** How a node without data asks to join; undefined for other nodes. */
function joinWish(
  tags: Member['tags'],
): { readonly token: string; readonly nonVoter: boolean } | undefined {
  const voter = tags.get(gossipTags.join);
  if (voter !== undefined) return { token: voter, nonVoter: false };
  const nonVoter = tags.get(gossipTags.joinNonVoter);
  return nonVoter === undefined ? undefined : { token: nonVoter, nonVoter: true };
}

/** The list of founders with which a member wants to bootstrap a cluster; undefined if it does not want to. */
export function foundersTagOf({ status, tags }: Member): string | undefined {
  return status === 'alive' ? tags.get(gossipTags.founding) : undefined;
}

/**
 * Whether the member has data of a cluster, or had some when it was last seen. mökv nodes do not report this, and are
 * assumed to have data.
 */
export function knowsCluster({ status, tags }: Member): boolean {
  if (status === 'left') return false;
  return (
    tags.has(gossipTags.cluster) || (!tags.has(gossipTags.founding) && joinWish(tags) === undefined)
  );
}

export function isOfOtherCluster(
  { tags }: Pick<Member, 'tags'>,
  clusterId: string | undefined,
): boolean {
  const other = tags.get(gossipTags.cluster);
  return other !== undefined && clusterId !== undefined && other !== clusterId;
}

/** The join tokens that a member reports in its `joined` tag. */
export function joinedTokens(members: readonly Member[]): ReadonlySet<string> {
  const texts = members.map(({ tags }) => tags.get(gossipTags.joined) ?? '');
  return new Set(texts.flatMap((text) => text.split(',')).filter((token) => token !== ''));
}

/** The tokens of members that still ask to join. */
export function joinTokens(members: readonly Member[]): ReadonlySet<string> {
  return new Set(members.flatMap((member) => joinTokenOf(member) ?? []));
}

export function joinTokenOf({ tags }: Member): string | undefined {
  return joinWish(tags)?.token;
}
