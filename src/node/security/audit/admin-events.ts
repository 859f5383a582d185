import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { readSmallText } from '../../../shared/files/small-file.ts';
import { tryParseJson } from '../../../shared/formats/json.ts';
import type { JournalEvent } from '../../observability/journal.ts';
import { writeDataFile } from '../../storage/directory.ts';

const limits = {
  /** Number of recent events to retain. The file holds up to twice as many. */
  eventsMax: 1000,
} as const;

export type AdminEvent = Omit<JournalEvent, 'cursor'>;

const storedEventSchema = z.object({
  timeMs: z.number(),
  type: z.literal('admin'),
  text: z.string(),
  cause: z.string(),
  fields: z.record(z.string(), z.string()),
});

/** Persists admin events to a file in the data directory so that they survive a restart. */
export class AdminEvents {
  /** Events from previous runs, oldest first. */
  readonly past: readonly AdminEvent[];
  readonly #path: string;
  #lines: string[];
  #inFile: number;
  /** Number of lines at the end of `#lines` that have not been written to the file yet. */
  #pending = 0;
  #work: Promise<void> | undefined;

  private constructor(path: string, text: string) {
    const lines = text.split('\n');
    const isTruncated = lines.pop() !== '';
    const events = lines
      .flatMap((line) => storedEventSchema.safeParse(tryParseJson(line)).data ?? [])
      .slice(-limits.eventsMax);
    this.past = events;
    this.#path = path;
    this.#lines = events.map((event) => JSON.stringify(event));
    // Appending to a truncated line would corrupt the next event, so force the next write to replace the file.
    this.#inFile = isTruncated ? limits.eventsMax * 2 : lines.length;
  }

  static async open(dataDir: string): Promise<AdminEvents> {
    const path = join(dataDir, 'admin-events');
    // If the file is unreadable, start with no past events.
    const text = await readSmallText(path).catch(() => '');
    return new AdminEvents(path, text);
  }

  append({ cursor: _, ...event }: JournalEvent): void {
    if (event.type !== 'admin') return;
    this.#lines.push(JSON.stringify(event));
    this.#pending += 1;
    this.#work ??= this.#write();
  }

  /** Resolves once all pending events are written. */
  async close(): Promise<void> {
    await this.#work;
  }

  async #write(): Promise<void> {
    while (this.#pending > 0) {
      const pending = Math.min(this.#pending, limits.eventsMax);
      this.#pending = 0;
      this.#lines = this.#lines.slice(-limits.eventsMax);
      const isFull = this.#inFile + pending > limits.eventsMax * 2;
      const text = (isFull ? this.#lines : this.#lines.slice(-pending)).join('\n');
      this.#inFile = isFull ? this.#lines.length : this.#inFile + pending;
      const written = isFull
        ? writeDataFile(this.#path, `${text}\n`)
        : appendFile(this.#path, `${text}\n`, { mode: 0o600 });
      // Ignore write errors. The Raft log is on the same disk, so a disk failure will stop the node at its next log
      // write.
      await written.catch(() => undefined);
    }
    this.#work = undefined;
  }
}
