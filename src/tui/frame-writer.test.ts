import * as fc from 'fast-check';
import { render } from 'ink';
import { createElement } from 'react';
import { expect, it } from 'vitest';
import { scaledRuns } from '../../test/support/run-length.ts';
import {
  arrive,
  exampleCluster,
  exampleDashboard,
  exampleNowMs,
} from '../../test/support/tui/example-dashboard.ts';
import { FakeTerminal } from '../../test/support/tui/example-screen.ts';
import { plain } from '../terminal/styled-text.ts';
import { frameWriter } from './frame-writer.ts';
import { Dashboard } from './screen/dashboard.tsx';
import type { UiAction } from './state/actions.ts';
import { deleteKey } from './state/changes.ts';
import type { DashboardState } from './state/state.ts';
import { reduce } from './state/store.ts';

const size = { columns: 120, rows: 30 };
const hindi = 'हिन्दी भाषा';

const overlays: readonly ((text: string) => UiAction)[] = [
  (text) => ({ type: 'noticed', notice: { severity: 'info', text } }),
  (text) => ({ type: 'promptOpened', purpose: { type: 'command' }, text }),
  (text) => ({ type: 'changeProposed', change: deleteKey(text, 1) }),
  (id) => ({ type: 'detailOpened', detail: { type: 'node', id, scroll: 0 } }),
  (key) => ({
    type: 'promptOpened',
    purpose: { type: 'value', key, revision: 1 },
    text: `${key}\n${key}`,
  }),
];

function stateWith(text: string, overlay = overlays[0]): DashboardState {
  const nodes = exampleCluster.nodes.map((node, at) => ({ ...node, id: text + at }));
  const state = arrive(
    exampleDashboard({ size, setup: { clusterName: text }, writes: 'on' }),
    exampleNowMs,
    [
      { type: 'cluster', value: { ...exampleCluster, nodes } },
      {
        type: 'events',
        value: [{ id: '1', timeMs: exampleNowMs, seenBy: [], type: text, text, cause: text }],
      },
    ],
  );
  const actions: readonly (UiAction | undefined)[] = [
    { type: 'commandStarted', line: text },
    {
      type: 'commandPrinted',
      lines: [...Array(20).fill(plain(text)), plain(text.repeat(40))],
      isQuestion: false,
    },
    overlay?.(text),
  ];
  return actions.filter((action) => action !== undefined).reduce(reduce, state);
}

/** Draws the states in turn on a terminal that gives every character outside the frame's own the same width. */
async function draw(states: readonly DashboardState[], width: 0 | 1 | 2): Promise<FakeTerminal> {
  const terminal = new FakeTerminal(size.columns, size.rows, (code) =>
    code < 0x80 || (code >= 0x2500 && code < 0x25a0) ? 1 : width,
  );
  const stdout = frameWriter(terminal.stdout);
  const ink = render(null, { stdout, interactive: true, patchConsole: false, maxFps: 1000 });
  for (const state of states) {
    ink.rerender(createElement(Dashboard, { state, colors: 'on' }));
    await ink.waitUntilRenderFlush();
  }
  ink.unmount();
  return terminal;
}

function borders(terminal: FakeTerminal): readonly string[] {
  return terminal
    .cells()
    .map((row) => row.map((cell) => /^[│┃╭╮╰╯┏┓┗┛]/.exec(cell)?.[0] ?? ' ').join(''));
}

it('keeps every border in place, whatever width the terminal gives the text', async () => {
  const piece = fc.oneof(
    fc.constantFrom(...hindi, ...'👨‍👩‍👧🇮🇳🫩値±ำൎㅤᅡﾞ\u0301', ' ', '  ', 'a'),
    fc.string({ unit: 'binary', maxLength: 1 }).filter((one) => !/[─-╿]/.test(one)),
  );
  await fc.assert(
    fc.property(
      fc.string({ unit: piece, minLength: 1, maxLength: 12 }),
      fc.constantFrom(...overlays),
      fc.constantFrom(0, 1, 2),
      async (text, overlay, width) => {
        const state = stateWith(text, overlay);
        // Where a dialog's size depends on its text, only the outer borders are known.
        const known = (rows: readonly string[]) =>
          state.ui.dialog ? rows.map((row) => `${row[0]}${row.at(-1)}`) : rows;
        const expected = borders(await draw([stateWith('a', overlay)], 1));
        const actual = borders(await draw([stateWith(hindi), state], width));
        expect(known(actual)).toEqual(known(expected));
      },
    ),
    { numRuns: scaledRuns(75) },
  );
});

it('keeps the borders in place where a dialog covers part of a three-cell character', async () => {
  for (const text of ['বাং', 'aবাং', 'aaবাং']) {
    const rows = borders(await draw([stateWith(text.padEnd(40, 'বাং'), overlays[2])], 1));
    expect(rows.filter((row) => row[0] !== ' ' && row.at(-1) === ' ')).toEqual([]);
  }
});

it('lets text that is wider than expected use the padding after it', async () => {
  const terminal = await draw([stateWith(hindi, overlays[1])], 2);
  expect(terminal.text()).toContain(`┃ ${hindi}  `);
  expect(terminal.text()).toContain(`┃ > ${hindi}  `);
});

it('writes only the rows that changed, and leaves autowrap on', async () => {
  const state = stateWith(hindi);
  const notice = { severity: 'info', text: 'saved' } as const;
  const terminal = await draw([state, reduce(state, { type: 'noticed', notice })], 1);
  expect(terminal.text()).toMatch(/ saved$/);
  expect(terminal.stdout.written.match(/Console/g)).toHaveLength(1);
  expect(terminal.wraps).toBe(true);
});
