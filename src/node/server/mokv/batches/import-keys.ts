import { setTimeout as delay } from 'node:timers/promises';
import type { mokv } from '../../../../api/gen/messages.js';
import { errorFromFailure } from '../../../../api/status.ts';
import {
  isNotLeaderError,
  partialImportError,
  withKeysWritten,
} from '../../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { textOf } from '../../../../shared/keys/byte-string.ts';
import { Chain } from '../../../kv/chain.ts';
import type { CommandOutcome, SetDraft, SetWrite } from '../../../kv/commands/command.ts';
import { rangeOfKey } from '../../../kv/key-range.ts';
import type { Failure } from '../../../observability/operation-outcome.ts';
import { pacing } from '../../../runtime/pacer/pacer.ts';
import { type LeaderCalls, leaderWait } from '../../grpc/leader-calls.ts';
import type { ServedCall } from '../../grpc/served-call.ts';
import { forEachRequest } from '../../grpc/streaming-call.ts';
import type { Reservation } from '../../memory/memory-queue.ts';
import { type KeyAccess, keyAccessesOf } from '../../store/key-access.ts';
import { expectOutcome } from '../../store/outcomes.ts';
import { isWriteLimitError } from '../../store/store-writes.ts';
import { waitMs } from '../../store/timeout-queue.ts';
import { toCommand, toSetWrite, type WriteRequest } from '../requests.ts';
import { executorFor } from './forwarded-operations.ts';
import { type BatchContext, executeAll } from './operation-executor.ts';

const limits = {
  /**
   * An import submits further batches while the node has fewer writes in flight than this, so that the leader need not
   * wait for the disks and the followers. Other clients' writes queue behind them.
   */
  pendingWritesMax: 1024,
  /** Memory limit for the new keys tracked by a dry run. */
  newKeysBytesMax: 64 * 1024 * 1024,
} as const;

/** Memory overhead per tracked key. */
const overheadBytes = 60;

/** One entry per write in a batch: its error, or undefined if it was applied or skipped. */
type Failures = readonly unknown[];

type FailedWrite = { readonly type: 'failed'; readonly error: unknown };

type WriteResult = CommandOutcome | FailedWrite;

interface SubmittedBatch {
  readonly writes: readonly SetWrite[];
  readonly failures: Promise<Failures>;
}

/**
 * Writes keys in stream order. If the leader changes partway, a resumable import returns its counts so far, and any
 * other import forwards the remainder. A failed import has written a prefix of its keys, and is not rolled back.
 *
 * Keys have no request IDs, which would enlarge every entry and cache a response per key. During a leadership transfer,
 * a prefix of the writes is applied, so the counts identify where to resume. After a crash that prefix is unknown and
 * the import fails, because resending could overwrite another client's newer value.
 */
export async function importKeys(
  context: BatchContext,
  call: ServedCall,
  requests: AsyncIterable<mokv.v1.IImportRequest>,
): Promise<mokv.v1.IImportResponse> {
  let keys: KeyImport | undefined;
  let slot: Disposable | undefined;
  const slices = context.store.node.pacer.slices('bulk');
  try {
    await forEachRequest(requests, async (request) => {
      // A dry run writes nothing but reads as much as a list, so it counts toward the user's limit on concurrent lists.
      if (keys === undefined && request.dryRun) slot = context.store.lists.take(call.caller.user);
      keys ??= new KeyImport(context, call, request);
      try {
        for (const item of request.items ?? []) {
          if (!keys.add(item)) continue;
          await keys.submitBatch();
          await slices.next();
        }
      } finally {
        // The next message may be far off, and an error needs the count of keys written.
        await keys.settle();
      }
      keys.detachBatch();
    });
    await keys?.submitBatch();
    await keys?.settle();
    return keys?.response() ?? {};
  } catch (error) {
    if (keys?.isSuspended) return keys.response();
    const written = keys?.keysSet ?? 0;
    throw withKeysWritten(partialImportError(error, written), written);
  } finally {
    slot?.[Symbol.dispose]();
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
  /** The sizes of keys that a dry run would have written, if a later duplicate depends on them. */
  readonly #wouldWrite = new Map<string, number>();
  /** How much a dry run would have added to each quota. */
  readonly #growth = new Map<string, number>();
  /** The memory reserved for tracking the keys that a dry run would write (`#wouldWrite`). */
  newKeys: Reservation | undefined;
  /**
   * Whether a resumable import stopped partway, with none of the failed writes applied. The client can use the written
   * and skipped counts in the response to resume.
   */
  isSuspended = false;
  /** Set if the keys are forwarded to the leader. */
  #leaderCalls: LeaderCalls | undefined;
  #chain = new Chain();
  /** Set as soon as a write in flight is known to have failed. The later ones then fail too. */
  #failed: FailedWrite | undefined;
  readonly #inFlight: SubmittedBatch[] = [];
  #batch: SetWrite[] = [];
  #batchBytes = 0;
  #written = 0;
  #skipped = 0;
  #revision = 0;

  constructor(context: BatchContext, call: ServedCall, first: mokv.v1.IImportRequest) {
    this.#context = context;
    this.#call = call;
    this.#leaderCalls = call.leaderCalls;
    this.#ifAbsent = first.ifAbsent ?? false;
    this.#dryRun = first.dryRun ?? false;
    this.#isResumable = first.resumable ?? false;
    this.#annotations = { note: first.note || null, changeset: first.changeset || null };
  }

  get keysSet(): number {
    return this.#dryRun ? 0 : this.#written;
  }

  /**
   * Adds an item and returns whether the batch is full.
   * @throws PERMISSION_DENIED or a validation error
   */
  add(item: mokv.v1.IImportedItem): boolean {
    const write: SetDraft = toCommand(this.#call.caller.user, this.#annotations, toSetWrite(item));
    this.#context.store.admit(this.#call, write);
    if (this.#ifAbsent) write.condition = { absent: true };
    this.#batch.push(write);
    this.#batchBytes += write.key.length + write.value.length;
    return this.#batch.length >= pacing.bulkKeysMax || this.#batchBytes >= pacing.bulkBytesMax;
  }

  /** Copies pending values out of a large request message, so that they do not keep it in memory. */
  detachBatch(): void {
    this.#batch = this.#batch.map((write) =>
      write.value.buffer.byteLength > pacing.bulkBytesMax
        ? { ...write, value: Buffer.from(write.value) }
        : write,
    );
  }

  /** Starts to write the batch, and returns when there is room for the next. */
  async submitBatch(): Promise<void> {
    const writes = this.#batch;
    this.#batch = [];
    this.#batchBytes = 0;
    if (this.#dryRun) return this.#simulate(writes);
    if (writes.length === 0) return;
    this.#inFlight.push({ writes, failures: this.#write(writes) });
    const { store } = this.#context;
    await this.settle(
      () => !this.#failed && !this.#leaderCalls && store.pendingWrites < limits.pendingWritesMax,
    );
  }

  /** Waits for the batches in flight, oldest first, until `hasRoom`. */
  async settle(hasRoom = (): boolean => false): Promise<void> {
    const writes: SetWrite[] = [];
    const failures: unknown[] = [];
    while (this.#inFlight.length > 0 && !hasRoom()) {
      const batch = this.#inFlight.shift() as SubmittedBatch;
      writes.push(...batch.writes);
      failures.push(...(await batch.failures));
    }
    await this.#retry(writes, failures);
  }

  response(): mokv.v1.IImportResponse {
    return { written: this.#written, skipped: this.#skipped, revision: this.#revision };
  }

  #write(writes: readonly SetWrite[]): Promise<Failures> {
    return this.#leaderCalls ? this.#writeAtLeader(writes) : this.#writeHere(writes);
  }

  /** Only a trailing run of rejected writes is retried, so no write is applied twice or out of order. */
  async #retry(writes: readonly SetWrite[], firstFailures: Failures): Promise<void> {
    const call = this.#call;
    const deadlineMs = Math.min(
      call.deadline - leaderWait.responseMarginMs,
      performance.now() + waitMs,
    );
    for (let [rest, failures] = [writes, firstFailures]; ; failures = await this.#write(rest)) {
      const first = failures.findIndex((failure) => failure !== undefined);
      if (first < 0) return;
      const isInTime = !call.cancelled && performance.now() < deadlineMs;
      const failed = failures.slice(first);
      const mayRetry = failed.every(isWriteLimitError) || this.#forwardsAfter(failed);
      if (!mayRetry || !isInTime) throw failures[first];
      rest = rest.slice(first);
      await delay(leaderWait.pauseMs);
      [this.#chain, this.#failed] = [new Chain(), undefined];
    }
  }

  /**
   * Handles a batch's failed writes. Returns true if this node should forward them to the new leader. A resumable
   * import is never forwarded; where possible, it is suspended for the client to resume.
   */
  #forwardsAfter(failures: Failures): boolean {
    if (this.#isResumable) {
      this.isSuspended = this.#written + this.#skipped > 0 && failures.every(isUnapplied);
      return false;
    }
    // If no key has been written yet, fail instead of forwarding: the client can safely retry the whole import.
    if (this.#written === 0 || !failures.every(isNotLeaderError)) return false;
    this.#leaderCalls = this.#context.leaderCalls;
    return this.#leaderCalls !== undefined;
  }

  async #writeHere(batch: readonly SetWrite[]): Promise<Failures> {
    const startedMs = performance.now();
    const results = await this.#submit(batch);
    const durationMs = performance.now() - startedMs;
    return results.map((result, index) => {
      if (result.type !== 'failed') {
        this.#count(result);
        this.#record(batch[index], durationMs, undefined);
        return undefined;
      }
      const { error } = result;
      const failure = error instanceof MokvError ? error : { code: 'INTERNAL' };
      this.#record(batch[index], durationMs, failure);
      return error;
    });
  }

  #record(write: SetWrite | undefined, durationMs: number, failure: Failure | undefined): void {
    const { statistics, store } = this.#context;
    statistics.operationEnded('set', durationMs, failure);
    const bytes = write?.value.length ?? 0;
    if (write === undefined || !store.activity.wants(durationMs, bytes)) return;
    const accessesOf = (): KeyAccess[] => keyAccessesOf(write);
    store.activity.requestEnded(this.#call.record, { durationMs, bytes, failure, accessesOf });
  }

  /** Like `Promise.allSettled`, without the cost of a promise per key. `batch` must not be empty. */
  #submit(batch: readonly SetWrite[]): Promise<WriteResult[]> {
    return new Promise((resolve) => {
      const results = new Array<WriteResult>(batch.length);
      let pending = batch.length;
      batch.forEach((write, index) => {
        const settle = (result: WriteResult): void => {
          results[index] = result;
          pending -= 1;
          if (pending === 0) resolve(results);
        };
        const failed = (error: unknown): void => {
          this.#failed ??= { type: 'failed', error };
          settle({ type: 'failed', error });
        };
        if (this.#failed) settle(this.#failed);
        else this.#context.store.begin(this.#call, write, { applied: settle, failed }, this.#chain);
      });
    });
  }

  async #writeAtLeader(batch: readonly SetWrite[]): Promise<Failures> {
    const condition = this.#ifAbsent ? { absent: true } : null;
    const operations = batch.map(({ key, value, valueType = null, ttlMs = null }) => ({
      set: { key: textOf(key), value, valueType, ttlMs, condition, ...this.#annotations },
    }));
    const results = await executeAll(
      executorFor(this.#context, this.#call, this.#leaderCalls),
      operations,
    );
    return results.map(({ set, failure }) => {
      if (!failure) this.#written += 1;
      else if (failure.code === 'CONDITION_FAILED') this.#skipped += 1;
      else return errorFromFailure(failure);
      this.#revision = set?.revision ?? Number(failure?.metadata?.revision);
      return undefined;
    });
  }

  #count(outcome: CommandOutcome): void {
    const isSkipped = outcome.type === 'conditionFailed';
    const { revision } = isSkipped ? outcome : expectOutcome(outcome, 'set');
    this.#revision = Math.max(this.#revision, revision);
    if (isSkipped) this.#skipped += 1;
    else this.#written += 1;
  }

  async #simulate(batch: readonly SetWrite[]): Promise<void> {
    const { node, reads, writes } = this.#context.store;
    const slices = node.pacer.slices('bulk');
    await reads.barrierFor(batch.map(({ key }) => rangeOfKey(key)));
    for (const write of batch) {
      const { key } = write;
      if (slices.isOver(write.value.length)) await slices.next();
      this.#context.store.admit(this.#call, write);
      const stored = node.read(this.#call.caller).get(key);
      const bytesBefore =
        this.#wouldWrite.get(key) ?? (stored ? key.length + stored.value.length : 0);
      const isSkipped = this.#ifAbsent && bytesBefore > 0;
      const bytes = isSkipped ? bytesBefore : key.length + write.value.length;
      const hasQuota = writes.checkGuards(write, bytes - bytesBefore, this.#growth);
      if (isSkipped) this.#skipped += 1;
      else this.#written += 1;
      if (!isSkipped && (this.#ifAbsent || hasQuota)) this.#remember(key, bytes);
    }
    this.#revision = node.summary.revision;
  }

  #remember(key: string, bytes: number): void {
    this.#wouldWrite.set(key, bytes);
    this.newKeys = this.#call.memory.addBacklog(key.length + overheadBytes, this.newKeys);
    if (this.newKeys.bytes <= limits.newKeysBytesMax) return;
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      `too many new keys for a dry run (limit reached at ${this.#wouldWrite.size} keys)`,
      { hint: 'nothing was written; split the file into smaller parts' },
    );
  }
}

/** Whether a write was rejected with no effect and might succeed on another node. */
function isUnapplied(failure: unknown): boolean {
  return (
    isNotLeaderError(failure) || (failure instanceof MokvError && failure.code === 'UNAVAILABLE')
  );
}
