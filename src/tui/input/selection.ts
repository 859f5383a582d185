import { changeId } from '../lists/changes.ts';
import { nameOf } from '../lists/keys.ts';
import type { NodeRow } from '../lists/nodes.ts';
import { showNotice, type UiAction } from '../state/actions.ts';
import { selectedEntry, selectedIdOf } from '../state/lists.ts';
import { shownCluster } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';

/** Returns the node that a shortcut applies to: the node in the open detail pane, or else the selected row. */

export function selectedNode(state: DashboardState): NodeRow | undefined {
  const { detail, view } = state.ui;
  if (view !== 'nodes' && view !== 'raft') return undefined;
  const id = detail?.type === 'node' ? detail.id : selectedIdOf(state, view);
  return shownCluster(state)?.nodes.find((node) => node.id === id);
}

/** Returns the selected key, or undefined if a folder is selected. */
export function selectedKey(state: DashboardState): string | undefined {
  const { detail, view } = state.ui;
  if (detail !== undefined) return detail.type === 'key' ? detail.key : undefined;
  if (view === 'locks') return selectedIdOf(state, view);
  if (view === 'changes') {
    const id = selectedIdOf(state, view);
    return state.changes.latest?.value.rows.find((row) => changeId(row) === id)?.key;
  }
  const entry = view === 'keys' ? selectedEntry(state) : undefined;
  return entry?.type === 'key' ? entry.key : undefined;
}

/** Returns the name of the selected key or folder. */
export function selectedName(state: DashboardState): string | undefined {
  const entry = state.ui.view === 'keys' ? selectedEntry(state) : undefined;
  return selectedKey(state) ?? (entry && nameOf(entry));
}

export function selectFirst(what: string): UiAction {
  return showNotice('info', `select ${what} first`);
}
