import { commit, version } from '../../shared/version.ts';
import type { Member } from '../gossip/core/output.ts';
import { gossipTags } from '../gossip/tags.ts';
import { serverOf } from '../raft/membership/configuration.ts';
import type { RaftStatus } from '../raft/status.ts';
import { joinedTokens, joinTokenOf } from './member-tags.ts';

const limits = {
  /** Maximum number of join tokens in the leader's `joined` tag. A member's tags must fit in 512 bytes in total. */
  joinedTokensMax: 8,
  /** A token and its comma. */
  tokenBytes: 13,
  /** A longer client address, such as the DNS name of a pod, takes its space from the tokens. */
  clientAddressBytes: 100,
} as const;

export interface GossipPool {
  members(): readonly Member[];
  setTags(tags: ReadonlyMap<string, string>): void;
}

/** The values that this node advertises over gossip. */
export interface NodeTags {
  readonly rpcAddress: string;
  /** The client address, if it differs from the RPC address. */
  readonly clientAddress?: string | undefined;
  /** Set while an empty node is requesting to join. Unique to each startup. */
  readonly joinToken: string | undefined;
  /** Whether the node stays a non-voter after joining. */
  readonly nonVoter?: boolean;
  /** Returns the `founding` tag, which is set until the node knows that the cluster exists. */
  readonly founding?: (() => string | undefined) | undefined;
  readonly isDiskFull?: () => boolean;
  readonly clusterId?: string | undefined;
  readonly memory?: string;
  readonly backupSettings?: string | undefined;
}

/**
 * Maintains this node's side of the join handshake. A node requests to join by advertising a token in its `join` tag,
 * and the leader acknowledges by listing the token in its `joined` tag. The new member then removes its `join` tag,
 * after which the leader removes the token.
 */
export class OwnTags {
  readonly #id: string;
  readonly #pool: GossipPool;
  #tags: NodeTags;
  #joined: readonly string[] = [];
  #isDiskFull = false;

  constructor({ id, pool, tags }: { id: string; pool: GossipPool; tags: NodeTags }) {
    this.#id = id;
    this.#pool = pool;
    this.#tags = tags;
  }

  acknowledge(token: string): void {
    this.#publish([...this.#joined, token]);
  }

  update(members: readonly Member[], status: RaftStatus): void {
    const { configuration, isBlank, cluster } = status;
    const joined = this.#joined.filter((token) =>
      members.some((one) => joinTokenOf(one) === token),
    );
    const suffrage = isBlank ? undefined : serverOf(configuration, this.#id)?.suffrage;
    // A non-voter with no gossip peers cannot have joined through gossip, so an operator must have added it. Treat its
    // join as complete, which leaves the decision to promote it to the operator.
    const isAdded = suffrage !== undefined && members.length === 1;
    const { joinToken, nonVoter, founding, clusterId } = this.#tags;
    // The leader may promote a wiped voter before it sees the request. If that is to be a non-voter, it must stand.
    const hasJoined = isAdded || (suffrage === 'voter' && !nonVoter);
    const isDone = joinToken !== undefined && (hasJoined || joinedTokens(members).has(joinToken));
    const isFounded = founding !== undefined && founding() === undefined;
    const isSame = joined.length === this.#joined.length && cluster?.id === clusterId;
    const isDiskFull = this.#tags.isDiskFull?.() ?? false;
    if (!isDone && !isFounded && isSame && isDiskFull === this.#isDiskFull) return;
    this.#isDiskFull = isDiskFull;
    this.#tags = {
      ...this.#tags,
      joinToken: isDone ? undefined : joinToken,
      founding: isFounded ? undefined : founding,
      clusterId: cluster?.id,
    };
    this.#publish(joined);
  }

  #publish(joined: readonly string[]): void {
    const excessBytes = Math.max(
      (this.#tags.clientAddress?.length ?? 0) - limits.clientAddressBytes,
      0,
    );
    // The disk tag takes the space of one token.
    const count =
      limits.joinedTokensMax -
      Math.ceil(excessBytes / limits.tokenBytes) -
      Number(this.#isDiskFull);
    this.#joined = joined.slice(-Math.max(count, 1));
    this.#pool.setTags(buildGossipTags(this.#tags, this.#joined));
  }
}

/** Builds this node's gossip tags. */
export function buildGossipTags(
  {
    rpcAddress,
    clientAddress,
    joinToken,
    nonVoter,
    founding,
    clusterId,
    memory,
    backupSettings,
    isDiskFull,
  }: NodeTags,
  joined: readonly string[],
): ReadonlyMap<string, string> {
  const tags = new Map<string, string>([
    [gossipTags.rpcAddress, rpcAddress],
    [gossipTags.version, version],
  ]);
  if (commit !== '') tags.set(gossipTags.commit, commit);
  if (clientAddress !== undefined) tags.set(gossipTags.clientAddress, clientAddress);
  const join = nonVoter ? gossipTags.joinNonVoter : gossipTags.join;
  if (joinToken !== undefined) tags.set(join, joinToken);
  const foundersTag = founding?.();
  if (foundersTag !== undefined) tags.set(gossipTags.founding, foundersTag);
  if (clusterId !== undefined) tags.set(gossipTags.cluster, clusterId);
  if (memory !== undefined) tags.set(gossipTags.memory, memory);
  if (backupSettings !== undefined) tags.set(gossipTags.backupSettings, backupSettings);
  if (isDiskFull?.()) tags.set(gossipTags.disk, 'full');
  if (joined.length > 0) tags.set(gossipTags.joined, joined.join(','));
  return tags;
}
