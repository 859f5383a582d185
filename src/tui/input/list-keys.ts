import { formatEvent } from '../../shared/events/format-event.ts';
import { formatRepeats } from '../../shared/events/repeated-elections.ts';
import { mayBeInexact } from '../../shared/keys/byte-string.ts';
import { formatTimeOfDay } from '../../shared/text/quantity.ts';
import { newEditor } from '../../terminal/editor/editor-state.ts';
import type { KeyPress } from '../../terminal/input/key-press.ts';
import { plain } from '../../terminal/styled-text.ts';
import { withoutRepeats } from '../lists/events.ts';
import { nameOf } from '../lists/keys.ts';
import { listPageSize } from '../screen/layout.ts';
import { showNotice } from '../state/actions.ts';
import { nodeChanges } from '../state/changes.ts';
import { buildList, selectedEntry, selectedIdOf } from '../state/lists.ts';
import { isViewDenied } from '../state/permissions.ts';
import { keysQuery, openChange, shownTimeline, showsValues } from '../state/selectors.ts';
import { type DashboardState, views } from '../state/state.ts';
import { formatEntry } from '../timeline/entry-text.ts';
import { devKeyActions } from './dev-keys.ts';
import { effect, type KeyAction } from './key-action.ts';
import { movementOf } from './movement-keys.ts';
import {
  selectedChange,
  selectedKey,
  selectedName,
  selectedNode,
  selectFirst,
} from './selection.ts';
import { writeActions } from './write-keys.ts';

/** Maps a key press to actions in a list view. Also the fallback for keys that a detail pane does not handle. */
export function listActions(state: DashboardState, key: KeyPress): readonly KeyAction[] {
  const to = movementOf(key);
  if (to !== undefined) return [{ type: 'selectionMoved', to, page: listPageSize(state) }];
  const view = views[Number(key) - 1];
  if (view !== undefined) return [{ type: 'viewChosen', view }];
  const fixed = fixedActions.get(key);
  if (fixed !== undefined) return [fixed];
  const actions =
    actionsByKey.get(key)?.(state) ?? devKeyActions(state, key) ?? writeActions(state, key);
  if (!namingKeys.has(key) || actions.length === 0 || !mayBeInexact(selectedName(state) ?? ''))
    return actions;
  return [showNotice('warning', 'this key is not valid UTF-8: use the etcd API to access it')];
}

/** Shortcuts that send the selected key's name to the cluster. They are unavailable if the name is not valid UTF-8. */
const namingKeys = new Set(['enter', 'right', 'ctrl-d', 'delete', ...'lwyeiCRTdu']);

const fixedActions: ReadonlyMap<string, KeyAction> = new Map<string, KeyAction>([
  ['q', effect({ type: 'quit' })],
  ['ctrl-r', effect({ type: 'reconnect' })],
  ['tab', { type: 'viewStepped', by: 1 }],
  ['shift-tab', { type: 'viewStepped', by: -1 }],
  ['?', { type: 'dialogOpened', dialog: { type: 'help', scroll: 0 } }],
  [':', { type: 'promptOpened', purpose: { type: 'command' }, text: '' }],
  ['m', { type: 'promptOpened', purpose: { type: 'since' }, text: '' }],

  ['r', { type: 'sortReversed' }],
  ['z', { type: 'freezeToggled' }],
  ['[', { type: 'stepped', by: -1 }],
  [']', { type: 'stepped', by: 1 }],
  ['+', { type: 'intervalChanged', by: 1 }],
  ['=', { type: 'intervalChanged', by: 1 }],
  ['-', { type: 'intervalChanged', by: -1 }],
  ['ctrl-w', { type: 'wideToggled' }],
  ['Z', { type: 'zoomToggled' }],
  ['M', { type: 'mouseToggled' }],
  ['W', { type: 'writesToggled' }],
  ['V', { type: 'valuesToggled' }],
]);

type KeyHandler = (state: DashboardState) => readonly KeyAction[] | undefined;

const actionsByKey: ReadonlyMap<string, KeyHandler> = new Map<string, KeyHandler>([
  ['enter', openActions],
  ['right', openActions],
  ['l', openActions],
  ['left', backActions],
  ['h', backActions],
  ['backspace', backActions],
  ['/', filterActions],
  // While values are hidden, the first press shows all but the secrets.
  [
    'v',
    (state) => [
      { type: 'secretsRevealed', isRevealed: showsValues(state) && !state.ui.revealsSecrets },
    ],
  ],
  ['s', sortActions],
  [
    'S',
    ({ ui: { view } }) => (view === 'load' ? [] : [{ type: 'sorted', view, column: undefined }]),
  ],
  ['n', ({ ui }) => (ui.view === 'load' ? [{ type: 'loadNodeStepped' }] : undefined)],
  ['f', formatActions],
  ['w', watchActions],
  ['c', copyActions],
  ['y', copyValueActions],
  ['x', menuActions],
]);

/** Enter opens the selected row or version. From a diff, it opens the key. */
function openActions(state: DashboardState): readonly KeyAction[] {
  const { view, detail } = state.ui;
  if (openChange(state)?.back) return [{ type: 'dismissed' }];
  const key = selectedKey(state);
  const change = selectedChange(state);
  if (key !== undefined && (change || !detail || openChange(state)))
    return [
      { type: 'detailOpened', detail: { type: 'key', key, format: 'auto', scroll: 0, change } },
    ];
  if (detail !== undefined || view === 'load') return [];
  const id = selectedIdOf(state, view);
  if (id === undefined) return [];
  switch (view) {
    case 'nodes':
    case 'raft':
      return [{ type: 'detailOpened', detail: { type: 'node', id, scroll: 0 } }];
    case 'keys': {
      const entry = selectedEntry(state);
      return entry === undefined ? [] : [{ type: 'prefixEntered', prefix: nameOf(entry) }];
    }
    case 'events':
      return eventActions(state, id);
    case 'leases':
      return [effect({ type: 'runLine', line: `lease show ${id}` })];
    default:
      return [];
  }
}

function backActions({ ui }: DashboardState): readonly KeyAction[] {
  if (ui.detail !== undefined) return [{ type: 'dismissed' }];
  return ui.view === 'keys' ? [{ type: 'prefixLeft' }] : [];
}

/** Prints the raw events behind a timeline entry to the console, which has more space. */
function eventActions(state: DashboardState, id: string): readonly KeyAction[] {
  const entry = shownTimeline(state).find((one) => one.id === id);
  if (entry === undefined) return [];
  const reports = withoutRepeats(entry.events).map((row) => [
    ...plain(`${formatTimeOfDay(row.event.timeMs)} ${row.event.seenBy.join(' ')}: `, 'dim'),
    ...plain(formatEvent(row.event, 'withSerials') + formatRepeats(row)),
  ]);
  return [
    {
      type: 'consoleNoted',
      title: plain(formatTimeOfDay(entry.timeMs), 'strong'),
      lines: [[formatEntry(entry)], ...reports],
    },
  ];
}

/**
 * Opens the filter prompt. From the Nodes and Load views, switches to the main list first, because the node list is too
 * short to need a filter.
 */
function filterActions(state: DashboardState): readonly KeyAction[] {
  const { ui } = state;
  const main = isViewDenied(state, 'keys') ? 'events' : 'keys';
  const view = ui.view === 'nodes' || ui.view === 'load' ? main : ui.view;
  const before = ui.lists[view].filter;
  return [
    { type: 'viewChosen', view },
    { type: 'promptOpened', purpose: { type: 'filter', before }, text: '' },
    { type: 'promptEdited', editor: newEditor() },
  ];
}

function sortActions(state: DashboardState): readonly KeyAction[] {
  const { view } = state.ui;
  if (view === 'load') return [];
  const choices = buildList(state, view).sortColumns;
  return [{ type: 'dialogOpened', dialog: { type: 'sort', choices, chosen: 0 } }];
}

function formatActions({ ui }: DashboardState): readonly KeyAction[] {
  if (ui.detail?.type === 'key') return [{ type: 'formatStepped' }];
  return ui.view === 'keys' ? [{ type: 'keysLayoutToggled' }] : [];
}

/** Toggles a watch on the selected folder, or on the current prefix if no folder is selected. */
function watchActions(state: DashboardState): readonly KeyAction[] {
  const { view, watch } = state.ui;
  if (watch?.isPinned) return [{ type: 'watchEnded' }];
  const entry = view === 'keys' ? selectedEntry(state) : undefined;
  const shown = view === 'changes' ? (watch?.prefix ?? '') : keysQuery(state).prefix;
  return [{ type: 'watchPinned', prefix: entry?.type === 'group' ? entry.prefix : shown }];
}

function copyActions(state: DashboardState): readonly KeyAction[] {
  const key = selectedName(state);
  if (key !== undefined) return [effect({ type: 'copy', text: key, what: 'the key' })];
  const id = selectedNode(state)?.id;
  return [
    id === undefined
      ? selectFirst('a key or a node')
      : effect({ type: 'copy', text: id, what: 'the name' }),
  ];
}

function copyValueActions(state: DashboardState): readonly KeyAction[] {
  const key = selectedKey(state);
  return [key === undefined ? selectFirst('a key') : effect({ type: 'copyValue', key })];
}

function menuActions(state: DashboardState): readonly KeyAction[] {
  const node = selectedNode(state);
  if (node === undefined) return [selectFirst('a node')];
  return [
    {
      type: 'dialogOpened',
      dialog: { type: 'nodeActions', choices: nodeChanges(node), chosen: 0 },
    },
  ];
}
