import { randomBytes } from 'node:crypto';
import { createHistogram, type Histogram } from 'node:perf_hooks';
import type { KvClient } from '../../../client/kv-client.ts';
import { type ErrorCode, MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';

const limits = {
  /** Number of concurrent writes while populating the keys before the measurement. */
  prepareConcurrency: 64,
} as const;

export interface Load {
  /** Prefix for all benchmark keys. */
  readonly prefix: string;
  readonly keys: number;
  readonly valueBytes: number;
  /** Fraction of operations that are reads, from 0 to 1. */
  readonly readShare: number;
  /** Number of concurrent clients, each with one request in flight. */
  readonly clients: number;
  readonly durationMs: number;
}

export interface LoadResult {
  /** Duration of the measurement, without the preparation. */
  readonly elapsedMs: number;
  /** Latencies in microseconds. */
  readonly reads: Histogram;
  readonly writes: Histogram;
  readonly errors: ReadonlyMap<ErrorCode, number>;
}

/** Sends the measured requests, through mokv's client or a grpc-js channel. Rejects with MokvError on failure. */
export interface Driver {
  get(key: string, options: { readonly signal: AbortSignal }): Promise<unknown>;
  set(key: string, value: Uint8Array, options: { readonly signal: AbortSignal }): Promise<unknown>;
}

/** Called after each operation. */
type OnOperation = () => void;

/** Writes every key once. Rejects with the first failure. */
export async function prepareKeys(
  client: KvClient,
  load: Load,
  signal: AbortSignal,
  onOperation: OnOperation,
) {
  const value = randomBytes(load.valueBytes);
  let next = 0;
  const writer = async (): Promise<void> => {
    for (let number = next++; number < load.keys; number = next++) {
      await client.set(keyOf(load, number), value, { signal });
      onOperation();
    }
  };
  await Promise.all(Array.from({ length: Math.min(limits.prepareConcurrency, load.keys) }, writer));
}

/** Reads and writes random keys until the duration elapses or `signal` aborts. Counts failures instead of throwing. */
export async function runLoad(
  driver: Driver,
  load: Load,
  signal: AbortSignal,
  onOperation: OnOperation,
): Promise<LoadResult> {
  const reads = createHistogram();
  const writes = createHistogram();
  const errors = new Map<ErrorCode, number>();
  const value = randomBytes(load.valueBytes);
  const begunMs = performance.now();
  const endMs = begunMs + load.durationMs;
  const runOperation = async (): Promise<void> => {
    const key = keyOf(load, Math.floor(Math.random() * load.keys));
    const isRead = Math.random() < load.readShare;
    const startedMs = performance.now();
    const call = isRead ? driver.get(key, { signal }) : driver.set(key, value, { signal });
    const result = await orFailure<unknown>(call);
    const latencyUs = (performance.now() - startedMs) * 1000;
    if (!(result instanceof MokvError))
      (isRead ? reads : writes).record(Math.max(Math.round(latencyUs), 1));
    else if (!signal.aborted) errors.set(result.code, (errors.get(result.code) ?? 0) + 1);
    onOperation();
  };
  const loop = async (): Promise<void> => {
    while (performance.now() < endMs && !signal.aborted) await runOperation();
  };
  await Promise.all(Array.from({ length: load.clients }, loop));
  return { elapsedMs: performance.now() - begunMs, reads, writes, errors };
}

export function keyOf({ prefix }: Load, number: number): string {
  return `${prefix}${number}`;
}
