import { type Line, plain, textOf } from '../../terminal/styled-text.ts';
import { targetLine } from '../../terminal/target-line.ts';
import { printable, shortenMiddle, widthOf } from '../../terminal/terminal-text.ts';
import { wrapSpans } from '../../terminal/value-lines.ts';
import { maskingOf } from '../state/selectors.ts';
import { outageOf } from '../state/staleness.ts';
import { type Confirmation, type DashboardState, shownOffer } from '../state/state.ts';
import { clampScroll } from './layout.ts';

const limits = {
  widthMax: 110,
  /** Enough for three buttons and their hint. */
  widthMin: 72,
  titleLines: 2,
  /** The rows that the header, the footer, the border, the buttons and the gaps need. */
  fixedRows: 8,
  /** The rows for typing the cluster name in production. */
  nameRows: 3,
} as const;

interface ConfirmationText {
  readonly heading: readonly Line[];
  /** The visible part of the preview. */
  readonly body: readonly Line[];
  readonly width: number;
  /** The preview's scroll position, in lines. */
  readonly scrolling: Record<'from' | 'page' | 'lines', number>;
}

/** The widest content of a dialog. */
export function dialogWidth({ ui }: DashboardState): number {
  return Math.min(limits.widthMax, ui.size.columns - 6);
}

/** Lays out a confirmation: the question, the cluster, and as much of the preview as fits. */
export function confirmationText(state: DashboardState, dialog: Confirmation): ConfirmationText {
  const { charset, isProduction, clusterName, place = clusterName } = state.setup;
  const { change, preview: sealed } = shownOffer(dialog);
  const preview = sealed?.(maskingOf(state)) ?? [plain('checking the impact', 'dim')];
  const area = { width: dialogWidth(state), charset };
  const title = printable(`${change.title}?`, charset);
  const target = printable(targetLine(place, state.newest.clusterId), charset);
  const heading = [
    plain(shortenMiddle(title, limits.titleLines * (area.width - 2), charset), 'strong'),
    plain(shortenMiddle(target, area.width, charset), 'dim'),
  ].flatMap((line) => wrapSpans(line, area));
  const taken = limits.fixedRows + heading.length + (isProduction ? limits.nameRows : 0);
  const room = Math.max(state.ui.size.rows - taken, 2);
  // Only the lines of a diff have several spans. Its unchanged lines are omitted first.
  const isContext = (line: Line): boolean =>
    textOf(line).startsWith('  (...)') || (line.length > 1 && line.at(-1)?.tone === 'normal');
  const kept = preview.length > room ? preview.filter((line) => !isContext(line)) : preview;
  const outage = outageOf(state)
    ? [plain('The cluster is unavailable: this will wait or fail.', 'bad')]
    : [];
  const lines = [...outage, ...kept].flatMap((line) => wrapSpans(line, area));
  const page = lines.length > room ? room - 1 : room;
  const from = clampScroll(dialog.scroll, lines.length, page);
  const position = `lines ${from + 1}-${from + page} of ${lines.length}: Up and Down scroll`;
  const widest = Math.max(...[...heading, ...lines].map((line) => widthOf(textOf(line))));
  return {
    heading,
    body: [
      ...(lines.length > 0 ? [[]] : []),
      ...lines.slice(from, from + page),
      ...(lines.length > room ? [plain(position, 'dim')] : []),
    ],
    width: Math.min(Math.max(widest, limits.widthMin), area.width),
    scrolling: { from, page, lines: lines.length },
  };
}
