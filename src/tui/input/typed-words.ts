import { isCharacter, type KeyPress } from '../../terminal/input/key-press.ts';
import type { UiAction } from '../state/actions.ts';
import type { DashboardState } from '../state/state.ts';
import { keyActions } from './key-actions.ts';
import { screenCommands } from './screen-commands.ts';

const limits = { pauseMs: 1000, textLetters: 3 } as const;

/**
 * Common commands. If the user types one while a pane has focus, the input moves to the console after the first two
 * letters, or three if the first is a navigation key. Other commands are recognized only after a space or Enter.
 */
const common =
  'get set delete list edit events exists put rm watch status help history lease member version';
const commandPrefixes = new Set(`${common} ${common.toUpperCase()}`.match(/\b[ghlG]?\w\w/g));

/** These keys never count as text, however many the user presses. */
const navigationKeys = /^[hjklgG\d [\]]$/;

/**
 * Shortcut keys that a user may press just before typing a command. They are skipped when matching command names, so
 * `jget` matches `get`. Other leading characters are not skipped, so `undelete` and `hdel` do not match `delete`.
 */
const leadingKeys = /^[jkW\d]$/;

interface Word {
  readonly text: string;
  /** The UI state before the word's first letter was typed. */
  readonly before: DashboardState['ui'];
}

/** Detects commands typed while a pane has focus instead of the console, a common mistake for new users. */
export class TypedWords {
  readonly #commands: readonly string[];
  /**
   * Possible interpretations of the text typed since the last pause. There can be several, because a leading `k` or `W`
   * may be either a shortcut or a command's first letter.
   */
  #words: readonly Word[] = [];
  /** Whether the input contains a character that is not a shortcut. */
  #isText = false;
  #atMs = 0;

  constructor(shellCommands: readonly string[]) {
    this.#commands = shellCommands;
  }

  /** @returns an action that moves the text typed before this key to the console, if it looks like a command. */
  onKey(state: DashboardState, key: KeyPress, atMs: number): UiAction | undefined {
    const { ui } = state;
    if (atMs - this.#atMs > limits.pauseMs) this.reset();
    this.#atMs = atMs;
    if (!ui.dialog && !ui.prompt && isCharacter(key)) this.#startWord(state, key);
    const word = this.#find(state, key);
    if (word || !(isCharacter(key) || key === 'tab' || key === 'backspace')) this.reset();
    if (isCharacter(key))
      this.#words = this.#words.map((one) => ({ ...one, text: one.text + key }));
    return word && { type: 'promptClaimed', ...word };
  }

  /** Notes a key that a pane receives, which may be the first of a word. */
  #startWord(state: DashboardState, key: KeyPress): void {
    const isNavigation = navigationKeys.test(key);
    this.#isText ||= !isNavigation && keyActions(state, key).length === 0;
    const last = this.#words.at(-1);
    const word = { text: '', before: state.ui };
    // A space would cut off the first word of a line such as `k delete pod`.
    if (isNavigation && key !== ' ' && navigationKeys.test(last?.text ?? '')) this.#words = [word];
    else if (last === undefined || leadingKeys.test(last.text))
      this.#words = [...this.#words.filter(({ text }) => /^[kW]$/.test(text)), word];
  }

  #find(state: DashboardState, key: KeyPress): Word | undefined {
    const { ui, setup } = state;
    const isName =
      ui.dialog?.type === 'confirm' && setup.isProduction && setup.clusterName.startsWith(key);
    const command = this.#words.find(({ text }) =>
      key === ' ' || key === 'enter'
        ? [...this.#commands, ...screenCommands(state).map(({ word }) => word)].includes(
            text.toLowerCase(),
          )
        : commandPrefixes.has(text + key) && !isName,
    );
    const typed = [...(this.#words.at(-1)?.text ?? ''), key];
    const letters = typed.filter((one) => !navigationKeys.test(one)).length;
    const isText = this.#isText && isCharacter(key) && letters >= limits.textLetters;
    return command ?? (isText ? this.#words[0] : undefined);
  }

  /** Whether the last key continued a word rather than starting one. */
  continuesWord(): boolean {
    return (this.#words.at(-1)?.text.length ?? 0) > 1;
  }

  reset(): void {
    this.#words = [];
    this.#isText = false;
  }
}
