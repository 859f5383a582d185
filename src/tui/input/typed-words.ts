import type { UiAction } from '../state/actions.ts';
import type { DashboardState } from '../state/state.ts';

const limits = { betweenLettersMs: 1000 } as const;

/** What their first letters do in a pane can be taken back. */
const commands =
  'get set delete list edit exists ls put rm watch status help history lease member'.split(' ');

/** Notices a command that is typed while a pane has the focus, as a new user will do, by its first two letters. */
export class TypedWords {
  #first:
    | { readonly key: string; readonly atMs: number; readonly before: DashboardState['ui'] }
    | undefined;

  /** @returns the action that moves the word to the console, in place of those of this key. */
  take(state: DashboardState, key: string, atMs: number): UiAction | undefined {
    const first = this.#first;
    const { ui, setup } = state;
    this.#first =
      !ui.dialog && !ui.prompt && key.length === 1 ? { key, atMs, before: ui } : undefined;
    if (first === undefined || atMs - first.atMs > limits.betweenLettersMs) return undefined;
    const text = first.key + key;
    const isName =
      ui.dialog?.type === 'confirm' && setup.isProduction && setup.clusterName.startsWith(key);
    if (isName || !commands.some((command) => command.startsWith(text))) return undefined;
    this.#first = undefined;
    return { type: 'promptClaimed', text, before: first.before };
  }
}
