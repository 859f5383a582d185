import type { mokv } from '../../api/gen/messages.js';
import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import type { MokvError } from '../../shared/errors.ts';
import type { Build } from '../../shared/version.ts';
import type { RapidElections } from './rapid-elections.ts';

const limits = {
  /**
   * Maximum time since the last Raft message for a peer to count as recently contacted. Spans several heartbeats and
   * scales with the election timeout.
   */
  recentContactMs: 300,
} as const;

type Status = mokv.v1.StatusResponse;

/** Gossip tags that mokv nodes advertise. */
const tags = { rpcAddress: 'rpc_addr', version: 'mokv', commit: 'commit', disk: 'disk' } as const;

/** Reports from the leader, the gossip pool and each node, collected at roughly the same time. */
export interface ClusterView {
  /** The leader's status, or any node's status if there is no leader. */
  readonly status: mokv.v1.StatusResponse;
  /** Undefined if the server has no gossip pool or did not respond. */
  readonly pool: mokv.v1.MembersResponse | undefined;
  /** Each node's own status, by node name. Omits nodes that did not respond in time. */
  readonly nodes: ReadonlyMap<string, mokv.v1.StatusResponse>;
  /** When the reports were collected, in Unix milliseconds. */
  readonly now: number;
  /** Clock offsets by node name. */
  readonly clocks?: ReadonlyMap<string, ClockOffset>;
  /** Errors from querying nodes directly, by node name. `nodes` may still have a status that the leader relayed. */
  readonly failures?: ReadonlyMap<string, MokvError>;
  /** Members whose status request also timed out when relayed through the leader. */
  readonly unresponsive?: readonly string[];
  /** Set while the leader keeps changing. The reports may then come from different terms. */
  readonly rapidElections?: RapidElections | undefined;
}

/**
 * Lower and upper bounds on how far a node's clock is ahead of this machine's. The uncertainty is the round-trip time
 * of the status request.
 */
export interface ClockOffset {
  readonly minMs: number;
  readonly maxMs: number;
}

/**
 * Returns the leader's status if available, or else the first status received. Only the leader reports replication
 * progress, and the first node to respond may be partitioned from the leader.
 */
export function bestStatus(first: Status, others: readonly Status[]): Status {
  const isOurs = ({ nodeId, clusterId }: Status): boolean =>
    first.clusterId === ''
      ? nodeId === first.leaderId || first.servers.some(({ id }) => id === nodeId)
      : clusterId === first.clusterId;
  const leaders = [first, ...others.filter(isOurs)].filter(({ role }) => role === 'leader');
  return leaders.toSorted((a, b) => b.term - a.term)[0] ?? first;
}

/** Returns the statuses of the nodes in the Raft configuration, sorted by name. */
export function memberStatuses({ status, nodes }: ClusterView): [id: string, node: Status][] {
  const members = [...nodes].filter(([id]) => status.servers.some((server) => server.id === id));
  return members.sort(([a], [b]) => (a < b ? -1 : 1));
}

/**
 * Whether the node that reported `status` had recent contact with `id`. A leader tracks all peers, a follower only its
 * leader.
 */
export function hasRecentContact({ status }: ClusterView, id: string): boolean {
  const { peers, leaderId, leaderContactMs } = status;
  const ms =
    id === leaderId ? leaderContactMs : peers.find((peer) => peer.id === id)?.lastContactMs;
  return ms != null && ms < scaleTimeout(limits.recentContactMs, status);
}

/** Whether the cluster has a leader that this client cannot reach. */
export function isLeaderUnreachable(view: ClusterView): boolean {
  const { role, leaderId, term } = view.status;
  if (role === 'leader' || leaderId === '') return false;
  const reply = view.nodes.get(leaderId);
  const hasSteppedDown = reply !== undefined && reply.role !== 'leader' && reply.term >= term;
  return !hasSteppedDown && hasRecentContact(view, leaderId);
}

/** Returns the members that the leader can reach but this client cannot. */
export function unreachableFromClient(view: ClusterView): string[] {
  return view.status.peers
    .map(({ id }) => id ?? '')
    .filter((id) => (!view.nodes.has(id) || view.failures?.has(id)) && hasRecentContact(view, id))
    .toSorted();
}

/** Returns a gossip member's advertised RPC address (host:port), or undefined if it runs neither mokv nor Go mökv. */
export function rpcAddressOf(member: mokv.v1.IPoolMember): string | undefined {
  return member.tags?.[tags.rpcAddress];
}

/** Returns a gossip member's advertised mokv build. The fields are empty if it does not run mokv. */
export function buildOf(member: mokv.v1.IPoolMember | undefined): Build {
  return { version: member?.tags?.[tags.version] ?? '', commit: member?.tags?.[tags.commit] ?? '' };
}

/** Whether the member had the disk-full alarm when it last gossiped. */
export function hadFullDisk({ pool }: ClusterView, id: string): boolean {
  return pool?.members.find(({ name }) => name === id)?.tags?.[tags.disk] === 'full';
}

/** Returns the node's own diagnosis of why it cannot join its cluster. */
export function joinAlarmOf(node: Status | undefined): Status['alarms'][number] | undefined {
  return node?.alarms.find(({ kind }) => kind === 'cannot-join');
}
