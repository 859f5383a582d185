import { Readable, Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { resolveConnection } from '../../client/contexts/resolve-connection.ts';
import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/quoted.ts';
import { readSmallFile } from '../../shared/small-file.ts';
import type { CommandShell, LineTerminal } from '../../terminal/command-shell.ts';
import { splitTyped } from '../../terminal/shell-words.ts';
import { type Line, plain, type Tone } from '../../terminal/styled-text.ts';
import { expandTabs } from '../../terminal/terminal-text.ts';
import { withClient } from '../arguments/connection-options.ts';
import { ClientPool } from '../client-pool.ts';
import type { CommandContext, OutputStream } from '../command-context.ts';
import { withoutAddedLineEnd } from '../keys/edit.ts';
import { runEditor } from '../keys/run-editor.ts';
import { completeLine } from './complete.ts';
import { hintFor } from './hint.ts';
import { History, historyPath } from './history.ts';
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

  override async useContext(): Promise<void> {
    throw new MokvError('USAGE', 'the dashboard stays with its cluster', {
      hint: "'mokv top -c NAME' shows another",
    });
  }

  override async runCommand(words: readonly string[]): Promise<number> {
    if (!words.some((word) => /^--exec(=|$)/.test(word))) return super.runCommand(words);
    throw new MokvError('USAGE', '--exec needs a terminal of its own');
  }
}

export async function openCommandShell(outer: CommandContext): Promise<CommandShell> {
  let terminal: LineTerminal | undefined;
  const stdout = new LineStream(() => terminal, 'normal');
  const stderr = new LineStream(() => terminal, 'dim');
  // Without colours, and without progress bars, which move the cursor.
  const environment = { ...outer.environment, mokvNoColor: '1', term: 'dumb' };
  const settings = defaultSettings();
  const readonly = () => (terminal?.readOnlyHint === undefined ? 'off' : 'on');
  const session = new DashboardSession({
    context: {
      ...outer,
      ...{ environment, stdout, stderr },
      get stdin() {
        return noInput();
      },
      ask: async (question) => (await terminal?.ask(question)) ?? '',
    },
    environment,
    connection: await resolveConnection(environment, {}),
    settings,
    home: undefined,
    trace: (attempt) => terminal?.onAttempt(attempt),
    isInteractive: false,
    readOnlyHint: () => terminal?.readOnlyHint,
    saveSettings: async () => {
      if (settings.readonly === readonly()) return;
      settings.readonly = readonly();
      throw new MokvError('USAGE', '.readonly has no effect in the dashboard', {
        hint: terminal?.readOnlyHint,
      });
    },
    clearScreen: () => undefined,
  });
  const closing = new AbortController();
  const stopConnecting = connectAhead(session.context);
  // Completion has clients of its own, whose attempts belong to no line.
  const clients = new ClientPool();
  return {
    history: await openHistory(outer),
    run: async (line, given) => {
      const { open } = splitTyped(line);
      if (open !== undefined) {
        given.onLine(plain(`mokv: ${open} is not closed`, 'bad'));
        return 2;
      }
      await stopConnecting();
      terminal = given;
      settings.readonly = readonly();
      try {
        return await session.runTyped(line, AbortSignal.any([given.signal, closing.signal]));
      } finally {
        await session.endLine();
        for (const stream of [stdout, stderr]) stream.endLine();
        if (session.isInTransaction)
          given.onLine(
            plain('mokv: not sent yet: exec sends the transaction, discard forgets it', 'dim'),
          );
        terminal = undefined;
      }
    },
    // The signal of the session is that of the last line, which may have been stopped.
    complete: (line) =>
      completeLine(
        { ...session.context, clients, signal: closing.signal },
        line,
        limits.completionMs,
      ),
    hint: (line) => hintFor(session.context, line),
    edit: (path, before) => editFile(outer, path, before),
    close: async () => {
      closing.abort('SIGTERM');
      await stopConnecting();
      await Promise.all([session.close(), clients.close()]);
    },
  };
}

/** Lets the picker learn the nodes before the first line. @returns a function that ends the call. */
function connectAhead(context: CommandContext): () => Promise<unknown> {
  const stop = new AbortController();
  const options = { timeout: limits.connectMs };
  // A line that meets the same failure reports it.
  const ended = withClient({ ...context, signal: stop.signal }, options, (client, call) =>
    client.getServers(call),
  ).catch(() => undefined);
  return () => {
    stop.abort();
    return ended;
  };
}

export async function editFile(
  { environment, signal }: Pick<CommandContext, 'environment' | 'signal'>,
  path: string,
  before: Uint8Array,
): ReturnType<CommandShell['edit']> {
  const editor = environment.visual ?? environment.editor ?? 'vi';
  const code = await runEditor(editor, path, signal);
  return {
    value: withoutAddedLineEnd(before, (await readSmallFile(path)).bytes),
    failure:
      code === 0 ? undefined : `${quoted(editor)} ended with ${code}; EDITOR names the editor`,
  };
}

/** A command would take an empty input for an empty value. As a terminal, it also lets commands ask. */
function noInput(): CommandContext['stdin'] {
  const stdin = new Readable({
    read() {
      this.destroy(
        new MokvError('USAGE', 'there is no input in here', { hint: 'give a value or a file' }),
      );
    },
  });
  return Object.assign(stdin, { isTTY: true });
}

/** A history that cannot be read is no reason to show no dashboard; `mokv repl` says what is wrong with it. */
async function openHistory({ environment }: CommandContext): Promise<History> {
  try {
    return await History.open(historyPath(environment));
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    return History.open(undefined);
  }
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
