import { setTimeout as delay } from 'node:timers/promises';
import type { mokv } from '../../../../api/gen/messages.js';
import { errorOfFailure } from '../../../../api/status.ts';
import { afterWrites, isForLeader } from '../../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { textOf } from '../../../../shared/keys/byte-string.ts';
import type { CommandOutcome, SetWrite } from '../../../kv/commands/command.ts';
import { rangeOfKey } from '../../../kv/key-range.ts';
import { pacing } from '../../../pacer/pacer.ts';
import { leaderWait } from '../../grpc/leader-calls.ts';
import type { ServedCall } from '../../grpc/rpc.ts';
import { forEachRequest } from '../../grpc/streaming-call.ts';
import type { Reservation } from '../../memory/memory-queue.ts';
import { expectOutcome } from '../../store/outcomes.ts';
import { waitMs } from '../../store/waits.ts';
import { annotated, setWriteOf, type WriteRequest } from '../command-of-request.ts';
import { executorFor } from './forwarded-operations.ts';
import { type BatchContext, executeAll } from './operation-executor.ts';

const limits = {
  /** The memory of the new keys that a dry run has seen. */
  newKeysBytesMax: 64 * 1024 * 1024,
} as const;

/** What such a key takes beside its bytes. */
const overheadBytes = 60;

/** The error of each write of a batch; undefined for one that was applied or skipped. */
type Failures = readonly unknown[];

/**
 * Sets keys in the order of the stream. If leadership moves after a key is set, a resumable call returns its counts so
 * far, and any other call forwards the rest. When it rejects, the keys that are already set stay.
 */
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
    if (keys?.isSuspended) return keys.response();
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
  readonly #isResumable: boolean;
  readonly #annotations: WriteRequest;
  /** New keys that a dry run has seen: a second item with the same key would find that it exists. */
  readonly #wouldExist = new Set<string>();
  /** Their memory. */
  newKeys: Reservation | undefined;
  /** Whether it has failed in a way that lets its caller resume after the items that are counted. */
  isSuspended = false;
  #batch: SetWrite[] = [];
  #batchBytes = 0;
  #written = 0;
  #skipped = 0;
  #revision = 0;

  constructor(context: BatchContext, call: ServedCall, first: mokv.v1.IImportRequest) {
    this.#context = context;
    this.#call = call;
    this.#ifAbsent = first.ifAbsent ?? false;
    this.#dryRun = first.dryRun ?? false;
    this.#isResumable = first.resumable ?? false;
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
    else await this.#write(batch);
  }

  response(): mokv.v1.IImportResponse {
    return { written: this.#written, skipped: this.#skipped, revision: this.#revision };
  }

  /** Retries only the writes that were rejected at the end of the batch, so none is applied twice or out of order. */
  async #write(batch: readonly SetWrite[]): Promise<void> {
    const call = this.#call;
    const giveUpMs = Math.min(call.deadline - leaderWait.answerMs, Date.now() + waitMs);
    for (let rest = batch; ; await delay(leaderWait.pauseMs)) {
      const failures = await (call.leaderCalls ? this.#writeAtLeader(rest) : this.#writeHere(rest));
      const first = failures.findIndex((failure) => failure !== undefined);
      if (first < 0) return;
      const isInTime = !call.cancelled && Date.now() < giveUpMs;
      if (!this.#forwardsAfter(failures.slice(first)) || !isInTime) throw failures[first];
      rest = rest.slice(first);
    }
  }

  /** Decides how the import continues after the first failure of a batch. Returns whether this node retries. */
  #forwardsAfter(failures: Failures): boolean {
    if (this.#isResumable) {
      this.isSuspended = this.#written + this.#skipped > 0 && failures.every(isUnapplied);
      return false;
    }
    // While nothing is written, the caller can safely retry the whole call.
    if (this.#written === 0 || !failures.every(isForLeader)) return false;
    this.#call.forwardFromNow();
    return this.#call.leaderCalls !== undefined;
  }

  async #writeHere(batch: readonly SetWrite[]): Promise<Failures> {
    const { store, statistics } = this.#context;
    const startedMs = performance.now();
    const endings = await Promise.allSettled(
      batch.map((write) => store.write(this.#call, write, this)),
    );
    const durationMs = performance.now() - startedMs;
    return endings.map((ending) => {
      if (ending.status === 'fulfilled') {
        this.#count(ending.value);
        statistics.operationEnded('set', durationMs, undefined);
        return undefined;
      }
      const { reason } = ending;
      const failure = reason instanceof MokvError ? reason : { code: 'INTERNAL' };
      statistics.operationEnded('set', durationMs, failure);
      return reason;
    });
  }

  async #writeAtLeader(batch: readonly SetWrite[]): Promise<Failures> {
    const condition = this.#ifAbsent ? { absent: true } : null;
    const operations = batch.map(({ key, value, ttlMs }) => ({
      set: { key: textOf(key), value, ttlMs: ttlMs ?? null, condition, ...this.#annotations },
    }));
    const results = await executeAll(executorFor(this.#context, this.#call), operations);
    return results.map(({ set, failure }) => {
      if (!failure) this.#written += 1;
      else if (failure.code === 'CONDITION_FAILED') this.#skipped += 1;
      else return errorOfFailure(failure);
      this.#revision = set?.revision ?? Number(failure?.metadata?.revision);
      return undefined;
    });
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

/** Whether a write was rejected without effect, for a reason that another node may not have. */
function isUnapplied(failure: unknown): boolean {
  return isForLeader(failure) || (failure instanceof MokvError && failure.code === 'UNAVAILABLE');
}
