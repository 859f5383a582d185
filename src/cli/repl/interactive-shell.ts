import { Readable } from 'node:stream';
import { LinkedAbortController, onAbort } from '../../shared/async/abort.ts';
import { within } from '../../shared/async/within.ts';
import type { LineAdvice } from '../../terminal/command-shell.ts';
import { plain } from '../../terminal/styled-text.ts';
import { shownContext } from '../../terminal/target-line.ts';
import { errorReport } from '../framework/report-error.ts';
import { adviseLine } from './editor/advise.ts';
import { completeLine } from './editor/complete.ts';
import type { History } from './editor/history.ts';
import { LineEditor } from './editor/line-editor.ts';
import { ConnectionMonitor, type ConnectionStatus, formatPrompt } from './editor/prompt.ts';
import type { PromptScreen } from './editor/prompt-screen.ts';
import { runInteractiveLine } from './interpreter/interpreter.ts';
import { fitsWindow, runPager } from './output/pager.ts';
import type { TerminalOutput } from './output/terminal-output.ts';
import type { Session } from './session/session.ts';

const limits = {
  /** How long the first prompt waits for the node name. If the name arrives later, the prompt is updated. */
  firstResponseMs: 1000,
} as const;

interface InteractiveShellOptions {
  readonly session: Session;
  readonly history: History;
  readonly screen: TerminalOutput;
  readonly promptScreen: PromptScreen;
  readonly input: NodeJS.ReadStream;
  /** The terminal itself, whereas commands write to `screen`. */
  readonly output: NodeJS.WriteStream;
  /** Aborting this signal exits the REPL. */
  readonly signal: AbortSignal;
  report(error: unknown): Promise<void>;
}

/** Connects the line editor, the session and the output of commands. */
export class InteractiveShell {
  readonly #options: InteractiveShellOptions;
  readonly #editor: LineEditor;
  readonly #monitor: ConnectionMonitor;
  readonly #exited = Promise.withResolvers<void>();
  /** Cancels the running commands. Undefined when idle. */
  #running: LinkedAbortController | undefined;
  /** The stdin of the command that is waiting for input. */
  #waitingInput: PromptedInput | undefined;
  #promptedAt = 0;

  constructor(options: InteractiveShellOptions) {
    const { session, history, input, output, promptScreen, signal } = options;
    this.#options = options;
    this.#editor = new LineEditor({
      stdin: input,
      stdout: output,
      screen: promptScreen,
      history,
      // The session's signal belongs to the last command, and may already be aborted.
      complete: (line) => completeLine({ ...session.context, signal }, line),
      advise: (line) => this.#advise(line),
      suggest: (line) => (this.#showsHints ? history.suggest(line) : ''),
      onLine: (text) => this.#onLine(text),
      onInterrupt: (wasReading) => this.#interrupt(wasReading),
      onEnd: () => this.#exit(),
    });
    this.#monitor = new ConnectionMonitor(session, (now, before) =>
      this.#onStatusChange(now, before),
    );
  }

  /** Resolves when the user exits or the signal is aborted. */
  async run(): Promise<void> {
    using _ = onAbort(this.#options.signal, () => this.#exit());
    this.#editor.start();
    await within(limits.firstResponseMs, this.#monitor.refresh());
    if (this.#running === undefined) this.#prompt();
    await this.#exited.promise;
    this.#monitor.close();
    this.#editor.endLine();
    this.#editor.stop();
  }

  /** Passes the next line to a command that reads its stdin. */
  requestLine(input: PromptedInput): void {
    this.#waitingInput = input;
    this.#promptedAt = performance.now();
    this.#editor.ask(this.#options.screen.lastLine);
  }

  async lend<Result>(work: () => Promise<Result>): Promise<Result> {
    const { session } = this.#options;
    this.#editor.stop();
    const lentAt = performance.now();
    try {
      return await work();
    } finally {
      session.userWaitMs += performance.now() - lentAt;
      if (!session.isExiting) this.#editor.start();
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

  #onLine(text: string | undefined): void {
    this.#options.screen.forgetLastLine();
    if (this.#waitingInput !== undefined) this.#endPendingInput()?.answer(text);
    else if (text === undefined) this.#exit();
    else void this.#runEntry(text);
  }

  /** Stops waiting for input and returns the stdin that was waiting, if any. */
  #endPendingInput(): PromptedInput | undefined {
    const input = this.#waitingInput;
    this.#waitingInput = undefined;
    if (input !== undefined)
      this.#options.session.userWaitMs += performance.now() - this.#promptedAt;
    return input;
  }

  async #runEntry(text: string): Promise<void> {
    const { session, history, screen, signal, report } = this.#options;
    using running = new LinkedAbortController(signal);
    this.#running = running;
    if (text.trim() !== '') {
      // Saving may have to fetch the guards, which must not delay the commands.
      await Promise.all([
        history.add(text, { ...session.context, signal: running.signal }).catch(report),
        runInteractiveLine(session, text, running.signal).catch(report),
      ]);
      screen.ensureNewLine();
      screen.forgetLastLine();
      void this.#monitor.refresh();
    }
    this.#running = undefined;
    this.#waitingInput = undefined;
    if (session.isExiting) this.#exit();
    else this.#prompt();
  }

  /** Ctrl-C stops the running commands, or abandons the typed line. */
  #interrupt(wasReading: boolean): void {
    const { screen } = this.#options;
    if (this.#running === undefined) {
      this.#prompt();
      return;
    }
    if (!wasReading) screen.stderr.write('^C\n');
    this.#endPendingInput();
    screen.forgetLastLine();
    this.#running.abort('SIGINT');
  }

  #prompt(): void {
    const { session } = this.#options;
    const { production } = session.connection;
    const text = formatPrompt({
      context: shownContext(session.connection),
      production,
      readOnly: session.settings.readonly === 'on',
      isInTransaction: session.isInTransaction,
      link: this.#monitor.link,
      folder: session.prefix,
    });
    this.#editor.prompt(plain(text, production ? 'bad' : 'focus'));
  }

  async #advise(line: string): Promise<LineAdvice> {
    if (this.#hasScreenReader) return { marks: [], hint: '' };
    const advice = await adviseLine(this.#options.session.context, line);
    return this.#showsHints ? advice : { ...advice, hint: '' };
  }

  /** A screen reader would repeat each word that changes its color, and the hint after each key. */
  get #hasScreenReader(): boolean {
    return this.#options.session.options.context.environment.screenReader === 'true';
  }

  get #showsHints(): boolean {
    return this.#options.session.settings.hints === 'on' && !this.#hasScreenReader;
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
    this.#prompt();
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
    // Reading ahead would take the user's next command as input.
    super({ highWaterMark: 0 });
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
