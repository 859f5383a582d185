import { formatAge, formatCount, formatMicros, formatShare } from '../../shared/quantity.ts';
import { printable } from '../../terminal/terminal-text.ts';
import { failureText } from '../header.ts';
import { type KindSummary, type LoadSummary, loadSummary } from '../state/load-summary.ts';
import type { DashboardState } from '../state/state.ts';
import { averaged, barChart, type Series, sparkline } from './charts.ts';
import { viewName } from './list-pane.ts';
import type { Area, Pane } from './panes.ts';
import { type Line, plain, type Span } from './styled-line.ts';

const limits = { seconds: 900, labelCells: 9, rateCells: 7 } as const;

/** The rates of `set` and `get` and the latencies, in a few lines. */
export function loadStrip(state: DashboardState, { width, height }: Area): Pane {
  const each = height < 3 ? Math.floor((width - 2) / 2) : width - 1;
  const seconds = Math.max(each - limits.labelCells - limits.rateCells - 1, 1);
  const summary = loadSummary(state, state.ui.loadNodeId, seconds);
  const title = titleOf(state, seconds);
  if (summary === undefined) return { title, lines: emptyLines(state) };
  const rates = ['set', 'get'].flatMap((kind) => summary.kinds.filter((one) => one.kind === kind));
  const rows = Math.floor((height - 1) / 2);
  const charts =
    height < 3
      ? [rates.flatMap((kind) => rateLine(state, kind, each))]
      : rates.flatMap((kind) => chartLines(state, rateChart(kind), { width: each, height: rows }));
  return { title, lines: [...charts, quantilesLine(summary)].slice(0, height) };
}

/** Rates and latencies of each kind of operation and, in the room that is left, large charts. */
export function loadPane(state: DashboardState, { width, height }: Area): Pane {
  const quantileCells = 36;
  const chart = Math.max(width - 2 - limits.labelCells - limits.rateCells - quantileCells, 10);
  const known = Math.max(
    0,
    ...[...(state.load.latest?.value.values() ?? [])].map(({ buckets }) => buckets.length),
  );
  const largeCells = Math.max(width - limits.labelCells - limits.rateCells - 2, 1);
  // Each cell of a large chart stands for a whole number of seconds.
  const seconds = Math.min(largeCells * Math.max(Math.ceil(known / largeCells), 1), limits.seconds);
  const summary = loadSummary(state, state.ui.loadNodeId, seconds);
  const title = titleOf(state, seconds);
  if (summary === undefined) return { title, lines: emptyLines(state) };
  const cells = limits.labelCells + limits.rateCells + chart + 1;
  const head = `${' '.repeat(cells)}${['p50', 'p99', 'max', 'errors'].map(column).join('')}`;
  const table: Line[] = [
    plain(head, 'dim'),
    ...summary.kinds.map((kind) => [
      ...rateLine(state, { ...kind, counts: averaged(kind.counts, chart) }, cells - 1),
      { text: ' ' },
      ...quantileSpans(kind),
    ]),
    plain(` all ${formatCount(summary.all.perSecond)}/s, ${loopText(summary)}`),
  ];
  const charts = largeCharts(state, summary, { width: width - 1, height: height - table.length });
  return { title, lines: [...table, ...charts].slice(0, height) };
}

interface Chart {
  readonly name: string;
  readonly values: Series;
  /** The present value. */
  readonly now: number;
  readonly format: (value: number) => string;
}

function rateChart({ kind, counts, perSecond }: KindSummary): Chart {
  return { name: `${kind}/s`, values: counts, now: perSecond, format: formatCount };
}

/** As many of set, get and p99 as get three lines each, with a blank line before each. */
function largeCharts(
  state: DashboardState,
  summary: LoadSummary,
  { width, height }: Area,
): readonly Line[] {
  const p99 = { name: 'p99', values: summary.p99sUs, now: summary.all.p99Us, format: latency };
  const rates = summary.kinds.filter(({ kind }) => kind === 'set' || kind === 'get').map(rateChart);
  const charts = [...rates, p99].slice(0, Math.max(Math.floor(height / 4), 0));
  const rows = Math.floor(height / charts.length) - 1;
  const cells = width - limits.labelCells - limits.rateCells - 1;
  return charts.flatMap((chart) => [
    [],
    ...chartLines(
      state,
      { ...chart, values: averaged(chart.values, Math.max(cells, 1)) },
      { width, height: rows },
    ),
  ]);
}

/** The top of the scale stands at the left above the name, the present value at the right. */
function chartLines(
  state: DashboardState,
  { name, values, now, format }: Chart,
  { width, height }: Area,
): readonly Line[] {
  const cells = Math.max(width - limits.labelCells - limits.rateCells - 1, 0);
  const { lines, largest } = barChart(values, { width: cells, height }, state.setup.charset);
  return lines.map((bars, row): Line => {
    const isLast = row === height - 1;
    const scale = row === 0 && largest > 0 ? format(largest).padStart(limits.labelCells - 1) : '';
    return [
      { text: ` ${(isLast ? name : scale).padEnd(limits.labelCells)}`, tone: 'dim' },
      { text: bars, tone: name === 'get/s' ? 'good' : 'leader' },
      { text: isLast ? format(now).padStart(limits.rateCells - 1) : '', bold: true },
    ];
  });
}

function titleOf(state: DashboardState, seconds: number): Line {
  const { loadNodeId } = state.ui;
  const of = loadNodeId === undefined ? 'all nodes' : printable(loadNodeId, state.setup.charset);
  return [
    ...viewName(state, 'load'),
    { text: `${seconds < 180 ? `${seconds}s` : formatAge(seconds * 1000)}, ${of} ` },
  ];
}

function emptyLines(state: DashboardState): readonly Line[] {
  const failure = failureText(state.load, state) ?? failureText(state.cluster, state);
  return [
    failure === undefined ? plain(' waiting for an answer', 'dim') : plain(` ${failure}`, 'bad'),
  ];
}

/** For example ` set/s ▁▂▃ 412`, in exactly so many cells. */
function rateLine(
  state: DashboardState,
  { kind, counts, perSecond }: KindSummary,
  cells: number,
): Line {
  const chart = Math.max(cells - limits.labelCells - limits.rateCells - 1, 0);
  return [
    { text: ` ${`${kind}/s`.padEnd(limits.labelCells)}`, tone: 'dim' },
    { text: sparkline(counts, chart, state.setup.charset), tone: 'leader' },
    {
      text: formatCount(perSecond)
        .padStart(limits.rateCells - 1)
        .padEnd(limits.rateCells),
      bold: true,
    },
  ];
}

function quantilesLine(summary: LoadSummary): Line {
  const { p50Us, p99Us, maxUs, errorShare } = summary.all;
  return [
    { text: ' p50 ', tone: 'dim' },
    { text: latency(p50Us) },
    { text: '  p99 ', tone: 'dim' },
    { text: latency(p99Us) },
    { text: '  max ', tone: 'dim' },
    { text: latency(maxUs) },
    { text: '  errors ', tone: 'dim' },
    errorSpan(errorShare, formatShare(errorShare)),
  ];
}

function quantileSpans({ p50Us, p99Us, maxUs, errorShare }: KindSummary): readonly Span[] {
  return [
    { text: [p50Us, p99Us, maxUs].map((us) => column(latency(us))).join('') },
    errorSpan(errorShare, column(formatShare(errorShare))),
  ];
}

function errorSpan(share: number, text: string): Span {
  return { text, tone: share > 0 ? 'bad' : 'normal' };
}

function loopText({ loopDelayUs }: LoadSummary): string {
  return `longest delay of an event loop ${formatMicros(loopDelayUs)}`;
}

/** 0 means that nothing was measured. */
function latency(us: number): string {
  return us === 0 ? '-' : formatMicros(us);
}

function column(text: string): string {
  return text.padStart(9);
}
