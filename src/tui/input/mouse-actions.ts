import type { MouseEvent } from '../../terminal/input/key-press.ts';
import { clientPaneProps } from '../screen/client-props.ts';
import { tabAt } from '../screen/header.tsx';
import { computeBands, contentArea, isTiny, listPageSize } from '../screen/layout.ts';
import { listPaneProps, logPaneProps } from '../screen/list-props.ts';
import { type PlacedPane, paneAt } from '../screen/panes.ts';
import { previewProps } from '../screen/preview.tsx';
import type { TableProps } from '../screen/table-view.tsx';
import type { UiAction } from '../state/actions.ts';
import { selectedEntry } from '../state/lists.ts';
import { hasConsoleFocus } from '../state/selectors.ts';
import type { DashboardState, ListView, View } from '../state/state.ts';
import { reduce } from '../state/store.ts';
import { listActions } from './list-keys.ts';
import { scrolledAction } from './scrolling.ts';

const limits = { wheelLines: 3 } as const;

/**
 * Maps a mouse event to navigation actions. The mouse cannot trigger side effects or confirm a dialog, so it can never
 * change data.
 */
export function mouseActions(state: DashboardState, event: MouseEvent): readonly UiAction[] {
  const { dialog, prompt } = state.ui;
  const isDrafting = prompt && !['command', 'filter', 'find'].includes(prompt.purpose.type);
  if (isTiny(state) || isDrafting || dialog?.type === 'confirm') return [];
  const pane = paneAt(state, event);
  if (event.type === 'click')
    return dialog ? [{ type: 'dismissed' }] : clickActions(state, pane, event);
  const by = event.type === 'wheelUp' ? -1 : 1;
  if (dialog !== undefined && dialog.type !== 'help') return [{ type: 'choiceMoved', by }];
  return pane === undefined ? [] : wheelActions(state, pane, by);
}

function clickActions(
  state: DashboardState,
  pane: PlacedPane | undefined,
  event: MouseEvent,
): readonly UiAction[] {
  const tab = clickedTab(state, pane, event);
  if (tab !== undefined) return focusActions(tab);
  if (pane === undefined) return [];
  switch (pane.kind) {
    case 'console':
      return hasConsoleFocus(state)
        ? []
        : [{ type: 'promptOpened', purpose: { type: 'command' }, text: '' }];
    case 'help':
    case 'draft':
    case 'detail':
    case 'findings':
      return [{ type: 'promptAccepted' }];
    case 'load':
    case 'loadStrip':
      return focusActions('load');
    case 'log':
      return focusActions('raft');
    case 'hotKeys':
    case 'costly':
      return focusActions('clients');
    case 'preview':
      return selectedEntry(state)?.type === 'key'
        ? withOpenActions(state, focusActions('keys'))
        : focusActions('keys');
    default:
      return rowActions(state, pane.kind, pane, event);
  }
}

/** Finds the clicked tab. Tabs are either on their own row below the header or in the console's bottom border. */
function clickedTab(
  state: DashboardState,
  pane: PlacedPane | undefined,
  { column, row }: MouseEvent,
): View | undefined {
  if (computeBands(state).tabs > 0) return row === 1 ? tabAt(state, column) : undefined;
  const isInBorder = pane?.kind === 'console' && row === pane.top + pane.area.height - 1;
  return isInBorder ? tabAt(state, column - 1) : undefined;
}

/** A click selects a row, and opens it if it was already selected. */
function rowActions(
  state: DashboardState,
  view: ListView,
  { area, top }: PlacedPane,
  { row }: MouseEvent,
): readonly UiAction[] {
  const { list, from, height, hasHeader, cursor } = listPaneProps(state, view, area).table;
  const cursorRow = row - top - 1 - Number(hasHeader);
  const isOnRow = cursorRow >= 0 && cursorRow < height - Number(hasHeader);
  const id = isOnRow ? list.ids[from + cursorRow] : undefined;
  if (id === undefined) return focusActions(view);
  const selecting: readonly UiAction[] = [
    ...focusActions(view),
    { type: 'rowClicked', view, id, cursorRow },
  ];
  return cursor === 'bar' && from + cursorRow === list.selectedIndex
    ? withOpenActions(state, selecting)
    : selecting;
}

function focusActions(view: View): readonly UiAction[] {
  return [{ type: 'promptAccepted' }, { type: 'viewChosen', view }];
}

/** Appends the actions that pressing Enter would trigger next, excluding side effects. */
function withOpenActions(state: DashboardState, actions: readonly UiAction[]): readonly UiAction[] {
  const entering = listActions(actions.reduce(reduce, state), 'enter');
  return [...actions, ...entering.filter((action) => action.type !== 'effect')];
}

function wheelActions(
  state: DashboardState,
  { kind, area }: PlacedPane,
  by: 1 | -1,
): readonly UiAction[] {
  const peek = (id: string, from: number, hidden: number): readonly UiAction[] => {
    const scroll = Math.max(Math.min(from + by * limits.wheelLines, hidden), 0);
    return [{ type: 'peeked', id, scroll }];
  };
  const peekTable = (
    id: string,
    { list, from, height, hasHeader }: TableProps,
  ): readonly UiAction[] => peek(id, from, list.ids.length - height + Number(hasHeader));
  switch (kind) {
    case 'help':
    case 'detail':
    case 'console':
      return [
        { ...scrolledAction(state, kind, by < 0 ? 'pageUp' : 'pageDown'), step: limits.wheelLines },
      ];
    case 'load':
    case 'loadStrip':
    case 'draft':
    case 'findings':
      return [];
    case 'log':
      return peekTable(kind, logPaneProps(state, area).table);
    case 'hotKeys':
    case 'costly':
      return peekTable(kind, clientPaneProps(state, kind, area).table);
    case 'preview': {
      const { id, body } = previewProps(state, area);
      return 'list' in body
        ? peekTable(id, body)
        : peek(id, body.scroll, body.lines.length - contentArea(area).height);
    }
    default: {
      const { table } = listPaneProps(state, kind, area);
      if (table.cursor === 'none') return peekTable(kind, table);
      return [
        {
          type: 'selectionMoved',
          view: kind,
          to: by < 0 ? 'up' : 'down',
          page: listPageSize(state),
        },
      ];
    }
  }
}
