import { createReadStream } from 'node:fs';
import { resolve } from 'node:path';
import {
  type ResolvedConnection,
  resolveConnection,
} from '../../client/contexts/resolve-connection.ts';
import { MokvError } from '../../shared/errors.ts';
import { fileErrorOf } from '../../shared/file-error.ts';
import type { HostPort } from '../../shared/host-port.ts';
import { formatContact, formatRtt } from '../../shared/quantity.ts';
import { quoted } from '../../shared/quoted.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { isJson } from '../../terminal/json-lines.ts';
import { splitTyped, wordsOf } from '../../terminal/shell-words.ts';
import {
  commandIndex,
  endOfFlags,
  formatsOf,
  splitCommandLine,
  withFlags,
} from '../arguments/argv.ts';
import { ClientPool } from '../client-pool.ts';
import {
  asksForHelp,
  type CommandContext,
  type CommandEntry,
  findCommand,
  mayChange,
} from '../command-context.ts';
import type { Environment } from '../environment.ts';
import { exitCodeOfSignal } from '../exit-codes.ts';
import { withLowerCaseNames } from '../other-tools/letter-case.ts';
import { lineInShell, translate, writeItAs } from '../other-tools/translate.ts';
import { write } from '../output/output.ts';
import { reportError } from '../report-error.ts';
import { run } from '../run.ts';
import { HeldOutput, type OutputFile, openOutputFile, SeparatedOutput } from './command-output.ts';
import { asDotCommand, runDotCommand, type Shell } from './dot-commands.ts';
import { noInput } from './no-input.ts';
import { isPaged } from './pager.ts';
import { type Pipe, pipeAtTerminal, runPipe } from './pipe.ts';
import { runScript, type ScriptText } from './run-script.ts';
import type { Settings } from './settings.ts';
import { environmentFor } from './shell-environment.ts';
import { shellHelp } from './shell-help.ts';
import { Transactions } from './transaction.ts';

const limits = {
  /** The duration of a slower command is printed. */
  slowMs: 500,
  repeatsMax: 1_000_000,
} as const;

const existsAnswers: Readonly<Record<number, string>> = { 0: 'yes\n', 3: 'no\n' };

/** What a shell can do with its terminal. Both return the exit code of `work`. */
interface OwnTerminal {
  /** Leaves the keyboard and the screen to the programs that `work` runs. */
  lend(work: () => Promise<number>): Promise<number>;
  /** Shows the output of `work` when it is complete, in a pager if it is long. A shell within another screen has none. */
  page?(work: () => Promise<number>): Promise<number>;
}

interface SessionOptions {
  readonly context: CommandContext;
  /** The environment, with the connection that the flags of the shell name. */
  readonly environment: Environment;
  readonly connection: ResolvedConnection;
  readonly settings: Settings;
  /** The address of the node that runs in this process. */
  readonly home: HostPort | undefined;
  readonly terminal?: OwnTerminal;
  readonly trace?: ClientPool['trace'];
  /** Whether a user types the commands. */
  readonly isInteractive: boolean;
  /** How the user allows changes, if not with `.readonly off`. */
  readonly readOnlyHint?: () => string | undefined;
  saveSettings(settings: Settings): Promise<void>;
  clearScreen(): void;
}

/**
 * The state of a shell between two commands: settings, open connections, and the target of the
 * output.
 */
export class Session implements Shell {
  readonly settings: Settings;
  readonly clients: ClientPool;
  readonly #options: SessionOptions;
  #environment: Environment;
  #connection: ResolvedConnection;
  readonly #screen: SeparatedOutput;
  #file: OutputFile | undefined;
  #pipe: { readonly output: SeparatedOutput; readonly ended: AbortSignal } | undefined;
  #scriptDepth = 0;
  /** The milliseconds that the user has spent in pagers and editors, which are not those of a command. */
  #awayMs = 0;
  #signal: AbortSignal;
  readonly #transactions: Transactions;
  #isOver = false;

  constructor(options: SessionOptions) {
    this.#options = options;
    this.settings = options.settings;
    this.clients = new ClientPool(options.home, options.trace);
    this.#environment = options.environment;
    this.#connection = options.connection;
    this.#signal = options.context.signal;
    this.#screen = new SeparatedOutput(options.context);
    this.#transactions = new Transactions(options.isInteractive);
  }

  get connection(): ResolvedConnection {
    return this.#connection;
  }

  get isInTransaction(): boolean {
    return this.#transactions.isOpen;
  }

  /** Whether the shell was asked to end. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** The context for one command. */
  get context(): CommandContext {
    return this.#contextFor([]);
  }

  #contextFor(words: readonly string[]): CommandContext {
    const { mode, consistency, 'complete keys': completeKeys } = this.settings;
    const environment = {
      ...this.#environment,
      ...(mode === 'auto' ? {} : { output: mode }),
      ...(consistency === 'linearizable' ? {} : { consistency }),
      ...(completeKeys === 'on' ? {} : { completeKeys }),
    };
    const { context } = this.#options;
    const isRaw = formatsOf(words.slice(0, endOfFlags(words)), environment).includes('raw');
    return {
      ...context,
      argv: [],
      commands: context.commands.filter((entry) => this.#offers(entry)),
      environment,
      // The keyboard belongs to the program behind a pipe, so nobody could answer a question.
      ...(this.#pipe && { stdin: noInput('a command before | has no input') }),
      ...((this.#pipe ?? this.#file)?.output ?? this.#screen).forCommand(this.#signal, isRaw),
      clients: this.clients,
    };
  }

  /** Undefined in a script and before a pipe. */
  get #terminal(): OwnTerminal | undefined {
    return this.#pipe === undefined && this.#scriptDepth === 0 ? this.#options.terminal : undefined;
  }

  #offers({ name, ownsTerminal }: CommandEntry): boolean {
    return !ownsTerminal || (name === 'edit' && this.#terminal !== undefined);
  }

  /** Runs what a person has typed, whose last command may feed a program. */
  async runTyped(text: string, signal: AbortSignal): Promise<number> {
    this.#signal = signal;
    const { commands, pipe } = splitTyped(text);
    const words = wordsOf(commands);
    if (commands.flat().some(({ start, end }) => isBareJson(text.slice(start, end)))) {
      const hint = `put it into single quotes, as in '{"a":1}'`;
      return this.#fail(new MokvError('USAGE', 'the JSON would lose its double quotes', { hint }));
    }
    if (pipe === undefined) return this.run(words, signal);
    return this.#attempt(async () => {
      // Several lines are mostly a pasted script, in which the bar is a word, and which the prompt does not show.
      if (pipe === '' || commands.at(-1)?.length === 0 || text.includes('\n')) {
        throw new MokvError(
          'USAGE',
          '| must stand between a command and a program, in a single line',
          { hint: "write '|' for a key or value" },
        );
      }
      const exit = await this.run(words.slice(0, -1), signal);
      return exit !== 0 || this.#isOver ? exit : this.#runPiped(words.slice(-1), pipe);
    });
  }

  #runPiped(commands: readonly (readonly string[])[], script: string): Promise<number> {
    this.#refuseIfReadOnly(`| ${script}`);
    const { terminal, context: screen } = this.#options;
    const { context } = this;
    const feed = async ({ input, ended, signal }: Pipe): Promise<number> => {
      this.#pipe = { output: new SeparatedOutput({ stdout: input, stderr: screen.stderr }), ended };
      try {
        const exit = await this.run(commands, signal);
        return exit === exitCodeOfSignal('SIGINT') && !signal.aborted ? 0 : exit;
      } finally {
        this.#pipe = undefined;
      }
    };
    if (terminal?.page === undefined) return runPipe(context, script, feed, screen);
    return terminal.lend(() => pipeAtTerminal(context, script, feed));
  }

  /** Runs commands in sequence until one fails, and returns its exit code. `signal` stops them. */
  async run(
    commands: readonly (readonly string[])[],
    signal: AbortSignal = this.#options.context.signal,
  ): Promise<number> {
    this.#signal = signal;
    let exit = 0;
    for (const words of commands) {
      exit = await this.#runWords(words);
      if (exit !== 0 || this.#isOver) break;
    }
    if (this.#options.isInteractive) await this.endLine();
    return exit;
  }

  /** Ends the line of a value that has no line end. */
  endLine(): Promise<void> {
    return this.#screen.endLine();
  }

  /** Runs the commands of a script as its text arrives. */
  async runScript(chunks: ScriptText, continues: boolean): Promise<number> {
    return runScript(chunks, {
      run: (commands) => this.run(commands, this.#signal),
      runTogether: (commands) => this.#attempt(() => this.#runTogether(commands)),
      keyOf: (words) => this.#keyOf(words),
      report: (error) => this.#report(error),
      stopped: (line) => write(this.context.stderr, `stopped at line ${line}\n`),
      isOver: () => this.#isOver,
      continues,
    });
  }

  async #runTogether(commands: readonly (readonly string[])[]): Promise<number> {
    const { context } = this;
    const runs = commands.map(async ([name = '', ...rest]) => {
      const output = new HeldOutput(context);
      const { stdout, stderr } = output;
      const argv = [name.toLowerCase(), ...rest];
      return { output, exit: await run({ ...context, stdout, stderr, argv }) };
    });
    const ended = await Promise.all(runs);
    for (const { output } of ended) await output.flush(this.context);
    return ended.find(({ exit }) => exit !== 0)?.exit ?? 0;
  }

  /** The key of a `set KEY VALUE` or `get KEY`; undefined for any other command. */
  #keyOf(words: readonly string[]): string | undefined {
    const { timing, readonly } = this.settings;
    if (this.isInTransaction || timing === 'on' || readonly === 'on') return undefined;
    const [first = '', key, ...rest] = words;
    const name = findCommand(this.#options.context, first.toLowerCase())?.name;
    const isSimple = words.every((word) => !word.startsWith('-'));
    const isOne = (name === 'set' && rest.length === 1) || (name === 'get' && rest.length === 0);
    return isSimple && isOne ? key : undefined;
  }

  async #runWords(words: readonly string[], isRepeated = false): Promise<number> {
    const [first = '', ...rest] = words;
    if (first === 'mokv' && rest.length > 0) return this.#runWords(rest, isRepeated);
    if (/^[1-9]\d*$/.test(first) && rest.length > 0) return this.#repeat(Number(first), rest);
    const startedAt = performance.now() - this.#awayMs;
    const dotWords = asDotCommand(words);
    const exit = await this.#attempt(() =>
      dotWords === undefined ? this.runCommand(words, isRepeated) : runDotCommand(this, dotWords),
    );
    const elapsedMs = performance.now() - this.#awayMs - startedAt;
    const isSlow = this.#options.isInteractive && !this.#pipe && elapsedMs >= limits.slowMs;
    if (isSlow || this.settings.timing === 'on') {
      await write(this.context.stderr, `(${elapsedText(elapsedMs)})\n`);
    }
    return exit;
  }

  async #repeat(count: number, words: readonly string[]): Promise<number> {
    if (count > limits.repeatsMax) {
      const hint = `at most ${limits.repeatsMax} times`;
      return this.#report(new MokvError('USAGE', `${count} is too often`, { hint }));
    }
    for (let turn = 0; turn < count; turn += 1) {
      const exit = await this.#runWords(words, turn > 0);
      if (exit !== 0) return exit;
    }
    return 0;
  }

  /** Runs a command, and reports its error or that of its output. */
  async #attempt(command: () => Promise<number>): Promise<number> {
    try {
      if (this.#screen.failure !== undefined) {
        this.leave();
        throw new MokvError('CANCELLED', 'stdout was closed: the remaining commands did not run');
      }
      const exit = await command();
      const file = this.#file;
      if (file?.output.failure !== undefined) {
        await this.redirect(undefined);
        throw fileErrorOf(file.output.failure, 'write', file.path);
      }
      // A reader that has enough, such as head, stops the command as a signal would. That is no failure.
      const isCutOff = this.#screen.failure !== undefined && exit === exitCodeOfSignal('SIGINT');
      return isCutOff ? 0 : exit;
    } catch (error) {
      return this.#fail(error);
    }
  }

  #fail(error: unknown): Promise<number> {
    this.#transactions.noteFailure();
    return this.#report(error);
  }

  /** Runs a command of mokv or of another tool. `isRepeated`: its translation has been shown. */
  async runCommand(typed: readonly string[], isRepeated = false): Promise<number> {
    const words = await withLowerCaseNames(this.#options.context, typed);
    const start = commandIndex(words);
    const translation = translate(withFlags(words.slice(start), words.slice(0, start)));
    if (translation === undefined) return this.#runOwn(words);
    const line = lineInShell(translation);
    if (translation.caveat !== undefined) throw writeItAs(line, translation.caveat);
    if (!isRepeated) await write(this.context.stderr, `= ${escapeLine(line)}\n`);
    if (translation.operations === undefined) return this.#runOwn(translation.words);
    this.#refuseIfReadOnly(words[start] ?? '');
    await this.#transactions.run(this.context, translation.operations);
    return 0;
  }

  async #runOwn(words: readonly string[]): Promise<number> {
    const context = this.#contextFor(words);
    const { commands } = this.#options.context;
    if (/^(help|\?|--help|-h|help (multi|exec|discard))$/i.test(words.join(' '))) {
      await this.print(shellHelp(context));
      return 0;
    }
    if (asksForHelp(words)) return this.#runNamed('help', { ...context, commands, argv: words });
    const { name = '' } = splitCommandLine(words);
    const entry = findCommand({ commands }, name);
    if (entry !== undefined && !this.#offers(entry)) {
      throw new MokvError('USAGE', `${quoted(name)} is no command of the shell`, {
        hint: `run 'mokv ${name}' outside of it`,
      });
    }
    const isChange = this.#transactions.commitsChanges(words) || mayChange(context, words);
    if (isChange) this.#refuseIfReadOnly(name);
    if (await this.#transactions.take(context, words)) return 0;
    // A reader that has enough, such as head, stops a read. A change goes on to its end.
    const signal =
      this.#pipe && !isChange
        ? AbortSignal.any([context.signal, this.#pipe.ended])
        : context.signal;
    const exit = await this.#runNamed(entry?.name ?? name, { ...context, signal, argv: words });
    // Nobody sees the exit code of a command in a shell, and that is all the answer of exists.
    const answer = name === 'exists' && context.stdout.isTTY ? existsAnswers[exit] : undefined;
    await write(context.stderr, answer ?? '');
    return exit;
  }

  async #runNamed(name: string, context: CommandContext): Promise<number> {
    const terminal = this.#terminal;
    const page =
      this.settings.pager === 'on' && isPaged(name, context) ? terminal?.page : undefined;
    if (terminal === undefined || !(page || name === 'edit')) return run(context);
    let awayAt = performance.now();
    const exit = page
      ? await page(() =>
          run(context).finally(() => {
            awayAt = performance.now();
          }),
        )
      : await terminal.lend(() => run(context));
    this.#awayMs += performance.now() - awayAt;
    return exit;
  }

  #refuseIfReadOnly(name: string): void {
    if (this.settings.readonly === 'off') return;
    const message = `the shell is read-only, and ${quoted(name)} may change something`;
    const hint = this.#options.readOnlyHint?.() ?? "'.readonly off' lets it";
    throw new MokvError('USAGE', message, { hint });
  }

  #report(error: unknown): Promise<number> {
    return reportError(error, this.context, { kind: 'client', json: false });
  }

  async saveSettings(): Promise<void> {
    await this.#options.saveSettings(this.settings);
  }

  async print(text: string): Promise<void> {
    await write(this.context.stdout, text);
  }

  async redirect(path: string | undefined): Promise<void> {
    const before = this.#file;
    const { stderr } = this.#options.context;
    this.#file = path === undefined ? undefined : await openOutputFile(resolve(path), stderr);
    before?.close();
  }

  async readFile(path: string): Promise<number> {
    this.#scriptDepth += 1;
    try {
      return await this.runScript(createReadStream(path), false);
    } catch (error) {
      throw fileErrorOf(error, 'read', path);
    } finally {
      this.#scriptDepth -= 1;
    }
  }

  async useContext(name: string): Promise<void> {
    const environment = environmentFor(this.#options.context.environment, { context: name });
    this.#connection = await resolveConnection(environment, {});
    this.#environment = environment;
    await this.clients.close();
  }

  async facts(): Promise<readonly (readonly [name: string, value: string])[]> {
    const { context, endpoints, security, production } = this.#connection;
    const certificate = security.type === 'insecure' ? 'none, no TLS' : security.cert.value;
    return [
      ['context', context.value ?? '-'],
      ['endpoints', endpoints.value.join(',')],
      ['certificate', escapeLine(certificate)],
      ['production', production ? 'yes' : 'no'],
      ['output', escapeLine(this.#file?.path ?? 'terminal')],
    ];
  }

  async clearScreen(): Promise<void> {
    this.#options.clearScreen();
  }

  leave(): void {
    this.#isOver = true;
  }

  async close(): Promise<void> {
    this.leave();
    await this.redirect(undefined);
    await this.clients.close();
  }
}

function isBareJson(typed: string): boolean {
  return /^[[{].*"/.test(typed) && isJson(typed);
}

function elapsedText(ms: number): string {
  return ms < 1000 ? formatRtt(ms) : formatContact(ms);
}
