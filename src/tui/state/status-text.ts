import { hasCode } from '../../shared/failures.ts';
import {
  formatAge,
  formatClock,
  formatCount,
  formatMicros,
  formatShortDuration,
} from '../../shared/text/quantity.ts';
import type { Span, Tone } from '../../terminal/styled-text.ts';
import type { Charset } from '../../terminal/terminal-text.ts';
import { clip, printable, widthOf } from '../../terminal/terminal-text.ts';
import { cellGap } from '../lists/table.ts';
import { loadSummary } from './load-summary.ts';
import type { ClusterState, Part, Quorum, Resource } from './model.ts';
import { isViewDenied } from './permissions.ts';
import { refusalOf, shownAtMs, shownCluster } from './selectors.ts';
import { outageOf, staleAgeMs } from './staleness.ts';
import type { DashboardState } from './state.ts';

const limits = { loadSeconds: 60, clusterIdDigits: 8 } as const;

interface Segment extends Span {
  /** Segments with lower values are hidden first when space runs out. 0 means never hide. */
  readonly hideOrder: number;
}

/**
 * Returns the cluster's display name: the context name or the short cluster ID. An endpoint address is not used,
 * because it identifies only one node, which may be down.
 */
export function clusterLabel({ setup, cluster }: DashboardState): string {
  return (
    setup.clusterName ||
    cluster.latest?.value.clusterId.slice(0, limits.clusterIdDigits) ||
    'cluster'
  );
}

/** Formats the header line for plain-text output. */
export function pageHeader(state: DashboardState, width: number): string {
  const { charset } = state.setup;
  const cluster = shownCluster(state);
  const connected = cluster ? ` ${charset === 'ascii' ? '>' : '▸'} ${cluster.connectedId}` : '';
  const segments = [
    segment('mokv top', 'dim', 1),
    segment(clusterLabel(state) + connected, 'normal', 0),
    ...stateSegments(state, 'withReason'),
    ...loadSegments(state),
    segment(`${charset === 'ascii' ? 'every ' : '⟳'}${state.ui.intervalMs / 1000}s`, 'dim', 2),
    state.ui.writes === 'on' ? segment('WRITES ON', 'warning', 9) : segment('READ-ONLY', 'dim', 6),
  ];
  return clip(
    fitSegments(segments, width, charset)
      .map(({ text }) => text)
      .join(cellGap),
    width,
    charset,
  );
}

/** Summarizes the cluster on one line for a very small terminal: "leader n1 t7 3/3 lag 0 412w/s". */
export function oneLine(state: DashboardState, width: number): string {
  const { charset } = state.setup;
  const cluster = shownCluster(state);
  if (cluster === undefined || state.connection.type === 'stale')
    return clip(printable(connectionText(state, 'brief'), charset), width, charset);
  const { leaderId, term, quorum, nodes } = cluster;
  const lags = nodes.flatMap(({ lag }) => lag ?? []);
  const writes = loadSummary(state, undefined, limits.loadSeconds)?.keysWritten.perSecond;
  const parts = [
    leaderId === undefined ? 'no leader' : `leader ${leaderId}`,
    `t${term}`,
    `${quorum.isKnown ? quorum.healthy : '?'}/${quorum.voters}`,
    `lag ${lags.length === 0 ? '-' : formatCount(Math.max(...lags))}`,
    ...(writes === undefined ? [] : [`${formatCount(writes)}w/s`]),
  ];
  return clip(printable(parts.join(' '), charset), width, charset);
}

/** For example "quorum 3/3, can lose 1" or "quorum LOST 1/3, needs 2". */
export function quorumText({ voters, healthy, needed, canLose, isKnown }: Quorum): string {
  if (!isKnown) return 'quorum unknown';
  if (canLose < 0) return `quorum LOST ${healthy}/${voters}, needs ${needed}`;
  return `quorum ${healthy}/${voters}, can lose ${canLose}`;
}

/** Returns an escaped message explaining why a pane has stopped updating, or undefined if nothing failed. */
export function failureText(
  { failure, latest }: Resource<unknown>,
  { nowMs, setup }: DashboardState,
): string | undefined {
  if (failure === undefined) return undefined;
  const message = printable(failure.message, setup.charset);
  if (failure.type === 'denied' || rejectionOf(failure.cause)) return `denied: ${message}`;
  const age = latest === undefined ? '' : `, ${formatAge(Math.max(nowMs - latest.atMs, 0))} old`;
  return `no response${age}: ${message}`;
}

/** The staleness and error status of a pane's data. */
export interface PaneStatus {
  /** The age of data that may be out of date. */
  readonly staleMs: number | undefined;
  /**
   * The escaped error message. Omitted during an outage, because the header already reports the outage and the pane
   * needs the space for its last known data.
   */
  readonly failure: string | undefined;
  /** Defaults to `bad`. A missing permission is not a fault. */
  readonly tone?: Tone | undefined;
}

/**
 * Returns a pane's data age and error. Pass `hasData` as false if the loaded data belongs to a previously shown folder
 * or key.
 */
export function paneStatus(
  state: DashboardState,
  part: Part,
  hasData: boolean = state[part].latest !== undefined,
): PaneStatus {
  const { connection } = state;
  const lost =
    connection.type === 'stale'
      ? ({ type: 'failed', message: connection.reason } as const)
      : undefined;
  const failure = state[part].failure ?? lost;
  const staleMs = hasData ? staleAgeMs(state, part) : undefined;
  if (failure?.type === 'denied')
    return { staleMs, failure: printable(failure.message, state.setup.charset), tone: 'dim' };
  const isOutage = failure !== undefined && outageOf(state) !== undefined;
  const isReported = refusalOf(state) || isViewDenied(state, 'nodes') || connection.type === 'live';
  if (isOutage && isReported && !hasData) return { staleMs, failure: 'no response' };
  const shown =
    isOutage && hasData ? undefined : failureText({ failure, latest: undefined }, state);
  return { staleMs, failure: shown ?? (hasData ? behindText(state, part) : undefined) };
}

function behindText(state: DashboardState, part: Part): string | undefined {
  const { revision } = state.newest;
  const read = state[part].latest?.staleRevision ?? revision;
  return read < revision ? `node is behind: rev ${read}, last seen ${revision}` : undefined;
}

/**
 * Whether the header includes the connection error. The interactive dashboard uses `brief`, which omits the error, and
 * shows the full message with the server addresses in a pane instead.
 */
type Detail = 'brief' | 'withReason';

/** Returns the header segments shared by the dashboard and plain-text output. */
export function stateSegments(state: DashboardState, detail: Detail): readonly Segment[] {
  const cluster = shownCluster(state);
  const { connection, ui } = state;
  const isFrozen = ui.position.type === 'frozen';
  const tone = connection.type === 'stale' ? 'bad' : 'dim';
  return [
    ...(connection.type === 'live' ? [] : [segment(connectionText(state, detail), tone, 0)]),
    ...(isFrozen
      ? [segment(`FROZEN ${formatClock(state.nowMs - shownAtMs(state))}`, 'warning', 0)]
      : []),
    ...(cluster === undefined
      ? []
      : detail === 'brief' && !isFrozen
        ? liveSegments(state, cluster)
        : clusterSegments(cluster)),
  ];
}

/**
 * Returns the header segments for the live cluster state. Omits the leader and quorum while no node is reachable. Shows
 * the highest term seen, so that a lagging node cannot make the term go backward.
 */
function liveSegments(state: DashboardState, cluster: ClusterState): readonly Segment[] {
  const outage = outageOf(state);
  if (outage === undefined) return clusterSegments(cluster);
  const { term, commitIndex, revision } = state.newest;
  const fix = state.setup.host === 'dev' ? [segment('U restarts', 'warning', 9)] : [];
  if (outage === 'unreachable') return fix;
  return [
    ...clusterSegments({ ...cluster, term, commitIndex }),
    ...(cluster.quorum.canLose < 0 ? fix : []),
    ...(cluster.revision < revision
      ? [segment(`${cluster.connectedId} is behind`, 'warning', 7)]
      : []),
  ];
}

function connectionText(state: DashboardState, detail: Detail): string {
  const { connection, nowMs, cluster, keys } = state;
  switch (connection.type) {
    case 'live':
      return 'connected';
    case 'connecting':
      return 'connecting';
    case 'stale': {
      const { sinceMs, retryAtMs, reason } = connection;
      const retry = Math.max(Math.ceil((retryAtMs - nowMs) / 1000), 0);
      const rejection = rejectionOf(connection.cause) ?? (refusalOf(state) && 'refused');
      if (detail === 'brief' && cluster.latest === undefined && keys.latest === undefined)
        return `${rejection ?? 'cannot connect'}, retry in ${retry}s`;
      return `STALE ${formatAge(Math.max(nowMs - sinceMs, 0))}, retry in ${retry}s (${detail === 'brief' ? (rejection ?? 'unreachable') : reason})`;
    }
  }
}

/** Summarizes an authentication failure, so that it doesn't look like an outage. */
function rejectionOf(cause: unknown): string | undefined {
  return hasCode(cause, 'UNAUTHENTICATED') ? 'credential rejected' : undefined;
}

function clusterSegments(cluster: ClusterState): readonly Segment[] {
  const { leaderId, term, commitIndex, quorum, alarms, heard, atMs } = cluster;
  const leaderAgeMs = heard.leaderAtMs === undefined ? undefined : atMs - heard.leaderAtMs;
  const age =
    leaderAgeMs !== undefined && leaderAgeMs > 5000
      ? `, ${formatShortDuration(leaderAgeMs)} ago`
      : '';
  const [alarm] = alarms;
  return [
    leaderId === undefined
      ? segment('NO LEADER', 'bad', 0)
      : segment(`leader ${leaderId}${age}`, 'leader', 8),
    segment(`term ${term}`, 'normal', 4),
    segment(`commit ${commitIndex}`, 'normal', 3),
    segment(quorumText(quorum), quorumTone(quorum), 10),
    ...(alarm === undefined
      ? []
      : [
          segment(
            alarms.length === 1 ? `! ${alarm}` : `! ${alarm} (+${alarms.length - 1})`,
            'bad',
            6,
          ),
        ]),
  ];
}

function quorumTone({ canLose, healthy, voters, isKnown }: Quorum): Tone {
  if (canLose < 0) return 'bad';
  return healthy < voters || !isKnown ? 'warning' : 'good';
}

function loadSegments(state: DashboardState): readonly Segment[] {
  const summary = loadSummary(state, undefined, limits.loadSeconds);
  if (summary === undefined) return [];
  const { perSecond } = summary.keysWritten;
  const { p99Us } = summary.writes;
  const latency = p99Us > 0 ? ` p99 ${formatMicros(p99Us)}` : '';
  return [segment(`writes ${formatCount(perSecond)}/s${latency}`, 'normal', 5)];
}

export function segment(text: string, tone: Tone, hideOrder: number): Segment {
  return { text, tone, hideOrder };
}

/** Fits the header into `width`: keeps the most important segments, then adds any others that fit. */
export function fitSegments(
  all: readonly Segment[],
  width: number,
  charset: Charset,
): readonly Segment[] {
  const segments = all.map((one) => ({ ...one, text: printable(one.text, charset) }));
  const importance = ({ hideOrder }: Segment): number => (hideOrder === 0 ? 100 : hideOrder);
  const kept = new Set<Segment>();
  let left = width + cellGap.length;
  for (const one of segments.toSorted((a, b) => importance(b) - importance(a))) {
    const cells = widthOf(one.text) + cellGap.length;
    if (one.hideOrder > 0 && cells > left) continue;
    kept.add(one);
    left -= cells;
  }
  return segments.filter((one) => kept.has(one));
}
