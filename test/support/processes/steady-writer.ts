import { setTimeout as delay } from 'node:timers/promises';
import { kvService } from '../../../src/api/services.ts';
import { until } from '../poll.ts';
import type { RawClient } from '../raw-client.ts';

/** Writes one key after the other, and keeps what was acknowledged and what failed. */
export class SteadyWriter {
  readonly acknowledged: string[] = [];
  readonly failures: unknown[] = [];
  /** The longest time from the start of a write to its acknowledgement. */
  longestMs = 0;
  readonly #name: string;
  readonly #write: (key: string) => Promise<unknown>;
  readonly #pauseMs: number;
  readonly #done: Promise<void>;
  #isEnding = false;

  /** `write` resolves when its key is acknowledged. `pauseMs` passes before the next write. */
  constructor(name: string, write: (key: string) => Promise<unknown>, pauseMs = 0) {
    this.#name = name;
    this.#write = write;
    this.#pauseMs = pauseMs;
    this.#done = this.#run();
  }

  /** Waits for this number of further acknowledgements. */
  async goOn(count: number): Promise<void> {
    const target = this.acknowledged.length + count;
    await until(
      `more writes of ${this.#name}`,
      () => this.acknowledged.length >= target || undefined,
    );
  }

  /** Ends the writes and waits for the response to the last one. */
  end(): Promise<void> {
    this.#isEnding = true;
    return this.#done;
  }

  async #run(): Promise<void> {
    for (let count = 1; !this.#isEnding; count += 1) {
      const key = `${this.#name}/${count}`;
      const begun = performance.now();
      try {
        await this.#write(key);
        this.acknowledged.push(key);
      } catch (error) {
        this.failures.push(error);
      }
      this.longestMs = Math.max(this.longestMs, performance.now() - begun);
      // A closed client fails at once. Without this pause the loop would block the process after a failed test.
      if (this.acknowledged.at(-1) !== key) await delay(5);
      else if (this.#pauseMs > 0) await delay(this.#pauseMs);
    }
  }
}

/** Writes as a program without the client library would: it tries the next server when one refuses. */
export async function writePlainly(clients: readonly RawClient[], key: string): Promise<void> {
  for (;;) {
    for (const client of clients) {
      try {
        await client.unary(kvService.set, { key, value: Buffer.from(key) });
        return;
      } catch {
        // Either nothing was written, or the same key is written again.
      }
    }
    await delay(5);
  }
}
