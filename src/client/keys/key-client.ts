import { keysService, kvService } from '../../api/services.ts';
import { MokvError } from '../../shared/errors.ts';
import {
  checkOperation,
  checkRequired,
  checkTransaction,
  isAmount,
  isDuration,
  isList,
  noOptions,
  validateDeleteRange,
  validateOptions,
  validateRange,
} from '../check-arguments.ts';
import { clientCall, keyCall } from '../client-call.ts';
import type {
  AnyOperation,
  AnyTransaction,
  Bytes,
  CallOptions,
  Consistency,
  DeleteOptions,
  DeleteRangeResult,
  DeleteResult,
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
import { withNote } from '../scheduler/operation.ts';
import type { ScheduledCalls } from '../scheduler/scheduled-calls.ts';
import { type ImportSource, importItems } from './import-items.ts';
import {
  consistencyFields,
  deleteRequest,
  getRequest,
  operationMessage,
  rangeField,
  setRequest,
  toDeleteRangeResult,
  toDeleteResult,
  toItemRead,
  toOperationResult,
  toSetResult,
  toTouchResult,
  toTxnResult,
  touchRequest,
  txnRequest,
} from './kv-messages.ts';
import { countRange, readAll, readRange, readUsage, type UsageReport } from './read-range.ts';
import { stoppable } from './stoppable.ts';

/** The part of the client that reads and writes keys. */
export class KeyClient {
  readonly #calls: ScheduledCalls;

  constructor(calls: ScheduledCalls) {
    this.#calls = calls;
  }

  /** Reads a key. Reads are linearizable by default. Rejects with NOT_FOUND if the key does not exist. */
  get(key: string, options: ReadOptions = noOptions): Promise<ItemRead> {
    return keyCall('get', key, options, (call) => this.#get(key, call));
  }

  /** Like `get`, but resolves with undefined if the key does not exist. */
  find(key: string, options: ReadOptions = noOptions): Promise<ItemRead | undefined> {
    return keyCall('find', key, options, async (call) => {
      try {
        return await this.#get(key, call);
      } catch (error) {
        if (error instanceof MokvError && error.code === 'NOT_FOUND') return undefined;
        throw error;
      }
    });
  }

  /** Sets a key. Resolves once a majority of voters has persisted the write. */
  set(key: string, value: Bytes, options: SetOptions<Bytes> = noOptions): Promise<SetResult> {
    return keyCall('set', key, options, async (call) => {
      if (call.leaseId) this.#calls.rollbacks.signalOf(call.leaseId).throwIfAborted();
      const operation = withNote({ set: setRequest(key, value, call) }, call);
      return toSetResult((await this.#calls.operate(operation, call)).set ?? {});
    });
  }

  /** Deletes a key. Succeeds even if the key does not exist. */
  delete(key: string, options: DeleteOptions<Bytes> = noOptions): Promise<DeleteResult> {
    return keyCall('delete', key, options, async (call) => {
      const operation = withNote({ delete: deleteRequest(key, call) }, call);
      return toDeleteResult((await this.#calls.operate(operation, call)).delete ?? {});
    });
  }

  /** Sets a key's TTL, or removes it if `ttlMs` is 0. Rejects with NOT_FOUND if the key does not exist. */
  touch(key: string, ttlMs: number, options: WriteOptions<Bytes> = {}): Promise<TouchResult> {
    return keyCall('touch', key, options, async (call) => {
      checkRequired('ttlMs', ttlMs, isDuration);
      const operation = withNote({ touch: touchRequest(key, ttlMs, call) }, call);
      return toTouchResult((await this.#calls.operate(operation, call)).touch ?? {});
    });
  }

  /**
   * Atomically adds `by` to the decimal integer stored in a key, preserving its TTL and lease. A missing key is treated
   * as zero. Rejects with CONDITION_FAILED if the value or the result is not a signed 64-bit integer.
   */
  increment(
    key: string,
    by: number | bigint = 1,
    options: RequestOptions & NoteOptions = {},
  ): Promise<IncrementResult> {
    return keyCall('increment', key, options, async (call) => {
      checkRequired('by', by, isAmount);
      const operation = withNote(operationMessage({ type: 'increment', key, by }), call);
      const result = toSetResult((await this.#calls.operate(operation, call)).set ?? {});
      if (result.counter !== undefined) return { ...result, counter: result.counter };
      throw new MokvError(
        'USAGE',
        'the request ID was already used for a write that was not an increment',
      );
    });
  }

  /** Reads one page of a range, with at most `limit` entries. */
  range(range: KeyRange, options: RangeOptions = {}): Promise<RangeResult> {
    return clientCall({ method: 'range', key: range?.prefix }, options, async (call) =>
      readRange(this.#calls, validateRange(range), call),
    );
  }

  /**
   * Iterates over a range at a single revision, yielding up to `limit` entries. The loop may pause for any length of
   * time, which does not count toward `timeoutMs`. Rejects with COMPACTED if the revision is gone after a long pause.
   */
  rangeAll(range: KeyRange, options: RangeOptions = {}): AsyncGenerator<RangeEntry, void, void> {
    const bounds = validateRange(range);
    const call = validateOptions('rangeAll', options);
    return stoppable(call.signal, (signal) => readAll(this.#calls, bounds, { ...call, signal }));
  }

  /** Counts the keys in a range. */
  count(
    range: KeyRange,
    options: MatchOptions = {},
  ): Promise<{ readonly count: number; readonly revision: number }> {
    return clientCall({ method: 'count', key: range?.prefix }, options, async (call) =>
      countRange(this.#calls, validateRange(range), call),
    );
  }

  /**
   * Measures the folders directly under a prefix, and returns the `limit` largest.
   * @internal
   */
  usage(prefix: string, options: RangeOptions = {}): Promise<UsageReport> {
    return clientCall({ method: 'range', key: prefix }, options, (call) =>
      readUsage(this.#calls, prefix, call),
    );
  }

  /** Atomically deletes all keys in a range. With `dryRun`, only counts them. */
  deleteRange(
    range: KeyRange,
    options: RequestOptions & NoteOptions & { readonly dryRun?: boolean | undefined } = {},
  ): Promise<DeleteRangeResult> {
    return clientCall({ method: 'deleteRange', key: range?.prefix }, options, async (checked) => {
      const { dryRun = false, note = null, changeset = null, ...call } = checked;
      const request = {
        range: rangeField(validateDeleteRange(range, options)),
        dryRun,
        note,
        changeset,
      };
      const response = dryRun
        ? await this.#calls.unary(keysService.deleteRange, request, callKinds.leaderQuery, call)
        : (await this.#calls.operate({ deleteRange: request }, call)).deleteRange;
      return toDeleteRangeResult(response ?? {});
    });
  }

  /**
   * Runs a transaction: evaluates `compares`, then applies either the `success` or the `failure` operations atomically
   * at a single revision.
   */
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
      return toTxnResult((await this.#calls.operate({ txn: request }, call)).txn ?? {});
    });
  }

  /** Runs operations in order. A batch is not atomic: if one operation fails, the others still run. */
  batch(
    operations: readonly AnyOperation<Bytes>[],
    options: CallOptions & NoteOptions = {},
  ): Promise<readonly OperationResult[]> {
    return clientCall({ method: 'batch' }, options, async (call) => {
      checkRequired('operations', operations, isList);
      const batched = operations.map((operation) => {
        checkOperation(operation);
        const requestId = 'requestId' in operation ? operation.requestId : undefined;
        const note = ('note' in operation && operation.note) || call.note;
        const changeset = ('changeset' in operation && operation.changeset) || call.changeset;
        const message = withNote(operationMessage(operation), { note, changeset });
        return { operation: message, requestId: requestId ?? undefined };
      });
      const results = await this.#calls.batch(batched, call);
      return results.map(toOperationResult);
    });
  }

  /**
   * Bulk-loads keys from an iterable, with a default idle timeout of 30 s. Not atomic: if the import fails, the keys
   * before some point have been written, and no others.
   */
  import(items: ImportSource, options: ImportOptions & CallOptions = {}): Promise<ImportResult> {
    return clientCall({ method: 'import' }, options, (call) =>
      importItems(this.#calls, items, call),
    );
  }

  /** Yields every key in byte order from a consistent snapshot. Breaking out of the loop cancels the call. */
  list(
    options: CallOptions & { readonly consistency?: Consistency | undefined } = {},
  ): AsyncGenerator<KeyValue, void, void> {
    const call = validateOptions('list', options);
    return stoppable(call.signal, (signal) => this.#list({ ...call, signal }));
  }

  async #get(key: string, options: ReadOptions): Promise<ItemRead> {
    const request = getRequest(key, options);
    if (isPlainRead(options)) {
      return toItemRead((await this.#calls.operate({ get: request }, options)).get ?? {});
    }
    return toItemRead(await this.#calls.unary(kvService.get, request, readKind(options), options));
  }

  async *#list(options: ReadOptions): AsyncGenerator<KeyValue, void, void> {
    const request = consistencyFields(options);
    const kind = { ...readKind(options), isListing: true } as const;
    const items = this.#calls.stream(kvService.list, request, kind, options);
    for await (const { key, value, ageMs } of items) {
      yield { key, value, ageMs: ageMs ?? undefined };
    }
  }
}

/** Whether this is a linearizable read of the latest value, which can go through the pipeline to the leader. */
function isPlainRead({ consistency, revision }: ReadOptions): boolean {
  return consistency !== 'stale' && revision === undefined;
}
