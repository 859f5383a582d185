import type { mokv } from '../../api/gen/messages.js';
import type { NodeResponses } from '../../client/administration/cluster-probe.ts';
import type { Assessment } from '../../client/health/assess.ts';
import type { ClusterView } from '../../client/health/cluster-view.ts';
import type { MemberRecord } from '../../client/health/members.ts';
import type { MemberState } from '../../shared/cluster/member-state.ts';
import {
  formatAge,
  formatCount,
  formatDays,
  formatRtt,
  formatShortDuration,
  formatSize,
} from '../../shared/text/quantity.ts';
import type { Tone } from '../../terminal/styled-text.ts';
import type { Charset } from '../../terminal/terminal-text.ts';
import { formatSpan } from './events.ts';
import { type Column, numberColumn, textColumn } from './table.ts';

type Status = mokv.v1.StatusResponse;

/** A node's state, combined from Raft, gossip and the node's own status. */
export interface NodeRow {
  readonly id: string;
  /** The node's RPC address (host:port), if known. */
  readonly addr: string | undefined;
  /** Undefined if the node is not in the Raft configuration. */
  readonly raft: 'leader' | 'voter' | 'non-voter' | undefined;
  /** Set if the node appears only in the gossip pool or only in the Raft configuration. */
  readonly ghost: 'gossip-only' | 'raft-only' | undefined;
  /**
   * "alive", "suspect", "failed", "leaving" or "left". Undefined if the node is not in the gossip pool or the pool
   * could not be queried.
   */
  readonly gossip: string | undefined;
  readonly role: 'leader' | 'follower' | 'candidate' | undefined;
  readonly appliedIndex: number | undefined;
  readonly lag: number | undefined;
  /** Milliseconds since the node last responded to the leader. */
  readonly contactMs: number | undefined;
  readonly rtt: Rtt;
  readonly operationsPerSecond: number | undefined;
  readonly rssBytes: number | undefined;
  /** The data directory's file system. Undefined if the node does not report it. */
  readonly disk?:
    | { readonly bytes: number; readonly freeBytes: number; readonly tone: Tone }
    | undefined;
  readonly keys: number | undefined;
  readonly uptimeMs: number | undefined;
  readonly certificateExpiryMs: number | undefined;
  readonly version: string | undefined;
  readonly ready: boolean | undefined;
  readonly drained: boolean | undefined;
  /** Describes a mismatch between Raft and gossip, or why the node is considered lost. */
  readonly problem: string | undefined;
  readonly state: MemberState;
  readonly condition: Condition;
}

/** A node's health. `lost` means that neither this client nor the leader can reach it. */
export type Condition =
  | { readonly type: 'lost'; readonly heardAtMs: number | undefined }
  | { readonly type: 'well' | 'trouble'; readonly remark: string }
  /** The node responds, but is too stale to authenticate this user. */
  | { readonly type: 'refusing'; readonly remark: string; readonly fix: string };

/** Round-trip time between this client and the node. */
type Rtt =
  | { readonly type: 'measured'; readonly ms: number }
  | { readonly type: 'timeout' }
  | { readonly type: 'unknown' };

export function toNodeRow(
  member: MemberRecord,
  view: Assessment,
  responses: NodeResponses | undefined,
  commitIndex: number,
): Omit<NodeRow, 'condition'> {
  const { id, raft, gossip, state } = member;
  const status = view.nodes.get(id);
  const known = status ?? responses?.last?.value;
  return {
    id,
    addr: member.addr ?? undefined,
    raft: raft ?? undefined,
    ghost: findMembershipMismatch(member, view),
    gossip: gossip ?? undefined,
    role: roleOf(status?.role),
    // If the node did not report its applied index, fall back to the leader's match index for it. That estimate is only
    // reliable for a healthy member.
    appliedIndex:
      member.applied_index ?? (state === 'healthy' ? member.match_index : null) ?? undefined,
    lag: lagOf(member, commitIndex, status),
    contactMs: member.contact_ms ?? undefined,
    rtt: rttOf(responses),
    operationsPerSecond: status?.operationsPerSecond,
    rssBytes: status?.rssBytes,
    disk: status && diskOf(status, view),
    keys: status?.keys,
    uptimeMs: status?.uptimeMs,
    certificateExpiryMs: member.certificate_expiry_ms ?? (known?.certificateExpiryMs || undefined),
    version: member.version ?? known?.version,
    ready: status?.ready,
    drained: status?.drained,
    problem:
      member.problem ?? (responses?.attempt.type === 'failed' ? 'does not answer here' : undefined),
    state,
  };
}

function diskOf({ nodeId, diskBytes, diskFreeBytes }: Status, view: Assessment): NodeRow['disk'] {
  const { severity } =
    view.findings.find(
      ({ code, subjects }) => /^disk-.*full$/.test(code) && subjects?.includes(nodeId),
    ) ?? {};
  const tone = severity === 'critical' ? 'bad' : severity ? 'warning' : 'normal';
  return diskBytes ? { bytes: diskBytes, freeBytes: diskFreeBytes, tone } : undefined;
}

function findMembershipMismatch(member: MemberRecord, { pool }: ClusterView): NodeRow['ghost'] {
  if (member.raft === null) return 'gossip-only';
  return pool !== undefined && member.gossip === null ? 'raft-only' : undefined;
}

function roleOf(role: string | undefined): NodeRow['role'] {
  return role === 'leader' || role === 'follower' || role === 'candidate' ? role : undefined;
}

/** Counts the committed entries that the node has not applied or, if it is unreachable, has not replicated. */
function lagOf(
  { raft, lag, match_index }: MemberRecord,
  clusterCommitIndex: number,
  own: Status | undefined,
): number | undefined {
  if (raft === null) return undefined;
  if (own === undefined) return lag ?? undefined;
  // Total lag is the replication lag reported by the leader plus the node's own apply lag. The leader and the node were
  // polled at different times, so subtracting their indexes would count writes made between the polls as lag.
  // A new leader's match index is 0 until the node responds.
  if (lag === null || !match_index) return Math.max(clusterCommitIndex - own.appliedIndex, 0);
  return lag + Math.max(own.commitIndex - own.appliedIndex, 0);
}

/**
 * Returns a member's applied index as of the displayed commit index. The index that the node reported is from another
 * poll, so under load it could exceed the commit index or contradict the lag.
 */
export function appliedAt(commitIndex: number, { appliedIndex, lag }: NodeRow): number | undefined {
  return appliedIndex === undefined || lag === undefined
    ? appliedIndex
    : Math.max(commitIndex - lag, 0);
}

function rttOf(responses: NodeResponses | undefined): NodeRow['rtt'] {
  switch (responses?.attempt.type) {
    case 'answered':
      return responses.attempt.rttMs === undefined
        ? { type: 'unknown' }
        : { type: 'measured', ms: responses.attempt.rttMs };
    case 'failed':
      return { type: 'timeout' };
    case 'denied':
    case undefined:
      return { type: 'unknown' };
  }
}

/** Returns the columns for `top --once`. */
export function nodeColumns({
  commitIndex,
  nowMs,
  charset,
}: {
  readonly commitIndex: number;
  readonly nowMs: number;
  readonly charset: Charset;
}): readonly Column<NodeRow>[] {
  const star = charset === 'ascii' ? '*' : '★';
  return [
    textColumn('NODE', 0, ({ id, ghost }) => (ghost === 'gossip-only' ? `(${id})` : id)),
    textColumn('RAFT', 0, (row) => `${markOf(row, star)} ${roleText(row)}`),
    gossipColumn,
    ...statColumns(commitIndex, nowMs),
    textColumn('', 6.5, problemText, { flexible: { min: 20 } }),
  ];
}

/** Returns the columns for the nodes pane. Values that may be stale are hidden for unreachable nodes. */
export function paneColumns({
  cluster,
  nowMs,
  stepMs,
  charset,
}: {
  readonly cluster:
    | { readonly nodes: readonly NodeRow[]; readonly commitIndex: number }
    | undefined;
  readonly nowMs: number;
  readonly stepMs: number;
  readonly charset: Charset;
}): readonly Column<NodeRow>[] {
  const [star, cross] = charset === 'ascii' ? (['*', 'x'] as const) : (['★', '✗'] as const);
  const always = { align: 'left', hideOrder: 0, tone: conditionTone } as const;
  const mark = ({ condition, raft }: NodeRow): string =>
    ({ lost: cross, trouble: '!', refusing: '!', well: raft === 'leader' ? star : ' ' })[
      condition.type
    ];
  return [
    { ...always, name: '', text: mark },
    { ...always, name: 'NODE', text: ({ id }) => id },
    blankIfLost({ ...always, name: 'ROLE', text: roleText }),
    // Keep showing an unreachable node's gossip state, because other nodes still report it. Blank the column only when
    // all nodes are unreachable.
    { ...(cluster?.nodes.every(isLost) ? blankIfLost(gossipColumn) : gossipColumn), hideOrder: 12 },
    // In a narrow pane, hide the CONTACT column before RTT, because the REMARK column already shows when a node has
    // been unreachable for a long time.
    ...statColumns(cluster?.commitIndex ?? 0, nowMs + stepMs)
      .map((column) => (column.name === 'CONTACT' ? { ...column, hideOrder: 5 } : column))
      .map((column) => (column.wideOnly ? column : blankIfLost(column))),
    blankIfLost({
      ...numberColumn('DISK FREE', 13, ({ disk }) => disk?.freeBytes, formatSize),
      tone: ({ disk }) => disk?.tone ?? 'normal',
    }),
    { ...always, name: 'REMARK', flexible: { min: 40 }, text: (row) => remarkText(row, nowMs) },
  ];
}

const gossipColumn: Column<NodeRow> = {
  name: 'GOSSIP',
  align: 'left',
  hideOrder: 10,
  text: ({ gossip }) => gossip ?? '-',
  tone: ({ gossip }) => gossipTone(gossip),
};

function statColumns(commitIndex: number, nowMs: number): readonly Column<NodeRow>[] {
  return [
    numberColumn('APPLIED', 6, (row) => appliedAt(commitIndex, row)),
    {
      ...numberColumn('LAG', 11, ({ lag }) => lag),
      tone: ({ lag, problem }) => (lag && problem !== undefined ? 'warning' : 'normal'),
    },
    numberColumn('CONTACT', 9, ({ contactMs }) => contactMs, formatShortDuration),
    {
      name: 'RTT',
      align: 'right',
      hideOrder: 7,
      text: rttText,
      tone: ({ rtt }) => (rtt.type === 'timeout' ? 'bad' : 'normal'),
      sortKey: ({ rtt }) => (rtt.type === 'measured' ? rtt.ms : undefined),
    },
    numberColumn('OPS/s', 8, ({ operationsPerSecond }) => operationsPerSecond, formatCount),
    numberColumn('MEM', 2, ({ rssBytes }) => rssBytes, formatSize),
    numberColumn('KEYS', 3, ({ keys }) => keys, formatCount),
    numberColumn('UP', 4, ({ uptimeMs }) => uptimeMs, formatAge),
    numberColumn(
      'CERT',
      5,
      ({ certificateExpiryMs: expiry }) => (expiry === undefined ? undefined : expiry - nowMs),
      formatDays,
    ),
    textColumn('VER', 1, ({ version }) => version ?? '-'),
    { name: 'ADDR', align: 'left', hideOrder: 1, wideOnly: true, text: ({ addr }) => addr ?? '-' },
  ];
}

function isLost({ condition }: NodeRow): boolean {
  return condition.type === 'lost';
}

function blankIfLost(column: Column<NodeRow>): Column<NodeRow> {
  return {
    ...column,
    text: (row) => (isLost(row) ? '-' : column.text(row)),
    tone: (row) => (isLost(row) ? 'dim' : (column.tone?.(row) ?? 'normal')),
    sortKey: (row) => (isLost(row) ? undefined : (column.sortKey ?? column.text)(row)),
  };
}

function remarkText({ condition }: NodeRow, nowMs: number): string {
  if (condition.type === 'refusing') return 'refuses this user';
  if (condition.type !== 'lost') return condition.remark;
  if (condition.heardAtMs === undefined) return 'not responding';
  const seconds = Math.max(Math.round((nowMs - condition.heardAtMs) / 1000), 1);
  return `last seen ${formatSpan(seconds * 1000)} ago`;
}

function conditionTone({ condition, raft }: NodeRow): Tone {
  if (condition.type === 'well') return raft === 'leader' ? 'leader' : 'normal';
  return condition.type === 'lost' ? 'bad' : 'warning';
}

/** Returns the marker shown before a node's role: "!" for a problem, or a star for the leader. */
function markOf(row: NodeRow, star: string): string {
  if (row.problem !== undefined) return '!';
  return row.raft === 'leader' ? star : ' ';
}

/** A voter that this client cannot reach is still shown as a follower if it is in contact with the leader. */
function roleText({ raft, role, contactMs }: NodeRow): string {
  if (raft === undefined) return '-';
  if (raft !== 'voter') return raft;
  if ((role ?? contactMs) === undefined) return '-';
  return role === 'candidate' ? 'candidate' : 'follower';
}

function gossipTone(gossip: string | undefined): Tone {
  if (gossip === undefined) return 'dim';
  if (gossip === 'alive') return 'normal';
  return gossip === 'suspect' ? 'warning' : 'bad';
}

function rttText({ rtt }: NodeRow): string {
  if (rtt.type === 'measured') return formatRtt(rtt.ms);
  return rtt.type === 'timeout' ? 't/o' : '-';
}

function problemText({ problem, ready }: NodeRow): string {
  if (problem !== undefined) return `! ${problem}`;
  return ready === false ? 'not ready' : '';
}
