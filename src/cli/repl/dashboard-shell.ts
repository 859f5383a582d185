import { Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import {
  type ResolvedConnection,
  resolveConnection,
} from '../../client/contexts/resolve-connection.ts';
import { LinkedAbortController } from '../../shared/async/abort.ts';
import { ignoreMokvError, MokvError } from '../../shared/errors.ts';
import type {
  CommandShell,
  LineAdvice,
  LineCompletion,
  LineTerminal,
  OwnCommand,
} from '../../terminal/command-shell.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { splitTyped } from '../../terminal/shell-words.ts';
import { type Line, plain, type Tone, textOf } from '../../terminal/styled-text.ts';
import { expandTabs } from '../../terminal/terminal-text.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { hasFlag, type Words } from '../framework/arguments/split-words.ts';
import { ClientPool } from '../framework/client-pool.ts';
import type { CommandContext, CommandEntry, OutputStream } from '../framework/command-context.ts';
import { exitCodeOfSignal } from '../framework/exit-codes.ts';
import { adviseLine } from './editor/advise.ts';
import { completeLine } from './editor/complete.ts';
import { History, historyPath } from './editor/history.ts';
import { runInteractiveLine } from './interpreter/interpreter.ts';
import { noInput, Session } from './session/session.ts';
import { defaultSettings } from './session/settings.ts';

const limits = {
  connectMs: 2000,
  /** Output that never ends its line, such as `watch -0`, is broken here. Fits the largest value. */
  lineCharacters: 2 * 1024 * 1024,
} as const;

/** The dashboard's REPL session. It cannot switch clusters or take over the terminal. */
class DashboardSession extends Session {
  /** Ignores `exit`, because the session lasts as long as the dashboard. */
  override requestExit(): void {}

  override supports(entry: CommandEntry): boolean {
    return entry.terminal !== 'dashboard' && super.supports(entry);
  }

  override async useContext(): Promise<void> {
    throw new MokvError('USAGE', 'cannot switch contexts in the dashboard', {
      hint: "run 'mokv top -c NAME' to view another cluster",
    });
  }
}

function rejectExec(words: Words): void {
  if (!hasFlag(words, '--exec')) return;
  throw new MokvError('USAGE', '--exec requires its own terminal');
}

export async function openCommandShell(outer: CommandContext): Promise<CommandShell> {
  const connection = await resolveConnection(outer.environment, {});
  return new ConsoleShell(outer, connection, await openHistory(outer));
}

class ConsoleShell implements CommandShell {
  readonly commands: readonly string[];
  readonly history: CommandShell['history'];
  readonly #outer: CommandContext;
  readonly #session: Session;
  readonly #stdout = new LineStream(() => this.#terminal, 'normal');
  readonly #stderr = new LineStream(() => this.#terminal, 'dim');
  /**
   * Clients for tab completion and the history. They are separate from the session's, so that their requests don't
   * appear in a command's RPC trace.
   */
  readonly #clients = new ClientPool();
  readonly #closing = new AbortController();
  readonly #stopConnecting: () => Promise<unknown>;
  /** Receives the running command's output. Undefined when idle. */
  #terminal: LineTerminal | undefined;
  #running: Promise<number> | undefined;
  /** Whether the running command has opened an editor. */
  #hasEdited = false;

  constructor(outer: CommandContext, connection: ResolvedConnection, history: History) {
    this.history = {
      entries: history.entries,
      add: (line) => history.add(line, this.#backgroundContext),
    };
    this.#outer = outer;
    // Disable colors, and also progress bars because they move the cursor.
    const environment = { ...outer.environment, mokvNoColor: '1', term: 'dumb' };
    const settings = defaultSettings();
    this.#session = new DashboardSession({
      context: {
        ...outer,
        environment,
        stdout: this.#stdout,
        stderr: this.#stderr,
        get stdin() {
          // Pretend to be a TTY so that commands can prompt for confirmation.
          return Object.assign(noInput('stdin is not available in the dashboard'), { isTTY: true });
        },
      },
      dialogs: {
        ask: async (question) => (await this.#terminal?.ask?.(question)) ?? '',
        onReport: (report) => this.#terminal?.onReport?.(report),
      },
      connection,
      settings,
      isInteractive: false,
      trace: (attempt) => this.#terminal?.onAttempt?.(attempt),
      terminal: { lend: (work) => this.#lend(work) },
      readOnlyHint: () => this.#terminal?.readOnlyHint,
      saveSettings: async () => {
        if (settings.readonly === this.#readonly) return;
        settings.readonly = this.#readonly;
        throw new MokvError('USAGE', '.readonly has no effect in the dashboard', {
          hint: this.#terminal?.readOnlyHint,
        });
      },
      checkCommand: rejectExec,
    });
    this.commands = ['mokv', ...this.#session.commands.map(({ name }) => name)];
    this.#stopConnecting = preconnect(this.#session.context);
  }

  async run(line: string, terminal: LineTerminal): Promise<number> {
    const { open } = splitTyped(line);
    if (open !== undefined) {
      terminal.onLine(plain(`mokv: unterminated ${open}`, 'bad'));
      return 2;
    }
    await this.#stopConnecting();
    using either = new LinkedAbortController(terminal.signal, this.#closing.signal);
    const { signal } = either;
    // Skip a command that was still queued when the user quit, so that it does not open new connections.
    if (signal.aborted) return exitCodeOfSignal('SIGINT');
    const onLine = (one: Line): void => {
      // If the dashboard closed during `edit`, write to stderr instead, so that the user still sees where the
      // edited text was saved.
      const isClosed = this.#outer.signal.aborted || this.#closing.signal.aborted;
      if (!this.#hasEdited || !isClosed) terminal.onLine(one);
      else this.#outer.stderr.write(`${escapeLine(textOf(one))}\n`);
    };
    this.#terminal = { ...terminal, onLine };
    this.#session.settings.readonly = this.#readonly;
    this.#session.hasFullKeys = terminal.hasFullKeys ?? false;
    try {
      this.#running = runInteractiveLine(this.#session, line, signal);
      return await this.#running;
    } finally {
      await this.#session.output.endLine();
      for (const stream of [this.#stdout, this.#stderr]) stream.endLine();
      if (this.isInTransaction())
        terminal.onLine(
          plain('mokv: transaction pending: run exec to commit or discard to abort', 'dim'),
        );
      this.#terminal = undefined;
      this.#hasEdited = false;
      this.#session.hasFullKeys = false;
    }
  }

  complete(line: string, own: readonly OwnCommand[]): Promise<LineCompletion> {
    return completeLine(this.#backgroundContext, line, own);
  }

  advise(line: string, own: readonly OwnCommand[]): Promise<LineAdvice> {
    return adviseLine(this.#session.context, line, own);
  }

  isInTransaction(): boolean {
    return this.#session.isInTransaction;
  }

  folder(): string {
    return this.#session.prefix;
  }

  async close(): Promise<void> {
    this.#closing.abort('SIGTERM');
    await Promise.allSettled([this.#stopConnecting(), this.#hasEdited && this.#running]);
    await Promise.all([this.#session.close(), this.#clients.close()]);
  }

  /** The session's signal belongs to the last command, and may already be aborted. */
  get #backgroundContext(): CommandContext {
    return { ...this.#session.context, clients: this.#clients, signal: this.#closing.signal };
  }

  get #readonly(): 'on' | 'off' {
    return this.#terminal?.readOnlyHint === undefined ? 'off' : 'on';
  }

  async #lend(work: () => Promise<number>): Promise<number> {
    const lentAt = performance.now();
    const lend = this.#terminal?.lend;
    if (!lend) throw new MokvError('USAGE', 'the editor requires its own terminal');
    this.#hasEdited = true;
    const exit = await lend(work);
    this.#session.userWaitMs += performance.now() - lentAt;
    return exit;
  }
}

/**
 * Connects early so that the client's load balancer discovers the nodes before the first command.
 * @returns a function that cancels the call.
 */
function preconnect(context: CommandContext): () => Promise<unknown> {
  const stop = new AbortController();
  const options = { timeout: limits.connectMs };
  // Ignore errors here. A command that hits the same error will report it.
  const ended = withClient({ ...context, signal: stop.signal, options }, (client, call) =>
    client.getServers(call),
  ).catch(() => undefined);
  return () => {
    stop.abort();
    return ended;
  };
}

/**
 * Falls back to in-memory history if the file is unreadable, so that the dashboard still starts. `mokv repl` reports
 * the error.
 */
async function openHistory(outer: CommandContext): Promise<History> {
  const commands = [...outer.folderCommands, ...outer.commands];
  const saved = await History.open(historyPath(outer.environment), commands).catch(ignoreMokvError);
  return saved ?? History.open(undefined, commands);
}

/** A line-based output stream that acts as a TTY, so that commands align tables and print confirmations. */
class LineStream extends Writable implements OutputStream {
  readonly isTTY = true;
  readonly #terminal: () => LineTerminal | undefined;
  readonly #tone: Tone;
  readonly #decoder = new StringDecoder('utf8');
  #partialLine = '';

  constructor(terminal: () => LineTerminal | undefined, tone: Tone) {
    super();
    this.#tone = tone;
    this.#terminal = terminal;
  }

  get columns(): number {
    return this.#terminal()?.columns ?? 80;
  }

  readonly show = async (lines: readonly Line[]): Promise<void> => {
    for (const line of lines) this.#terminal()?.onLine(line);
  };

  /** Flushes a final line that has no trailing newline. */
  endLine(): void {
    if (this.#partialLine !== '')
      this.#terminal()?.onLine(plain(expandTabs(this.#partialLine), this.#tone));
    this.#partialLine = '';
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    const lines = (this.#partialLine + this.#decoder.write(chunk)).split('\n');
    this.#partialLine = lines.pop() ?? '';
    for (const line of lines) this.#terminal()?.onLine(plain(expandTabs(line), this.#tone));
    if (this.#partialLine.length > limits.lineCharacters) this.endLine();
    done();
  }
}
