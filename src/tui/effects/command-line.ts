import { serialQueue } from '../../shared/async/serial-queue.ts';
import type { CommandReport, LineTerminal } from '../../terminal/command-shell.ts';
import { startRecall } from '../../terminal/editor/history-recall.ts';
import { textToComplete, withCompletion } from '../../terminal/editor/menu.ts';
import type { KeyPress } from '../../terminal/input/key-press.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import type { KeyAction } from '../input/key-action.ts';
import {
  screenCommandActions,
  screenCommandAdvice,
  screenCommands,
} from '../input/screen-commands.ts';
import type { Sealed } from '../lists/sealed.ts';
import { rejectInput, showNotice } from '../state/actions.ts';
import { previewLines } from '../state/change-preview.ts';
import { type Change, undoCommand } from '../state/changes.ts';
import { commandLine, consoleColumns } from '../state/reduce-console.ts';
import {
  changesBlockedReason,
  readOnlyReason,
  secretsOf,
  showsValues,
} from '../state/selectors.ts';
import type { Prompt } from '../state/state.ts';
import { reportFailure } from './drafts.ts';
import { Route } from './route.ts';
import type { ScreenOptions, TerminalControl } from './screen-options.ts';

const limits = {
  /** Output is batched at this interval, because a command may print thousands of lines. */
  flushMs: 100,
} as const;

/** Runs console commands in the REPL one at a time, and provides hints, completion and history. */
export class CommandLine {
  readonly #options: ScreenOptions;
  readonly #control: TerminalControl;
  readonly #dispatchAll: (actions: readonly KeyAction[]) => void;
  readonly #enqueue = serialQueue();
  #running: AbortController | undefined;
  /** Cancels the read-only command that previews a change's impact in the confirmation dialog. */
  #preview: AbortController | undefined;
  /** Callback for the user's reply. Set while the running command is prompting for input. */
  #answer: ((line: string) => void) | undefined;

  constructor(
    options: ScreenOptions,
    control: TerminalControl,
    dispatchAll: (actions: readonly KeyAction[]) => void,
  ) {
    this.#options = options;
    this.#control = control;
    this.#dispatchAll = dispatchAll;
  }

  async run(line: string): Promise<void> {
    const { store, shell } = this.#options;
    if (this.#answer !== undefined) return this.#answer(line);
    if (line.trim() === '') return;
    const remembered = shell.history.add(line);
    const actions = screenCommandActions(store.getState(), line);
    if (actions !== undefined) {
      this.#dispatchAll([
        { type: 'consoleNoted', title: commandLine(line, shell.folder()), lines: [] },
        ...actions,
      ]);
      return remembered;
    }
    if (this.#running !== undefined) {
      store.dispatch(
        showNotice('info', 'queued behind the running command (Ctrl-C stops that command)'),
      );
    }
    await Promise.all([this.#runQueued(() => this.#runInShell(line)), remembered]);
  }

  /** Opens the confirmation dialog for a change and loads a preview of its impact. */
  async propose(change: Change): Promise<void> {
    const { store } = this.#options;
    if (this.#rejectIfBlocked()) return;
    store.dispatch({ type: 'changeProposed', change });
    if (change.previewCommand === undefined) return;
    const previewOf = (reports: readonly CommandReport[]): Sealed<readonly Line[]> =>
      previewLines(reports, showsValues(store.getState()));
    const reports = await this.#dryRun(change.previewCommand);
    const offer = { change, preview: previewOf(reports) };
    store.dispatch({ type: 'offersLoaded', offers: [offer] });
    const prefix = reports.find((one) => one.type === 'remainder')?.prefix;
    const { dialog } = store.getState().ui;
    const isOpen = dialog?.type === 'confirm' && dialog.offers[0] === offer;
    if (!isOpen || prefix === undefined || change.undoes === undefined) return;
    const all = await this.#dryRun(undoCommand(change.undoes, prefix).previewCommand);
    const keys = all.find((one) => one.type === 'plan')?.changes.length;
    const whole = { change: undoCommand(change.undoes, prefix, keys), preview: previewOf(all) };
    store.dispatch({ type: 'offersLoaded', offers: [offer, whole] });
  }

  async apply(change: Change, draft: Prompt | undefined): Promise<void> {
    const { command, retry, selectAfter, doneText } = change;
    const { store, shell } = this.#options;
    if (this.#rejectIfBlocked()) return;
    // Add the command to the in-memory history so that the user can retry it. The command contains the key's value, so
    // prefix it with a space, which keeps it out of the history file.
    if (retry !== undefined) await shell.history.add(` ${retry}`);
    let failure: string | undefined;
    const onReport = (report: CommandReport): void => {
      if (report.type === 'error') failure ??= report.message;
    };
    // Masked even while secrets are revealed, because the console keeps its rows.
    const echo = change.echo?.(secretsOf(store.getState()));
    const exitCode = await this.#runQueued(() => this.#runInShell(command, onReport, echo));
    if (exitCode !== 0) return reportFailure(this.#options, draft, failure ?? 'interrupted');
    if (selectAfter !== undefined) store.dispatch({ type: 'keyShown', key: selectAfter });
    if (doneText !== undefined) store.dispatch(showNotice('info', doneText));
  }

  stop(): void {
    this.#preview?.abort('SIGINT');
    this.#running?.abort('SIGINT');
    this.#answer?.('');
  }

  /** Highlights the current input and shows its hint. */
  async advise(): Promise<void> {
    const { store, shell } = this.#options;
    const text = this.#prompt()?.text;
    if (text === undefined || this.#answer !== undefined) return;
    const state = store.getState();
    const advice = await shell.advise(text, screenCommands(state));
    store.dispatch({
      type: 'promptAdvised',
      text,
      ...(screenCommandAdvice(state, text) ?? advice),
    });
  }

  /** Completes the word before the cursor, unless the user has typed on meanwhile. */
  async complete(): Promise<void> {
    const { store, shell } = this.#options;
    const before = this.#prompt();
    if (before === undefined) return;
    const found = await shell.complete(textToComplete(before), screenCommands(store.getState()));
    const prompt = this.#prompt();
    if (prompt?.text !== before.text || prompt.cursor !== before.cursor) return;
    this.#dispatchAll([{ type: 'promptEdited', editor: withCompletion(prompt, found) }]);
  }

  recall(key: KeyPress): void {
    const prompt = this.#prompt();
    const editor = prompt && startRecall(prompt, key, this.#options.shell.history.entries);
    if (editor !== undefined) this.#dispatchAll([{ type: 'promptEdited', editor }]);
  }

  #prompt(): Prompt | undefined {
    const { prompt } = this.#options.store.getState().ui;
    return prompt?.purpose.type === 'command' ? prompt : undefined;
  }

  #rejectIfBlocked(): boolean {
    const { store, shell } = this.#options;
    const refusal = shell.isInTransaction()
      ? 'the console has an open transaction: run exec or discard'
      : changesBlockedReason(store.getState());
    if (refusal === undefined) return false;
    // An open prompt hides footer notices, so show the error in the prompt instead, preserving the user's input.
    const { prompt } = store.getState().ui;
    store.dispatch(prompt ? rejectInput(prompt, refusal) : showNotice('warning', refusal));
    return true;
  }

  async #dryRun(line: string): Promise<readonly CommandReport[]> {
    const reports: CommandReport[] = [];
    const preview = new AbortController();
    const running = this.#runQueued(() =>
      this.#options.shell.run(line, {
        ...this.#terminal([], preview.signal),
        hasFullKeys: true,
        onReport: (report) => void reports.push(report),
      }),
    );
    this.#preview = preview;
    await running;
    return reports;
  }

  #runQueued(run: () => Promise<number>): Promise<number> {
    // Cancel the preview command of a confirmation dialog that has since closed. If the cluster has no leader, the
    // preview would hang and block the command queue.
    this.#preview?.abort('SIGINT');
    return this.#enqueue(run);
  }

  #terminal(lines: Line[], signal: AbortSignal): LineTerminal {
    const state = this.#options.store.getState();
    return {
      columns: consoleColumns(state),
      readOnlyHint: readOnlyReason(state),
      signal,
      onLine: (line) => void lines.push(line),
    };
  }

  /** @param onReport Set for a shortcut's command, as opposed to a typed one. */
  async #runInShell(
    line: string,
    onReport?: (report: CommandReport) => void,
    echo = line,
  ): Promise<number> {
    const hasFullKeys = onReport !== undefined;
    const { store, shell, source } = this.#options;
    const waiting: Line[] = [];
    const flush = (): void => {
      if (waiting.length === 0) return;
      store.dispatch({
        type: 'commandPrinted',
        lines: waiting.splice(0),
        isQuestion: this.#answer !== undefined,
      });
    };
    const timer = setInterval(flush, limits.flushMs);
    this.#running = new AbortController();
    const { signal } = this.#running;
    const route = new Route();
    let hasPrompted = false;
    const ask = async (question: string): Promise<string> => {
      const { promise, resolve } = Promise.withResolvers<string>();
      this.#answer = resolve;
      waiting.push(
        ...question
          .trimEnd()
          .split('\n')
          .map((text) => plain(text, 'warning')),
      );
      flush();
      // A shortcut's question takes the focus, or its answer would act as more shortcuts.
      const takesFocus = hasFullKeys && store.getState().ui.prompt === undefined;
      if (takesFocus)
        store.dispatch({ type: 'promptOpened', purpose: { type: 'command' }, text: '' });
      const answer = await promise;
      if (takesFocus) store.dispatch({ type: 'promptAccepted' });
      this.#answer = undefined;
      hasPrompted = true;
      waiting.push(plain(`answer: ${answer}`, 'dim'));
      route.restart();
      return answer;
    };
    store.dispatch({
      type: 'commandStarted',
      line: echo,
      folder: hasFullKeys ? '' : shell.folder(),
    });

    try {
      // Wait for Ink to render first, so that rendering does not count toward the command's duration.
      await this.#control.drawn();
      return await shell.run(line, {
        ...this.#terminal(waiting, signal),
        hasFullKeys,
        ask,
        onReport,
        onAttempt: (attempt) => route.add(attempt),
        lend: (work) => this.#control.lend(work).finally(() => route.restart()),
      });
    } finally {
      const routeLine = signal.aborted ? plain('stopped', 'dim') : await route.line(source);
      clearInterval(timer);
      flush();
      this.#running = undefined;
      store.dispatch({ type: 'consoleFolderChanged', folder: shell.folder() });
      store.dispatch({
        type: 'commandEnded',
        route: routeLine,
        staysAtEnd: signal.aborted || hasPrompted,
      });
      source.refresh();
    }
  }
}
