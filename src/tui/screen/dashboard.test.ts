import * as fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { scaledRuns } from '../../../test/support/run-length.ts';
import {
  arrive,
  exampleCluster,
  exampleDashboard,
  exampleDetails,
  exampleNowMs,
  keysUpdate,
} from '../../../test/support/tui/example-dashboard.ts';
import { newEditor } from '../../terminal/editor/editor-state.ts';
import { plain } from '../../terminal/styled-text.ts';
import { widthOf } from '../../terminal/terminal-text.ts';
import type { UiAction } from '../state/actions.ts';
import { deleteFolder, deleteKey, nodeChanges } from '../state/changes.ts';
import { type DashboardState, views, withUi } from '../state/state.ts';
import { reduce } from '../state/store.ts';
import { screenText } from './dashboard.tsx';

describe('a frame', () => {
  beforeAll(() => {
    process.env.TZ = 'UTC';
  });

  it('fits any terminal size and contains no control sequences', async () => {
    await fc.assert(
      fc.property(anySituation, (state) => {
        const { columns, rows } = state.ui.size;
        const lines = textOf(state);
        expect(lines.length).toBeLessThanOrEqual(rows);
        for (const line of lines) {
          expect(widthOf(line)).toBeLessThanOrEqual(columns);
          expect(line).not.toMatch(state.setup.charset === 'ascii' ? /[^ -~]/ : /\p{Cc}/u);
        }
        if (columns < 40 || rows < 18 || state.ui.dialog !== undefined) return;
        // Check that no pane displaced another or overwrote a border.
        expect(lines.join('\n')).toMatch(expectedPanes(state));
        for (const line of lines.slice(2, -1)) expect(line).toMatch(/^[╭│╰┏┃┗+|#].*[╮│╯┓┃┛+|#]$/u);
      }),
      { numRuns: scaledRuns(60) },
    );
  });

  it.each(['80x24', '120x40', '200x50'])(
    'of every view at %s matches the golden file',
    async (size) => {
      const frames = views.map((view) => textOf(inView(sized(size), view)).join('\n'));
      await expect(asFile(frames)).toMatchFileSnapshot(`golden/views-${size}.txt`);
    },
  );

  it.each(['50x12'])('with room for one pane at %s matches the golden file', async (size) => {
    const frames = views.map((view) => textOf(inView(sized(size), view)).join('\n'));
    await expect(asFile(frames)).toMatchFileSnapshot(`golden/views-${size}.txt`);
  });

  it('of details, help, output and dialogs matches the golden file', async () => {
    const state = inView(sized('80x24'), 'keys');
    const key = { type: 'key', key: 'lock\n', format: 'auto', scroll: 0 } as const;
    const change = deleteFolder('cfg/');
    const situations: readonly (readonly UiAction[])[] = [
      [{ type: 'detailOpened', detail: { type: 'node', id: 'n1', scroll: 0 } }],
      [{ type: 'detailOpened', detail: key }],
      [{ type: 'valuesToggled' }, { type: 'detailOpened', detail: key }],
      [
        { type: 'selectionMoved', to: 'down', page: 1 },
        { type: 'selectionMoved', to: 'pageDown', page: 1 },
      ],
      [{ type: 'detailOpened', detail: { ...key, format: 'hex' } }],
      [{ type: 'dialogOpened', dialog: { type: 'help', scroll: 0 } }],
      [
        {
          type: 'dialogOpened',
          dialog: { type: 'sort', choices: ['KEY', 'REV', 'TTL'], chosen: 0 },
        },
      ],
      [
        {
          type: 'dialogOpened',
          dialog: {
            type: 'nodeActions',
            choices: nodeChanges(exampleCluster.nodes[2] ?? fail()),
            chosen: 0,
          },
        },
      ],
      [
        { type: 'promptOpened', purpose: { type: 'command' }, text: 'list' },
        { type: 'commandStarted', line: 'get x' },
        { type: 'commandPrinted', lines: [plain('1')], isQuestion: false },
        { type: 'commandEnded', route: plain('n2 follower  0.9ms'), staysAtEnd: false },
      ],
      [{ type: 'watchPinned', prefix: '' }],
      [
        { type: 'writesToggled' },
        { type: 'changeProposed', change },
        {
          type: 'offersLoaded',
          offers: [{ change, preview: () => [plain('would delete 214 keys')] }],
        },
      ],
      [
        { type: 'promptOpened', purpose: { type: 'filter', before: '' }, text: '' },
        { type: 'promptEdited', editor: newEditor('cfg') },
      ],
      [{ type: 'noticed', notice: { severity: 'warning', text: 'something failed' } }],
    ];
    const frames = situations.map((actions) => {
      const shown = arrive(actions.reduce(reduce, state), exampleNowMs, exampleDetails);
      return textOf(shown).join('\n');
    });
    await expect(asFile(frames)).toMatchFileSnapshot('golden/panes-80x24.txt');
  });

  it('shows a permission error in the affected pane only', () => {
    const message = 'batch may not list "cfg/*"';
    const state = inView(sized('80x24'), 'keys');
    const denied = arrive(
      withUi(state, { keys: { ...state.ui.keys, prefix: 'cfg/' } }),
      exampleNowMs,
      [{ type: 'failure', part: 'keys', failure: { type: 'denied', message } }],
    );
    const lines = textOf(denied);
    expect(lines.some((line) => line.includes(message))).toBe(true);
    expect(lines.some((line) => line.includes('follower'))).toBe(true);
  });
});

function sized(size: string): DashboardState {
  const [columns = 0, rows = 0] = size.split('x').map(Number);
  return exampleDashboard({ size: { columns, rows } });
}

function inView(state: DashboardState, view: DashboardState['ui']['view']): DashboardState {
  const chosen = reduce(state, { type: 'viewChosen', view });
  return arrive(chosen, exampleNowMs, [...keysUpdate(chosen), ...exampleDetails]);
}

function textOf(state: DashboardState): readonly string[] {
  return screenText(state).split('\n');
}

function asFile(frames: readonly string[]): string {
  return `${frames.join(`\n\n${'='.repeat(20)}\n\n`)}\n`;
}

/** Arbitrary sizes and states, with names that contain control sequences. */
const anySituation: fc.Arbitrary<DashboardState> = fc
  .record({
    columns: fc.integer({ min: 1, max: 220 }),
    rows: fc.integer({ min: 1, max: 60 }),
    charset: fc.constantFrom('unicode', 'ascii'),
    view: fc.constantFrom(...views),
    name: fc.string({ unit: 'binary', minLength: 1, maxLength: 40 }),
    nodes: fc.integer({ min: 0, max: 9 }),
    overlay: fc.constantFrom<(name: string) => UiAction | undefined>(
      () => undefined,
      () => ({ type: 'dialogOpened', dialog: { type: 'help', scroll: 0 } }),
      (text) => ({ type: 'promptOpened', purpose: { type: 'command' }, text }),
      () => ({
        type: 'dialogOpened',
        dialog: { type: 'sort', choices: ['NODE', 'RAFT', 'GOSSIP', 'APPLIED', 'LAG'], chosen: 0 },
      }),
      (id) => ({
        type: 'dialogOpened',
        dialog: { type: 'nodeActions', choices: [deleteKey(id, 1)], chosen: 0 },
      }),
      (id) => ({ type: 'changeProposed', change: deleteKey(id, 1) }),
      (id) => ({ type: 'detailOpened', detail: { type: 'node', id, scroll: 0 } }),
      (key) => ({ type: 'detailOpened', detail: { type: 'key', key, format: 'auto', scroll: 0 } }),
      (text) => ({ type: 'noticed', notice: { severity: 'info', text } }),
      (key) => ({ type: 'promptOpened', purpose: { type: 'value', key, revision: 1 }, text: key }),
    ),
    outputLines: fc.option(fc.integer({ min: 0, max: 40 }), { freq: 2 }),
    isWatched: fc.boolean(),
  })
  .map(({ columns, rows, charset, view, name, nodes, overlay, outputLines, isWatched }) => {
    const size = { columns, rows };
    const state = exampleDashboard({ size, setup: { charset, clusterName: name }, writes: 'on' });
    const [first] = exampleCluster.nodes;
    const cluster = {
      ...exampleCluster,
      alarms: [name],
      connectedId: name,
      nodes: Array.from({ length: nodes }, (_, at) => ({
        ...(first ?? fail()),
        id: `${name}${at}`,
        problem: name,
      })),
    };
    const told = arrive(inView(state, view), exampleNowMs, [
      { type: 'cluster', value: cluster },
      {
        type: 'events',
        value: [
          { id: name, timeMs: exampleNowMs, seenBy: [name], type: name, text: name, cause: name },
        ],
      },
    ]);
    const actions: (UiAction | undefined)[] = [
      isWatched ? { type: 'watchPinned', prefix: name } : undefined,
      outputLines === null ? undefined : { type: 'commandStarted', line: name },
      {
        type: 'commandPrinted',
        lines: Array(outputLines ?? 0).fill(plain(name)),
        isQuestion: false,
      },
      overlay(name),
    ];
    return actions.filter((action) => action !== undefined).reduce(reduce, told);
  });

function fail(): never {
  throw new Error('the example has nodes');
}

/** Only the opening screens always show the nodes. A detail or the editor can replace another view. */
function expectedPanes({ ui: { view, detail } }: DashboardState): RegExp {
  const isOpening = (view === 'nodes' || view === 'keys') && detail === undefined;
  const own = detail === undefined ? `(\\[${views.indexOf(view) + 1}]|Editing)` : '';
  return new RegExp(`^[╭┏+#]. ${isOpening ? '\\[1] Nodes' : own}.*^[╭┏+#]. Console`, 'ms');
}
