import { type DashboardState, type View, viewName, withNotice } from './state.ts';

/** Every user with any permission may list leases, and sees at least their own. */
const permissions: Readonly<Record<View, 'observe' | 'read' | undefined>> = {
  nodes: 'observe',
  load: 'observe',
  events: 'observe',
  keys: 'read',
  raft: 'observe',
  changes: 'read',
  leases: undefined,
  locks: 'read',
  clients: 'observe',
};

/** Whether the server has denied the request that stands for a view's permission: the status, or listing all keys. */
export function isViewDenied({ cluster, keys, ui }: DashboardState, view: View): boolean {
  if (permissions[view] === 'observe') return cluster.failure?.type === 'denied';
  return permissions[view] === 'read' && keys.failure?.type === 'denied' && ui.keys.prefix === '';
}

export function withDenialNotice(state: DashboardState, view: View): DashboardState {
  const text = `the ${viewName(view)} view needs the ${permissions[view]} permission`;
  return withNotice(state, 'info', text);
}
