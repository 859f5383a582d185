import type { mokv } from '../../api/gen/messages.js';
import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { buildOf, type ClusterView, rpcAddressOf } from './cluster-view.ts';

const limits = {
  silentMs: 2000,
  /** An older leader does not say who is behind. A member then counts as behind if it lacks more entries than this. */
  lagEntries: 1000,
} as const;

/**
 * A member as Raft, gossip and the node itself report it. What none of them reports is null. `ReportedMember` has the
 * exact types of `behind` and `commit`.
 */
export interface MemberRecord {
  readonly id: string;
  /** Null when it is not in the Raft configuration. */
  readonly raft: 'leader' | 'voter' | 'non-voter' | null;
  /** Null when it is not in the gossip pool, or the pool is not known. */
  readonly gossip: string | null;
  /** The address of its RPC port in the configuration, else the one that it announces. */
  readonly addr: string | null;
  /** The address of its RPC port as it announces it in the pool. */
  readonly announced_addr: string | null;
  readonly gossip_addr: string | null;
  readonly match_index: number | null;
  readonly applied_index: number | null;
  /** How many committed entries it does not have. */
  readonly lag: number | null;
  // biome-ignore lint/suspicious/noExplicitAny: 0.2.0 programs omit the field, and 0.3.0 programs never expect undefined
  readonly behind?: any;
  /** Milliseconds since it last answered the leader; null for the leader, and for a node that never did. */
  readonly contact_ms: number | null;
  /** The round trip from the node that gave the list of the pool. */
  readonly rtt_ms: number | null;
  readonly version: string | null;
  // biome-ignore lint/suspicious/noExplicitAny: as for `behind`, no other type keeps both releases compiling
  readonly commit?: any;
  readonly certificate_expiry_ms: number | null;
  /** Whether it knows a leader, and is neither behind nor drained. */
  readonly ready: boolean | null;
  readonly drained: boolean | null;
  readonly operations_per_second: number | null;
  readonly rss_bytes: number | null;
  /** What is wrong with it, or where Raft and gossip disagree; null when there is nothing. */
  readonly problem: string | null;
}

/** A member as the client returns it. */
export interface ReportedMember extends MemberRecord {
  /** Whether it has not applied what was committed a few seconds ago. Null when no leader says. */
  readonly behind: boolean | null;
  readonly commit: string | null;
}

/**
 * The nodes in the Raft configuration or in the pool. A node that left the pool is listed only when it is in the
 * configuration.
 */
export function memberRecords(view: ClusterView): ReportedMember[] {
  const { status, pool } = view;
  const isServer = (name: unknown) => status.servers.some(({ id }) => id === name);
  const nonMembers = (pool?.members ?? []).filter(
    (member) => !isServer(member.name) && member.status !== 'left',
  );
  return [
    ...status.servers.map((server) => recordOf(view, raftMember(status, server))),
    ...nonMembers.map(({ name }) => recordOf(view, nonMember(name ?? ''))),
  ];
}

type RaftMember = Pick<
  ReportedMember,
  'id' | 'raft' | 'addr' | 'match_index' | 'lag' | 'behind' | 'contact_ms'
>;

function nonMember(id: string): RaftMember {
  return {
    id,
    raft: null,
    addr: null,
    match_index: null,
    lag: null,
    behind: null,
    contact_ms: null,
  };
}

/** The state of a server as the leader reports it. */
export function raftMember(
  status: mokv.v1.StatusResponse,
  server: mokv.v1.IRaftServer,
): RaftMember {
  const { id, addr, voter } = server;
  const leads = id === status.leaderId && id !== '';
  const peer = status.peers.find((one) => one.id === id);
  const match = leads && status.role === 'leader' ? status.lastIndex : (peer?.matchIndex ?? null);
  const lag = match === null ? null : Math.max(status.commitIndex - match, 0);
  return {
    id: id ?? '',
    raft: leads ? 'leader' : voter ? 'voter' : 'non-voter',
    addr: addr ?? null,
    match_index: match,
    lag,
    behind: lag === null ? null : ((peer ?? status).behind ?? (lag > limits.lagEntries || null)),
    contact_ms: peer?.lastContactMs ?? null,
  };
}

function recordOf({ status, pool, nodes }: ClusterView, raft: RaftMember): ReportedMember {
  const member = pool?.members.find(({ name }) => name === raft.id);
  const node = nodes.get(raft.id);
  const announced = member === undefined ? null : (rpcAddressOf(member) ?? null);
  const { version, commit } = node ?? buildOf(member);
  const facts = {
    ...raft,
    gossip: member?.status ?? null,
    addr: raft.addr ?? announced,
    announced_addr: announced,
    gossip_addr: member?.addr ?? null,
    applied_index: node?.appliedIndex ?? null,
    rtt_ms: member?.rttMs ?? null,
    version: version || null,
    commit: commit || null,
    certificate_expiry_ms: node?.certificateExpiryMs || null,
    ready: node?.ready ?? null,
    drained: node?.drained ?? null,
    operations_per_second: node?.operationsPerSecond ?? null,
    rss_bytes: node?.rssBytes ?? null,
  };
  return { ...facts, problem: problemOf(facts, { status, pool, node }) };
}

function problemOf(
  member: Omit<ReportedMember, 'problem'>,
  {
    status,
    pool,
    node,
  }: Pick<ClusterView, 'status' | 'pool'> & { readonly node: mokv.v1.StatusResponse | undefined },
): string | null {
  const { raft, gossip, addr, announced_addr } = member;
  if (raft === null) return 'in gossip, not in raft';
  if (isSilent(member)) return 'unreachable';
  if (isEmptyVoter(member, node)) return 'started empty';
  if (member.behind) {
    const cause = status.alarms.find(({ subject }) => subject === member.id) ?? node?.alarms[0];
    return cause?.kind ?? 'behind';
  }
  if (member.drained) return 'drained';
  if (pool === undefined) return null;
  if (gossip === null) return 'in raft, not in gossip';
  if (gossip !== 'alive') return `${gossip} in gossip`;
  if (announced_addr !== null && announced_addr !== addr) return `announces ${announced_addr}`;
  return null;
}

/** Whether it is a voter that lost its disk. Such a node answers, but does not vote. */
export function isEmptyVoter(
  { raft }: Pick<MemberRecord, 'raft'>,
  node: mokv.v1.StatusResponse | undefined,
): boolean {
  return raft === 'voter' && node?.blank === true;
}

/** Whether a server counts for no quorum even when it answers, because it started empty or has moved. */
export function withholdsVote(
  { status, nodes }: Pick<ClusterView, 'status'> & Partial<Pick<ClusterView, 'nodes'>>,
  id: string,
): boolean {
  const peer = status.peers.find((one) => one.id === id);
  return peer?.withholdsVote === true || nodes?.get(id)?.blank === true;
}

/**
 * Whether it has not answered the leader for 2 s. The leader does not count such a node when a change needs a quorum.
 */
export function isSilent({
  raft,
  match_index,
  contact_ms,
}: Pick<MemberRecord, 'raft' | 'match_index' | 'contact_ms'>): boolean {
  if (raft === 'leader' || match_index === null) return false;
  return (contact_ms ?? limits.silentMs) >= limits.silentMs;
}

/** The error for a name that no member has. */
export function memberNotFound(id: string, servers: readonly { id?: string | null }[]): MokvError {
  const names = servers.map((server) => server.id).join(', ');
  return new MokvError('NOT_FOUND', `${quoted(id)} is no member; there are ${names}`, {
    hint: "'mokv member list' shows them",
  });
}
