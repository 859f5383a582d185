import { Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import {
  type ResolvedConnection,
  resolveConnection,
} from '../../client/contexts/resolve-connection.ts';
import { ignoreMokvError, MokvError } from '../../shared/errors.ts';
import type { CommandShell, LineTerminal } from '../../terminal/command-shell.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { splitTyped } from '../../terminal/shell-words.ts';
import { type Line, plain, type Tone, textOf } from '../../terminal/styled-text.ts';
import { expandTabs } from '../../terminal/terminal-text.ts';
import { withClient } from '../arguments/connection-options.ts';
import { ClientPool } from '../client-pool.ts';
import type { CommandContext, CommandEntry, OutputStream } from '../command-context.ts';
import { exitCodeOfSignal } from '../exit-codes.ts';
import { completeLine } from './complete.ts';
import { hintFor } from './hint.ts';
import { History, historyPath } from './history.ts';
import { runTyped } from './interpreter.ts';
import { noInput } from './no-input.ts';
import { Session } from './session.ts';
import { defaultSettings } from './settings.ts';

const limits = {
  /** The user can type on meanwhile, so Tab may wait longer than in the shell. */
  completionMs: 2000,
  connectMs: 2000,
} as const;

/** Stays with the cluster on the screen, and leaves the terminal to the dashboard. */
class DashboardSession extends Session {
  /** It ends with the dashboard, and not at an `exit` in a line or a script. */
  override leave(): void {}

  override offers(entry: CommandEntry): boolean {
    return entry.name !== 'top' && super.offers(entry);
  }

  override async useContext(): Promise<void> {
    throw new MokvError('USAGE', 'the dashboard stays with its cluster', {
      hint: "'mokv top -c NAME' shows another",
    });
  }
}

function refuseExec(words: readonly string[]): void {
  if (!words.some((word) => /^--exec(=|$)/.test(word))) return;
  throw new MokvError('USAGE', '--exec needs a terminal of its own');
}

export async function openCommandShell(outer: CommandContext): Promise<CommandShell> {
  const connection = await resolveConnection(outer.environment, {});
  return new ConsoleShell(outer, connection, await openHistory(outer));
}

class ConsoleShell implements CommandShell {
  readonly commands: readonly string[];
  readonly history: History;
  readonly #outer: CommandContext;
  readonly #session: Session;
  readonly #stdout = new LineStream(() => this.#terminal, 'normal');
  readonly #stderr = new LineStream(() => this.#terminal, 'dim');
  /** Completion has clients of its own, whose attempts belong to no line. */
  readonly #clients = new ClientPool();
  readonly #closing = new AbortController();
  readonly #stopConnecting: () => Promise<unknown>;
  /** Takes the output of the line that runs; undefined between lines. */
  #terminal: LineTerminal | undefined;
  #editing: Promise<number> | undefined;

  constructor(outer: CommandContext, connection: ResolvedConnection, history: History) {
    this.history = history;
    this.#outer = outer;
    // Without colours, and without progress bars, which move the cursor.
    const environment = { ...outer.environment, mokvNoColor: '1', term: 'dumb' };
    const settings = defaultSettings();
    this.#session = new DashboardSession({
      context: {
        ...outer,
        environment,
        stdout: this.#stdout,
        stderr: this.#stderr,
        get stdin() {
          // As a terminal, it lets commands ask.
          return Object.assign(noInput('there is no input in here'), { isTTY: true });
        },
        ask: async (question) => (await this.#terminal?.ask?.(question)) ?? '',
        onError: (message) => this.#terminal?.onError?.(message),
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
      checkCommand: refuseExec,
    });
    this.commands = ['mokv', ...this.#session.commands.map(({ name }) => name)];
    this.#stopConnecting = connectAhead(this.#session.context);
  }

  async run(line: string, terminal: LineTerminal): Promise<number> {
    const { open } = splitTyped(line);
    if (open !== undefined) {
      terminal.onLine(plain(`mokv: ${open} is not closed`, 'bad'));
      return 2;
    }
    await this.#stopConnecting();
    const signal = AbortSignal.any([terminal.signal, this.#closing.signal]);
    // A line that was waiting when the user quit must not open new connections.
    if (signal.aborted) return exitCodeOfSignal('SIGINT');
    const onLine = (one: Line): void => {
      // A signal has ended the screen, and an interrupted `edit` has yet to say where the text is.
      if (this.#editing === undefined || !this.#outer.signal.aborted) terminal.onLine(one);
      else this.#outer.stderr.write(`${escapeLine(textOf(one))}\n`);
    };
    this.#terminal = { ...terminal, onLine };
    this.#session.settings.readonly = this.#readonly;
    this.#session.hasFullKeys = terminal.hasFullKeys ?? false;
    try {
      return await runTyped(this.#session, line, signal);
    } finally {
      await this.#session.output.endLine();
      for (const stream of [this.#stdout, this.#stderr]) stream.endLine();
      if (this.isInTransaction())
        terminal.onLine(
          plain('mokv: not sent yet: exec sends the transaction, discard forgets it', 'dim'),
        );
      this.#terminal = undefined;
      this.#editing = undefined;
      this.#session.hasFullKeys = false;
    }
  }

  complete(line: string): ReturnType<CommandShell['complete']> {
    // The signal of the session is that of the last line, which may have been stopped.
    const own = { clients: this.#clients, signal: this.#closing.signal };
    return completeLine({ ...this.#session.context, ...own }, line, limits.completionMs);
  }

  hint(line: string): Promise<string> {
    return hintFor(this.#session.context, line);
  }

  isInTransaction(): boolean {
    return this.#session.isInTransaction;
  }

  folder(): string {
    return this.#session.prefix;
  }

  async close(): Promise<void> {
    this.#closing.abort('SIGTERM');
    await Promise.allSettled([this.#stopConnecting(), this.#editing]);
    await Promise.all([this.#session.close(), this.#clients.close()]);
  }

  get #readonly(): 'on' | 'off' {
    return this.#terminal?.readOnlyHint === undefined ? 'off' : 'on';
  }

  #lend(work: () => Promise<number>): Promise<number> {
    this.#editing = this.#terminal?.lend?.(work);
    if (this.#editing !== undefined) return this.#editing;
    throw new MokvError('USAGE', 'an editor needs a terminal of its own');
  }
}

/** Lets the picker learn the nodes before the first line. @returns a function that ends the call. */
function connectAhead(context: CommandContext): () => Promise<unknown> {
  const stop = new AbortController();
  const options = { timeout: limits.connectMs };
  // A line that meets the same failure reports it.
  const ended = withClient({ ...context, signal: stop.signal, options }, (client, call) =>
    client.getServers(call),
  ).catch(() => undefined);
  return () => {
    stop.abort();
    return ended;
  };
}

/** A history that cannot be read is no reason to show no dashboard; `mokv repl` says what is wrong with it. */
async function openHistory({ environment }: CommandContext): Promise<History> {
  const saved = await History.open(historyPath(environment)).catch(ignoreMokvError);
  return saved ?? History.open(undefined);
}

/** Counts as a terminal, so that tables are aligned and a command says what it has done. */
class LineStream extends Writable implements OutputStream {
  readonly isTTY = true;
  readonly #terminal: () => LineTerminal | undefined;
  readonly #tone: Tone;
  readonly #decoder = new StringDecoder('utf8');
  #begun = '';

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

  /** Passes on a last line that has no line end. */
  endLine(): void {
    if (this.#begun !== '') this.#terminal()?.onLine(plain(expandTabs(this.#begun), this.#tone));
    this.#begun = '';
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    const lines = (this.#begun + this.#decoder.write(chunk)).split('\n');
    this.#begun = lines.pop() ?? '';
    for (const line of lines) this.#terminal()?.onLine(plain(expandTabs(line), this.#tone));
    done();
  }
}
