import { Box, Text } from 'ink';
import { type ReactNode, use } from 'react';
import { formatAge, formatCount, formatShare } from '../../shared/text/quantity.ts';
import { plain, type Tone } from '../../terminal/styled-text.ts';
import type { Charset } from '../../terminal/terminal-text.ts';
import { type Column, numberColumn, textColumn } from '../lists/table.ts';
import { type List, plainList } from '../state/lists.ts';
import {
  formatLatency,
  formatRate,
  type KindSummary,
  type LoadSummary,
  loadSummary,
  type Throughput,
} from '../state/load-summary.ts';
import { hasViewFocus } from '../state/selectors.ts';
import { type DashboardState, viewTitle } from '../state/state.ts';
import { paneStatus } from '../state/status-text.ts';
import { barChart, downsample, type Series, sparkline } from './charts.ts';
import { type Area, contentArea } from './layout.ts';
import { type FrameProps, Pane, TextPane } from './pane.tsx';
import { Row } from './row.tsx';
import { Table } from './table-view.tsx';
import { ThemeContext, useStyle } from './theme.ts';

const limits = { seconds: 900, labelCells: 8, numbersCells: 48 } as const;

interface LoadPaneProps extends Pick<FrameProps, 'area' | 'hasFocus' | 'staleMs'> {
  readonly summary: LoadSummary | undefined;
  /** The table of statistics per operation kind. Undefined in the compact pane. */
  readonly kinds: List | undefined;
  /** The name of the node whose load is shown, or "all nodes". */
  readonly scope: string;
  /** The error to show when there is no summary. */
  readonly failure: string | undefined;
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
  const { failure, staleMs } = paneStatus(state, 'load');
  return {
    area,
    hasFocus: view === 'load' && hasViewFocus(state),
    staleMs,
    summary,
    kinds:
      summary && size === 'full'
        ? plainList(state, summary.kinds, kindColumns(state.setup.charset, width))
        : undefined,
    scope: loadNodeId ?? 'all nodes',
    failure: failure ?? paneStatus(state, 'cluster').failure,
  };
}

/** Shows rates and latencies per operation kind, with charts in the remaining space. */
export function LoadPane({ summary, kinds, scope, failure, ...rest }: LoadPaneProps): ReactNode {
  const frame = { ...rest, title: viewTitle('load') };
  const { width, height } = contentArea(frame.area);
  if (summary === undefined)
    return <TextPane {...frame} lines={[plain(failure ?? 'loading', failure ? 'bad' : 'dim')]} />;
  const available = kinds ? Math.max(height - kinds.total - 1, 0) : height;
  const charts = buildCharts(summary).slice(0, kinds ? Math.floor(available / 2) : 2);
  const { p50Us, p99Us, errorShare } = summary.all;
  const seconds = summary.counts.length;
  const foot = [
    ...plain(` p50 ${formatLatency(p50Us)}  p99 ${formatLatency(p99Us)} `, 'dim'),
    ...plain(` errors ${formatShare(errorShare)} `, errorShare > 0 ? 'bad' : 'dim'),
    ...plain(kinds ? ` max event loop delay ${formatLatency(summary.loopDelayUs)} ` : '', 'dim'),
  ];
  const remarks = [scope, seconds < 180 ? `${seconds}s` : formatAge(seconds * 1000)];
  return (
    <Pane {...frame} remarks={remarks} foot={<Row line={foot} width={width} />}>
      {kinds && (
        <Table list={kinds} from={0} width={width} height={height} cursor="none" hasHeader />
      )}
      <Charts charts={charts} width={width} height={available} />
    </Pane>
  );
}

function kindColumns(charset: Charset, width: number): readonly Column<KindSummary>[] {
  const cells = Math.max(width - limits.numbersCells, 1);
  // Omit latencies for watches, which are long-lived streams.
  const timeColumn = (name: string, hideOrder: number, field: 'p50Us' | 'p99Us' | 'maxUs') =>
    numberColumn<KindSummary>(
      name,
      hideOrder,
      (row) => (row.kind === 'watch' ? 0 : row[field]),
      formatLatency,
    );
  return [
    textColumn('KIND', 0, ({ kind }) => kind),
    numberColumn('OPS/s', 0, ({ perSecond }) => perSecond, formatRate),
    timeColumn('P50', 3, 'p50Us'),
    timeColumn('P99', 5, 'p99Us'),
    timeColumn('MAX', 2, 'maxUs'),
    {
      ...numberColumn('ERRORS', 4, ({ errorShare }) => errorShare, formatShare),
      tone: ({ errorShare }) => (errorShare > 0 ? 'bad' : 'normal'),
    },
    textColumn('', 1, ({ counts }) => sparkline(downsample(counts, cells, 'mean'), charset), {
      tone: () => 'name',
    }),
  ];
}

interface Chart {
  readonly name: string;
  readonly values: Series;
  readonly now: number;
  /** How to combine several seconds into one column. Latency uses the peak, because a mean would hide spikes. */
  readonly keep: 'mean' | 'peak';
  readonly format: (value: number) => string;
}

const chartTones: readonly Tone[] = ['name', 'string', 'literal'];

/** Builds the charts for keys written, read requests, and overall p99 latency. */
function buildCharts({ keysWritten, reads, p99sUs, all }: LoadSummary): readonly Chart[] {
  return [
    rateChart('write/s', keysWritten),
    rateChart('read/s', reads),
    { name: 'p99', values: p99sUs, now: all.p99Us, format: formatLatency, keep: 'peak' },
  ];
}

function rateChart(name: string, { counts, perSecond }: Throughput): Chart {
  return { name, values: counts, now: perSecond, format: formatCount, keep: 'mean' };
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
  return charts.map(({ name, values, now, format, keep }, at) => {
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
        <Text {...styleOf(chartTones[at] ?? 'normal')}>{lines.join('\n')}</Text>
        <Text {...styleOf('strong')}>{format(now).padStart(limits.labelCells)}</Text>
      </Box>
    );
  });
}
