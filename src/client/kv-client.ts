import type { mokv } from '../api/gen/messages.js';
import { keysService, kvService } from '../api/services.ts';
import { isMilliseconds, isWholeNumber } from '../shared/check-fields.ts';
import { MokvError } from '../shared/errors.ts';
import type { HostPort } from '../shared/host-port.ts';
import { serialQueue } from '../shared/serial-queue.ts';
import { AccessClient } from './administration/access-client.ts';
import { ClusterClient } from './administration/cluster-client.ts';
import { GossipClient } from './administration/gossip-client.ts';
import { NodeCalls } from './administration/node-calls.ts';
import {
  checkedDeleteRange,
  checkedOptions,
  checkedRange,
  checkGiven,
  checkKey,
  checkOperation,
  checkTransaction,
  isDuration,
  isList,
  isRequestId,
  wireNumber,
} from './check-arguments.ts';
import { clientCall, keyCall } from './client-call.ts';
import { withOneDeadline } from './connection/call-limits.ts';
import type { ClientSecurity } from './connection/credentials.ts';
import { runBatch } from './keys/batch.ts';
import { importItems } from './keys/import-items.ts';
import { keepLeaseAlive } from './keys/keep-lease-alive.ts';
import {
  consistencyFields,
  deleteRangeResultOf,
  deleteRequest,
  deleteResultOf,
  getRequest,
  itemReadOf,
  leaseOf,
  operationMessage,
  operationResultOf,
  rangeField,
  sessionOf,
  setRequest,
  setResultOf,
  touchRequest,
  touchResultOf,
  txnRequest,
  txnResultOf,
} from './keys/kv-messages.ts';
import { KvView } from './keys/kv-view.ts';
import { Pipeline } from './keys/pipeline.ts';
import type { KeyOperation } from './keys/pipelined-job.ts';
import { countRange, readAll, readRange } from './keys/read-range.ts';
import { stoppable } from './keys/stoppable.ts';
import { jsonCodec, textCodec } from './keys/value-codec.ts';
import { Watches } from './keys/watch-range.ts';
import { Writes } from './keys/writes.ts';
import type {
  Bytes,
  CallOptions,
  Consistency,
  DeleteOptions,
  DeleteRangeResult,
  DeleteResult,
  GrantedLease,
  ImportedItem,
  ImportOptions,
  ImportResult,
  ItemRead,
  KeyRange,
  KeyValue,
  LeaseInfo,
  MatchOptions,
  Operation,
  OperationResult,
  Outcome,
  RangeEntry,
  RangeOptions,
  RangeResult,
  ReadOptions,
  RequestId,
  RequestOptions,
  ServerInfo,
  SessionsResult,
  SetOptions,
  SetResult,
  TouchResult,
  Transaction,
  TxnResult,
  WatchMessage,
  WatchOptions,
  WriteOptions,
} from './kv-api.ts';
import { callKinds, readKind } from './routing/call-kinds.ts';
import type { ClientState } from './routing/client-state.ts';
import { RoutedCalls, type RoutingOptions } from './routing/routed-calls.ts';

// The way of a set: keys/pipeline.ts decides whether it travels with others, keys/writes.ts gives it a request id,
// routing/routed-calls.ts finds the server, and connection/connection.ts makes the gRPC call.

export interface ClientOptions extends RoutingOptions {
  /** The name of this client in its request ids; by default a random UUID. No two clients may share one. */
  readonly clientId?: string | undefined;
  /** Whether operations that are issued at the same time share one stream. The default is true. */
  readonly pipeline?: boolean | undefined;
}

/**
 * A client of one cluster. Reads and writes find the servers that answer them, and go on at another one
 * when one fails, until their deadline. A write carries a request id and is applied once however often it
 * is sent; where that cannot be known it ends with OUTCOME_UNKNOWN. All errors are MokvErrors.
 */
export class KvClient implements AsyncDisposable {
  readonly cluster: ClusterClient;
  readonly access: AccessClient;
  readonly gossip: GossipClient;
  readonly #calls: RoutedCalls;
  readonly #writes: Writes;
  readonly #pipeline: Pipeline;
  readonly #watches: Watches;
  readonly #isPipelined: boolean;
  /** The updates of views take turns for each key. */
  readonly #updates = serialQueue();

  constructor(
    endpoints: readonly HostPort[],
    security: ClientSecurity,
    { clientId, pipeline = true, ...options }: ClientOptions = {},
  ) {
    this.#calls = new RoutedCalls(endpoints, security, options);
    this.#writes = new Writes(this.#calls, clientId);
    this.#pipeline = new Pipeline(this.#calls, this.#writes);
    this.#watches = new Watches(this.#calls);
    this.#isPipelined = pipeline;
    const nodeCalls = new NodeCalls(this.#calls, endpoints);
    this.gossip = new GossipClient(nodeCalls);
    this.cluster = new ClusterClient(nodeCalls, this.gossip);
    this.access = new AccessClient(nodeCalls);
  }

  /** Whether the cluster answers, by the latest calls of this client and by its watches. */
  get state(): ClientState {
    return this.#calls.state.current;
  }

  /** Returns a view of the keys with a prefix, or of all keys, whose values are strings. */
  text(...prefix: [] | [prefix: string]): KvView<string> {
    return new KvView(this, prefixOf(prefix), textCodec, this.#updates);
  }

  /** Returns a view of the keys with a prefix, or of all keys, whose values are stored as JSON. */
  json<Value>(...prefix: [] | [prefix: string]): KvView<Value> {
    return new KvView<Value>(this, prefixOf(prefix), jsonCodec, this.#updates);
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
      const operation = { set: setRequest(key, value, call) };
      return setResultOf((await this.#run({ key, operation, options: call })).set ?? {});
    });
  }

  /** Deletes a key. It also succeeds if the key is absent. */
  delete(key: string, options: DeleteOptions<Bytes> = {}): Promise<DeleteResult> {
    return keyCall('delete', key, options, async (call) => {
      const operation = { delete: deleteRequest(key, call) };
      return deleteResultOf((await this.#run({ key, operation, options: call })).delete ?? {});
    });
  }

  /** Gives a key a new time to live, or none with 0. Rejects with NOT_FOUND if the key is absent. */
  touch(key: string, ttlMs: number, options: WriteOptions<Bytes> = {}): Promise<TouchResult> {
    return keyCall('touch', key, options, async (call) => {
      checkGiven('ttlMs', ttlMs, isDuration);
      const operation = { touch: touchRequest(key, ttlMs, call) };
      const touched = (await this.#run({ key, operation, options: call })).touch ?? {};
      // An older server does not say what remains. Right after the write that is all of it, whatever the clocks show.
      return touchResultOf({ ...touched, remainingMs: touched.remainingMs ?? ttlMs });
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
    options: RequestOptions & { readonly dryRun?: boolean | undefined } = {},
  ): Promise<DeleteRangeResult> {
    return clientCall({ method: 'deleteRange', key: range?.prefix }, options, async (checked) => {
      const { dryRun = false, ...call } = checked;
      const request = { range: rangeField(checkedDeleteRange(range, options)), dryRun };
      const response = dryRun
        ? await this.#calls.unary(keysService.deleteRange, request, callKinds.leaderQuery, call)
        : await this.#writes.unary(keysService.deleteRange, request, call);
      return deleteRangeResultOf(response);
    });
  }

  /** Compares, then does one of two lists of operations at one revision. Either all of them take effect or none. */
  txn(transaction: Partial<Transaction<Bytes>>, options: RequestOptions = {}): Promise<TxnResult> {
    return clientCall({ method: 'txn' }, options, async (call) => {
      checkTransaction(transaction);
      const request = txnRequest(transaction);
      return txnResultOf(await this.#writes.unary(keysService.txn, request, call));
    });
  }

  /** Runs operations in order. It is not atomic: if one fails, the others still run. */
  batch(
    operations: readonly Operation<Bytes>[],
    options: CallOptions = {},
  ): Promise<readonly OperationResult[]> {
    return clientCall({ method: 'batch' }, options, async (call) => {
      checkGiven('operations', operations, isList);
      const batched = operations.map((operation) => {
        checkOperation(operation);
        const requestId = 'requestId' in operation ? operation.requestId : undefined;
        return { message: operationMessage(operation), requestId: requestId ?? undefined };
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

  /**
   * Yields every change of a range, without a gap. It ends when you leave the loop, or with CANCELLED when the signal
   * aborts.
   */
  watch<Range extends KeyRange = KeyRange>(
    range: NoInfer<Range>,
    options: WatchOptions = {},
  ): AsyncGenerator<WatchMessage, void, void> {
    const bounds = checkedRange(range);
    const call = checkedOptions('watch', options);
    return stoppable(call.signal, (signal) => this.#watches.watch(bounds, { ...call, signal }));
  }

  /** Looks up the outcome of an earlier write, for instance of one that ended with OUTCOME_UNKNOWN. */
  outcome(requestId: RequestId, options: CallOptions = {}): Promise<Outcome> {
    return clientCall({ method: 'outcome' }, options, async (call) => {
      checkGiven('requestId', requestId, isRequestId);
      const request = { requestId };
      const kind = callKinds.leaderQuery;
      const answer = await this.#calls.unary(keysService.outcome, request, kind, call);
      return answer.known
        ? { known: true, result: operationResultOf(answer.result ?? {}) }
        : { known: false };
    });
  }

  /** Lists the clients whose request ids the cluster remembers, at most 1,000. Those of other users need `observe`. */
  sessions(options: CallOptions & Pick<RangeOptions, 'limit'> = {}): Promise<SessionsResult> {
    return clientCall({ method: 'sessions' }, options, async (call) => {
      const request = { limit: wireNumber(call.limit ?? 0) };
      const { sessions, total } = await this.#calls
        .unary(keysService.sessions, request, callKinds.leaderQuery, call)
        .catch(explainNoSessions);
      return { sessions: sessions.map(sessionOf), total };
    });
  }

  /** Creates a lease. Its keys are deleted when nobody has renewed it for `ttlMs`. */
  grantLease(ttlMs: number, options: RequestOptions = {}): Promise<GrantedLease> {
    return clientCall({ method: 'grantLease' }, options, async (call) => {
      checkGiven('ttlMs', ttlMs, isMilliseconds);
      const granted = await this.#writes.unary(keysService.grantLease, { ttlMs }, call);
      return { id: granted.leaseId, ttlMs: granted.ttlMs, revision: granted.revision };
    });
  }

  /**
   * Renews a lease once. Rejects with NOT_FOUND if it has ended.
   * @returns its time to live in milliseconds.
   */
  keepLease(leaseId: number, options: CallOptions = {}): Promise<number> {
    return clientCall({ method: 'keepLease' }, options, async (call) => {
      checkGiven('leaseId', leaseId, isWholeNumber);
      const kind = callKinds.leaderQuery;
      return (await this.#calls.unary(keysService.keepLease, { leaseId }, kind, call)).ttlMs;
    });
  }

  /** Renews a lease until the signal aborts, or for ever. Rejects with NOT_FOUND if the lease has ended. */
  keepLeaseAlive(
    leaseId: number,
    signal: AbortSignal = new AbortController().signal,
  ): Promise<void> {
    return keepLeaseAlive((options) => this.keepLease(leaseId, options), signal);
  }

  /** Ends a lease at once, and deletes its keys. Rejects with NOT_FOUND if it has ended already. */
  revokeLease(leaseId: number, options: RequestOptions = {}): Promise<DeleteRangeResult> {
    return clientCall({ method: 'revokeLease' }, options, async (call) => {
      checkGiven('leaseId', leaseId, isWholeNumber);
      const answer = await this.#writes.unary(keysService.revokeLease, { leaseId }, call);
      return deleteRangeResultOf(answer);
    });
  }

  /**
   * Lists up to 10,000 leases that the caller may see, in the order of their ids and without their keys. With `leaseId`
   * it returns only that lease, with its keys.
   */
  leases(
    options: CallOptions &
      Pick<RangeOptions, 'limit'> & { readonly leaseId?: number | undefined } = {},
  ): Promise<readonly LeaseInfo[]> {
    return clientCall({ method: 'leases' }, options, async (call) => {
      const request = { leaseId: call.leaseId ?? 0, limit: wireNumber(call.limit ?? 0) };
      const kind = callKinds.leaderQuery;
      const { leases } = await this.#calls.unary(keysService.leases, request, kind, call);
      // An older server ignores the limit.
      return leases.slice(0, request.limit || undefined).map(leaseOf);
    });
  }

  /** Lists the servers of the cluster, with their addresses for clients. */
  getServers(options: CallOptions = {}): Promise<readonly ServerInfo[]> {
    return clientCall({ method: 'getServers' }, options, async (call) => {
      const response = await this.#calls.unary(kvService.getServers, {}, callKinds.query, call);
      return response.servers.map(({ id, rpcAddr, isLeader }) => ({
        id: id ?? '',
        address: rpcAddr ?? '',
        isLeader: isLeader ?? false,
      }));
    });
  }

  /** Yields every key in byte order, from one point in time. Leaving the loop early ends the call. */
  list(
    options: CallOptions & { readonly consistency?: Consistency | undefined } = {},
  ): AsyncGenerator<KeyValue, void, void> {
    const call = checkedOptions('list', options);
    return stoppable(call.signal, (signal) => this.#list({ ...call, signal }));
  }

  /** Ends all calls, and closes the connections. */
  close(): void {
    this.#calls.close();
    this.#watches.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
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

/** A prefix that is given and undefined is refused: it would mean all keys. */
function prefixOf(given: readonly string[]): string {
  const [prefix = ''] = given;
  if (given.length > 0) checkKey(given[0]);
  return prefix;
}

function explainNoSessions(error: unknown): never {
  if (!(error instanceof MokvError) || error.code !== 'UNIMPLEMENTED') throw error;
  throw new MokvError('UNIMPLEMENTED', 'the leader runs a version that cannot list sessions', {
    hint: "run this version of mokv on all members, 'mokv status' shows theirs",
    cause: error,
  });
}

/** A read that may go to the leader, and so through the pipeline. */
function isPlainRead({ consistency, revision }: ReadOptions): boolean {
  return consistency !== 'stale' && revision === undefined;
}
