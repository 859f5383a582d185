import type { Action } from './actions.ts';
import { reduceDialog } from './reduce-dialog.ts';
import { reduceList } from './reduce-list.ts';
import { dismiss, reducePane } from './reduce-pane.ts';
import { reducePrompt } from './reduce-prompt.ts';
import { reduceUpdate } from './reduce-updates.ts';
import type { DashboardState } from './state.ts';

/** Holds the state. React's useSyncExternalStore uses `subscribe` and `getState`. */
export interface DashboardStore {
  getState(): DashboardState;
  dispatch(action: Action): void;
  /** @returns a function that ends the subscription. */
  subscribe(listener: () => void): () => void;
}

export function createDashboardStore(initial: DashboardState): DashboardStore {
  const listeners = new Set<() => void>();
  let state = initial;
  return {
    getState: () => state,
    dispatch: (action) => {
      const next = reduce(state, action);
      if (next === state) return;
      state = next;
      for (const listener of [...listeners]) listener();
    },
    subscribe: (listener) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
}

/**
 * The reducer: the only function that changes the state. It is pure, and returns the same object
 * when nothing changes.
 */
export function reduce(state: DashboardState, action: Action): DashboardState {
  switch (action.type) {
    case 'received':
      return action.updates.reduce(reduceUpdate, withClock(state, action.nowMs));
    case 'selectionMoved':
    case 'sorted':
    case 'sortReversed':
    case 'keyShown':
    case 'prefixEntered':
    case 'prefixLeft':
    case 'keysLayoutToggled':
    case 'valuesToggled':
      return reduceList(state, action);
    case 'helpOpened':
    case 'sortOpened':
    case 'nodeActionsOpened':
    case 'choiceMoved':
    case 'changeProposed':
    case 'previewReceived':
    case 'previewFailed':
    case 'answerToggled':
    case 'answerTyped':
    case 'changeStarted':
    case 'changeEnded':
      return reduceDialog(state, action);
    case 'promptOpened':
    case 'promptEdited':
    case 'promptAdvised':
    case 'promptAccepted':
    case 'outputOpened':
    case 'outputWritten':
    case 'outputEnded':
    case 'outputToggled':
      return reducePrompt(state, action);
    case 'dismissed':
      return dismiss(state);
    default:
      return reducePane(state, action);
  }
}

function withClock(state: DashboardState, nowMs: number): DashboardState {
  const { notice } = state.ui;
  if (notice === undefined || notice.untilMs > nowMs) return { ...state, nowMs };
  return { ...state, nowMs, ui: { ...state.ui, notice: undefined } };
}
