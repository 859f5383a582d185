import { Readable } from 'node:stream';
import {
  type ResolvedConnection,
  resolveConnection,
} from '../../../client/contexts/resolve-connection.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { HostPort } from '../../../shared/net/host-port.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { withoutRepeat } from '../../../terminal/shell-words.ts';
import { commandIndex } from '../../framework/arguments/command-name.ts';
import { withConnection } from '../../framework/arguments/connection-options.ts';
import { ClientPool } from '../../framework/client-pool.ts';
import {
  type CommandContext,
  type CommandEntry,
  type CurrentFolder,
  type Dialogs,
  findCommand,
  type Host,
  type ParsedCommand,
} from '../../framework/command-context.ts';
import type { Environment } from '../../framework/environment.ts';
import { ShellOutput } from '../output/command-output.ts';
import { defaultSettings, type Settings } from './settings.ts';
import { Transactions } from './transaction.ts';

/** Operations on the REPL's terminal. Both return the exit code of `work`, and add to `userWaitMs`. */
interface SessionTerminal {
  /** Hands the keyboard and screen over to the programs that `work` runs. */
  lend(work: () => Promise<number>): Promise<number>;
  /**
   * Shows the output of `work` once it finishes, in a pager if it is long. Absent when the REPL is embedded in the
   * dashboard.
   */
  page?(work: () => Promise<number>): Promise<number>;
}

interface SessionOptions {
  /** The base command context. Its environment includes the connection settings from the REPL's flags. */
  readonly context: CommandContext;

  readonly connection: ResolvedConnection;
  /** Omitted for scripts, which use the defaults so that they behave the same for every user. */
  readonly settings?: Settings;
  /** The address of the node that runs in this process. */
  readonly home?: HostPort | undefined;
  readonly terminal?: SessionTerminal;
  /** Set if the session is the dashboard's console. */
  readonly dialogs?: Dialogs;
  readonly trace?: ClientPool['trace'];
  /** Whether commands are entered interactively rather than read from a script. */
  readonly isInteractive: boolean;
  /** Overrides the default hint (`.readonly off`) on how to enable writes. */
  readonly readOnlyHint?: () => string | undefined;
  /** Throws if the command is not supported in this session. */
  checkCommand?(parsed: ParsedCommand): void;
  saveSettings?(): Promise<void>;
  clearScreen?(): void;
}

/** REPL state that persists between commands. See interpreter.ts for command execution. */
export class Session {
  readonly options: SessionOptions;
  readonly settings: Settings;
  readonly output: ShellOutput;
  readonly transactions = new Transactions();
  /** Cancels the commands on the current line. */
  signal: AbortSignal;
  /** Time spent in prompts, pagers and editors, which is excluded from command timings. */
  userWaitMs = 0;
  /**
   * True if the dashboard generated the current command, using full key names. These names must not be resolved
   * against the current folder.
   */
  hasFullKeys = false;
  /** See `CommandContext`. */
  scriptLine: number | undefined;
  readonly #clients: ClientPool;
  #environment: Environment;
  #connection: ResolvedConnection;
  #prefix = '';
  #previousPrefix: string | undefined;
  #hasRunCd = false;
  #isFolderUnknown = false;
  /** The paths of the scripts that are running. */
  readonly #scripts = new Set<string>();
  #isExiting = false;

  constructor(options: SessionOptions) {
    this.options = options;
    this.settings = options.settings ?? defaultSettings();
    this.output = new ShellOutput(options.context);
    this.signal = options.context.signal;
    this.#clients = new ClientPool(options.home, options.trace);
    this.#environment = options.context.environment;
    this.#connection = options.connection;
  }

  get connection(): ResolvedConnection {
    return this.#connection;
  }

  get isInTransaction(): boolean {
    return this.transactions.isOpen;
  }

  /** The current folder; empty at the root. */
  get prefix(): string {
    return this.#prefix;
  }

  get folder(): CurrentFolder {
    return {
      prefix: this.#prefix,
      previous: this.#previousPrefix,
      isUnknown: this.#isFolderUnknown,
      change: (prefix) => {
        this.#previousPrefix = this.#isFolderUnknown ? undefined : this.#prefix;
        this.#prefix = prefix;
        this.#hasRunCd = true;
        this.#isFolderUnknown = false;
      },
    };
  }

  /**
   * Marks the current folder as unknown if these failed or skipped commands include a `cd`, so that a script does not
   * continue in the wrong folder. Does nothing on a terminal, where the prompt shows the current folder.
   */
  recordSkipped(commands: readonly (readonly string[])[]): void {
    if (this.options.terminal !== undefined || !commands.some(isCd)) return;
    this.#hasRunCd = true;
    this.#isFolderUnknown = true;
  }

  /**
   * Whether key arguments are resolved as paths relative to the current folder. In a script that has not run `cd`,
   * `./a` and `~/a` are literal keys.
   */
  get hasPaths(): boolean {
    return !this.hasFullKeys && (this.#isTyped || this.#hasRunCd);
  }

  get #isTyped(): boolean {
    return this.options.terminal !== undefined && this.#scripts.size === 0;
  }

  /**
   * All commands, including those that are unavailable in this session. A folder command takes precedence over an alias
   * only in interactive mode, so that `ls` remains `list` in scripts.
   */
  get commands(): readonly CommandEntry[] {
    const { context } = this.options;
    const commands = context.commands.filter((entry) => !context.folderCommands.includes(entry));
    const isOffered = ({ name }: CommandEntry) => this.#isTyped || !findCommand({ commands }, name);
    return [...context.folderCommands.filter(isOffered), ...commands];
  }

  /** Whether the REPL has been asked to exit. */
  get isExiting(): boolean {
    return this.#isExiting;
  }

  /** The context for one command. */
  get context(): CommandContext {
    return this.contextFor();
  }

  contextFor(parsed?: ParsedCommand): CommandContext {
    const { mode, consistency, 'complete keys': completeKeys } = this.settings;
    const environment = {
      ...this.#environment,
      // Clear the program name so that error hints suggest commands starting with `mokv`, the only program name that
      // the REPL accepts.
      program: undefined,
      ...(mode === 'auto' ? {} : { output: mode }),
      ...(consistency === 'linearizable' ? {} : { consistency }),
      ...(completeKeys === 'on' ? {} : { completeKeys }),
    };
    const { context } = this.options;
    return {
      ...context,
      argv: [],
      commands: this.commands.filter((entry) => this.supports(entry)),
      folder: this.hasPaths ? this.folder : undefined,
      environment,
      // Disable prompts in a pipeline, because the program after the pipe owns the keyboard.
      ...(this.output.pipe && {
        stdin: noInput('cannot read stdin in a command whose output is piped'),
      }),
      ...this.output.forCommand(parsed?.isRaw ?? environment.output === 'raw'),
      signal: this.signal,
      scriptLine: this.scriptLine,
      clients: this.#clients,
      host: this.#host,
    };
  }

  get #host(): Host {
    const { dialogs } = this.options;
    const shared = { isTyped: this.#isTyped, lend: this.terminal?.lend };
    return dialogs ? { name: 'dashboard', ...shared, ...dialogs } : { name: 'repl', ...shared };
  }

  /** The terminal available to the current command. Undefined in scripts and pipelines. */
  get terminal(): SessionTerminal | undefined {
    return this.output.pipe === undefined && this.#scripts.size === 0
      ? this.options.terminal
      : undefined;
  }

  supports({ terminal }: CommandEntry): boolean {
    return terminal === 'editor' ? this.terminal !== undefined : terminal !== 'exclusive';
  }

  rejectIfReadOnly(name: string): void {
    if (this.settings.readonly === 'off') return;
    const message = `cannot run ${quoted(name)} in read-only mode`;
    const hint = this.options.readOnlyHint?.() ?? "run '.readonly off' to allow writes";
    throw new MokvError('USAGE', message, { hint });
  }

  /** Runs `work` in script mode, where the pager and editor are unavailable. */
  async asScript(path: string, work: () => Promise<number>): Promise<number> {
    if (this.#scripts.has(path)) {
      throw new MokvError('USAGE', `the script ${quoted(path)} reads itself`, {
        hint: 'remove the .read that leads back to it',
      });
    }
    this.#scripts.add(path);
    try {
      return await work();
    } finally {
      this.#scripts.delete(path);
    }
  }

  async useContext(name: string): Promise<void> {
    const environment = withConnection(this.options.context.environment, { context: name });
    this.#connection = await resolveConnection(environment, {});
    this.#environment = environment;
    await this.#clients.close();
  }

  requestExit(): void {
    this.#isExiting = true;
  }

  async close(): Promise<void> {
    this.requestExit();
    this.output.closeFile();
    await this.#clients.close();
  }
}

export function isCd(typed: readonly string[]): boolean {
  const words = withoutRepeat(typed);
  return words[commandIndex(words)]?.toLowerCase() === 'cd';
}

/** Creates a stdin that fails when read. An empty stream would be mistaken for an empty value. */
export function noInput(message: string, hint = 'specify a value or a file'): Readable {
  return new Readable({
    read() {
      this.destroy(new MokvError('USAGE', message, { hint }));
    },
  });
}
