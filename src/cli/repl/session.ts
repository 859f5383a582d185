import {
  type ResolvedConnection,
  resolveConnection,
} from '../../client/contexts/resolve-connection.ts';
import { MokvError } from '../../shared/errors.ts';
import type { HostPort } from '../../shared/net/host-port.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { endOfFlags, formatsOf } from '../arguments/argv.ts';
import { ClientPool } from '../client-pool.ts';
import type { CommandContext, CommandEntry, CurrentFolder } from '../command-context.ts';
import type { Environment } from '../environment.ts';
import { ShellOutput } from './command-output.ts';
import { isCd, withFolderCommands } from './folders/folder-commands.ts';
import { noInput } from './no-input.ts';
import { defaultSettings, type Settings } from './settings.ts';
import { environmentFor } from './shell-environment.ts';
import { Transactions } from './transaction.ts';

/** What a shell can do with its terminal. Both return the exit code of `work`. */
interface OwnTerminal {
  /** Leaves the keyboard and the screen to the programs that `work` runs. */
  lend(work: () => Promise<number>): Promise<number>;
  /** Shows the output of `work` when it is complete, in a pager if it is long. A shell within another screen has none. */
  page?(work: () => Promise<number>): Promise<number>;
}

interface SessionOptions {
  /** Its environment has the connection that the flags of the shell name. */
  readonly context: CommandContext;

  readonly connection: ResolvedConnection;
  /** A script has none: with the defaults it does the same for every user. */
  readonly settings?: Settings;
  /** The address of the node that runs in this process. */
  readonly home?: HostPort | undefined;
  readonly terminal?: OwnTerminal;
  readonly trace?: ClientPool['trace'];
  /** Whether a user types the commands. */
  readonly isInteractive: boolean;
  /** How the user allows changes, if not with `.readonly off`. */
  readonly readOnlyHint?: () => string | undefined;
  /** Throws if this shell cannot run the command. */
  checkCommand?(words: readonly string[]): void;
  saveSettings?(): Promise<void>;
  clearScreen?(): void;
}

/** What a shell keeps from one command to the next. interpreter.ts runs lines in it. */
export class Session {
  readonly options: SessionOptions;
  readonly settings: Settings;
  readonly output: ShellOutput;
  readonly transactions: Transactions;
  /** Stops the commands of the line that runs. */
  signal: AbortSignal;
  /** The milliseconds that the user has spent at questions, in pagers and in editors, which are not those of a command. */
  awayMs = 0;
  /** Whether the line that runs was generated with full keys, so that `cd` must not affect it. */
  hasFullKeys = false;
  readonly #clients: ClientPool;
  #environment: Environment;
  #connection: ResolvedConnection;
  #prefix = '';
  #previousPrefix: string | undefined;
  #hasRunCd = false;
  #isFolderUnknown = false;
  #scriptDepth = 0;
  #isOver = false;

  constructor(options: SessionOptions) {
    this.options = options;
    this.settings = options.settings ?? defaultSettings();
    this.output = new ShellOutput(options.context);
    this.transactions = new Transactions(options.isInteractive);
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
      isTyped: this.#isTyped,
      isUnknown: this.#isFolderUnknown,
      change: (prefix) => {
        this.#previousPrefix = this.#isFolderUnknown ? undefined : this.#prefix;
        this.#prefix = prefix;
        this.#hasRunCd = true;
        this.#isFolderUnknown = false;
      },
    };
  }

  /** Notes commands that failed or were skipped. At a terminal, the prompt shows that the folder is unchanged. */
  noteNotRun(commands: readonly (readonly string[])[]): void {
    if (this.options.terminal !== undefined || !commands.some(isCd)) return;
    this.#hasRunCd = true;
    this.#isFolderUnknown = true;
  }

  /** Whether keys are paths. In a script without `cd`, `./a` and `~/a` are literal keys. */
  get hasPaths(): boolean {
    return !this.hasFullKeys && (this.#isTyped || this.#hasRunCd);
  }

  get #isTyped(): boolean {
    return this.options.terminal !== undefined && this.#scriptDepth === 0;
  }

  /** All commands, including those that this session does not offer. */
  get commands(): readonly CommandEntry[] {
    return withFolderCommands(this.options.context.commands, this.#isTyped);
  }

  /** Whether the shell was asked to end. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** The context for one command. */
  get context(): CommandContext {
    return this.contextFor([]);
  }

  contextFor(words: readonly string[]): CommandContext {
    const { mode, consistency, 'complete keys': completeKeys } = this.settings;
    const environment = {
      ...this.#environment,
      // Hints are typed in here, where only the word mokv may precede a command.
      program: undefined,
      ...(mode === 'auto' ? {} : { output: mode }),
      ...(consistency === 'linearizable' ? {} : { consistency }),
      ...(completeKeys === 'on' ? {} : { completeKeys }),
    };
    const { context } = this.options;
    const isRaw = formatsOf(words.slice(0, endOfFlags(words)), environment).includes('raw');
    return {
      ...context,
      argv: [],
      commands: this.commands.filter((entry) => this.offers(entry)),
      folder: this.hasPaths ? this.folder : undefined,
      environment,
      // The keyboard belongs to the program after a pipe, so nobody could answer a question.
      ...(this.output.pipe && { stdin: noInput('a command before | has no input') }),
      ...this.output.forCommand(this.signal, isRaw),
      clients: this.#clients,
    };
  }

  /** The terminal that a command may use. It has none in a script and before a pipe. */
  get terminal(): OwnTerminal | undefined {
    return this.output.pipe === undefined && this.#scriptDepth === 0
      ? this.options.terminal
      : undefined;
  }

  offers({ name, ownsTerminal }: CommandEntry): boolean {
    return !ownsTerminal || (name === 'edit' && this.terminal !== undefined);
  }

  refuseIfReadOnly(name: string): void {
    if (this.settings.readonly === 'off') return;
    const message = `the shell is read-only, and ${quoted(name)} may change something`;
    const hint = this.options.readOnlyHint?.() ?? "'.readonly off' lets it";
    throw new MokvError('USAGE', message, { hint });
  }

  /** Runs the commands of a file, which get neither pager nor editor. */
  async asScript(work: () => Promise<number>): Promise<number> {
    this.#scriptDepth += 1;
    try {
      return await work();
    } finally {
      this.#scriptDepth -= 1;
    }
  }

  async useContext(name: string): Promise<void> {
    await resolveConnection(this.options.context.environment, { context: name });
    const environment = environmentFor(this.options.context.environment, { context: name });
    this.#connection = await resolveConnection(environment, {});
    this.#environment = environment;
    await this.#clients.close();
  }

  leave(): void {
    this.#isOver = true;
  }

  async close(): Promise<void> {
    this.leave();
    this.output.closeFile();
    await this.#clients.close();
  }
}
