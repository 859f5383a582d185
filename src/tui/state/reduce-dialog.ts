import type { UiAction } from './actions.ts';
import type { Change } from './model.ts';
import { refusalOfChanges } from './selectors.ts';
import { type Confirmation, type DashboardState, withNotice, withUi } from './state.ts';

type DialogAction = Extract<
  UiAction,
  {
    readonly type:
      | 'helpOpened'
      | 'sortOpened'
      | 'nodeActionsOpened'
      | 'choiceMoved'
      | 'changeProposed'
      | 'previewReceived'
      | 'previewFailed'
      | 'answerToggled'
      | 'answerTyped'
      | 'changeStarted'
      | 'changeEnded';
  }
>;

export function reduceDialog(state: DashboardState, action: DialogAction): DashboardState {
  switch (action.type) {
    case 'helpOpened':
      return withUi(state, { dialog: { type: 'help', scroll: 0 }, notice: undefined });
    case 'sortOpened':
      return withUi(state, { dialog: { type: 'sort', columns: action.columns, chosen: 0 } });
    case 'nodeActionsOpened':
      return withUi(state, {
        dialog: { type: 'nodeActions', nodeId: action.nodeId, chosen: 0 },
      });
    case 'choiceMoved':
      return chosen(state, action);
    case 'changeProposed':
      return proposed(state, action.change);
    case 'previewReceived':
      return withConfirmation(state, action.change, {
        preview: {
          latest: { value: action.preview, atMs: state.nowMs },
          failure: undefined,
        },
      });
    case 'previewFailed': {
      const { message } = action;
      const failure = { type: 'failed', message, sinceMs: state.nowMs } as const;
      return withConfirmation(state, action.change, {
        preview: { latest: undefined, failure },
      });
    }
    case 'answerToggled':
      return answered(state, ({ choice }) => ({
        choice: choice === 'cancel' ? 'confirm' : 'cancel',
      }));
    case 'answerTyped':
      return answered(state, () => ({ typed: action.text }));
    case 'changeStarted':
      return answered(state, (confirmation) =>
        isConfirmed(confirmation) ? { progress: 'running' } : {},
      );
    case 'changeEnded':
      return isUnderWay(state) ? withUi(state, { dialog: undefined }) : state;
  }
}

/**
 * The user has typed such a change and ended it with Enter, and it replaces nothing unseen. Only a
 * production cluster asks again.
 */
export function isTyped({ type }: Change): boolean {
  return type === 'set' || type === 'copy' || type === 'rename' || type === 'ttl';
}

/** The user has chosen to confirm and, on a production cluster, has typed its name. */
export function isConfirmed({ choice, mustType, typed }: Confirmation): boolean {
  return choice === 'confirm' && (mustType === undefined || typed === mustType);
}

/** A running change cannot be cancelled, so its dialog stays open until the answer arrives. */
export function isUnderWay({ ui: { dialog } }: DashboardState): boolean {
  return dialog?.type === 'confirm' && dialog.confirmation.progress === 'running';
}

function chosen(
  state: DashboardState,
  { by, count }: { readonly by: number; readonly count: number },
): DashboardState {
  const { dialog } = state.ui;
  if (dialog?.type !== 'sort' && dialog?.type !== 'nodeActions') return state;
  const index = Math.min(Math.max(dialog.chosen + by, 0), Math.max(count - 1, 0));
  return withUi(state, { dialog: { ...dialog, chosen: index } });
}

function proposed(state: DashboardState, change: Change): DashboardState {
  const refusal = refusalOfChanges(state);
  if (refusal !== undefined) return withNotice(state, 'warning', refusal);
  const confirmation: Confirmation = {
    change,
    preview: { latest: undefined, failure: undefined },
    mustType: state.setup.isProduction ? state.setup.clusterName : undefined,
    typed: '',
    // In production, the typed name is the answer.
    choice: state.setup.isProduction ? 'confirm' : 'cancel',
    progress: 'asking',
  };
  return withUi(state, { dialog: { type: 'confirm', confirmation } });
}

/** Ignores an answer for another change than that of the open dialog. */
function withConfirmation(
  state: DashboardState,
  change: Change,
  fields: Partial<Confirmation>,
): DashboardState {
  const { dialog } = state.ui;
  if (dialog?.type !== 'confirm' || dialog.confirmation.change !== change) return state;
  const confirmation = { ...dialog.confirmation, ...fields };
  return withUi(state, { dialog: { type: 'confirm', confirmation } });
}

function answered(
  state: DashboardState,
  fieldsOf: (confirmation: Confirmation) => Partial<Confirmation>,
): DashboardState {
  const { dialog } = state.ui;
  if (dialog?.type !== 'confirm' || isUnderWay(state)) return state;
  const { confirmation } = dialog;
  return withConfirmation(state, confirmation.change, fieldsOf(confirmation));
}
