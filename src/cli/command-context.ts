import type { Readable, Writable } from 'node:stream';
import type { Argument, Option, OptionValueSource } from 'commander';
import type { ZodType } from 'zod';
import type { AddressOptions } from '../client/contexts/resolve-connection.ts';
import type { DashboardHost } from '../terminal/dashboard-host.ts';
import type { Line } from '../terminal/styled-text.ts';
import { splitCommandLine } from './arguments/argv.ts';
import type { OptionsOf } from './arguments/flags.ts';
import { sortArguments } from './arguments/sort-arguments.ts';
import type { ClientPool } from './client-pool.ts';
import type { Environment } from './environment.ts';
import type { CommandKind, ExitCode } from './exit-codes.ts';
import type { SchemaParts } from './output/schema-parts.ts';

type InputStream = Readable & { readonly isTTY?: boolean };
export type OutputStream = Writable & {
  readonly isTTY?: boolean;
  readonly columns?: number;
  readonly rows?: number;
  /** Only on the screen of a shell that a person types in: writes escaped lines in their tones. */
  readonly show?: ((lines: readonly Line[]) => Promise<void>) | undefined;
};

/**
 * Everything that a command may use of the process: no command exits, writes to the console or reads the environment
 * by itself. Its action resolves when it is done (exit code 0) or throws a MokvError (exit code by exit-codes.ts).
 */
export interface CommandContext {
  /** The arguments after `mokv`. */
  readonly argv: readonly string[];
  /** All commands. */
  readonly commands: readonly CommandEntry[];
  readonly environment: Environment;
  readonly stdin: InputStream;
  /** Only for data. */
  readonly stdout: OutputStream;
  /** For errors, questions, progress and notes. */
  readonly stderr: OutputStream;
  /** Aborted by the first SIGINT, SIGTERM or SIGHUP, with the name of the signal as its reason. */
  readonly signal: AbortSignal;
  /** Only in a shell: the clients that stay open between commands. */
  readonly clients?: ClientPool;
  /** Only in the dashboard, which has the terminal: puts a question to the user. */
  readonly ask?: (question: string) => Promise<string>;
  /** Only in the dashboard: receives the message of each reported error. */
  readonly onError?: (message: string) => void;
  /** Only in the REPL, and only where keys are paths relative to its current folder. */
  readonly folder?: CurrentFolder | undefined;
  /** Only when another command runs `top`. */
  readonly dashboardHost?: DashboardHost;
}

export interface CurrentFolder {
  /** Ends in `/`, or is empty at the root. */
  readonly prefix: string;
  /** Undefined before the first `cd`, and if the previous folder is unknown. */
  readonly previous: string | undefined;
  /** False in a script. */
  readonly isTyped: boolean;
  /** True after a script has continued past a failed `cd`: `prefix` is not the folder that it expects. */
  readonly isUnknown?: boolean;
  change(prefix: string): void;
}

/**
 * One run of a command that calls no cluster: the context, and the values of its flags. `Own` is `typeof flags`, or
 * the options that a shared function needs.
 */
export interface LocalRun<Own = unknown> extends CommandContext {
  readonly options: OwnOptions<Own> & OutputOptions;
}

/** One run of a command that calls a cluster. */
export interface Run<Own = unknown> extends CommandContext {
  readonly options: OwnOptions<Own> & OutputOptions & ConnectionOptions;
}

type OwnOptions<Own> = Own extends Option | readonly Option[] ? OptionsOf<Own> : Own;

export type OutputFormat = 'plain' | 'table' | 'json' | 'ndjson' | 'name' | 'raw' | 'yaml' | 'env';

export interface OutputOptions {
  /** Undefined: the command chooses, for some commands by whether stdout is a terminal. */
  readonly output?: OutputFormat;
  readonly quiet?: boolean;
  readonly color?: 'auto' | 'always' | 'never';
}

export interface ConnectionOptions extends AddressOptions {
  /** Milliseconds. */
  readonly timeout: number;
  readonly timeoutSource?: OptionValueSource;
  readonly verbose?: boolean;
}

/** Makes a run with these options. A spread of the context would open stdin, which takes time. */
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
  /** Undefined: hidden from the help, because only programs use it. */
  readonly group?: 'Keys' | 'Cluster' | 'Node' | 'Command line';
  /** The default is 'client'. */
  readonly kind?: CommandKind;
  /** The command never changes anything, whatever its flags; a list names the subcommands that never do. */
  readonly readOnly?: true | readonly string[];
  /** The command needs the terminal or the process for itself, so that it cannot run inside of a shell. */
  readonly ownsTerminal?: true;
  readonly load: () => Promise<{ readonly command: Declaration | GroupDeclaration }>;
}

/** A command or a subcommand, as `defineCommand` returns it. declare.ts hands it to commander. */
export interface Declaration {
  readonly sentence: string;
  readonly examples: readonly string[];
  readonly exitCodes: readonly ExitCode[];
  /** Paragraphs at the end of the help. */
  readonly notes?: string;
  /** Another name for a subcommand. Commands have theirs in the table. */
  readonly alias?: string;
  readonly arguments?: readonly Argument[];
  /** Its own flags. The help lists those with `.helpGroup('Output:')` after `-o`. */
  readonly flags?: readonly Option[];
  /** The choices of `-o`: by default plain, json and ndjson. With none, it has no flags for its output. */
  readonly formats?: readonly OutputFormat[];
  /** The default of `--timeout`, if it is not 5s. */
  readonly timeout?: string;
  /**
   * 'none': it calls no cluster, and has no flags for one. 'transfer': it moves data of any size with
   * `withTransferClient`, and `--timeout` only limits the time without progress, to 30s by default.
   */
  readonly connection?: 'none' | 'transfer';
  /** What it prints under `-o json`. It receives zod, which only `mokv schema` and the tests take the time to load. */
  readonly schema?: (parts: SchemaParts) => ZodType | OutputSchema;
  /** Receives the arguments in their order. It throws when it fails. */
  readonly action: (run: LocalRun, ...values: unknown[]) => Promise<void>;
}

interface Definition<Flags, Connection>
  extends Omit<Declaration, 'flags' | 'connection' | 'action'> {
  readonly flags?: Flags;
  readonly connection?: Connection;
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

/** A command that only has subcommands. Its help lists the exit codes of them all. */
export interface GroupDeclaration {
  readonly sentence: string;
  readonly examples: readonly string[];
  readonly subcommands: Readonly<Record<string, Declaration | GroupDeclaration>>;
}

/** What a command prints for programs. Later versions may add fields, but neither change nor remove any. */
export interface OutputSchema {
  /** A JSON document under `-o json`. Commands that print a stream print one on each line. */
  readonly json: ZodType;
  /** A line under `-o ndjson`, if it differs from `json`. */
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
export function shownCommands({
  commands,
}: Pick<CommandContext, 'commands'>): readonly CommandEntry[] {
  return commands.filter(({ group }) => group !== undefined);
}

/** Whether a command certainly changes nothing. A command that does not say so counts as one that may. */
export function isReadOnly(
  context: Pick<CommandContext, 'commands'>,
  words: readonly string[],
): boolean {
  const [name = '', ...rest] = words.filter((word) => !word.startsWith('-'));
  const readOnly = findCommand(context, name)?.readOnly ?? [];
  if (readOnly === true) return true;
  const subcommand = `${rest.join(' ')} `;
  return readOnly.some((path) => subcommand.startsWith(`${path} `));
}

/** Whether a line only asks for help. `-h` may also be a value, or stand after `--`. */
export function asksForHelp(words: readonly string[]): boolean {
  const { flags, others } = sortArguments(splitCommandLine(words).rest, ['-h', '--help']);
  return flags.size > 0 && others.length === 0;
}

/** Whether a line may change something. An unknown command does not: it fails. */
export function mayChange(context: CommandContext, words: readonly string[]): boolean {
  const { name = '', rest } = splitCommandLine(words);
  const entry = findCommand(context, name);
  if (entry === undefined || asksForHelp(words)) return false;
  if (entry.name === 'ttl') return rest.some((word) => /^--(set|clear)/.test(word));
  const names = sortArguments(rest, []).operands.filter((word) => !word.startsWith('-'));
  return !isReadOnly(context, [name, ...names]);
}
