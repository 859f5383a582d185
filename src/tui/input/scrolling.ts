import { confirmationText } from '../screen/confirmation-text.ts';
import { detailText } from '../screen/detail-text.ts';
import { helpLines } from '../screen/help-pane.tsx';
import { computeBands } from '../screen/layout.ts';
import type { Movement, UiAction } from '../state/actions.ts';
import { consoleTop } from '../state/reduce-console.ts';
import type { DashboardState } from '../state/state.ts';

type ScrollAction = Extract<UiAction, { type: 'scrolled' }>;

/** Creates the action that scrolls a text pane from its current position. Used for both keys and the mouse wheel. */
export function scrolledAction(
  state: DashboardState,
  pane: ScrollAction['pane'],
  to: Movement,
): ScrollAction {
  const { console, detail, dialog } = state.ui;
  const bands = computeBands(state);
  const action = { type: 'scrolled', pane, to, page: bands.view - 2 } as const;
  switch (pane) {
    case 'console': {
      const page = bands.console - 3;
      return { ...action, page, from: consoleTop(console, page), lines: console.rows.length };
    }
    case 'help':
      return {
        ...action,
        from: dialog?.type === 'help' ? dialog.scroll : 0,
        lines: helpLines.length,
      };
    case 'confirm': {
      const text = dialog?.type === 'confirm' ? confirmationText(state, dialog) : undefined;
      return { ...action, from: 0, lines: 0, ...text?.scrolling };
    }
    case 'detail': {
      const text = detail && detailText(state, detail);
      return { ...action, from: text?.scroll ?? 0, lines: text?.lines.length ?? 0 };
    }
  }
}
