import {
  formatAge,
  formatClock,
  formatContact,
  formatCount,
  formatMicros,
} from '../shared/quantity.ts';
import { clip, printable, widthOf } from '../terminal/terminal-text.ts';
import type { Cell, Tone } from './lists/table.ts';
import { loadSummary } from './state/load-summary.ts';
import type { ClusterState, Quorum, Resource } from './state/model.ts';
import { shownAtMs, shownCluster } from './state/selectors.ts';
import type { DashboardState } from './state/state.ts';

const limits = { loadSeconds: 60 } as const;

interface Segment extends Cell {
  /**
   * When there is no room, the segments with the lowest number are hidden first; 0 is never hidden.
   */
  readonly hideOrder: number;
}

/** Separates two segments of the header. */
export const segmentGap = '  ';

/**
 * The first line of the screen. The texts are escaped and, joined by `segmentGap`, at most `width`
 * wide.
 */
export function headerCells(state: DashboardState, width: number): readonly Cell[] {
  const { charset } = state.setup;
  const segments = segmentsOf(state).map((segment) => ({
    ...segment,
    text: printable(segment.text, charset),
  }));
  const shown = segmentsThatFit(segments, width);
  let left = width;
  return shown.flatMap(({ text, tone }, at) => {
    const room = left - (at === 0 ? 0 : segmentGap.length);
    const clipped = clip(text, room, charset);
    left = room - widthOf(clipped);
    return clipped === '' ? [] : [{ text: clipped, tone }];
  });
}

/** The whole state on one line, for a very small terminal: "leader n1 t7 3/3 lag 0 412w/s". */
export function oneLine(state: DashboardState, width: number): string {
  const { charset } = state.setup;
  const cluster = shownCluster(state);
  if (cluster === undefined) return clip(printable(connectionText(state), charset), width, charset);
  const { leaderId, term, quorum, nodes } = cluster;
  const lag = Math.max(0, ...nodes.map((node) => node.lag ?? 0));
  const writes = loadSummary(state, undefined, limits.loadSeconds)?.writes.perSecond;
  const parts = [
    ...(state.connection.type === 'live' ? [] : ['STALE']),
    leaderId === undefined ? 'no leader' : `leader ${leaderId}`,
    `t${term}`,
    `${quorum.healthy}/${quorum.voters}`,
    `lag ${formatCount(lag)}`,
    ...(writes === undefined ? [] : [`${formatCount(writes)}w/s`]),
  ];
  return clip(printable(parts.join(' '), charset), width, charset);
}

/** For example "quorum 3/3, can lose 1" or "quorum LOST 1/3, needs 2". */
export function quorumText({ voters, healthy, needed, canLose }: Quorum): string {
  if (canLose < 0) return `quorum LOST ${healthy}/${voters}, needs ${needed}`;
  return `quorum ${healthy}/${voters}, can lose ${canLose}`;
}

/** Why a pane gets no more data, escaped; undefined when it does. */
export function failureText(
  { failure, latest }: Resource<unknown>,
  { nowMs, setup }: DashboardState,
): string | undefined {
  if (failure === undefined) return undefined;
  const message = printable(failure.message, setup.charset);
  if (failure.type === 'denied') return `denied: ${message}`;
  const age = latest === undefined ? '' : `, ${formatAge(Math.max(nowMs - latest.atMs, 0))} old`;
  return `no answer${age}: ${message}`;
}

function segmentsOf(state: DashboardState): readonly Segment[] {
  const { setup, ui } = state;
  const cluster = shownCluster(state);
  const isAscii = setup.charset === 'ascii';
  return [
    { text: 'mokv top', tone: 'dim', hideOrder: 1 },
    {
      text: `${setup.clusterName}${cluster === undefined ? '' : ` ${isAscii ? '>' : '▸'} ${cluster.connectedId}`}`,
      tone: setup.isProduction ? 'bad' : 'normal',
      hideOrder: 0,
    },
    ...warnings(state),
    ...(cluster === undefined ? [] : clusterSegments(cluster)),
    ...loadSegments(state),
    {
      text: `${isAscii ? 'every ' : '⟳'}${intervalText(ui.intervalMs)}`,
      tone: 'dim',
      hideOrder: 2,
    },
    ui.writes === 'off'
      ? { text: 'READ-ONLY', tone: 'dim', hideOrder: 6 }
      : { text: 'WRITES ON', tone: 'warning', hideOrder: 9 },
  ];
}

function warnings(state: DashboardState): readonly Segment[] {
  const { connection, ui } = state;
  const isFrozen = ui.position.type === 'frozen';
  return [
    ...(connection.type === 'live' ? [] : [segment(connectionText(state), 'bad', 0)]),
    ...(isFrozen
      ? [segment(`FROZEN ${formatClock(state.nowMs - shownAtMs(state))}`, 'warning', 0)]
      : []),
  ];
}

function connectionText({ connection, cluster, nowMs }: DashboardState): string {
  switch (connection.type) {
    case 'live':
      return 'connected';
    case 'connecting':
      return cluster.failure?.type === 'denied' ? 'no right to observe the nodes' : 'connecting';
    case 'stale': {
      const { sinceMs, retryAtMs, reason } = connection;
      const retry = Math.max(Math.ceil((retryAtMs - nowMs) / 1000), 0);
      return `STALE ${formatAge(Math.max(nowMs - sinceMs, 0))}, retry in ${retry}s (${reason})`;
    }
  }
}

function clusterSegments(cluster: ClusterState): readonly Segment[] {
  const { leaderId, term, commitIndex, quorum, alarms, heard, atMs } = cluster;
  const leaderAgeMs = heard.leaderAtMs === undefined ? undefined : atMs - heard.leaderAtMs;
  const age =
    leaderAgeMs !== undefined && leaderAgeMs > 5000 ? `, ${formatContact(leaderAgeMs)} ago` : '';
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

function quorumTone({ canLose, healthy, voters }: Quorum): Tone {
  if (canLose < 0) return 'bad';
  return healthy < voters ? 'warning' : 'good';
}

function loadSegments(state: DashboardState): readonly Segment[] {
  const summary = loadSummary(state, undefined, limits.loadSeconds);
  if (summary === undefined) return [];
  const { perSecond, p99Us } = summary.writes;
  const latency = perSecond > 0 ? ` p99 ${formatMicros(p99Us)}` : '';
  return [segment(`writes ${formatCount(perSecond)}/s${latency}`, 'normal', 5)];
}

function segment(text: string, tone: Tone, hideOrder: number): Segment {
  return { text, tone, hideOrder };
}

function intervalText(ms: number): string {
  return `${ms / 1000}s`;
}

/** Keeps the most important segments, and fills the rest of the line with others that fit. */
function segmentsThatFit(segments: readonly Segment[], width: number): readonly Segment[] {
  const importance = ({ hideOrder }: Segment): number => (hideOrder === 0 ? 100 : hideOrder);
  const kept = new Set<Segment>();
  let left = width + segmentGap.length;
  for (const one of segments.toSorted((a, b) => importance(b) - importance(a))) {
    const cells = widthOf(one.text) + segmentGap.length;
    if (one.hideOrder > 0 && cells > left) continue;
    kept.add(one);
    left -= cells;
  }
  return segments.filter((one) => kept.has(one));
}
