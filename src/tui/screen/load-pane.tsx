import { Box, Text } from 'ink';
import { type ReactNode, use } from 'react';
import { formatAge, formatCount, formatRate, formatShare } from '../../shared/text/quantity.ts';
import { type Line, plain, type Tone } from '../../terminal/styled-text.ts';
import type { Charset } from '../../terminal/terminal-text.ts';
import { type Column, numberColumn, textColumn } from '../lists/table.ts';
import { type List, plainList } from '../state/lists.ts';
import {
  formatLatency,
  type KindSummary,
  type LoadSummary,
  loadSummary,
  type Throughput,
} from '../state/load-summary.ts';
import { hasViewFocus, shownEvents } from '../state/selectors.ts';
import { type DashboardState, viewTitle } from '../state/state.ts';
import { paneStatus } from '../state/status-text.ts';
import { barChart, downsample, electionMarks, type Series, sparkline, timeAxis } from './charts.ts';
import { type Area, contentArea } from './layout.ts';
import { type FrameProps, Pane, TextPane } from './pane.tsx';
import { Row } from './row.tsx';
import { Table } from './table-view.tsx';
import { ThemeContext, useStyle } from './theme.ts';

const limits = {
  seconds: 900,
  labelCells: 8,
  /** The width of a kind or a latency, and of all numbers. They are fixed, so that sparklines line up with the charts. */
  numberCells: 5,
  numbersCells: 44,
} as const;

interface LoadPaneProps extends Pick<FrameProps, 'area' | 'hasFocus' | 'staleMs'> {
  readonly summary: LoadSummary | undefined;
  /** The table of statistics per operation kind. Undefined in the compact pane. */
  readonly kinds: List | undefined;
  /** The times of leader elections, in Unix seconds. */
  readonly electionSeconds: readonly number[];
  /** The name of the node whose load is shown, or "all nodes". */
  readonly scope: string;
  /** The error to show when there is no summary. */
  /** Shown while there is no load to draw. */
  readonly note: Line;
}

/**
 * Builds the load pane's props. The compact pane (`strip`) charts one second per column, and the full pane may combine
 * several seconds per column.
 */
export function loadPaneProps(
  state: DashboardState,
  area: Area,
  size: 'full' | 'strip',
): LoadPaneProps {
  const { width } = contentArea(area);
  const { view, loadNodeId } = state.ui;
  const series = [...(state.load.latest?.value.values() ?? [])];
  const known = Math.max(1, ...series.map((buckets) => buckets.length));
  const cells = width - 2 * limits.labelCells;
  const seconds =
    size === 'strip' ? cells : Math.min(cells * Math.ceil(known / cells), limits.seconds);
  const summary = loadSummary(state, loadNodeId, seconds);
  const { staleMs } = paneStatus(state, 'load');
  const { failure, tone = 'bad' } = paneStatus(state, state.load.failure ? 'load' : 'cluster');
  return {
    area,
    hasFocus: view === 'load' && hasViewFocus(state),
    staleMs,
    summary,
    kinds:
      summary && size === 'full'
        ? plainList(state, summary.kinds, kindColumns(state.setup.charset, width))
        : undefined,
    // Only the winner reports a cause. Other nodes may learn the result much later.
    electionSeconds: shownEvents(state)
      .filter(({ type, cause }) => type === 'leader' && cause)
      .map(({ timeMs }) => Math.floor(timeMs / 1000)),
    scope: loadNodeId ?? 'all nodes',
    note: failure ? plain(failure, tone) : plain('loading', 'dim'),
  };
}

/** Shows rates and latencies per operation kind, with charts in the remaining space. */
export function LoadPane({ summary, kinds, scope, note, ...rest }: LoadPaneProps): ReactNode {
  const { charset } = use(ThemeContext);
  const frame = { ...rest, title: viewTitle('load') };
  const { width, height } = contentArea(frame.area);
  if (summary === undefined) return <TextPane {...frame} lines={[note]} />;
  const available = kinds ? Math.max(height - kinds.total - 1, 0) : height;
  const charts = buildCharts(summary, available, kinds !== undefined);
  const { p50Us, p99Us, recentErrorShare } = summary.all;
  const seconds = summary.counts.length;
  const period = { endSecond: summary.endSecond, seconds, electionSeconds: rest.electionSeconds };
  const axis =
    available > charts.length ? timeAxis(period, width - 2 * limits.labelCells, charset) : [];
  const errors = p50Us > 0 || recentErrorShare > 0 ? formatShare(recentErrorShare) : '-';
  const foot = [
    ...plain(` p50 ${formatLatency(p50Us)}  p99 ${formatLatency(p99Us)} `, 'dim'),
    ...plain(` errors ${errors} `, recentErrorShare > 0 ? 'bad' : 'dim'),
    ...plain(axis.length > 1 ? ` ${electionMarks[charset]} election ` : '', 'leader'),
    ...plain(kinds ? ` max event loop delay ${formatLatency(summary.loopDelayUs)} ` : '', 'dim'),
  ];
  const remarks = [scope, seconds < 180 ? `${seconds}s` : formatAge(seconds * 1000)];
  return (
    <Pane {...frame} remarks={remarks} foot={<Row line={foot} width={width} />}>
      {kinds && (
        <Table list={kinds} from={0} width={width} height={height} cursor="none" hasHeader />
      )}
      <Charts charts={charts} width={width} height={available - Math.sign(axis.length)} />
      {axis.length > 0 && (
        <Row line={[...plain(' '.repeat(limits.labelCells)), ...axis]} width={width} />
      )}
    </Pane>
  );
}

function kindColumns(charset: Charset, width: number): readonly Column<KindSummary>[] {
  const cells = Math.max(width - limits.numbersCells - limits.labelCells, 1);
  // A sparkline is the most recent part of a chart, so that the time axis applies to it too.
  const recent = (counts: Series): Series =>
    downsample(counts, width - 2 * limits.labelCells, 'mean').slice(-cells);
  // Omit latencies for watches, which are long-lived streams.
  const timeColumn = (name: string, hideOrder: number, field: 'p50Us' | 'p99Us' | 'maxUs') =>
    numberColumn<KindSummary>(
      name,
      hideOrder,
      (row) => (row.kind === 'watch' ? 0 : row[field]),
      (us) => formatLatency(us).padStart(limits.numberCells),
    );
  return [
    textColumn('KIND', 0, ({ kind }) => kind.padEnd(limits.numberCells)),
    numberColumn('OPS/s', 0, ({ perSecond }) => perSecond, formatRate),
    timeColumn('P50', 3, 'p50Us'),
    timeColumn('P99', 5, 'p99Us'),
    timeColumn('MAX', 2, 'maxUs'),
    {
      ...numberColumn('ERRORS', 4, (row) => row.recentErrorShare, formatShare),
      tone: (row) => (row.recentErrorShare > 0 ? 'bad' : 'normal'),
    },
    textColumn('', 1, ({ counts }) => sparkline(recent(counts), charset).padStart(cells), {
      tone: () => 'dim',
    }),
  ];
}

interface Chart {
  readonly name: string;
  readonly tone: Tone;
  readonly values: Series;
  readonly now: number;
  /** How to combine several seconds into one column. Latency uses the peak, because a mean would hide spikes. */
  readonly keep: 'mean' | 'peak';
  readonly format: (value: number) => string;
}

/** Builds the charts that fit in `lines`. Failures have a chart of their own, so they are recognizable without color. */
function buildCharts(
  { keysWritten, reads, failures, p99sUs, all }: LoadSummary,
  lines: number,
  isFull: boolean,
): readonly Chart[] {
  // Draw nothing in seconds without failures, so that red always means trouble.
  const failed = { ...failures, counts: failures.counts.map((count) => count || undefined) };
  const alerts = failed.counts.some(Boolean) ? [rateChart('fail/s', 'bad', failed)] : [];
  const successes = [rateChart('write/s', 'dim', keysWritten), rateChart('read/s', 'dim', reads)];
  const rates = [...successes.slice(0, Math.max(lines - alerts.length, 0)), ...alerts].slice(
    0,
    lines,
  );
  const p99: Chart = {
    name: 'p99',
    tone: 'dim',
    values: p99sUs,
    now: all.p99Us,
    format: formatLatency,
    keep: 'peak',
  };
  return isFull && lines > 2 * (rates.length + 1) ? [...rates, p99] : rates;
}

function rateChart(name: string, tone: Tone, { counts, perSecond }: Throughput): Chart {
  return { name, tone, values: counts, now: perSecond, format: formatCount, keep: 'mean' };
}

/** Draws each chart with its name and scale on the left and the current value on the right. */
function Charts({
  charts,
  width,
  height,
}: Area & { readonly charts: readonly Chart[] }): ReactNode {
  const { charset } = use(ThemeContext);
  const styleOf = useStyle();
  const bars = { width: width - 2 * limits.labelCells, height: Math.floor(height / charts.length) };
  return charts.map(({ name, tone, values, now, format, keep }, at) => {
    const { lines, largest } = barChart(downsample(values, bars.width, keep), bars, charset);
    return (
      <Box
        key={name}
        marginTop={at >= charts.length - (height % charts.length) ? 1 : 0}
        alignItems="flex-end"
      >
        <Box width={limits.labelCells} flexDirection="column">
          <Text>{name}</Text>
          {bars.height > 1 && <Text {...styleOf('dim')}>0-{format(largest)}</Text>}
        </Box>
        <Text {...styleOf(tone)}>{lines.join('\n')}</Text>
        <Text {...styleOf('strong')}>{format(now).padStart(limits.labelCells)}</Text>
      </Box>
    );
  });
}
