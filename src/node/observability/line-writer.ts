import { setTimeout as delay } from 'node:timers/promises';
import { within } from '../../shared/async/within.ts';
import { messageOf } from '../../shared/errors.ts';
import type { OnThread } from '../runtime/spare-threads.ts';
import type { LineFile } from './line-file.ts';

const limits = {
  /** Write buffer size. Lines beyond it are dropped and counted. */
  waitingBytesMax: 16 * 1024 * 1024,
  /** Lines that arrive within this time are written together. */
  collectMs: 50,
  /** Retry delay after a failed write. */
  retryMs: 1000,
  /** Retry delay when a pipe is full. */
  fullMs: 5,
  /** Writes slower than this are reported as failing. */
  slowMs: 5000,
  /** How long shutdown waits for buffered lines. */
  closeMs: 3000,
} as const;

export interface LineWriterOptions {
  readonly file: LineFile;
  readonly onThread: OnThread;
  /** Formats the line that reports the number of dropped lines. */
  readonly lostLine: (count: number) => string;
  readonly onLost: () => void;
  /** Called when writes start failing, but not for each subsequent failure. */
  readonly onFailed?: (reason: string) => void;
  readonly onRecovered?: () => void;
  /** Formats the notice that output is paused for lack of disk space. The notice itself may use reserved space. */
  readonly lowSpaceLine?: (reason: string) => string;
}

/** Appends lines to a file or stream in the background. Writes never block or throw. */
export class LineWriter {
  readonly #options: LineWriterOptions;
  readonly #closing = new AbortController();
  /** Lines waiting to be written. They are stored as buffers, because strings would add GC pressure. */
  readonly #waiting: Buffer[] = [];
  #waitingBytes = 0;
  #waitingLines = 0;
  #lost = 0;
  #failure: string | undefined;
  #work: Promise<void> | undefined;
  #isLowOnSpace = false;
  #isClosed = false;

  constructor(options: LineWriterOptions) {
    this.#options = options;
  }

  /** Why writes are failing, or undefined if they succeed. */
  get failure(): string | undefined {
    return this.#failure;
  }

  /** Queues a line, which must end with a newline. */
  write(line: string): void {
    if (this.#isClosed) return;
    if (this.#waitingBytes + line.length > limits.waitingBytesMax) {
      this.#lost += 1;
      this.#options.onLost();
      if (this.#failure === undefined) this.#fail('the write buffer is full');
      return;
    }
    this.#reportLost();
    this.#add(line);
  }

  /** Waits for the current flush. Resolves with false if shutdown left lines unwritten. */
  async whenWritten(): Promise<boolean> {
    await this.#work;
    return this.#waitingLines === 0;
  }

  /**
   * Flushes with a timeout and resolves with the number of lost lines. `lastLines` is written last, even if it needs
   * reserved disk space.
   */
  async close(lastLines = ''): Promise<number> {
    if (lastLines !== '') this.#add(lastLines);
    this.#closing.abort();
    await within(limits.closeMs, this.#finish(lastLines));
    this.#isClosed = true;
    return this.#waitingLines + this.#lost;
  }

  async #finish(lastLines: string): Promise<void> {
    const { file, onThread } = this.#options;
    await this.#work;
    await onThread(async () => {
      if (this.#isLowOnSpace && lastLines !== '') await file.write(Buffer.from(lastLines));
      await file.close();
    }).catch(() => undefined);
  }

  #add(line: string): void {
    const bytes = Buffer.from(line);
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    this.#waitingLines += 1;
    this.#work ??= this.#writeAll();
  }

  /** Queues a notice with the number of dropped lines, in place of those lines. */
  #reportLost(): void {
    if (this.#lost === 0) return;
    const line = this.#options.lostLine(this.#lost);
    this.#lost = 0;
    this.#add(line);
  }

  async #writeAll(): Promise<void> {
    while (this.#waitingBytes > 0) {
      await this.#pause(limits.collectMs);
      const lines = this.#waitingLines;
      this.#waitingBytes = 0;
      if (!(await this.#deliver(Buffer.concat(this.#waiting.splice(0))))) break;
      this.#waitingLines -= lines;
      this.#reportLost();
    }
    this.#work = undefined;
  }

  /** Writes a batch. Resolves with false if the node stops before all of it is written. */
  async #deliver(batch: Buffer): Promise<boolean> {
    const slow = setTimeout(() => {
      if (this.#failure === undefined) this.#fail('writes are stalled');
    }, limits.slowMs).unref();
    const isWritten = await this.#options.file.withLock(() => this.#appendAll(batch));
    clearTimeout(slow);
    if (
      isWritten &&
      this.#failure !== undefined &&
      this.#waitingBytes < limits.waitingBytesMax / 2
    ) {
      this.#failure = undefined;
      this.#options.onRecovered?.();
    }
    return isWritten;
  }

  async #appendAll(batch: Buffer): Promise<boolean> {
    let done = 0;
    while (done < batch.length && !this.#isClosed) {
      const before = done;
      try {
        done = await this.#options.onThread(() => this.#append(batch, before));
        if (done === before) await delay(limits.fullMs);
      } catch (error) {
        this.#fail(messageOf(error));
        if (this.#closing.signal.aborted) break;
        await this.#pause(limits.retryMs);
      }
    }
    return done === batch.length;
  }

  /** Continues writing a batch from offset `before`, and resolves with the new offset. */
  async #append(batch: Buffer, before: number): Promise<number> {
    const { file } = this.#options;
    const isNewFile = await file.ensureOpen();
    // After rotation, rewind so that the new file starts with a complete line.
    const from = isNewFile && before > 0 ? batch.lastIndexOf('\n', before - 1) + 1 : before;
    await this.#checkFreeSpace(batch.length - from);
    return from + (await file.write(batch.subarray(from)));
  }

  async #checkFreeSpace(bytes: number): Promise<void> {
    const { file, lowSpaceLine } = this.#options;
    try {
      await file.checkFreeSpace(bytes);
      this.#isLowOnSpace = false;
    } catch (error) {
      const isNew = !this.#isLowOnSpace;
      this.#isLowOnSpace = true;
      if (isNew && lowSpaceLine) await file.write(Buffer.from(lowSpaceLine(messageOf(error))));
      throw error;
    }
  }

  #fail(reason: string): void {
    const isNew = this.#failure === undefined;
    this.#failure = reason;
    if (isNew) this.#options.onFailed?.(reason);
  }

  /** Sleeps for `ms`, or until shutdown. */
  async #pause(ms: number): Promise<void> {
    const { signal } = this.#closing;
    await delay(ms, undefined, { signal, ref: false }).catch(() => undefined);
  }
}
