import type { NodeVerb } from '../../terminal/dashboard-host.ts';
import { showNotice } from '../state/actions.ts';
import { hasChosenNode } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';
import { effect, type KeyAction } from './key-action.ts';
import { selectedNode } from './selection.ts';

/** Handles K (kill) and U (start), which are available only in `mokv dev --top`. */
export function devKeyActions(state: DashboardState, key: string): KeyAction[] | undefined {
  if (state.setup.host !== 'dev') return undefined;
  if (key === 'U') return [controlAction(state, 'start', undefined)];
  if (key !== 'K') return undefined;
  return [controlAction(state, 'kill', hasChosenNode(state) ? selectedNode(state)?.id : undefined)];
}

/**
 * Creates the action that kills, stops, starts or restarts a dev node. Without a node name, `start` applies to all
 * stopped nodes and the other verbs apply to the leader.
 */
export function controlAction(
  state: DashboardState,
  verb: NodeVerb,
  name: string | undefined,
): KeyAction {
  if (name !== undefined || verb === 'start') return effect({ type: 'controlNode', verb, name });
  const leader = state.cluster.latest?.value.leaderId;
  return leader === undefined
    ? showNotice('warning', `no leader to ${verb}: press U to start the stopped nodes`)
    : effect({ type: 'controlNode', verb, name: leader });
}
