import type { Action, Reducers } from './actions.ts';
import { consoleReducers, withConsoleLeft } from './reduce-console.ts';
import { dialogReducers } from './reduce-dialog.ts';
import { listReducers } from './reduce-list.ts';
import { paneReducers } from './reduce-pane.ts';
import { promptReducers } from './reduce-prompt.ts';
import { reduceUpdate } from './reduce-updates.ts';
import type { DashboardState } from './state.ts';

/** Holds the state. React's useSyncExternalStore uses `subscribe` and `getState`. */
export interface DashboardStore {
  getState(): DashboardState;
  dispatch(action: Action): void;
  /** @returns a function that unsubscribes. */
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
  return reduceAs(action.type, withConsoleLeft(state, action), action);
}

const reducers: Reducers = {
  received: (state, { updates, nowMs, stepMs = 0 }) =>
    updates.reduce(reduceUpdate, withClock({ ...state, stepMs }, nowMs)),
  ...listReducers,
  ...paneReducers,
  ...dialogReducers,
  ...promptReducers,
  ...consoleReducers,
};

/** The type parameter lets TypeScript correlate the reducer with its action type. */
function reduceAs<Type extends Action['type']>(
  type: Type,
  state: DashboardState,
  action: Action & { readonly type: Type },
): DashboardState {
  return reducers[type](state, action);
}

function withClock(state: DashboardState, nowMs: number): DashboardState {
  const { notice } = state.ui;
  if (notice === undefined || notice.untilMs > nowMs) return { ...state, nowMs };
  return { ...state, nowMs, ui: { ...state.ui, notice: undefined } };
}
