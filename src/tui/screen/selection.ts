import { nameOf } from '../lists/keys.ts';
import { changeId } from '../lists/watched.ts';
import { noticed, type UiAction } from '../state/actions.ts';
import { selectedEntry, selectedIdOf } from '../state/lists.ts';
import type { DashboardState } from '../state/state.ts';

/** What a key is about: the open detail, or else the selected row. */

export function selectedNodeId(state: DashboardState): string | undefined {
  const { detail, view } = state.ui;
  if (detail !== undefined) return detail.type === 'node' ? detail.id : undefined;
  return view === 'nodes' || view === 'raft' ? selectedIdOf(state, view) : undefined;
}

/** Undefined for a group of keys. */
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

/** Of a key or a group of keys. */
export function selectedName(state: DashboardState): string | undefined {
  const entry = state.ui.view === 'keys' ? selectedEntry(state) : undefined;
  return selectedKey(state) ?? (entry && nameOf(entry));
}

export function selectFirst(what: string): UiAction {
  return noticed('info', `select ${what} first`);
}
