import { once } from 'node:events';
import { createWriteStream, fstatSync } from 'node:fs';
import { Writable } from 'node:stream';
import { failedTo, fileErrorOf } from '../../shared/files/file-error.ts';
import type { CommandContext, OutputStream } from '../command-context.ts';
import { writeRaw } from '../output/output.ts';
import type { Pipe } from './pipe.ts';

type Streams = Pick<CommandContext, 'stdout' | 'stderr'>;

/** The bytes that end a record: the line end, and NUL under -0. */
const recordEnds: readonly (number | undefined)[] = [0x0a, 0];

/** Where the commands of a shell print: into the program after a `|`, into the file of `.output`, or on the screen. */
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

  /** Whether the stdout of the shell takes no more. */
  get isClosed(): boolean {
    return this.#screen.failure !== undefined;
  }

  forCommand(signal: AbortSignal, isRaw: boolean) {
    return ((this.#pipe ?? this.#file)?.output ?? this.#screen).forCommand(signal, isRaw);
  }

  /** Ends the line of a value on the screen that has no line end. */
  endLine(): Promise<void> {
    return this.#screen.endLine();
  }

  /** Sends what `work` prints into the pipe. */
  async into(pipe: Pipe, work: () => Promise<number>): Promise<number> {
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
    // Without a buffer, the command whose output does not fit is the one that fails.
    const stdout = createWriteStream(path, { mode: 0o600, highWaterMark: 0 });
    await once(stdout, 'open').catch(failedTo('write', path));
    this.closeFile();
    const output = new SeparatedOutput({ stdout, stderr: this.#stderr });
    this.#file = { path, output, close: () => stdout.end() };
  }

  closeFile(): void {
    this.#file?.close();
    this.#file = undefined;
  }

  /** If the file takes no more, closes it and throws why. */
  dropFailedFile(): void {
    const file = this.#file;
    if (file?.output.failure === undefined) return;
    this.closeFile();
    throw fileErrorOf(file.output.failure, 'write', file.path);
  }
}

/**
 * Keeps the outputs of commands apart. A value has no line end of its own, so one is written when something else
 * follows. The last value of all stays byte for byte what it is, and so does raw output.
 */
class SeparatedOutput {
  readonly #streams: Streams;
  /** Whether messages appear among the data, as on a terminal and under `2>&1`. */
  readonly #isMixed: boolean;
  /** The stream of the command whose last line has no end. */
  #unfinished: OutputStream | undefined;
  #isUnfinishedRaw = false;
  readonly #failed = new AbortController();
  #joined: readonly [given: AbortSignal, joined: AbortSignal] | undefined;

  constructor({ stdout, stderr }: Streams) {
    this.#streams = { stdout, stderr };
    this.#isMixed = stdout.isTTY === true || (fileOf(stdout) ?? 1) === (fileOf(stderr) ?? 2);
  }

  /** Why stdout takes no more; undefined while it does. */
  get failure(): unknown {
    return this.#failed.signal.reason;
  }

  /** The streams of one command, and a signal that also stops it when stdout takes no more. */
  forCommand(
    signal: AbortSignal,
    isRaw: boolean,
  ): Pick<CommandContext, 'stdout' | 'stderr' | 'signal'> {
    const { stdout, stderr } = this.#streams;
    const data: OutputStream = streamLike(stdout, async (chunk) => {
      if (this.#unfinished !== data && !this.#isUnfinishedRaw) await this.endLine();
      this.#isUnfinishedRaw = isRaw;
      this.#unfinished = recordEnds.includes(chunk.at(-1)) ? undefined : data;
      await this.#write(chunk);
    });
    const messages = streamLike(stderr, async (chunk) => {
      if (this.#isMixed) await this.endLine();
      await writeRaw(stderr, chunk);
    });
    // A script has one signal, which would keep a record of each signal that is made from it.
    if (this.#joined?.[0] !== signal) {
      this.#joined = [signal, AbortSignal.any([signal, this.#failed.signal])];
    }
    return {
      stdout: Object.assign(data, { show: this.#onNewLine(stdout) }),
      stderr: Object.assign(messages, {
        show: this.#isMixed ? this.#onNewLine(stderr) : stderr.show,
      }),
      signal: this.#joined[1],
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

/** Keeps the output of a command until the previous commands have printed theirs. */
export class HeldOutput {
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

/** A stream that looks to a command like `target`. It has no buffer, so a write that is awaited has arrived. */
function streamLike(target: OutputStream, take: (chunk: Buffer) => Promise<void>): OutputStream {
  const stream = new Writable({
    highWaterMark: 0,
    write: (chunk: Buffer, _encoding, done) => void take(chunk).then(() => done(), done),
  });
  const { isTTY = false, columns = 80 } = target;
  return Object.assign(stream, { isTTY, columns });
}

/** Names the file or pipe that a stream of the process writes to. */
function fileOf(stream: OutputStream): string | undefined {
  if (!('fd' in stream) || typeof stream.fd !== 'number') return undefined;
  const { dev, ino } = fstatSync(stream.fd);
  return `${dev}:${ino}`;
}
