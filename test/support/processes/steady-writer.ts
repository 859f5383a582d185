import { setTimeout as delay } from 'node:timers/promises';
import { kvService } from '../../../src/api/services.ts';
import { until } from '../poll.ts';
import type { RawClient } from '../raw-client.ts';

/** Writes keys sequentially and records which writes were acknowledged and which failed. */
export class SteadyWriter {
  readonly acknowledged: string[] = [];
  readonly failures: unknown[] = [];
  /** The highest write latency seen. */
  longestMs = 0;
  readonly #name: string;
  readonly #write: (key: string) => Promise<unknown>;
  readonly #pauseMs: number;
  readonly #done: Promise<void>;
  #isEnding = false;

  /** `write` must resolve once the key is acknowledged. `pauseMs` is the delay between writes. */
  constructor(name: string, write: (key: string) => Promise<unknown>, pauseMs = 0) {
    this.#name = name;
    this.#write = write;
    this.#pauseMs = pauseMs;
    this.#done = this.#run();
  }

  /** Waits until `count` more writes are acknowledged. */
  async waitForWrites(count: number): Promise<void> {
    const target = this.acknowledged.length + count;
    await until(
      `more writes of ${this.#name}`,
      () => this.acknowledged.length >= target || undefined,
    );
  }

  /** Stops writing and waits for the write in flight. */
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
      // A closed client fails immediately, so without this delay a failed test would starve the event loop.
      if (this.acknowledged.at(-1) !== key) await delay(5);
      else if (this.#pauseMs > 0) await delay(this.#pauseMs);
    }
  }
}

/** Writes a key without the client library, moving on to the next server after each error. */
export async function writeWithRawClients(
  clients: readonly RawClient[],
  key: string,
): Promise<void> {
  for (;;) {
    for (const client of clients) {
      try {
        await client.unary(kvService.set, { key, value: Buffer.from(key) }, 5000);
        return;
      } catch {
        // Retrying is safe: at worst, the same value is written twice.
      }
    }
    await delay(5);
  }
}
