import { Readable } from 'node:stream';
import type { ChalkInstance } from 'chalk';
import type { OutputStream } from '../cli/framework/command-context.ts';
import { errorReport } from '../cli/framework/report-error.ts';
import { LinkedAbortController, onAbort } from '../shared/async/abort.ts';
import { within } from '../shared/async/within.ts';
import { bracketedPaste, PastedText } from '../terminal/paste.ts';
import { splitTyped } from '../terminal/shell-words.ts';
import { completeLine } from './editor/complete.ts';
import { hintFor } from './editor/hint.ts';
import type { History } from './editor/history.ts';
import { LineEditor } from './editor/line-editor.ts';
import { ConnectionMonitor, type ConnectionStatus, formatPrompt } from './editor/prompt.ts';
import { type Keyboard, TerminalInput } from './editor/terminal-input.ts';
import { runInteractiveLine } from './interpreter/interpreter.ts';
import { fitsWindow, runPager } from './output/pager.ts';
import type { TerminalOutput } from './output/terminal-output.ts';
import type { Session } from './session/session.ts';
import { shownContext } from './session/shell-environment.ts';

const limits = {
  /** How long the first prompt waits for the node name. If the name arrives later, the prompt is updated. */
  firstResponseMs: 1000,
} as const;

const continuationPrompt = '... ';

interface InteractiveShellOptions {
  readonly session: Session;
  readonly history: History;
  readonly screen: TerminalOutput;
  readonly paint: ChalkInstance;
  readonly input: Keyboard;
  /** The terminal stream that the line editor writes to. */
  readonly output: OutputStream;
  /** Aborting this signal exits the REPL. */
  readonly signal: AbortSignal;
  report(error: unknown): Promise<void>;
}

/** Connects the line editor, the session and the output of commands. */
export class InteractiveShell {
  readonly #options: InteractiveShellOptions;
  readonly #input: TerminalInput;
  readonly #editor: LineEditor;
  readonly #monitor: ConnectionMonitor;
  readonly #pasted = new PastedText();
  readonly #exited = Promise.withResolvers<void>();
  readonly #lines: string[] = [];
  /** The lines entered so far of a multiline command with an unterminated quote. */
  #unfinished = '';
  /** Cancels the running commands. Undefined when idle. */
  #running: LinkedAbortController | undefined;
  /** The stdin of the command that is waiting for input. */
  #waitingInput: PromptedInput | undefined;
  #promptedAt = 0;

  constructor(options: InteractiveShellOptions) {
    const { session, input, output } = options;
    this.#options = options;
    this.#input = new TerminalInput(input, {
      paste: (text) => this.#editor.insert(this.#pasted.add(text)),
      interrupt: () => this.#interrupt(),
    });
    this.#editor = new LineEditor(this.#input, output, {
      line: (text) => this.#onLine(text),
      interrupt: () => this.#interrupt(),
      close: () => this.#exit(),
      complete: (line) => completeLine(session.context, this.#unfinished + line),
      hint: async (line) => (this.#showsHints ? hintFor(session.context, line) : ''),
    });
    this.#monitor = new ConnectionMonitor(session, (now, before) =>
      this.#onStatusChange(now, before),
    );
  }

  /** Resolves when the user exits or the signal is aborted. */
  async run(): Promise<void> {
    const { output, history, signal } = this.#options;
    using _ = onAbort(signal, () => this.#exit());
    this.#editor.history = history.entries;
    await within(limits.firstResponseMs, this.#monitor.refresh());
    output.write(bracketedPaste.on);
    this.#prompt();
    await this.#exited.promise;
    this.#monitor.close();
    this.#editor.close();
    this.#input.stopReading();
    output.write(signal.aborted ? `${bracketedPaste.off}\n` : bracketedPaste.off);
  }

  /** Passes the next line to a command that reads its stdin. */
  requestLine(input: PromptedInput): void {
    const { screen } = this.#options;
    this.#waitingInput = input;
    this.#promptedAt = performance.now();
    this.#editor.promptOver(screen.lastLine);
    this.#input.release();
  }

  async lend<Result>(work: () => Promise<Result>): Promise<Result> {
    const { output, session } = this.#options;
    // Detach the resize listeners, or the line editor would redraw its prompt while a child program (e.g. the pager) is
    // using the terminal.
    const redraws = output.listeners('resize') as (() => void)[];
    output.removeAllListeners('resize').write(bracketedPaste.off);
    this.#input.stopReading();
    const lentAt = performance.now();
    try {
      return await work();
    } finally {
      session.userWaitMs += performance.now() - lentAt;
      if (!session.isExiting) {
        this.#input.resumeReading();
        output.write(bracketedPaste.on);
        for (const redraw of redraws) output.on('resize', redraw);
      }
    }
  }

  /**
   * Runs a command and shows its output, in a pager if it is long. The pager starts only after the command finishes, so
   * the command can't time out while the user is reading.
   */
  async page(work: () => Promise<number>): Promise<number> {
    const { screen, output, session } = this.#options;
    screen.hold();
    const exit = await work();
    const { data, messages } = screen.release();
    const fits = fitsWindow(data, output);
    const isDone =
      !fits &&
      (this.#running?.signal.aborted || (await this.lend(() => runPager(session.context, data))));
    if (!isDone) screen.stdout.write(data);
    screen.stderr.write(messages);
    return exit;
  }

  clearScreen(): void {
    this.#editor.clearScreen();
  }

  #onLine(text: string): void {
    const { history, screen } = this.#options;
    // readline has added the raw line to its own history, so replace that list with ours.
    this.#editor.history = history.entries;
    screen.forgetLastLine();
    if (this.#waitingInput !== undefined) {
      this.#input.hold();
      this.#endPendingInput()?.answer(text);
      return;
    }
    this.#lines.push(text);
    if (this.#running === undefined) void this.#runLines();
  }

  /** Stops waiting for input and returns the stdin that was waiting, if any. */
  #endPendingInput(): PromptedInput | undefined {
    const input = this.#waitingInput;
    this.#waitingInput = undefined;
    if (input !== undefined)
      this.#options.session.userWaitMs += performance.now() - this.#promptedAt;
    return input;
  }

  async #runLines(): Promise<void> {
    this.#input.hold();
    for (;;) {
      const line = this.#lines.shift();
      if (line === undefined || this.#options.session.isExiting) break;
      const text = this.#unfinished + this.#pasted.expand(line);
      const { open } = splitTyped(text);
      this.#unfinished = open === undefined ? '' : `${text}\n`;
      if (open === undefined) await this.#runEntry(text);
    }
    if (this.#options.session.isExiting) return this.#exit();
    this.#prompt();
    this.#input.release();
  }

  async #runEntry(text: string): Promise<void> {
    const { session, history, screen, signal, report } = this.#options;
    if (text.trim() === '') return;
    using running = new LinkedAbortController(signal);
    // Set this first: saving the history can be slow, and Ctrl-C must cancel the entry meanwhile.
    this.#running = running;
    await history.add(text).catch(report);
    this.#editor.history = history.entries;
    if (!running.signal.aborted) await runInteractiveLine(session, text, running.signal);
    this.#running = undefined;
    this.#waitingInput = undefined;
    screen.ensureNewLine();
    screen.forgetLastLine();
    void this.#monitor.refresh();
  }

  /** Ctrl-C stops the running commands, or abandons the typed line. */
  #interrupt(): void {
    const { screen } = this.#options;
    if (this.#running !== undefined) {
      if (this.#endPendingInput() === undefined) screen.stderr.write('^C\n');
      else this.#editor.abandonLine();
      screen.forgetLastLine();
      this.#lines.length = 0;
      this.#input.hold();
      this.#running.abort('SIGINT');
      return;
    }
    this.#unfinished = '';
    this.#editor.abandonLine();
    this.#prompt();
  }

  #prompt(): void {
    this.#editor.prompt(this.#promptText());
  }

  #promptText(): string {
    const { session, paint } = this.#options;
    if (this.#unfinished !== '') return continuationPrompt;
    const { production } = session.connection;
    const text = formatPrompt({
      context: shownContext(session.connection),
      production,
      readOnly: session.settings.readonly === 'on',
      isInTransaction: session.isInTransaction,
      link: this.#monitor.link,
      folder: session.prefix,
    });
    return production ? paint.red(text) : paint.cyan(text);
  }

  get #showsHints(): boolean {
    const isEntry = this.#waitingInput === undefined && this.#unfinished === '';
    return isEntry && this.#options.session.settings.hints === 'on';
  }

  #onStatusChange(now: ConnectionStatus, before: ConnectionStatus): void {
    if (this.#running !== undefined || this.#options.session.isExiting) return;
    const isReconnected = now.type === 'connected' && before.type === 'lost';
    if (isReconnected) this.#editor.printAbove(`reconnected to ${now.node}\n`);
    const { failure } = this.#monitor;
    if (now.type === 'lost' && before.type === 'unknown' && failure !== undefined) {
      const { environment } = this.#options.session.context;
      this.#editor.printAbove(errorReport(failure, environment).text);
    }
    this.#editor.changePrompt(this.#promptText());
  }

  #exit(): void {
    this.#options.session.requestExit();
    this.#running?.abort('SIGTERM');
    this.#endPendingInput()?.answer(undefined);
    this.#exited.resolve();
  }
}

/** The stdin of a REPL command. Reading from it prompts the user for a line. */
export class PromptedInput extends Readable {
  readonly isTTY = true;
  readonly #requestLine: (input: PromptedInput) => void;

  constructor(requestLine: (input: PromptedInput) => void) {
    super();
    this.#requestLine = requestLine;
  }

  /** Passes a line to the command; undefined ends the input. */
  answer(line: string | undefined): void {
    this.push(line === undefined ? null : `${line}\n`);
  }

  override _read(): void {
    this.#requestLine(this);
  }
}
