import {
  formatAge,
  formatCount,
  formatMicros,
  formatShare,
  formatSize,
  formatTimeOfDay,
} from '../../shared/text/quantity.ts';
import { clip, printable } from '../../terminal/terminal-text.ts';
import { loadSummary } from '../state/load-summary.ts';
import { shownCluster } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';

const limits = { loadSeconds: 60 } as const;

/** Number of lines between repeated headers. */
export const headerEvery = 20;

interface StatColumn {
  readonly name: string;
  readonly width: number;
  readonly text: (state: DashboardState) => string;
}

const columns: readonly StatColumn[] = [
  { name: 'TIME', width: 8, text: ({ nowMs, stepMs }) => formatTimeOfDay(nowMs + stepMs) },
  { name: 'LEADER', width: 8, text: (state) => shownCluster(state)?.leaderId ?? 'none' },
  { name: 'TERM', width: 5, text: (state) => cell(shownCluster(state)?.term) },
  { name: 'COMMIT', width: 9, text: (state) => cell(shownCluster(state)?.commitIndex) },
  { name: 'QUORUM', width: 6, text: quorumText },
  { name: 'LAG', width: 6, text: lagText },
  { name: 'KEYS', width: 6, text: (state) => cell(shownCluster(state)?.keys, formatCount) },
  { name: 'MEM', width: 5, text: memoryText },
  { name: 'SET/s', width: 6, text: (state) => rateText(state, 'set') },
  { name: 'GET/s', width: 6, text: (state) => rateText(state, 'get') },
  { name: 'OPS/s', width: 6, text: (state) => cell(loadOf(state)?.all.perSecond, formatCount) },
  { name: 'P99', width: 6, text: (state) => cell(loadOf(state)?.all.p99Us, formatMicros) },
  {
    name: 'ERRORS',
    width: 6,
    text: (state) => cell(loadOf(state)?.all.recentErrorShare, formatShare),
  },
];

export function statHeader(): string {
  return columns.map(({ name, width }) => name.padStart(width)).join(' ');
}

/** Formats the state as one row under `statHeader`. Unknown values are "-", and problems are appended. */
export function statLine(state: DashboardState): string {
  const { charset } = state.setup;
  const cells = columns.map(({ text, width }) => {
    const shown = clip(printable(text(state), charset), Math.max(width, 1), charset);
    return shown.padStart(width);
  });
  return [cells.join(' '), ...remarks(state)].join(' ');
}

function remarks(state: DashboardState): readonly string[] {
  const { connection, nowMs, setup } = state;
  const alarms = shownCluster(state)?.alarms ?? [];
  return [
    ...(connection.type === 'stale' ? [`STALE ${formatAge(nowMs - connection.sinceMs)}`] : []),
    ...(alarms.length === 0 ? [] : [`! ${alarms.join('; ')}`]),
  ].map((text) => printable(text, setup.charset));
}

function quorumText(state: DashboardState): string {
  const quorum = shownCluster(state)?.quorum;
  return quorum?.isKnown ? `${quorum.healthy}/${quorum.voters}` : '-';
}

function lagText(state: DashboardState): string {
  const lags = (shownCluster(state)?.nodes ?? []).flatMap(({ lag }) => lag ?? []);
  return lags.length === 0 ? '-' : formatCount(Math.max(...lags));
}

function memoryText(state: DashboardState): string {
  const sizes = (shownCluster(state)?.nodes ?? []).flatMap(({ rssBytes }) => rssBytes ?? []);
  return sizes.length === 0 ? '-' : formatSize(Math.max(...sizes));
}

function loadOf(state: DashboardState) {
  return loadSummary(state, undefined, limits.loadSeconds);
}

function rateText(state: DashboardState, kind: 'set' | 'get'): string {
  return cell(loadOf(state)?.kinds.find((one) => one.kind === kind)?.perSecond, formatCount);
}

function cell(number: number | undefined, format: (number: number) => string = String): string {
  return number === undefined ? '-' : format(number);
}
