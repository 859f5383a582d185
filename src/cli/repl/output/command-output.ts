import { once } from 'node:events';
import { createWriteStream, fstatSync } from 'node:fs';
import { Writable } from 'node:stream';
import { rethrowFileError, toFileError } from '../../../shared/files/file-error.ts';
import { checkPrivateDirectory } from '../../../shared/files/private-mode.ts';
import type { CommandContext, OutputStream } from '../../framework/command-context.ts';
import { writeRaw } from '../../framework/output/output.ts';
import type { Pipe } from './pipe.ts';

type Streams = Pick<CommandContext, 'stdout' | 'stderr'>;

/** Bytes that terminate an output record: newline, or NUL with the -0 flag. */
const recordTerminators: readonly (number | undefined)[] = [0x0a, 0];

/** Routes REPL command output to the program after a `|`, the `.output` file, or the screen. */
export class ShellOutput {
  readonly #stderr: OutputStream;
  readonly #screen: SeparatedOutput;
  #file: { readonly path: string; readonly output: SeparatedOutput; close(): void } | undefined;
  #pipe: (Pipe & { readonly output: SeparatedOutput }) | undefined;

  constructor(screen: Streams) {
    this.#stderr = screen.stderr;
    this.#screen = new SeparatedOutput(screen);
  }

  get path(): string | undefined {
    return this.#file?.path;
  }

  get pipe(): Pipe | undefined {
    return this.#pipe;
  }

  /** Whether the REPL's stdout is no longer writable. */
  get isClosed(): boolean {
    return this.#screen.failed.aborted;
  }

  /** Aborts when a write to the current destination fails. */
  get failed(): AbortSignal {
    return this.#current.failed;
  }

  forCommand(isRaw: boolean): Streams {
    return this.#current.forCommand(isRaw);
  }

  get #current(): SeparatedOutput {
    return (this.#pipe ?? this.#file)?.output ?? this.#screen;
  }

  /** Prints a newline if the last value on the screen did not end with one. */
  endLine(): Promise<void> {
    return this.#screen.endLine();
  }

  /** Redirects output to the pipe while `work` runs. */
  async redirectTo(pipe: Pipe, work: () => Promise<number>): Promise<number> {
    const output = new SeparatedOutput({ stdout: pipe.input, stderr: this.#stderr });
    this.#pipe = { ...pipe, output };
    try {
      return await work();
    } finally {
      this.#pipe = undefined;
    }
  }

  /** Creates a file that only its owner can read, because values may be secret. An existing file keeps its mode. */
  async openFile(path: string): Promise<void> {
    await checkPrivateDirectory(path);
    // Unbuffered, so that a write error is reported for the command that caused it.
    const stdout = createWriteStream(path, { mode: 0o600, highWaterMark: 0 });
    await once(stdout, 'open').catch(rethrowFileError('write', path));
    this.closeFile();
    const output = new SeparatedOutput({ stdout, stderr: this.#stderr });
    this.#file = { path, output, close: () => stdout.end() };
  }

  closeFile(): void {
    this.#file?.close();
    this.#file = undefined;
  }

  /** If a write to the output file failed, closes the file and throws the error. */
  dropFailedFile(): void {
    const file = this.#file;
    if (!file?.output.failed.aborted) return;
    this.closeFile();
    throw toFileError(file.output.failed.reason, 'write', file.path);
  }
}

/**
 * Separates the output of consecutive commands. Values have no trailing newline, so a newline is inserted when more
 * output follows. The final value and raw output are left unchanged.
 */
class SeparatedOutput {
  readonly #streams: Streams;
  /** Whether stderr is interleaved with stdout, as on a terminal or with `2>&1`. */
  readonly #isMixed: boolean;
  /** If the output so far ends mid-line, the stdout stream of the command that wrote that line. */
  #unfinished: OutputStream | undefined;
  #isUnfinishedRaw = false;
  readonly #failed = new AbortController();

  constructor({ stdout, stderr }: Streams) {
    this.#streams = { stdout, stderr };
    this.#isMixed = stdout.isTTY === true || (fileIdOf(stdout) ?? 1) === (fileIdOf(stderr) ?? 2);
  }

  /** Aborts with the error that made stdout unwritable. */
  get failed(): AbortSignal {
    return this.#failed.signal;
  }

  /** Returns the streams for one command. */
  forCommand(isRaw: boolean): Streams {
    const { stdout, stderr } = this.#streams;
    const data: OutputStream = streamLike(stdout, async (chunk) => {
      if (this.#unfinished !== data && !this.#isUnfinishedRaw) await this.endLine();
      this.#isUnfinishedRaw = isRaw;
      this.#unfinished = recordTerminators.includes(chunk.at(-1)) ? undefined : data;
      await this.#write(chunk);
    });
    const messages = streamLike(stderr, async (chunk) => {
      if (this.#isMixed) await this.endLine();
      await writeRaw(stderr, chunk);
    });
    return {
      stdout: Object.assign(data, { show: this.#onNewLine(stdout) }),
      stderr: Object.assign(messages, {
        show: this.#isMixed ? this.#onNewLine(stderr) : stderr.show,
      }),
    };
  }

  #onNewLine({ show }: OutputStream): OutputStream['show'] {
    return show && ((lines) => this.endLine().then(() => show(lines)));
  }

  async endLine(): Promise<void> {
    if (this.#unfinished === undefined) return;
    this.#unfinished = undefined;
    await this.#write('\n');
  }

  async #write(chunk: string | Buffer): Promise<void> {
    if (this.#failed.signal.aborted) return;
    await writeRaw(this.#streams.stdout, chunk).catch((error) => this.#failed.abort(error));
  }
}

/** Buffers a command's output until earlier commands have finished printing. */
export class BufferedOutput {
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  readonly #pieces: (readonly [target: keyof Streams, chunk: Buffer])[] = [];

  constructor({ stdout, stderr }: Streams) {
    this.stdout = streamLike(stdout, async (chunk) => void this.#pieces.push(['stdout', chunk]));
    this.stderr = streamLike(stderr, async (chunk) => void this.#pieces.push(['stderr', chunk]));
  }

  async flush(streams: Streams): Promise<void> {
    for (const [target, chunk] of this.#pieces) await writeRaw(streams[target], chunk);
  }
}

/**
 * Creates a stream with the same TTY properties as `target`. It is unbuffered, so awaiting a write waits for delivery.
 */
function streamLike(target: OutputStream, onChunk: (chunk: Buffer) => Promise<void>): OutputStream {
  const stream = new Writable({
    highWaterMark: 0,
    write: (chunk: Buffer, _encoding, done) => void onChunk(chunk).then(() => done(), done),
  });
  const { isTTY = false, columns = 80 } = target;
  return Object.assign(stream, { isTTY, columns });
}

/** Identifies the file or pipe behind a stream by device and inode. */
function fileIdOf(stream: OutputStream): string | undefined {
  if (!('fd' in stream) || typeof stream.fd !== 'number') return undefined;
  const { dev, ino } = fstatSync(stream.fd);
  return `${dev}:${ino}`;
}
