import { findingRecord } from '../../client/health/assess.ts';
import type { Repeated } from '../../shared/events/repeated-elections.ts';
import { formatCount, formatShare } from '../../shared/text/quantity.ts';
import { clip, printable } from '../../terminal/terminal-text.ts';
import { type EventRow, eventColumns, withoutRepeats } from '../lists/events.ts';
import type { NodeRow } from '../lists/nodes.ts';
import { nodeColumns } from '../lists/nodes.ts';
import { tableLines } from '../lists/table.ts';
import { formatLatency, loadSummary, type Rates } from '../state/load-summary.ts';
import type { ClusterState, Resource } from '../state/model.ts';
import { isHealthy, shownCluster, shownEvents } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';
import { failureText, pageHeader } from '../state/status-text.ts';
import { clientsRecord, clientsText } from './clients-page.ts';

const limits = { eventsMax: 15, loadSeconds: 60 } as const;

/** Renders the full state as plain text, in lines of at most `width` cells. */
export function snapshotText(
  state: DashboardState,
  width: number,
  isTerminal = false,
): readonly string[] {
  if (state.ui.view === 'clients')
    return [pageHeader(state, width), '', ...clientsText(state, width), ''];
  const cluster = shownCluster(state);
  const { charset } = state.setup;
  const promotions = cluster?.findings.filter(({ code }) => code === 'awaiting-promotion') ?? [];
  return [
    pageHeader(state, width),
    '',
    ...tableLines(
      nodeColumns({
        commitIndex: cluster?.commitIndex ?? 0,
        nowMs: state.nowMs + state.stepMs,
        charset,
      }),
      {
        rows: cluster?.nodes ?? [],
        width,
        charset,
      },
    ),
    ...new Set(promotions.map(({ what }) => printable(what, charset))),
    ...failureLines(state, 'cluster'),
    '',
    ...loadLines(state),
    ...failureLines(state, 'load'),
    '',
    ...tableLines(eventColumns(isTerminal), {
      rows: eventRows(state, isTerminal).slice(0, limits.eventsMax),
      width,
      charset,
    }),
    ...failureLines(state, 'events'),
    ...(cluster === undefined || cluster.alarms.length === 0
      ? []
      : ['', ...cluster.alarms.map((alarm) => printable(`! ${alarm}`, charset))]),
  ].map((line) => clip(line, width, charset));
}

/** Newest first. Only a terminal gets one row for identical elections. */
function eventRows(state: DashboardState, isTerminal: boolean): readonly Repeated<EventRow>[] {
  const events = shownEvents(state);
  return isTerminal ? withoutRepeats(events) : events.map((event) => ({ event, repeats: [] }));
}

function failureLines(
  state: DashboardState,
  part: 'cluster' | 'load' | 'events',
): readonly string[] {
  const text = failureText(state[part], state);
  return text === undefined ? [] : [`${part}: ${text}`];
}

function loadLines(state: DashboardState): readonly string[] {
  const summary = loadSummary(state, undefined, limits.loadSeconds);
  if (summary === undefined) return [];
  return [
    ...summary.kinds.map((kind) => `${kind.kind.padEnd(8)}${ratesText(kind)}`),
    `all     ${ratesText(summary.all)}`,
  ];
}

function ratesText({ perSecond, p50Us, p99Us, maxUs, errorShare }: Rates): string {
  const rate = `${formatCount(perSecond)}/s`.padEnd(8);
  const [p50, p99, max] = [p50Us, p99Us, maxUs].map((us) => formatLatency(us).padEnd(7));
  return `${rate}p50 ${p50} p99 ${p99} max ${max} errors ${formatShare(errorShare)}`;
}

/** Returns the state for JSON output. `cluster` is null before the first response. */
export function snapshotRecord(state: DashboardState): object {
  const { connection, nowMs, ui } = state;
  const clients =
    ui.view === 'clients' && state.clients.failure === undefined && state.clients.latest?.value;
  const cluster = shownCluster(state);
  return {
    time_ms: nowMs + state.stepMs,
    healthy: isHealthy(state),
    connection: connection.type,
    stale_ms: connection.type === 'stale' ? nowMs - connection.sinceMs : null,
    cluster: cluster === undefined ? null : clusterRecord(cluster),
    nodes: (cluster?.nodes ?? []).map(nodeRecord),
    findings: (cluster?.findings ?? []).map(findingRecord),
    load: loadRecord(state),
    events: shownEvents(state)
      .slice(0, limits.eventsMax)
      .map(({ timeMs, seenBy, type, text, cause }) => ({
        time_ms: timeMs,
        seen_by: seenBy,
        type,
        text,
        cause: cause ?? null,
      })),
    denied: (['cluster', 'load', 'events'] as const).filter((part) => isDenied(state[part])),
    ...(clients && clientsRecord(clients, state.stepMs)),
  };
}

function isDenied({ failure }: Resource<unknown>): boolean {
  return failure?.type === 'denied';
}

function clusterRecord(cluster: ClusterState): object {
  const { connectedId, leaderId, term, commitIndex, revision, keys, quorum, alarms } = cluster;
  return {
    connected: connectedId,
    leader: leaderId ?? null,
    term,
    commit_index: commitIndex,
    revision,
    keys,
    quorum: {
      voters: quorum.voters,
      healthy: quorum.healthy,
      needed: quorum.needed,
      can_lose: quorum.canLose,
      known: quorum.isKnown,
    },
    alarms,
  };
}

function nodeRecord(row: NodeRow): object {
  const { type } = row.rtt;
  const fields = {
    id: row.id,
    addr: row.addr,
    raft: row.raft,
    gossip: row.gossip,
    ghost: row.ghost,
    role: row.role,
    applied_index: row.appliedIndex,
    lag: row.lag,
    contact_ms: row.contactMs,
    rtt_ms: row.rtt.type === 'measured' ? row.rtt.ms : undefined,
    timed_out: type === 'timeout',
    ops_per_second: row.operationsPerSecond,
    rss_bytes: row.rssBytes,
    disk_bytes: row.disk?.bytes,
    disk_free_bytes: row.disk?.freeBytes,
    keys: row.keys,
    uptime_ms: row.uptimeMs,
    certificate_expiry_ms: row.certificateExpiryMs,
    version: row.version,
    ready: row.ready,
    drained: row.drained,
    state: row.state,
    problem: row.problem,
  };
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, value ?? null]));
}

/** Returns null if there is no load data. */
function loadRecord(state: DashboardState): object | null {
  const summary = loadSummary(state, undefined, limits.loadSeconds);
  if (summary === undefined) return null;
  return {
    end_second: summary.endSecond,
    all: ratesRecord(summary.all),
    kinds: summary.kinds.map((kind) => ({ kind: kind.kind, ...ratesRecord(kind) })),
    keys_written_per_second: summary.keysWritten.perSecond,
    loop_delay_us: summary.loopDelayUs,
  };
}

function ratesRecord({ perSecond, p50Us, p99Us, maxUs, errorShare }: Rates) {
  return {
    per_second: perSecond,
    p50_us: p50Us,
    p99_us: p99Us,
    max_us: maxUs,
    error_share: errorShare,
  };
}
