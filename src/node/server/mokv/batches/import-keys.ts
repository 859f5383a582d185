import type { mokv } from '../../../../api/gen/messages.js';
import { errorOfFailure } from '../../../../api/status.ts';
import { textOf } from '../../../../shared/byte-string.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { afterWrites } from '../../../../shared/leader-errors.ts';
import type { CommandOutcome, SetWrite } from '../../../kv/commands/command.ts';
import { rangeOfKey } from '../../../kv/key-range.ts';
import { pacing } from '../../../pacer/pacer.ts';
import type { ServedCall } from '../../grpc/rpc.ts';
import { forEachRequest } from '../../grpc/streaming-call.ts';
import type { Claim } from '../../memory/account.ts';
import { expectOutcome } from '../../store/outcomes.ts';
import { annotated, setWriteOf, type WriteRequest } from '../command-of-request.ts';
import { executorFor } from './forwarded-operations.ts';
import { type BatchContext, executeAll } from './operation-executor.ts';

const limits = {
  /** The memory of the new keys that a dry run has seen. */
  newKeysBytesMax: 64 * 1024 * 1024,
} as const;

/** What such a key takes beside its bytes. */
const overheadBytes = 60;

/** Sets keys in the order of the stream. When it rejects, the keys that are already set stay. */
export async function importKeys(
  context: BatchContext,
  call: ServedCall,
  requests: AsyncIterable<mokv.v1.IImportRequest>,
): Promise<mokv.v1.IImportResponse> {
  let keys: KeyImport | undefined;
  let place: Disposable | undefined;
  const slices = context.store.node.pacer.slices('bulk');
  try {
    await forEachRequest(requests, async (request) => {
      // A dry run is not limited like writes, but reads as much as a list.
      if (keys === undefined && request.dryRun) place = context.store.lists.take(call.user);
      keys ??= new KeyImport(context, call, request);
      for (const item of request.items ?? []) {
        if (!keys.add(item)) continue;
        await keys.finishBatch();
        await slices.next();
      }
      keys.detachBatch();
    });
    await keys?.finishBatch();
    return keys?.response() ?? {};
  } catch (error) {
    throw afterWrites(error, keys?.keysSet ?? 0);
  } finally {
    place?.[Symbol.dispose]();
    keys?.newKeys?.[Symbol.dispose]();
  }
}

class KeyImport {
  readonly #context: BatchContext;
  readonly #call: ServedCall;
  readonly #ifAbsent: boolean;
  readonly #dryRun: boolean;
  readonly #annotations: WriteRequest;
  /** New keys that a dry run has seen: a second item with the same key would find that it exists. */
  readonly #wouldExist = new Set<string>();
  /** Their memory. */
  newKeys: Claim | undefined;
  #batch: SetWrite[] = [];
  #batchBytes = 0;
  #written = 0;
  #skipped = 0;
  #revision = 0;
  /** The error of the first write that has failed. */
  #failure: unknown;

  constructor(context: BatchContext, call: ServedCall, first: mokv.v1.IImportRequest) {
    this.#context = context;
    this.#call = call;
    this.#ifAbsent = first.ifAbsent ?? false;
    this.#dryRun = first.dryRun ?? false;
    this.#annotations = { note: first.note || null, changeset: first.changeset || null };
  }

  get keysSet(): number {
    return this.#dryRun ? 0 : this.#written;
  }

  /** Returns whether the batch is full. @throws PERMISSION_DENIED, or what is wrong with the item */
  add(item: mokv.v1.IImportedItem): boolean {
    const write = annotated(setWriteOf(item), this.#annotations);
    this.#context.store.admit(this.#call, write);
    this.#batch.push(this.#ifAbsent ? { ...write, condition: { absent: true } } : write);
    this.#batchBytes += write.key.length + write.value.length;
    return this.#batch.length >= pacing.bulkKeysMax || this.#batchBytes >= pacing.bulkBytesMax;
  }

  /** The values that wait for the next message must not keep all of a large one in memory. */
  detachBatch(): void {
    this.#batch = this.#batch.map((write) =>
      write.value.buffer.byteLength > pacing.bulkBytesMax
        ? { ...write, value: Buffer.from(write.value) }
        : write,
    );
  }

  async finishBatch(): Promise<void> {
    const batch = this.#batch;
    this.#batch = [];
    this.#batchBytes = 0;
    if (this.#dryRun) await this.#look(batch);
    else if (this.#call.leaderCalls === undefined) await this.#write(batch);
    else await this.#writeAtLeader(batch);
    if (this.#failure !== undefined) throw this.#failure;
  }

  response(): mokv.v1.IImportResponse {
    return { written: this.#written, skipped: this.#skipped, revision: this.#revision };
  }

  async #write(batch: readonly SetWrite[]): Promise<void> {
    const { store, statistics } = this.#context;
    const startedMs = performance.now();
    const endings = await Promise.allSettled(
      batch.map((write) => store.write(this.#call, write, this)),
    );
    const durationMs = performance.now() - startedMs;
    for (const ending of endings) {
      if (ending.status === 'fulfilled') {
        this.#count(ending.value);
        statistics.operationEnded('set', durationMs, undefined);
      } else {
        const { reason } = ending;
        this.#failure ??= reason;
        statistics.operationEnded(
          'set',
          durationMs,
          reason instanceof MokvError ? reason : { code: 'INTERNAL' },
        );
      }
    }
  }

  async #writeAtLeader(batch: readonly SetWrite[]): Promise<void> {
    const condition = this.#ifAbsent ? { absent: true } : null;
    const operations = batch.map(({ key, value, ttlMs }) => ({
      set: { key: textOf(key), value, ttlMs: ttlMs ?? null, condition, ...this.#annotations },
    }));
    const executorOf = executorFor(this.#context, this.#call);
    for (const { set, failure } of await executeAll(executorOf, operations)) {
      if (!failure) this.#written += 1;
      else if (failure.code === 'CONDITION_FAILED') this.#skipped += 1;
      else this.#failure ??= errorOfFailure(failure);
      this.#revision = set?.revision ?? Number(failure?.metadata?.revision);
    }
  }

  #count(outcome: CommandOutcome): void {
    const isSkipped = outcome.type === 'conditionFailed';
    const { revision } = isSkipped ? outcome : expectOutcome(outcome, 'set');
    this.#revision = revision;
    if (isSkipped) this.#skipped += 1;
    else this.#written += 1;
  }

  async #look(batch: readonly SetWrite[]): Promise<void> {
    const { node, reads } = this.#context.store;
    await reads.barrierFor(batch.map(({ key }) => rangeOfKey(key)));
    for (const { key } of batch) {
      const exists = node.get(key) !== undefined || this.#wouldExist.has(key);
      if (this.#ifAbsent && exists) this.#skipped += 1;
      else this.#written += 1;
      if (this.#ifAbsent && !exists) this.#rememberNew(key);
    }
    this.#revision = node.revision;
  }

  #rememberNew(key: string): void {
    this.#wouldExist.add(key);
    this.newKeys = this.#call.memory.addBacklog(key.length + overheadBytes, this.newKeys);
    if (this.newKeys.bytes <= limits.newKeysBytesMax) return;
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      `a dry run remembers ${this.#wouldExist.size} new keys at most`,
      { hint: 'nothing was written; try the file in parts' },
    );
  }
}
