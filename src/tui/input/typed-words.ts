import type { UiAction } from '../state/actions.ts';
import type { DashboardState } from '../state/state.ts';
import { isCharacter, type KeyPress } from './key-press.ts';

const limits = { betweenLettersMs: 1000, lettersMax: 16 } as const;

/** These are known by two letters, which nobody presses in a row for a pane. Others are known at the blank behind them. */
const common = 'get set delete list edit exists ls put rm watch status help history lease member';
const beginnings = new Set(`${common} ${common.toUpperCase()}`.match(/\b\w\w/g));

/** Notices a command that is typed while a pane has the focus, as a new user will do. */
export class TypedWords {
  readonly #commands: readonly string[];
  /** What has been typed without a pause since each key that went to a pane, and the screen before that key. */
  #words: { readonly text: string; readonly before: DashboardState['ui'] }[] = [];
  #atMs = 0;

  constructor(commands: readonly string[]) {
    this.#commands = commands.map((name) => `${name} `);
  }

  /** @returns the action that moves the word to the console, in place of those of this key. */
  take({ ui, setup }: DashboardState, key: KeyPress, atMs: number): UiAction | undefined {
    if (atMs - this.#atMs > limits.betweenLettersMs) this.#words = [];
    this.#atMs = atMs;
    if (!ui.dialog && !ui.prompt) this.#words.push({ text: '', before: ui });
    this.#words = this.#words
      .filter(({ text }) => isCharacter(key) && text.length < limits.lettersMax)
      .map(({ text, before }) => ({ text: text + key, before }));
    const isName =
      ui.dialog?.type === 'confirm' && setup.isProduction && setup.clusterName.startsWith(key);
    const word = this.#words.find(
      ({ text }) =>
        (beginnings.has(text) && !isName) || this.#commands.includes(text.toLowerCase()),
    );
    if (word !== undefined) this.#words = [];
    return word && { type: 'promptClaimed', ...word };
  }
}
