import { changeId } from '../lists/changes.ts';
import { nameOf } from '../lists/keys.ts';
import type { NodeRow } from '../lists/nodes.ts';
import { showNotice, type UiAction } from '../state/actions.ts';
import { selectedEntry, selectedIdOf } from '../state/lists.ts';
import { shownCluster } from '../state/selectors.ts';
import type { DashboardState, OpenChange } from '../state/state.ts';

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
  if (view === 'changes') return selectedChange(state)?.key;
  const entry = view === 'keys' ? selectedEntry(state) : undefined;
  return entry?.type === 'key' ? entry.key : undefined;
}

/** Returns the selected row of the Changes view, or the open key's selected version, by default its latest. */
export function selectedChange(state: DashboardState): OpenChange | undefined {
  const { detail: back, view } = state.ui;
  if (back?.type === 'key' && !back.change) {
    const { key, selected } = back;
    const history = state.keyDetail.latest?.value.history ?? [];
    const version = history.find(({ revision }) => revision === selected) ?? history[0];
    if (version === undefined) return undefined;
    const { revision, author, change } = version;
    return { key, revision, author, isDeletion: change.type !== 'set', back };
  }
  if (back !== undefined || view !== 'changes') return undefined;
  const id = selectedIdOf(state, view);
  const row = state.changes.latest?.value.rows.find((one) => changeId(one) === id);
  if (row === undefined) return undefined;
  const { key, revision, author, after } = row;
  return { key, revision, author, isDeletion: after === undefined, back };
}

/** Returns the name of the selected key or folder. */
export function selectedName(state: DashboardState): string | undefined {
  const entry = state.ui.view === 'keys' ? selectedEntry(state) : undefined;
  return selectedKey(state) ?? (entry && nameOf(entry));
}

export function selectFirst(what: string): UiAction {
  return showNotice('info', `select ${what} first`);
}
