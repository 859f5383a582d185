import type { UiAction } from '../state/actions.ts';
import type { DashboardState } from '../state/state.ts';
import { keyActions } from './key-actions.ts';
import { isCharacter, type KeyPress } from './key-press.ts';
import { screenCommandNames } from './screen-commands.ts';

const limits = { pauseMs: 1000, textLetters: 3 } as const;

/** These commands are known by two letters. Others are known at the blank or Enter after them. */
const common =
  'get set delete list edit events exists ls put rm watch status help history lease member version';
const beginnings = new Set(`${common} ${common.toUpperCase()}`.match(/\b\w\w/g));

/** Only these shortcuts may come right before a command. Any other start is part of the word: `undelete` is no `delete`. */
const leadingKeys = /^[jkW\d]$/;

interface Word {
  readonly text: string;
  /** The screen before its first letter. */
  readonly before: DashboardState['ui'];
}

/** Notices text that is typed while a pane has the focus, as a new user will do. */
export class TypedWords {
  readonly #commands: readonly string[];
  /** What was typed since a pause, without its leading keys. If the last of those may begin a word, also with it. */
  #words: readonly Word[] = [];
  /** One of its characters is no shortcut. */
  #isText = false;
  #atMs = 0;

  constructor(shellCommands: readonly string[]) {
    this.#commands = shellCommands;
  }

  /** @returns the action that moves what was typed before this key to the console. */
  take(state: DashboardState, key: KeyPress, atMs: number): UiAction | undefined {
    const { ui } = state;
    if (atMs - this.#atMs > limits.pauseMs) this.forget();
    this.#atMs = atMs;
    if (!ui.dialog && !ui.prompt && isCharacter(key)) {
      this.#isText ||= keyActions(state, key).length === 0;
      const last = this.#words.at(-1);
      if (last === undefined || leadingKeys.test(last.text))
        this.#words = [
          ...this.#words.filter(({ text }) => /^[kW]$/.test(text)),
          { text: '', before: ui },
        ];
    }
    const word = this.#find(state, key);
    if (word || !(isCharacter(key) || key === 'tab' || key === 'backspace')) this.forget();
    if (isCharacter(key))
      this.#words = this.#words.map((one) => ({ ...one, text: one.text + key }));
    return word && { type: 'promptClaimed', ...word };
  }

  #find(state: DashboardState, key: KeyPress): Word | undefined {
    const { ui, setup } = state;
    const isName =
      ui.dialog?.type === 'confirm' && setup.isProduction && setup.clusterName.startsWith(key);
    const command = this.#words.find(({ text }) =>
      key === ' ' || key === 'enter'
        ? [...this.#commands, ...screenCommandNames(state)].includes(text.toLowerCase())
        : beginnings.has(text + key) && !isName,
    );
    const letters = (this.#words.at(-1)?.text.length ?? 0) + 1;
    const isText =
      this.#isText && isCharacter(key) && !leadingKeys.test(key) && letters >= limits.textLetters;
    return command ?? (isText ? this.#words[0] : undefined);
  }

  /** Whether the last key was not the first letter of its word. */
  continuesWord(): boolean {
    return (this.#words.at(-1)?.text.length ?? 0) > 1;
  }

  forget(): void {
    this.#words = [];
    this.#isText = false;
  }
}
