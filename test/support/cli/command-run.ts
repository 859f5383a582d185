import { PassThrough, Readable, Writable } from 'node:stream';
import { expect } from 'vitest';
import { commandTable, folderCommandTable } from '../../../src/cli/command-table.ts';
import { run } from '../../../src/cli/dispatch.ts';
import type { ClientPool } from '../../../src/cli/framework/client-pool.ts';
import type { CommandContext, OutputStream } from '../../../src/cli/framework/command-context.ts';
import { type Environment, variableNames } from '../../../src/cli/framework/environment.ts';
import { schemaParts } from '../../../src/cli/framework/output/schema-parts.ts';
import { parseCommand } from '../../../src/cli/framework/parse-command.ts';

export interface CommandRun {
  readonly environment?: Partial<Environment>;
  /** 'terminal': a terminal without any input. */
  readonly stdin?: string | Uint8Array | 'terminal';
  /** Ends the typed input, as Ctrl-D does. */
  readonly endsInput?: boolean;
  /** Input that is typed at a terminal, instead of `stdin`. */
  readonly typed?: string;
  /** Whether stdout is a terminal. */
  readonly isTerminal?: boolean;
  /** Whether stderr is a terminal. */
  readonly isStderrTty?: boolean;
  /** The width of the terminal, 80 by default. */
  readonly columns?: number;
  readonly signal?: AbortSignal;
  /** Connections to reuse, as in the REPL. */
  readonly clients?: ClientPool | undefined;
  /** Called at startup with the live output, for long-running commands. */
  readonly started?: (output: { readonly stderr: { readonly text: string } }) => void;
}

export interface CommandResult {
  readonly exit: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a command line in this process. Output is decoded as Latin-1, one character per byte. */
export async function runCommand(
  argv: readonly string[],
  options: CommandRun = {},
): Promise<CommandResult> {
  const { stdout, stderr, ...context } = commandContext(argv, options);
  options.started?.({ stderr });
  const exit = await run({ ...context, stdout, stderr });
  await checkAgainstSchema({ ...context, stdout, stderr }, stdout.text);
  return { exit, stdout: stdout.text, stderr: stderr.text };
}

/** Matches the stderr of a command that names a local server as its target and then prints `text`. */
export function afterTarget(text: string): unknown {
  const literal = text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');
  return expect.stringMatching(`^Target: 127\\.0\\.0\\.1:\\d+\n${literal}$`);
}

/** Creates a command context that captures output. */
export function commandContext(argv: readonly string[] = [], options: CommandRun = {}) {
  return {
    argv,
    commands: commandTable,
    folderCommands: folderCommandTable,
    host: { name: 'shell' } as CommandContext['host'],
    environment: { ...emptyEnvironment, ...options.environment },
    stdin: options.typed === undefined ? stdinOf(options.stdin ?? '') : terminalWith(options),
    stdout: new Collector(options.isTerminal ?? false, options.columns ?? 80),
    stderr: new Collector(options.isStderrTty ?? false, 80),
    signal: options.signal ?? new AbortController().signal,
    ...(options.clients && { clients: options.clients }),
  };
}

const emptyEnvironment = {
  home: undefined,
  ...Object.fromEntries(Object.keys(variableNames).map((key) => [key, undefined])),
} as Environment;

/** JSON on stdout is a contract: each document must match `mokv schema`, with no extra fields. */
async function checkAgainstSchema(context: CommandContext, stdout: string): Promise<void> {
  const { argv } = context;
  if (stdout === '') return;
  const { isJson, declaration } = await parseCommand(context);
  if (!isJson) return;
  const declared = declaration?.schema?.(schemaParts);
  if (declared === undefined) throw new Error(`${argv.join(' ')} prints JSON and has no schema`);
  const { json, ndjson = json } = 'json' in declared ? declared : { json: declared };
  const schema = isNdjson(argv) ? ndjson : json;
  for (const line of Buffer.from(stdout, 'latin1').toString().trimEnd().split('\n')) {
    expect(schema.parse(JSON.parse(line)), argv.join(' ')).toEqual(JSON.parse(line));
  }
}

function isNdjson(argv: readonly string[]): boolean {
  return argv.some((word) => word.endsWith('ndjson'));
}

class Collector extends Writable implements OutputStream {
  readonly isTTY: boolean;
  readonly columns: number;
  readonly #chunks: Buffer[] = [];

  constructor(isTTY: boolean, columns: number) {
    super();
    this.isTTY = isTTY;
    this.columns = columns;
  }

  get text(): string {
    return Buffer.concat(this.#chunks).toString('latin1');
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#chunks.push(chunk);
    done();
  }
}

/** Creates a fake TTY that delivers `typed` and then stays open, unless `endsInput` is set. */
function terminalWith({ typed, endsInput }: CommandRun): CommandContext['stdin'] {
  const terminal = Object.assign(new PassThrough(), { isTTY: true });
  terminal.write(typed);
  if (endsInput) terminal.end();
  return terminal;
}

function stdinOf(input: string | Uint8Array): CommandContext['stdin'] {
  if (input === 'terminal') return Object.assign(new PassThrough(), { isTTY: true });
  const [bytes, pipeBytes] = [Buffer.from(input), 64 * 1024];
  const length = Math.max(Math.ceil(bytes.length / pipeBytes), 1);
  return Readable.from(
    Array.from({ length }, (_, at) => bytes.subarray(at * pipeBytes, (at + 1) * pipeBytes)),
  );
}
