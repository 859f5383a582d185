import type { mokv } from '../../api/gen/messages.js';
import { type MemberState, meetsLevel } from '../../shared/cluster/member-state.ts';
import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { buildOf, type ClusterView, rpcAddressOf } from './cluster-view.ts';
import { keyMismatch } from './gossip-keys.ts';
import { stateOf } from './states.ts';

/** A cluster member, as reported by Raft, gossip and the node itself. Unavailable fields are null. */
export interface MemberRecord {
  readonly id: string;
  /** The member's Raft role, or null if it is not in the Raft configuration. */
  readonly raft: 'leader' | 'voter' | 'non-voter' | null;
  /** The member's gossip status, or null if it is not in the pool or the pool could not be queried. */
  readonly gossip: string | null;
  /** The RPC address from the Raft configuration, falling back to the advertised address. */
  readonly addr: string | null;
  /** The RPC address that the member advertises through gossip. */
  readonly announced_addr: string | null;
  readonly gossip_addr: string | null;
  readonly match_index: number | null;
  readonly applied_index: number | null;
  /** The number of committed entries that the member has not replicated yet. */
  readonly lag: number | null;
  /** Whether the member lags by more than a few seconds. Null unless the leader reported it. */
  readonly behind: boolean | null;
  /**
   * Milliseconds since the member last responded to the leader. Null for the leader and for members that never
   * responded.
   */
  readonly contact_ms: number | null;
  /** Round-trip time from the node that provided the gossip member list. */
  readonly rtt_ms: number | null;
  readonly version: string | null;
  readonly commit: string | null;
  readonly certificate_expiry_ms: number | null;
  /** Whether the member has a leader and is neither behind nor drained. */
  readonly ready: boolean | null;
  readonly drained: boolean | null;
  readonly operations_per_second: number | null;
  readonly rss_bytes: number | null;
  /**
   * A short description of what is wrong with the member, such as a mismatch between Raft and gossip. Null if there is
   * no problem.
   */
  readonly problem: string | null;
  /** `unknown` for a node that is not in the Raft configuration. Later releases may add states. */
  readonly state: MemberState;
  /** Set for an invited non-voter that is promoted automatically once the cluster can have three voters. */
  readonly awaits_promotion?: true;
}

/**
 * Lists the nodes in the Raft configuration or the gossip pool. Nodes that left the pool are included only if they are
 * still in the configuration.
 */
export function memberRecords(view: ClusterView): MemberRecord[] {
  const { status, pool } = view;
  const isServer = (name: unknown) => status.servers.some(({ id }) => id === name);
  const nonMembers = (pool?.members ?? []).filter(
    (member) => !isServer(member.name) && member.status !== 'left',
  );
  const ids = [...status.servers.map(({ id }) => id), ...nonMembers.map(({ name }) => name)];
  return ids.map((id) => buildMemberRecord(view, id ?? ''));
}

function buildMemberRecord(view: ClusterView, id: string): MemberRecord {
  const { status, pool, nodes } = view;
  const server = status.servers.find((one) => one.id === id);
  const member = pool?.members.find(({ name }) => name === id);
  const node = nodes.get(id);
  const state = server ? stateOf(view, id) : 'unknown';
  const announced = (member && rpcAddressOf(member)) ?? null;
  const { version, commit } = node ?? buildOf(member);
  const facts = {
    id,
    raft: server ? roleOf(status, server) : null,
    addr: server?.addr ?? announced,
    ...progressOf(status, id, state),
    gossip: member?.status ?? null,
    announced_addr: announced,
    gossip_addr: member?.addr ?? null,
    rtt_ms: member?.rttMs ?? null,
    version: version || null,
    commit: commit || null,
    ...ownFields(node),
    state,
    ...(server?.awaitsPromotion && { awaits_promotion: true as const }),
  };
  return { ...facts, problem: findProblem(view, facts) };
}

function ownFields(node: mokv.v1.StatusResponse | undefined) {
  return {
    applied_index: node?.appliedIndex ?? null,
    certificate_expiry_ms: node?.certificateExpiryMs || null,
    ready: node?.ready ?? null,
    drained: node?.drained ?? null,
    operations_per_second: node?.operationsPerSecond ?? null,
    rss_bytes: node?.rssBytes ?? null,
  };
}

export function roleOf(
  { leaderId }: mokv.v1.StatusResponse,
  { id, voter }: mokv.v1.IRaftServer,
): NonNullable<MemberRecord['raft']> {
  if (id === leaderId && id !== '') return 'leader';
  return voter ? 'voter' : 'non-voter';
}

function progressOf(status: mokv.v1.StatusResponse, id: string, state: MemberState) {
  const isLeader = status.role === 'leader' && id === status.leaderId;
  const own = { matchIndex: status.lastIndex, behind: status.behind, lastContactMs: null };
  const peer = isLeader ? own : status.peers.find((one) => one.id === id);
  // A new leader reports a match index of 0 until the member responds, so treat 0 as unknown for a member that it has
  // not reached.
  const match = peer?.matchIndex || (peer && meetsLevel('inContact', state) ? 0 : null);
  return {
    match_index: match,
    lag: match === null ? null : Math.max(status.commitIndex - match, 0),
    behind: peer?.behind ?? null,
    contact_ms: peer?.lastContactMs ?? null,
  };
}

/** Maps a member's state to its `problem` value. Scripts match on these strings. */
function findProblem(view: ClusterView, member: Omit<MemberRecord, 'problem'>): string | null {
  const { id, raft, state, gossip, addr, announced_addr } = member;
  if (raft === null) return 'in gossip, not in raft';
  if (state === 'partitioned') return 'unreachable';
  if (isEmptyVoter(view, member)) return 'started empty';
  if (state === 'behind') {
    const cause = view.status.alarms.find(({ subject }) => subject === id);
    return (cause ?? view.nodes.get(id)?.alarms[0])?.kind ?? 'behind';
  }
  if (state !== 'healthy' && state !== 'no-leader' && state !== 'unknown') return state;
  if (member.drained) return 'drained';
  if (keyMismatch(view).ids.includes(id)) return 'wrong gossip key';
  if (!isPoolReliable(view)) return null;
  if (gossip === null) return 'in raft, not in gossip';
  if (gossip !== 'alive') return `${gossip} in gossip`;
  if (announced_addr !== null && announced_addr !== addr) return `announces ${announced_addr}`;
  return null;
}

/** Whether the gossip member list can be trusted. An isolated node reports all other nodes as failed. */
export function isPoolReliable(view: ClusterView): boolean {
  const id = view.pool?.nodeId;
  if (id === undefined) return false;
  return stateOf(view, id) !== 'partitioned' && !keyMismatch(view).ids.includes(id);
}

export function isVoter({ raft }: Pick<MemberRecord, 'raft'>): boolean {
  return raft === 'leader' || raft === 'voter';
}

/** Whether the member is a voter that lost its disk. It responds to requests but does not vote. */
export function isEmptyVoter(
  { nodes }: ClusterView,
  { id, raft }: Pick<MemberRecord, 'id' | 'raft'>,
): boolean {
  return raft === 'voter' && nodes.get(id)?.blank === true;
}

export function memberNotFound(id: string, servers: readonly { id?: string | null }[]): MokvError {
  const names = servers.map((server) => server.id).join(', ');
  return new MokvError('NOT_FOUND', `member ${quoted(id)} not found (members: ${names})`, {
    hint: "run 'mokv member list' to see all members",
  });
}
