import { textOf } from '../../terminal/styled-text.ts';
import { noticed } from '../state/actions.ts';
import { outputColumns } from '../state/reduce-prompt.ts';
import type { Prompt } from '../state/state.ts';
import type { KeyAction } from './key-action.ts';
import { screenCommandActions, screenCommandHint, screenCommandNames } from './screen-commands.ts';
import type { ScreenOptions } from './screen-options.ts';

const limits = {
  /** A command may print thousands of lines, so the screen receives them ten times a second. */
  flushMs: 100,
} as const;

/** What stands behind `:`: it runs lines in the shell, one at a time, and helps to type them. */
export class CommandLine {
  readonly #options: ScreenOptions;
  readonly #carryOut: (actions: readonly KeyAction[]) => void;
  /** Settles when the last line that was entered has run. */
  #queue: Promise<unknown> = Promise.resolve();
  #running: AbortController | undefined;
  #question: PromiseWithResolvers<string> | undefined;
  /** `typed` is what the user had typed before going back to the entry at `index`. */
  #recalled: { readonly typed: string; readonly index: number; readonly text: string } | undefined;

  constructor(options: ScreenOptions, carryOut: (actions: readonly KeyAction[]) => void) {
    this.#options = options;
    this.#carryOut = carryOut;
  }

  async run(line: string): Promise<void> {
    const { store, shell } = this.#options;
    const remembered = shell.history.add(line);
    const actions = screenCommandActions(store.getState(), line);
    if (actions !== undefined) {
      this.#carryOut(actions);
      return remembered;
    }
    if (this.#running !== undefined) {
      store.dispatch(noticed('info', 'it waits for the command before it, which Esc stops'));
    }
    const ran = this.#queue.then(() => this.#runInShell(line));
    this.#queue = Promise.allSettled([ran]);
    await Promise.all([ran, remembered]);
  }

  stop(): void {
    this.#running?.abort('SIGINT');
  }

  answer(text: string): void {
    this.#question?.resolve(text);
  }

  /** Shows a text as the output or, while that belongs to a command, as a notice. */
  print(title: string, lines: readonly string[], exitCode: number): void {
    this.#carryOut(
      this.#running === undefined
        ? [
            { type: 'outputOpened', title },
            { type: 'outputWritten', lines },
            { type: 'outputEnded', exitCode },
          ]
        : [noticed(exitCode === 0 ? 'info' : 'warning', lines.join('; '))],
    );
  }

  /** Shows what may follow the typed text. */
  async advise(): Promise<void> {
    const { store, shell } = this.#options;
    const { text, cursor } = this.#prompt() ?? {};
    if (text === undefined || cursor !== [...text].length) return;
    const hint = screenCommandHint(text) ?? (await shell.hint(text));
    store.dispatch({ type: 'promptAdvised', text, hint });
  }

  /** Completes the word before the cursor as far as all candidates agree, and shows them. */
  async complete(): Promise<void> {
    const prompt = this.#prompt();
    if (prompt === undefined) return;
    const characters = [...prompt.text];
    const before = characters.slice(0, prompt.cursor).join('');
    const { candidates: found, typed } = await this.#options.shell.complete(before);
    const own = screenCommandNames
      .filter((name) => name.startsWith(before))
      .map((name) => `${name} `);
    const candidates = [...new Set([...found, ...own])].sort();
    if (this.#prompt()?.text !== prompt.text) return;
    const common = commonStart(candidates);
    const head =
      common.length > typed.length
        ? before.slice(0, before.length - typed.length) + common
        : before;
    const text = head + characters.slice(prompt.cursor).join('');
    this.#carryOut([
      { type: 'promptEdited', text, cursor: [...head].length },
      { type: 'promptAdvised', text, candidates: candidates.length > 1 ? candidates : [] },
    ]);
  }

  /** Goes through the earlier lines that begin with what was typed or, for Ctrl-R, contain it. */
  recall(which: 'older' | 'newer' | 'containing'): void {
    const shown = this.#prompt()?.text;
    if (shown === undefined) return;
    const { typed, index: from } =
      this.#recalled?.text === shown ? this.#recalled : { typed: shown, index: -1 };
    const { entries } = this.#options.shell.history;
    const fits = (entry: string): boolean =>
      entry !== shown && (which === 'containing' ? entry.includes(typed) : entry.startsWith(typed));
    const index =
      which === 'newer'
        ? entries.findLastIndex((entry, at) => at < from && fits(entry))
        : entries.findIndex((entry, at) => at > from && fits(entry));
    if (index < 0 && which !== 'newer') return;
    const text = entries[index] ?? typed;
    this.#recalled = { typed, index, text };
    this.#carryOut([{ type: 'promptEdited', text, cursor: [...text].length }]);
  }

  #prompt(): Prompt | undefined {
    const { prompt } = this.#options.store.getState().ui;
    return prompt?.purpose.type === 'command' ? prompt : undefined;
  }

  async #runInShell(line: string): Promise<void> {
    const { store, shell, source } = this.#options;
    const waiting: string[] = [];
    const flush = (): void => {
      if (waiting.length > 0) store.dispatch({ type: 'outputWritten', lines: waiting.splice(0) });
    };
    const timer = setInterval(flush, limits.flushMs);
    this.#running = new AbortController();
    store.dispatch({ type: 'outputOpened', title: `:${line.trim()}` });
    let exitCode = 1;
    try {
      exitCode = await shell.run(line, {
        columns: outputColumns(store.getState()),
        signal: this.#running.signal,
        onLine: (line) => void waiting.push(textOf(line)),
        onAttempt: () => undefined,
        readOnlyHint: store.getState().ui.writes === 'on' ? undefined : 'W allows changes',
        ask: (question) => {
          waiting.push(...question.trimEnd().split('\n'));
          flush();
          this.#question = Promise.withResolvers();
          store.dispatch({ type: 'promptOpened', purpose: { type: 'answer' }, text: '' });
          return this.#question.promise;
        },
      });
    } finally {
      clearInterval(timer);
      flush();
      this.#running = undefined;
      store.dispatch({ type: 'outputEnded', exitCode });
      source.refresh();
    }
  }
}

/** Never ends within a character. */
function commonStart([first = '', ...others]: readonly string[]): string {
  const characters = [...first];
  while (!others.every((other) => other.startsWith(characters.join('')))) characters.pop();
  return characters.join('');
}
