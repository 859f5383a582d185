import type { Readable, Writable } from 'node:stream';
import type { Argument, Command, Option, OptionValueSource } from 'commander';
import type { ZodType } from 'zod';
import type { AddressOptions } from '../../client/contexts/resolve-connection.ts';
import type { MokvError } from '../../shared/errors.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import type { CommandReport } from '../../terminal/command-shell.ts';
import type { DashboardHost } from '../../terminal/dashboard-host.ts';
import type { Line } from '../../terminal/styled-text.ts';
import type { OptionsOf } from './arguments/flags.ts';
import type { Words } from './arguments/split-words.ts';
import type { ClientPool } from './client-pool.ts';
import type { Environment } from './environment.ts';
import type { CommandKind, ExitCode } from './exit-codes.ts';
import type { ExpiryWarnings } from './expiry-warnings.ts';
import type { Masker } from './output/masker.ts';
import type { SchemaParts } from './output/schema-parts.ts';
import type { KeyOperation, Traits, TraitsOf } from './traits.ts';

export type OutputStream = Writable & {
  readonly isTTY?: boolean;
  readonly columns?: number;
  readonly rows?: number;
  /** Aborts when an interrupted command must stop waiting for a slow reader. */
  readonly abandoned?: AbortSignal;
  /** Prints styled lines whose control characters are already escaped. Set only in an interactive session. */
  readonly show?: ((lines: readonly Line[]) => Promise<void>) | undefined;
};

/**
 * A command's only interface to the process. Commands never exit, write to the console or read the environment
 * directly. An action either resolves (exit code 0) or throws a MokvError, which exit-codes.ts maps to an exit code.
 */
export interface CommandContext {
  /** The arguments after `mokv`. Commands use `parsed` instead. */
  readonly argv: readonly string[];
  /** Set while a command runs. */
  readonly parsed?: ParsedCommand;
  readonly commands: readonly CommandEntry[];
  /** The commands that only the REPL offers. */
  readonly folderCommands: readonly CommandEntry[];
  readonly host: Host;
  readonly environment: Environment;
  readonly stdin: Readable & { readonly isTTY?: boolean };
  /** For data only. Diagnostics go to stderr. */
  readonly stdout: OutputStream;
  /** For errors, prompts, progress and notes. */
  readonly stderr: OutputStream;
  /** Aborted by the first SIGINT, SIGTERM or SIGHUP, with the name of the signal as its reason. */
  readonly signal: AbortSignal;
  /** Clients that stay open between commands. Without them, each use opens a client and closes it. */
  readonly clients?: ClientPool;
  /** Set while a command that connects to a cluster runs. */
  readonly expiry?: ExpiryWarnings;
  /** Set while a command with the `shows` trait runs, if its output is masked. */
  readonly masker?: Masker | undefined;
  /** The REPL's current folder. Set only when key arguments are resolved relative to it. */
  readonly folder?: CurrentFolder | undefined;
  /** Set for a command that was read from a file or a pipe. Its errors name this line, and never repeat it. */
  readonly scriptLine?: number | undefined;
  /** The full keys of a write in a REPL folder, such as `key "a/b"`. `printResult` moves them to its line. */
  readonly resolvedKeys?: string[];
  /** Set only when `top` is launched by another command. */
  readonly dashboardHost?: DashboardHost;
}

/** What runs the command: a shell, in a process of its own, or a session that runs many. */
export type Host =
  | { readonly name: 'shell' }
  | ({ readonly name: 'repl' } & SessionHost)
  | ({ readonly name: 'dashboard' } & SessionHost & Dialogs);

interface SessionHost {
  /** True if a person has typed the command, false in a script. */
  readonly isTyped: boolean;
  /** Frees the terminal while `work` runs an editor. Undefined in scripts and pipelines. */
  readonly lend: ((work: () => Promise<number>) => Promise<number>) | undefined;
}

/** The dashboard owns the terminal, and builds its dialogs from these calls. */
export interface Dialogs {
  readonly ask: (question: string) => Promise<string>;
  readonly onReport: (report: CommandReport) => void;
}

/** Whether a person has typed the command in the REPL or the dashboard. */
export function isTyped({ host }: Pick<CommandContext, 'host'>): boolean {
  return host.name !== 'shell' && host.isTyped;
}

/** Passes an error, a warning or a result to the dashboard as data. */
export function reportToHost({ host }: CommandContext, report: CommandReport): void {
  if (host.name === 'dashboard') host.onReport(report);
}

/** A command line, which may be invalid or name no command. See parse-command.ts. */
export interface ParsedCommand extends Words {
  /** The whole line, for messages. */
  readonly words: readonly string[];
  /** The command name as typed. */
  readonly name: string | undefined;
  readonly entry: CommandEntry | undefined;
  /** The command or subcommand, which holds the values of its flags and arguments. */
  readonly command?: Command;
  /** Undefined for a group without a valid subcommand. */
  readonly declaration?: Declaration | undefined;
  readonly traits: Traits;
  /** Whether the flags, or else MOKV_OUTPUT, ask for JSON. If so, errors are JSON too. */
  readonly isJson: boolean;
  readonly isRaw: boolean;
  readonly isHelp?: boolean;
  /** Set if the line does not fit the declaration, in which case it may be another tool's syntax. */
  readonly usageError?: MokvError;
  /** Any other reason why the command cannot run. */
  readonly error?: unknown;
  readonly risk?: Risk | undefined;
}

export interface CurrentFolder {
  /** The folder's key prefix. Ends in `/`, or is empty at the root. */
  readonly prefix: string;
  /** The folder before the last `cd`. Undefined if there has been no `cd` or that folder is unknown. */
  readonly previous: string | undefined;
  /** True after a script continues past a failed `cd`, so `prefix` is not the folder that the script expects. */
  readonly isUnknown?: boolean;
  change(prefix: string): void;
}

/**
 * The context and parsed flags for a command that doesn't connect to a cluster. `Own` describes the command-specific
 * options, as either a flag list (`typeof flags`) or an options type.
 */
export interface LocalRun<Own = unknown> extends CommandContext {
  readonly options: OwnOptions<Own> & OutputOptions;
}

/** The context and parsed flags for a command that connects to a cluster. */
export interface Run<Own = unknown> extends CommandContext {
  readonly options: OwnOptions<Own> & OutputOptions & ConnectionOptions;
}

type OwnOptions<Own> = Own extends Option | readonly Option[] ? OptionsOf<Own> : Own;

export type OutputFormat =
  'plain' | 'table' | 'json' | 'ndjson' | 'name' | 'raw' | 'yaml' | 'env' | 'sh';

export interface OutputOptions {
  /** If undefined, the command picks a default, which may depend on whether stdout is a terminal. */
  readonly output?: OutputFormat;
  readonly quiet?: boolean | undefined;
  readonly color?: 'auto' | 'always' | 'never';
}

export interface ConnectionOptions extends AddressOptions {
  /** The --timeout value in milliseconds. */
  readonly timeout: number;
  readonly timeoutSource?: OptionValueSource;
  readonly verbose?: boolean;
}

/** Copies the context and attaches `options`. Avoids object spread, which would invoke the slow stdin getter. */
export function withOptions<Options extends object>(
  context: CommandContext,
  options: Options,
): CommandContext & { readonly options: Options } {
  const copy: CommandContext = Object.create(null, Object.getOwnPropertyDescriptors(context));
  return Object.assign(copy, { options });
}

/** Describes a command without loading its code. */
export interface CommandEntry {
  readonly name: string;
  readonly aliases?: readonly string[];
  readonly summary: string;
  /** The help section. Undefined for internal commands, which are hidden from the help. */
  readonly group?: 'Keys' | 'Cluster' | 'Diagnosis' | 'Access' | 'Backups' | 'Command line';
  /** Selects the set of exit codes that the command uses. Defaults to 'client'. */
  readonly kind?: CommandKind;
  /** True if the command is read-only regardless of its flags, or a list of its read-only subcommands. */
  readonly readOnly?: true | readonly string[];
  /**
   * How the command uses the terminal. 'exclusive': it needs the terminal or the process to itself, so it can't run in
   * the REPL. 'editor': it runs there only if the REPL can lend it a terminal. 'dashboard': it opens the dashboard.
   */
  readonly terminal?: 'exclusive' | 'editor' | 'dashboard';
  /**
   * With this many arguments and no flags, the command uses only the key in the first one, so a script may run it
   * concurrently with commands on other keys.
   */
  readonly singleKeyArguments?: number;
  /** Its arguments are a key and its value, so the REPL's history omits the line if the key is a secret. */
  readonly takesValue?: true;
  readonly load: () => Promise<{ readonly command: Declaration | GroupDeclaration }>;
}

/** A command or subcommand, as returned by `defineCommand`. declare.ts registers it with commander. */
export interface Declaration {
  readonly sentence: string;
  readonly examples: readonly string[];
  readonly exitCodes: readonly ExitCode[];
  /** Paragraphs at the end of the help. */
  readonly notes?: string;
  /** An alias for a subcommand. Top-level aliases are defined in the command table. */
  readonly alias?: string;
  readonly arguments?: readonly Argument[];
  /** Command-specific flags. Flags with `.helpGroup('Output:')` are listed after `-o` in the help. */
  readonly flags?: readonly Option[];
  /** The values accepted by `-o`; defaults to plain, json and ndjson. An empty list omits the output flags. */
  readonly formats?: readonly OutputFormat[];
  /** Overrides the default `--timeout` of 5s, for a command that uses `withDeadline` or is a 'transfer'. */
  readonly timeout?: string;
  /**
   * 'none': the command doesn't connect to a cluster and has no connection flags.
   * 'transfer': the command moves bulk data, so `--timeout` defaults to 30s.
   */
  readonly connection?: 'none' | 'transfer';
  /**
   * Builds the schema of the `-o json` output. zod is passed in because it is slow to load and only `mokv schema` and
   * the tests need it.
   */
  readonly schema?: (parts: SchemaParts) => ZodType | OutputSchema;
  readonly traits?: TraitsOf<Record<string, unknown>>;
  /** Throws if the arguments, as typed, are not safe in the REPL's current folder. */
  readonly checkPaths?: (run: LocalRun, ...values: unknown[]) => void;
  readonly transaction?: TransactionForm<LocalRun, unknown>;
  /** Runs the command with its positional arguments. Throws on failure. */
  readonly action: (run: LocalRun, ...values: unknown[]) => Promise<void>;
}

/** Allows a command between the REPL's `multi` and `exec`. */
interface TransactionForm<Context, Value> {
  /** The long names of the flags that a transaction supports. */
  readonly flags?: readonly string[];
  /** Runs the command's checks and returns its operations, or none if a transaction does not support the call. */
  readonly operations: (
    run: Context,
    ...values: Value[]
  ) => readonly KeyOperation[] | Promise<readonly KeyOperation[]>;
}

interface Definition<Flags, Connection>
  extends Omit<
    Declaration,
    'flags' | 'connection' | 'traits' | 'checkPaths' | 'transaction' | 'action'
  > {
  readonly flags?: Flags;
  readonly connection?: Connection;
  readonly traits?: TraitsOf<NoInfer<OptionsOf<Flags>>>;
  readonly checkPaths?: (run: NoInfer<LocalRun<Flags>>, ...values: never[]) => void;
  readonly transaction?: TransactionForm<NoInfer<Run<Flags>>, never>;
  readonly action: (
    run: NoInfer<[Connection] extends ['none'] ? LocalRun<Flags> : Run<Flags>>,
    ...values: never[]
  ) => Promise<void>;
}

/** Checks at compile time that the action reads only the options that the command declares. */
export function defineCommand<
  Flags extends readonly Option[] = [],
  Connection extends Declaration['connection'] = undefined,
>(definition: Definition<Flags, Connection>): Declaration;
export function defineCommand(definition: object): object {
  return definition;
}

/** A command that only groups subcommands. Its help lists the exit codes of all of them. */
export interface GroupDeclaration {
  readonly sentence: string;
  readonly examples: readonly string[];
  /** The subcommand that runs if none is given. Only for top-level commands. */
  readonly defaultSubcommand?: string;
  readonly subcommands: Readonly<Record<string, Declaration | GroupDeclaration>>;
}

/** A command's machine-readable output. Later versions may add fields, but must not change or remove any. */
export interface OutputSchema {
  /** The document printed by `-o json`. Streaming commands print one per line. */
  readonly json: ZodType;
  /** One line of `-o ndjson` output, if it differs from `json`. */
  readonly ndjson?: ZodType;
}

/** Finds the command with this name or alias. */
export function findCommand(
  { commands }: Pick<CommandContext, 'commands'>,
  name: string,
): CommandEntry | undefined {
  return commands.find((entry) => entry.name === name || entry.aliases?.includes(name));
}

/** The commands that the help and completion show. */
export function visibleCommands({
  commands,
}: Pick<CommandContext, 'commands'>): readonly CommandEntry[] {
  return commands.filter(({ group }) => group !== undefined);
}
