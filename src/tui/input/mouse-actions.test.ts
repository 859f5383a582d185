import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  arrive,
  exampleDashboard,
  exampleDetails,
  exampleNowMs,
} from '../../../test/support/tui/example-dashboard.ts';
import type { MouseEvent } from '../../terminal/input/key-press.ts';
import { plain } from '../../terminal/styled-text.ts';
import type { KeyEntry } from '../lists/keys.ts';
import { sealValue } from '../lists/sealed.ts';
import { screenText } from '../screen/dashboard.tsx';
import { deleteKey } from '../state/changes.ts';
import { selectedIdOf } from '../state/lists.ts';
import { hasConsoleFocus, keysQuery } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';
import { withUi } from '../state/state.ts';
import { reduce } from '../state/store.ts';
import { mouseActions } from './mouse-actions.ts';

const small = exampleDashboard({ size: { columns: 80, rows: 24 }, writes: 'on' });
const large = exampleDashboard({ size: { columns: 120, rows: 40 }, writes: 'on' });

/** Returns the screen position of the first occurrence of `text`. */
function cellOf(state: DashboardState, text: string): Omit<MouseEvent, 'type'> {
  const lines = screenText(state).split('\n');
  const row = lines.findIndex((line) => line.includes(text));
  expect(row, `${text} is on the screen`).toBeGreaterThanOrEqual(0);
  return { row, column: lines[row]?.indexOf(text) ?? 0 };
}

function point(state: DashboardState, type: MouseEvent['type'], text: string): DashboardState {
  return mouseActions(state, { type, ...cellOf(state, text) }).reduce(reduce, state);
}

/** 60 keys, each with 40 lines. */
function withManyKeys(state: DashboardState): DashboardState {
  const head = Buffer.from(Array.from({ length: 40 }, (_, at) => `line ${at + 1}.`).join('\n'));
  const entries = Array.from(
    { length: 60 },
    (_, at): KeyEntry => ({
      ...{ type: 'key', key: `key${at + 10}`, revision: 1, leaseId: 0 },
      ...{
        value: sealValue({ key: '', value: head }, 4096),
        expiresAtMs: undefined,
        changedAtMs: undefined,
      },
    }),
  );
  const value = { query: keysQuery(state), entries, more: false, earlier: false, total: 60 };
  return arrive(state, exampleNowMs, [{ type: 'keys', value }]);
}

it('finds the second pane of a row', () => {
  const wide = withUi(exampleDashboard({ size: { columns: 200, rows: 50 } }), { view: 'nodes' });
  const { row } = cellOf(wide, '[3] Events');
  const click = { type: 'click', row: row + 1, column: 195 } as const;
  expect(mouseActions(wide, click).reduce(reduce, wide).ui.view).toBe('events');
});

it.each([small, large])(
  'focuses and selects what is drawn under a click at $ui.size.columns columns',
  (state) => {
    const onNode = point(state, 'click', 'follower');
    expect([onNode.ui.view, selectedIdOf(onNode, 'nodes')]).toEqual(['nodes', 'n2']);
    const inConsole = point(onNode, 'click', 'press :');
    expect(hasConsoleFocus(inConsole)).toBe(true);
    const onKey = point(inConsole, 'click', 'greeting');
    expect(onKey.ui).toMatchObject({ view: 'keys', prompt: undefined, detail: undefined });
    expect(point(onKey, 'click', '▸greeting').ui.detail).toMatchObject({ key: 'greeting' });
    expect(point(state, 'click', '7 Leases').ui.view).toBe('leases');
    expect(point(state, 'click', '8 Locks').ui.view).toBe('locks');
  },
);

it('leaves a clicked row under the pointer', () => {
  const state = withManyKeys(small);
  expect(cellOf(point(state, 'click', 'key13'), '▸key13').row).toBe(cellOf(state, 'key13').row);
});

it('scrolls the pane under the pointer without moving the focus', () => {
  const state = reduce(withUi(withManyKeys(small), { view: 'nodes' }), {
    type: 'consoleNoted',
    title: plain('note'),
    lines: Array.from({ length: 30 }, (_, at) => plain(`row ${at + 1}.`)),
  });
  expect(screenText(point(state, 'wheelDown', 'row 1.'))).toMatch(/Console.*\n│ row 3\./);
  const scrolled = ['key11', 'line 1.'].reduce(
    (next, text) => point(next, 'wheelDown', text),
    state,
  );
  expect(scrolled.ui).toMatchObject({ view: 'nodes', prompt: undefined });
  expect(screenText(scrolled)).toMatch(/│ line 4\.[\s\S]*▸key11/);
  expect(screenText(scrolled)).not.toContain('line 3.');
});

it('neither answers a confirmation nor discards typed text', async () => {
  const purpose = { type: 'value', key: 'greeting', revision: 1 } as const;
  const drafting = reduce(small, { type: 'promptOpened', purpose, text: 'typed' });
  const asked = reduce(small, { type: 'changeProposed', change: deleteKey('greeting', 1) });
  const event = fc.record({
    type: fc.constantFrom('click', 'wheelUp', 'wheelDown'),
    column: fc.nat(79),
    row: fc.nat(23),
  });
  await fc.assert(
    fc.property(fc.constantFrom(drafting, asked), event, (state, one) => {
      expect(mouseActions(state, one)).toEqual([]);
    }),
  );
});

it('runs no command where Enter would', () => {
  const state = arrive(
    reduce(small, { type: 'viewChosen', view: 'leases' }),
    exampleNowMs,
    exampleDetails,
  );
  const actions = mouseActions(state, { type: 'click', ...cellOf(state, '▸') });
  expect(actions.map(({ type }) => type)).toEqual(['promptAccepted', 'viewChosen', 'rowClicked']);
});
