import { formatSize } from '../../shared/quantity.ts';
import { printable } from '../../terminal/terminal-text.ts';
import { failureText } from '../header.ts';
import type { RaftTail } from '../lists/peers.ts';
import { type Column, cellGap, fitTable, numberColumn } from '../lists/table.ts';
import type { DashboardState } from '../state/state.ts';
import type { Area, Pane } from './panes.ts';
import { type Line, plain } from './styled-line.ts';

/** The last entries of the leader's log, newest first, without their contents. */
export function logPane(state: DashboardState, { width, height }: Area): Pane {
  const { latest } = state.raft;
  const failure = failureText(state.raft, state);
  const below = failure === undefined ? [] : [plain(` ${failure}`, 'bad')];
  if (latest === undefined) {
    const lines = below.length > 0 ? below : [plain(' waiting for an answer', 'dim')];
    return { title: plain('Log '), lines };
  }
  const { nodeId, firstIndex, entries } = latest.value;
  const { charset } = state.setup;
  const shown = Math.max(height - 1 - below.length, 0);
  const table = fitTable(logColumns, {
    rows: entries.toReversed().slice(0, shown),
    idOf: ({ index }) => `${index}`,
    width: width - 2,
    charset,
    wide: true,
  });
  const lines: readonly Line[] = [
    plain(` ${table.header.join(cellGap)}`, 'dim'),
    ...table.rows.map(({ cells }) => [
      { text: ' ' },
      ...cells.flatMap((cell, at) => (at === 0 ? [cell] : [{ text: cellGap }, cell])),
    ]),
    ...below,
  ];
  return { title: plain(`Log of ${printable(nodeId, charset)}, from ${firstIndex} on `), lines };
}

const logColumns: readonly Column<RaftTail['entries'][number]>[] = [
  numberColumn('INDEX', 0, ({ index }) => index),
  numberColumn('TERM', 3, ({ term }) => term),
  { name: 'TYPE', align: 'left', hideOrder: 0, text: ({ type }) => type },
  numberColumn('COMMANDS', 2, ({ commands }) => commands),
  numberColumn('BYTES', 1, ({ bytes }) => bytes, formatSize),
  {
    name: 'STATE',
    align: 'left',
    hideOrder: 4,
    text: ({ committed }) => (committed ? 'committed' : 'not committed'),
    tone: ({ committed }) => (committed ? 'normal' : 'warning'),
  },
];
