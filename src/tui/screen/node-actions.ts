import type { NodeRow } from '../lists/nodes.ts';
import type { Change } from '../state/model.ts';
import { shownCluster } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';

/** A change that can be made to a node in its current state. Each needs a confirmation. */
interface NodeAction {
  readonly label: string;
  readonly change: Change;
}

export function nodeActions(state: DashboardState, nodeId: string): readonly NodeAction[] {
  const row = shownCluster(state)?.nodes.find(({ id }) => id === nodeId);
  return row === undefined ? [] : [...membership(row), ...draining(row)];
}

function membership({ id, raft, addr }: NodeRow): readonly NodeAction[] {
  switch (raft) {
    case undefined:
      return addr === undefined
        ? []
        : [{ label: 'add it to the cluster', change: { type: 'addMember', id, addr } }];
    case 'leader':
      return [
        {
          label: 'transfer leadership away from it',
          change: { type: 'transferLeadership', target: undefined },
        },
        { label: 'remove it from the cluster', change: { type: 'removeMember', id } },
      ];
    case 'voter':
      return [
        {
          label: 'transfer leadership to it',
          change: { type: 'transferLeadership', target: id },
        },
        { label: 'demote it to a non-voter', change: { type: 'demoteMember', id } },
        { label: 'remove it from the cluster', change: { type: 'removeMember', id } },
      ];
    case 'non-voter':
      return [
        { label: 'promote it to a voter', change: { type: 'promoteMember', id } },
        { label: 'remove it from the cluster', change: { type: 'removeMember', id } },
      ];
  }
}

function draining({ id, addr, drained }: NodeRow): readonly NodeAction[] {
  if (addr === undefined) return [];
  return drained
    ? [{ label: 'undrain it', change: { type: 'undrain', id, addr } }]
    : [{ label: 'drain it', change: { type: 'drain', id, addr } }];
}

/** The title of the dialog for a change; not escaped yet. */
export function changeText(change: Change): string {
  switch (change.type) {
    case 'set':
      return `Set ${change.key} to ${change.value.length} bytes`;
    case 'copy':
      return `Copy ${change.key} to ${change.to}`;
    case 'rename':
      return `Rename ${change.key} to ${change.to}`;
    case 'ttl':
      return `Change the time to live of ${change.key}`;
    case 'delete':
      return `Delete ${change.key}`;
    case 'deletePrefix':
      return `Delete all keys below ${change.prefix}`;
    case 'revokeLease':
      return `Revoke lease ${change.leaseId}`;
    case 'transferLeadership':
      return change.target === undefined
        ? 'Transfer leadership'
        : `Transfer leadership to ${change.target}`;
    case 'promoteMember':
      return `Promote ${change.id}`;
    case 'demoteMember':
      return `Demote ${change.id}`;
    case 'removeMember':
      return `Remove ${change.id}`;
    case 'addMember':
      return `Add ${change.id} at ${change.addr}`;
    case 'drain':
      return `Drain ${change.id}`;
    case 'undrain':
      return `Undrain ${change.id}`;
  }
}
