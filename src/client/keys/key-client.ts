import type { mokv } from '../../api/gen/messages.js';
import { keysService, kvService } from '../../api/services.ts';
import { MokvError } from '../../shared/errors.ts';
import {
  checkedDeleteRange,
  checkedOptions,
  checkedRange,
  checkGiven,
  checkOperation,
  checkTransaction,
  isAmount,
  isDuration,
  isList,
} from '../check-arguments.ts';
import { clientCall, keyCall } from '../client-call.ts';
import { withOneDeadline } from '../connection/call-limits.ts';
import type {
  AnyOperation,
  AnyTransaction,
  Bytes,
  CallOptions,
  Consistency,
  DeleteOptions,
  DeleteRangeResult,
  DeleteResult,
  ImportedItem,
  ImportOptions,
  ImportResult,
  IncrementResult,
  ItemRead,
  KeyRange,
  KeyValue,
  MatchOptions,
  NoteOptions,
  OperationResult,
  RangeEntry,
  RangeOptions,
  RangeResult,
  ReadOptions,
  RequestOptions,
  SetOptions,
  SetResult,
  TouchResult,
  TxnResult,
  WriteOptions,
} from '../kv-api.ts';
import { callKinds, readKind } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import { runBatch } from './batch.ts';
import { importItems } from './import-items.ts';
import {
  consistencyFields,
  deleteRangeResultOf,
  deleteRequest,
  deleteResultOf,
  getRequest,
  itemReadOf,
  operationMessage,
  operationResultOf,
  rangeField,
  setRequest,
  setResultOf,
  touchRequest,
  touchResultOf,
  txnRequest,
  txnResultOf,
  withNote,
} from './kv-messages.ts';
import { Pipeline } from './pipeline.ts';
import type { KeyOperation } from './pipelined-job.ts';
import { countRange, readAll, readRange } from './read-range.ts';
import { stoppable } from './stoppable.ts';
import type { Writes } from './writes.ts';

// The way of a set: pipeline.ts decides whether it travels with others, writes.ts gives it a request id,
// routing/routed-calls.ts finds the server, and connection/connection.ts makes the gRPC call.

/** The part of the client that reads and writes keys. */
export class KeyClient {
  readonly #calls: RoutedCalls;
  readonly #writes: Writes;
  readonly #pipeline: Pipeline;
  readonly #isPipelined: boolean;

  constructor(calls: RoutedCalls, writes: Writes, isPipelined: boolean) {
    this.#calls = calls;
    this.#writes = writes;
    this.#pipeline = new Pipeline(calls, writes);
    this.#isPipelined = isPipelined;
  }

  /** Reads a key, by default linearizably. Rejects with NOT_FOUND if it is absent. */
  get(key: string, options: ReadOptions = {}): Promise<ItemRead> {
    return keyCall('get', key, options, (call) => this.#get(key, call));
  }

  /** Reads a key like `get`, but resolves with undefined if it is absent. */
  find(key: string, options: ReadOptions = {}): Promise<ItemRead | undefined> {
    return keyCall('find', key, options, async (call) => {
      try {
        return await this.#get(key, call);
      } catch (error) {
        if (error instanceof MokvError && error.code === 'NOT_FOUND') return undefined;
        throw error;
      }
    });
  }

  /** Sets a key. Resolves when the write is on the disks of a majority. */
  set(key: string, value: Bytes, options: SetOptions<Bytes> = {}): Promise<SetResult> {
    return keyCall('set', key, options, async (call) => {
      const operation = withNote({ set: setRequest(key, value, call) }, call);
      return setResultOf((await this.#run({ key, operation, options: call })).set ?? {});
    });
  }

  /** Deletes a key. It also succeeds if the key is absent. */
  delete(key: string, options: DeleteOptions<Bytes> = {}): Promise<DeleteResult> {
    return keyCall('delete', key, options, async (call) => {
      const operation = withNote({ delete: deleteRequest(key, call) }, call);
      return deleteResultOf((await this.#run({ key, operation, options: call })).delete ?? {});
    });
  }

  /** Gives a key a new time to live, or none with 0. Rejects with NOT_FOUND if the key is absent. */
  touch(key: string, ttlMs: number, options: WriteOptions<Bytes> = {}): Promise<TouchResult> {
    return keyCall('touch', key, options, async (call) => {
      checkGiven('ttlMs', ttlMs, isDuration);
      const operation = withNote({ touch: touchRequest(key, ttlMs, call) }, call);
      const touched = (await this.#run({ key, operation, options: call })).touch ?? {};
      // An older server does not say what remains. Right after the write that is all of it, whatever the clocks show.
      return touchResultOf({ ...touched, remainingMs: touched.remainingMs ?? ttlMs });
    });
  }

  /**
   * Adds to the decimal number in a key, which keeps its expiry and its lease. An absent key counts as 0. Rejects with
   * CONDITION_FAILED if the value or the sum is no signed number of 64 bits.
   */
  increment(
    key: string,
    by: number | bigint = 1,
    options: RequestOptions & NoteOptions = {},
  ): Promise<IncrementResult> {
    return keyCall('increment', key, options, async (call) => {
      checkGiven('by', by, isAmount);
      const operation = withNote(operationMessage({ type: 'increment', key, by }), call);
      const result = setResultOf((await this.#run({ key, operation, options: call })).set ?? {});
      if (result.counter !== undefined) return { ...result, counter: result.counter };
      throw new MokvError('USAGE', 'the request id belongs to a write that was no increment');
    });
  }

  /** Reads one page of a range, with at most `limit` entries. */
  range<Range extends KeyRange = KeyRange>(
    range: NoInfer<Range>,
    options: RangeOptions = {},
  ): Promise<RangeResult> {
    return clientCall({ method: 'range', key: range?.prefix }, options, async (call) =>
      readRange(this.#calls, checkedRange(range), call),
    );
  }

  /** Yields the entries of a range as they were at one revision, up to `limit`. */
  rangeAll<Range extends KeyRange = KeyRange>(
    range: NoInfer<Range>,
    options: RangeOptions = {},
  ): AsyncGenerator<RangeEntry, void, void> {
    const bounds = checkedRange(range);
    const call = withOneDeadline(checkedOptions('rangeAll', options));
    return stoppable(call.signal, (signal) => readAll(this.#calls, bounds, { ...call, signal }));
  }

  /** Counts the keys of a range. */
  count<Range extends KeyRange = KeyRange>(
    range: NoInfer<Range>,
    options: MatchOptions = {},
  ): Promise<{ readonly count: number; readonly revision: number }> {
    return clientCall({ method: 'count', key: range?.prefix }, options, async (call) =>
      countRange(this.#calls, checkedRange(range), call),
    );
  }

  /** Deletes all keys of the range at one revision. With `dryRun` it only counts them. */
  deleteRange<Range extends KeyRange = KeyRange>(
    range: NoInfer<Range>,
    options: RequestOptions & NoteOptions & { readonly dryRun?: boolean | undefined } = {},
  ): Promise<DeleteRangeResult> {
    return clientCall({ method: 'deleteRange', key: range?.prefix }, options, async (checked) => {
      const { dryRun = false, note = null, changeset = null, ...call } = checked;
      const request = {
        range: rangeField(checkedDeleteRange(range, options)),
        dryRun,
        note,
        changeset,
      };
      const response = dryRun
        ? await this.#calls.unary(keysService.deleteRange, request, callKinds.leaderQuery, call)
        : await this.#writes.unary(keysService.deleteRange, request, call);
      return deleteRangeResultOf(response);
    });
  }

  /** Compares, then does one of two lists of operations at one revision. Either all of them take effect or none. */
  txn(
    transaction: Partial<AnyTransaction<Bytes>>,
    options: RequestOptions & NoteOptions = {},
  ): Promise<TxnResult> {
    return clientCall({ method: 'txn' }, options, async (call) => {
      checkTransaction(transaction);
      const request = {
        ...txnRequest(transaction),
        note: call.note ?? null,
        changeset: call.changeset ?? null,
      };
      const needsId = [request.success, request.failure].flat().some((step) => step?.increment);
      return txnResultOf(await this.#writes.unary(keysService.txn, request, { ...call, needsId }));
    });
  }

  /** Runs operations in order. It is not atomic: if one fails, the others still run. */
  batch(
    operations: readonly AnyOperation<Bytes>[],
    options: CallOptions & NoteOptions = {},
  ): Promise<readonly OperationResult[]> {
    return clientCall({ method: 'batch' }, options, async (call) => {
      checkGiven('operations', operations, isList);
      const batched = operations.map((operation) => {
        checkOperation(operation);
        const requestId = 'requestId' in operation ? operation.requestId : undefined;
        const note = ('note' in operation && operation.note) || call.note;
        const changeset = ('changeset' in operation && operation.changeset) || call.changeset;
        const message = withNote(operationMessage(operation), { note, changeset });
        return { message, requestId: requestId ?? undefined };
      });
      const results = await runBatch(this.#calls, this.#writes, batched, call);
      return results.map(operationResultOf);
    });
  }

  /** Sets keys as they come, by default within 30 s. When it fails, the keys that were set stay. */
  import(
    items: AsyncIterable<ImportedItem<Bytes>> | Iterable<ImportedItem<Bytes>>,
    options: ImportOptions & CallOptions = {},
  ): Promise<ImportResult> {
    return clientCall({ method: 'import' }, options, (call) =>
      importItems(this.#calls, items, call),
    );
  }

  /** Yields every key in byte order, from one point in time. Leaving the loop early ends the call. */
  list(
    options: CallOptions & { readonly consistency?: Consistency | undefined } = {},
  ): AsyncGenerator<KeyValue, void, void> {
    const call = checkedOptions('list', options);
    return stoppable(call.signal, (signal) => this.#list({ ...call, signal }));
  }

  async #get(key: string, options: ReadOptions): Promise<ItemRead> {
    const request = getRequest(key, options);
    if (isPlainRead(options)) {
      return itemReadOf((await this.#run({ key, operation: { get: request }, options })).get ?? {});
    }
    return itemReadOf(await this.#calls.unary(kvService.get, request, readKind(options), options));
  }

  #run(operation: KeyOperation): Promise<mokv.v1.IOperationResult> {
    return this.#isPipelined
      ? this.#pipeline.run(operation)
      : this.#pipeline.runAlone(operation.operation, operation.options);
  }

  async *#list(options: ReadOptions): AsyncGenerator<KeyValue, void, void> {
    const request = consistencyFields(options);
    const items = this.#calls.stream(kvService.list, request, readKind(options), options);
    for await (const { key, value, ageMs } of items) {
      yield { key, value, ageMs: ageMs ?? undefined };
    }
  }
}

/** A read that may go to the leader, and so through the pipeline. */
function isPlainRead({ consistency, revision }: ReadOptions): boolean {
  return consistency !== 'stale' && revision === undefined;
}
