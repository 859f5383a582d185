// Detects disk stalls with an independent writer. Any stall that delays it also delays the nodes.
import { constants, openSync, writeSync } from 'node:fs';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { longWaitOf } from '../load/meter.ts';
import type { LongWait } from '../load/plan.ts';

const limits = { pauseMs: 5, recordBytes: 256, fileBytes: 1024 * 1024 } as const;

/** Writes small synced records to a file from a worker thread. */
export class DiskProbe implements AsyncDisposable {
  readonly #worker: Worker;
  readonly #stalls: LongWait[] = [];

  constructor(file: string) {
    this.#worker = new Worker(new URL(import.meta.url), { workerData: { probedFile: file } });
    this.#worker.on('message', (stall: LongWait) => this.#stalls.push(stall));
  }

  /** Returns the duration of a wait, minus its overlap with disk stalls. */
  excludeStalls({ fromMs, toMs }: LongWait): number {
    const shared = (stall: LongWait) => Math.min(toMs, stall.toMs) - Math.max(fromMs, stall.fromMs);
    return this.#stalls.reduce((ms, stall) => ms - Math.max(shared(stall), 0), toMs - fromMs);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker.terminate();
  }
}

function probe(file: string): void {
  const descriptor = openSync(file, constants.O_WRONLY | constants.O_CREAT | constants.O_DSYNC);
  writeSync(descriptor, Buffer.alloc(limits.fileBytes));
  const record = Buffer.alloc(limits.recordBytes, 'v');
  let position = 0;
  setInterval(() => {
    const startedMs = performance.now();
    writeSync(descriptor, record, 0, record.length, position);
    position = (position + record.length) % limits.fileBytes;
    const stall = longWaitOf(performance.now() - startedMs);
    if (stall !== undefined) parentPort?.postMessage(stall);
  }, limits.pauseMs);
}

if (!isMainThread && workerData?.probedFile) probe(workerData.probedFile);
