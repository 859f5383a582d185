import type { Reducers } from './actions.ts';
import { type Confirmation, type DashboardState, withUi } from './state.ts';

export const dialogReducers = {
  dialogOpened: (state, { dialog }) => withUi(state, { dialog, notice: undefined }),
  choiceMoved: (state, { by }) => {
    const { dialog } = state.ui;
    if (dialog?.type !== 'sort' && dialog?.type !== 'nodeActions') return state;
    const chosen = Math.max(Math.min(dialog.chosen + by, dialog.choices.length - 1), 0);
    return withUi(state, { dialog: { ...dialog, chosen } });
  },
  changeProposed: (state, { change }) => {
    // On a production cluster, it is safe to preselect the Confirm button, because the user must also type the cluster
    // name.
    const unconfirmed = state.ui.prompt === undefined ? 'cancel' : 'none';
    const choice = state.setup.isProduction || change.opensEditor ? 'confirm' : unconfirmed;
    const preview =
      change.previewCommand === undefined ? (change.preview ?? (() => [])) : undefined;
    return withUi(state, {
      dialog: {
        type: 'confirm',
        offers: [{ change, preview }],
        offered: -1,
        scroll: 0,
        typed: '',
        choice,
      },
      notice: undefined,
    });
  },
  offersLoaded: (state, { offers }) => {
    const { dialog } = state.ui;
    return dialog?.type === 'confirm' && dialog.offers[0].change === offers[0].change
      ? updateConfirmation(state, { offers })
      : state;
  },
  answerChosen: (state, { choice, offered = 0 }) =>
    updateConfirmation(state, { choice, offered, scroll: 0 }),
  answerTyped: (state, { text }) => updateConfirmation(state, { typed: text }),
} satisfies Partial<Reducers>;

export function updateConfirmation(
  state: DashboardState,
  fields: Partial<Confirmation>,
): DashboardState {
  const { dialog } = state.ui;
  return dialog?.type === 'confirm' ? withUi(state, { dialog: { ...dialog, ...fields } }) : state;
}
