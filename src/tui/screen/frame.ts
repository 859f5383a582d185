import { printable } from '../../terminal/terminal-text.ts';
import { headerCells, oneLine, segmentGap } from '../header.ts';
import { listOf } from '../state/lists.ts';
import { type DashboardState, type Detail, views } from '../state/state.ts';
import { detailLines } from './detail-lines.ts';
import { drawBox } from './dialog-box.ts';
import { footerLine } from './footer-line.ts';
import { helpLines } from './help-lines.ts';
import { type FullLayout, isWatchInStrip, type Layout, layoutOf, peersRowsOf } from './layout.ts';
import { listLines, listPane, viewName } from './list-pane.ts';
import { loadPane, loadStrip } from './load-pane.ts';
import { logPane } from './log-pane.ts';
import { outputPane, outputScroll, resultLine } from './output-pane.ts';
import { type Area, type Band, drawBands, innerWidth, type Pane, splitAt } from './panes.ts';
import { fitLine, type Line, lineWidth, plain, sliceLine } from './styled-line.ts';

/** All lines of the screen from top to bottom; none is wider than the terminal. */
export function drawFrame(state: DashboardState): readonly Line[] {
  const layout = layoutOf(state);
  const { width } = layout;
  if (layout.type === 'line') return [plain(oneLine(state, width))];
  const body = [...bodyOf(state, layout)].slice(0, layout.bodyRows);
  while (body.length < layout.bodyRows) body.push([]);
  const result = resultLine(state)?.line;
  return [
    headerLine(state, width),
    ...withBox(state, body, width),
    ...(result === undefined ? [] : [result]),
    footerLine(state, width, scrolledOf(state)?.pane),
  ].map((line) => fitLine(line, width, state.setup.charset));
}

/** The pane that the arrows scroll. `from` lines of its `lines` are above it, and `page` are visible. */
interface Scrolled {
  readonly pane: 'help' | 'output' | 'detail';
  readonly from: number;
  readonly page: number;
  readonly lines: number;
}

/** Undefined when the arrows move the selection. An output that is seen whole does not take them. */
export function scrolledOf(state: DashboardState): Scrolled | undefined {
  const layout = layoutOf(state);
  if (layout.type === 'line') return undefined;
  const { dialog, output, detail } = state.ui;
  const whole = wholeArea(layout);
  if (dialog?.type === 'help') {
    return { pane: 'help', from: dialog.scroll, page: whole.height, lines: helpLines.length };
  }
  const covers = isOutputCovering(state, layout);
  const page = covers || layout.type === 'compact' ? whole.height : layout.outputRows;
  if (output !== undefined && (covers || (page > 0 && output.lines.length > page))) {
    return { pane: 'output', from: outputScroll(output, page), page, lines: output.lines.length };
  }
  if (detail === undefined) return undefined;
  const { width, height } = layout.type === 'compact' ? whole : detailArea(layout);
  return {
    pane: 'detail',
    from: detail.scroll,
    page: height,
    lines: detailLines(state, detail, width).length,
  };
}

type PanedLayout = Exclude<Layout, { readonly type: 'line' }>;

function wholeArea({ type, width, bodyRows }: PanedLayout): Area {
  return type === 'compact'
    ? { width, height: bodyRows }
    : { width: innerWidth(width), height: bodyRows - 2 };
}

function isOutputCovering(state: DashboardState, layout: PanedLayout): boolean {
  const { output } = state.ui;
  if (output === undefined) return false;
  return output.isLarge || (layout.type === 'compact' && !resultLine(state)?.isOutput);
}

function bodyOf(state: DashboardState, layout: PanedLayout): readonly Line[] {
  const { view, detail } = state.ui;
  const area = wholeArea(layout);
  const cover = coverOf(state, layout);
  if (layout.type === 'full') {
    const bands = cover === undefined ? bandsOf(state, layout) : [band(area.height, cover)];
    return drawBands(bands, {
      width: layout.width,
      charset: state.setup.charset,
      foot: viewTabs(state),
    });
  }
  if (cover !== undefined) return cover.lines;
  if (detail !== undefined) return detailPane(state, detail, area).lines;
  return view === 'load'
    ? loadPane(state, area).lines
    : listLines(state, view, listOf(state, view), area);
}

/** The pane that covers all others: the help, or an output that the user has enlarged. */
function coverOf(state: DashboardState, layout: PanedLayout): Pane | undefined {
  const { dialog, output } = state.ui;
  if (dialog?.type === 'help')
    return { title: [{ text: 'Help ', bold: true }], lines: helpLines.slice(dialog.scroll) };
  return output && isOutputCovering(state, layout)
    ? outputPane(state, output, wholeArea(layout).height)
    : undefined;
}

function headerLine(state: DashboardState, width: number): Line {
  return headerCells(state, width).flatMap((cell, at) =>
    at === 0 ? [cell] : [{ text: segmentGap }, cell],
  );
}

function viewTabs(state: DashboardState): Line {
  return views.flatMap((view) =>
    viewName(state, view).map((span) =>
      view === state.ui.view ? span : { text: span.text, tone: 'dim' as const },
    ),
  );
}

function band(height: number, ...panes: Band['panes']): Band {
  return { panes, height };
}

function bandsOf(state: DashboardState, layout: FullLayout): readonly Band[] {
  const { nodesRows, stripRows, outputRows } = layout;
  const { output } = state.ui;
  const width = innerWidth(layout.width);
  return [
    band(nodesRows, listPane(state, 'nodes', { width, height: nodesRows })),
    ...(stripRows === 0 ? [] : [stripBand(state, layout)]),
    ...restBands(state, layout),
    ...(output === undefined || outputRows === 0
      ? []
      : [band(outputRows, outputPane(state, output, outputRows))]),
  ];
}

function halves(width: number, height: number): readonly [Area, Area] {
  const at = splitAt(width);
  return [
    { width: at - 1, height },
    { width: width - at - 2, height },
  ];
}

/** On a roomy screen, the strip has the keys in the views that have none below it. */
function stripBand(state: DashboardState, { width, stripRows: height, isRoomy }: FullLayout): Band {
  const { view } = state.ui;
  const hasKeys = view === 'nodes' || view === 'keys';
  const isWatch = isWatchInStrip(state);
  const first = (area: Area): Pane => {
    if (isWatch) return listPane(state, 'changes', area);
    return view === 'load' ? listPane(state, 'events', area) : loadStrip(state, area);
  };
  if (!isRoomy || (isWatch && hasKeys))
    return band(height, first({ width: innerWidth(width), height }));
  const [left, right] = halves(width, height);
  return band(height, first(left), listPane(state, hasKeys ? 'events' : 'keys', right));
}

function restBands(state: DashboardState, layout: FullLayout): readonly Band[] {
  const { view, detail } = state.ui;
  const height = layout.restRows;
  const area = { width: innerWidth(layout.width), height };
  if (detail !== undefined) {
    const pane = detailPane(state, detail, detailArea(layout));
    const [left] = halves(layout.width, height);
    return [
      layout.isDetailBeside
        ? band(height, listPane(state, 'keys', left), pane)
        : band(height, pane),
    ];
  }
  if (view === 'load') return [band(height, loadPane(state, area))];
  if (view !== 'raft')
    return [band(height, listPane(state, view === 'nodes' ? 'keys' : view, area))];
  const peers = peersRowsOf(height);
  const log = height - peers - 1;
  return [
    band(peers, listPane(state, 'raft', { ...area, height: peers })),
    ...(log > 0 ? [band(log, logPane(state, { ...area, height: log }))] : []),
  ];
}

function detailArea({ width, restRows: height, isDetailBeside }: FullLayout): Area {
  return isDetailBeside ? halves(width, height)[1] : { width: innerWidth(width), height };
}

function detailPane(state: DashboardState, detail: Detail, { width, height }: Area): Pane {
  const name = printable(detail.type === 'node' ? detail.id : detail.key, state.setup.charset);
  const lines = detailLines(state, detail, width);
  const from = Math.max(Math.min(detail.scroll, lines.length - height), 0);
  const where =
    lines.length > height
      ? plain(`lines ${from + 1}-${from + height} of ${lines.length} `, 'dim')
      : [];
  return {
    title: [{ text: `${name} `, bold: true, tone: 'leader' }, ...where],
    lines: lines.slice(from, from + height),
  };
}

/** Draws the dialog over the middle of the body. */
function withBox(state: DashboardState, body: readonly Line[], width: number): readonly Line[] {
  const { dialog } = state.ui;
  if (dialog === undefined || dialog.type === 'help') return body;
  const box = drawBox(state, dialog, { width, rows: body.length });
  const cells = lineWidth(box[0] ?? []);
  const left = Math.max(Math.floor((width - cells) / 2), 0);
  const top = Math.max(Math.floor((body.length - box.length) / 2), 0);
  return body.map((below, row) => {
    const line = box[row - top];
    if (line === undefined) return below;
    const under = fitLine(below, width, state.setup.charset);
    return [...sliceLine(under, 0, left), ...line, ...sliceLine(under, left + cells, width)];
  });
}
