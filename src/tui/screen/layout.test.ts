import { expect, it } from 'vitest';
import {
  arrive,
  exampleCluster,
  exampleDashboard,
  exampleNowMs,
} from '../../../test/support/tui/example-dashboard.ts';
import { plain } from '../../terminal/styled-text.ts';
import type { UiAction } from '../state/actions.ts';
import { type DashboardState, views } from '../state/state.ts';
import { reduce } from '../state/store.ts';
import { computeBands } from './layout.ts';
import { paneBands } from './panes.ts';

const sizes = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
  { columns: 200, rows: 50 },
];

const output: readonly UiAction[] = [
  { type: 'commandStarted', line: 'list' },
  { type: 'commandPrinted', lines: Array(30).fill(plain('key')), isQuestion: false },
  { type: 'commandEnded', route: [], staysAtEnd: false },
];

function healthy(
  size: DashboardState['ui']['size'],
  ...actions: readonly UiAction[]
): DashboardState {
  const value = { ...exampleCluster, findings: [] };
  return actions.reduce(
    reduce,
    arrive(exampleDashboard({ size }), exampleNowMs, [{ type: 'cluster', value }]),
  );
}

const kindsOf = (state: DashboardState) =>
  paneBands(state)
    .flat()
    .map(({ kind }) => kind);

it.each(sizes)('opens with nodes, keys and the console at $columns x $rows', (size) => {
  expect(kindsOf(healthy(size))).toEqual(['nodes', 'keys', 'preview', 'console']);
});

it.each(sizes)(
  'gives the chosen view about two thirds of $columns x $rows, even after long output',
  (size) => {
    for (const view of views.filter((one) => one !== 'nodes' && one !== 'keys')) {
      const bands = computeBands(healthy(size, ...output, { type: 'viewChosen', view }));
      expect((bands.view + bands.selection) / size.rows, view).toBeGreaterThan(0.62);
      expect(bands).toMatchObject({ strip: 0, console: 3 });
    }
  },
);

it("keeps a command's output until the user moves on, and a question until it is answered", () => {
  const moved: UiAction = { type: 'selectionMoved', to: 'down', page: 1 };
  const question: UiAction = { type: 'commandPrinted', lines: [plain('Sure?')], isQuestion: true };
  const rowsAfter = (...actions: UiAction[]) =>
    computeBands(healthy({ columns: 120, rows: 40 }, ...actions)).console;
  expect(rowsAfter(...output)).toBeGreaterThan(10);
  expect(rowsAfter(...output, moved)).toBe(3);
  expect(rowsAfter({ type: 'commandStarted', line: 'delete' }, question, moved)).toBe(5);
});
