import type { mokv } from '../../api/gen/messages.js';
import { scaled } from '../../shared/cluster/election-timeout.ts';
import type { MokvError } from '../../shared/errors.ts';
import type { Build } from '../../shared/version.ts';

const limits = {
  /** A leader and a follower hear from each other several times within this. It grows with the election timeout. */
  heardMs: 300,
} as const;

type Status = mokv.v1.StatusResponse;

/** The tags that nodes of mokv have in the gossip pool. */
const tags = { rpcAddress: 'rpc_addr', version: 'mokv', commit: 'commit' } as const;

/** What the leader, the gossip pool and each node report, at about one moment. */
export interface ClusterView {
  /** The status of the leader or, without a leader, of any node. */
  readonly status: mokv.v1.StatusResponse;
  /** Undefined when the server has no pool, or did not answer. */
  readonly pool: mokv.v1.MembersResponse | undefined;
  /** The status that each node gives of itself, by name. Nodes that did not answer in time are missing. */
  readonly nodes: ReadonlyMap<string, mokv.v1.StatusResponse>;
  /** Unix milliseconds. */
  readonly now: number;
  /** By node name. Older nodes do not report their clocks. */
  readonly clocks?: ReadonlyMap<string, ClockOffset>;
  /** By node name: why it did not answer this client. `nodes` has its status anyway if the leader relayed it. */
  readonly failures?: ReadonlyMap<string, MokvError>;
  /** Members whose status timed out through the leader too. */
  readonly unresponsive?: readonly string[];
}

/** Bounds on how far a node's clock is ahead of this machine's. They differ by the latency of the request. */
export interface ClockOffset {
  readonly minMs: number;
  readonly maxMs: number;
}

/** Only the leader knows the progress of the others. The node that answered first may be partitioned from it. */
export function bestStatus(first: Status, others: readonly Status[]): Status {
  const isOurs = ({ nodeId, clusterId }: Status): boolean =>
    first.clusterId === ''
      ? nodeId === first.leaderId || first.servers.some(({ id }) => id === nodeId)
      : clusterId === first.clusterId;
  const leaders = [first, ...others.filter(isOurs)].filter(({ role }) => role === 'leader');
  return leaders.toSorted((a, b) => b.term - a.term)[0] ?? first;
}

/** The answers of the nodes in the Raft configuration, sorted by name. */
export function memberStatuses({ status, nodes }: ClusterView): [id: string, node: Status][] {
  const members = [...nodes].filter(([id]) => status.servers.some((server) => server.id === id));
  return members.sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Whether the node that gave `status` has just heard from this one: from a peer if it leads, else from its leader. */
export function isHeard({ status }: ClusterView, id: string): boolean {
  const { peers, leaderId, leaderContactMs } = status;
  const ms =
    id === leaderId ? leaderContactMs : peers.find((peer) => peer.id === id)?.lastContactMs;
  return ms != null && ms < scaled(limits.heardMs, status);
}

/** Whether there is a leader whose status this client does not get. */
export function isLeaderOutOfReach(view: ClusterView): boolean {
  const { role, leaderId } = view.status;
  return role !== 'leader' && leaderId !== '' && isHeard(view, leaderId);
}

/** The members that answer the leader, but not this client. */
export function outOfReach(view: ClusterView): string[] {
  return view.status.peers
    .map(({ id }) => id ?? '')
    .filter((id) => (!view.nodes.has(id) || view.failures?.has(id)) && isHeard(view, id))
    .toSorted();
}

/** host:port of the RPC port that a member of the pool announces; undefined when it is no node of mokv or mökv. */
export function rpcAddressOf(member: mokv.v1.IPoolMember): string | undefined {
  return member.tags?.[tags.rpcAddress];
}

/** The build of mokv that a member of the pool announces; empty when it runs another program. */
export function buildOf(member: mokv.v1.IPoolMember | undefined): Build {
  return { version: member?.tags?.[tags.version] ?? '', commit: member?.tags?.[tags.commit] ?? '' };
}
