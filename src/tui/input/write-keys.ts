import { showNotice } from '../state/actions.ts';
import {
  type Change,
  deleteFolder,
  deleteKey,
  editKey,
  revertKey,
  revokeLease,
  transferLeadership,
  undoChange,
} from '../state/changes.ts';
import { selectedEntry, selectedIdOf, shownEntries } from '../state/lists.ts';
import {
  changesBlockedReason,
  keysQuery,
  lastRevision,
  listedVersions,
  openChange,
  showsValues,
} from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';
import { effect, type KeyAction, propose } from './key-action.ts';
import { selectedKey, selectedNode, selectFirst } from './selection.ts';

type KeyHandler = (state: DashboardState) => KeyAction;

const actionByKey: ReadonlyMap<string, KeyHandler> = new Map<string, KeyHandler>([
  [
    'n',
    (state) => ({
      type: 'promptOpened',
      purpose: { type: 'newKey' },
      text: keysQuery(state).prefix,
    }),
  ],
  ['e', onKey((key, state) => propose(editKey(key, showsValues(state))))],
  ['i', onKey((key) => effect({ type: 'editInLine', key }))],
  ['C', onKey((key) => ({ type: 'promptOpened', purpose: { type: 'copy', key }, text: key }))],
  ['R', onKey((key) => ({ type: 'promptOpened', purpose: { type: 'rename', key }, text: key }))],
  ['T', onKey((key) => ({ type: 'promptOpened', purpose: { type: 'ttl', key }, text: '' }))],
  ['u', onKey(revertAction)],
  ['d', deleteAction],
  ['ctrl-d', deleteAction],
  ['delete', deleteAction],
  ['t', transferAction],
]);

/** Handles write shortcuts. If writes are disabled, the shortcut is rejected before prompting for input. */
export function writeActions(state: DashboardState, key: string): readonly KeyAction[] {
  const handler = actionByKey.get(key);
  // Leave `u` (revert) unbound outside the key detail pane. The dashboard relies on unbound letters to detect a command
  // typed while the console is not focused (see `TypedWords`), and most other letters are already shortcuts.
  if (handler === undefined || (key === 'u' && state.ui.detail?.type !== 'key')) return [];
  const refusal = changesBlockedReason(state);
  return [refusal === undefined ? handler(state) : showNotice('warning', refusal)];
}

function onKey(handler: (key: string, state: DashboardState) => KeyAction): KeyHandler {
  return (state) => {
    const key = selectedKey(state);
    return key === undefined ? selectFirst('a key') : handler(key, state);
  };
}

function revertAction(key: string, state: DashboardState): KeyAction {
  const { detail } = state.ui;
  const open = openChange(state);
  if (open) return propose(undoChange(open, lastRevision(state, open)));
  const selected = detail?.type === 'key' ? detail.selected : undefined;
  const [last] = listedVersions(state);
  if (last === undefined) return showNotice('info', 'no earlier version found');
  if (selected === undefined || selected === last.revision)
    return selectFirst('an earlier version (Down arrow)');
  return propose(revertKey(key, selected, last.revision));
}

function deleteAction(state: DashboardState): KeyAction {
  const change = buildDeletion(state);
  return change === undefined ? selectFirst('a key, a folder or a lease') : propose(change);
}

/**
 * Builds the command that deletes the selected item. A lock is deleted by revoking its lease, because otherwise the
 * holder would not notice that it lost the lock.
 */
function buildDeletion(state: DashboardState): Change | undefined {
  const { view, detail } = state.ui;
  const key = selectedKey(state);
  const lock = state.leases.latest?.value.locks.find((row) => row.key === key);
  if (view === 'locks' && lock?.leaseId) return revokeLease(lock.leaseId);
  if (key !== undefined) return deleteKey(key, knownRevision(state, key));
  if (detail !== undefined) return undefined;
  const leaseId = view === 'leases' ? selectedIdOf(state, view) : undefined;
  if (leaseId !== undefined) return revokeLease(Number(leaseId));
  const entry = view === 'keys' ? selectedEntry(state) : undefined;
  return entry?.type === 'group' ? deleteFolder(entry.prefix) : undefined;
}

/** Returns the key's revision as currently displayed. */
function knownRevision(state: DashboardState, key: string): number | undefined {
  const detail = state.keyDetail.latest?.value;
  if (detail?.key === key && state.ui.detail !== undefined) return detail.item?.revision;
  if (state.ui.view !== 'keys') return undefined;
  const entry = shownEntries(state).find((one) => one.type === 'key' && one.key === key);
  return entry?.type === 'key' ? entry.revision : undefined;
}

function transferAction(state: DashboardState): KeyAction {
  const node = selectedNode(state);
  if (node !== undefined) return propose(transferLeadership(node));
  return showNotice('info', 'select the new leader first (to set a TTL, press T)');
}
