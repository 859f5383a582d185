import { keysService, kvService } from '../api/services.ts';
import { serialQueue } from '../shared/async/serial-queue.ts';
import { MokvError } from '../shared/errors.ts';
import { isMilliseconds, isWholeNumber, knownFields } from '../shared/formats/check-fields.ts';
import type { HostPort } from '../shared/net/host-port.ts';
import type { PastTime } from '../shared/time/past-time.ts';
import { AccessClient } from './administration/access-client.ts';
import { ClusterClient } from './administration/cluster-client.ts';
import { GossipClient } from './administration/gossip-client.ts';
import { NodeCalls } from './administration/node-calls.ts';
import {
  checkedOptions,
  checkedRange,
  checkGiven,
  checkKey,
  isRequestId,
  wireNumber,
} from './check-arguments.ts';
import { clientCall } from './client-call.ts';
import type { ClientSecurity } from './connection/credentials.ts';
import { keepLeaseAlive } from './keys/keep-lease-alive.ts';
import { KeyClient } from './keys/key-client.ts';
import {
  deleteRangeResultOf,
  leaseOf,
  outcomeOf,
  rangeField,
  sessionOf,
} from './keys/kv-messages.ts';
import { KvView } from './keys/kv-view.ts';
import { readHistory } from './keys/read-history.ts';
import { RetentionClient } from './keys/retention-client.ts';
import { findRevisionAt } from './keys/revision-at.ts';
import { stoppable } from './keys/stoppable.ts';
import { jsonCodec, textCodec } from './keys/value-codec.ts';
import { Watches } from './keys/watch-range.ts';
import { Writes } from './keys/writes.ts';
import type {
  CallOptions,
  DeleteRangeResult,
  GrantedLease,
  HistoryMessage,
  HistoryOptions,
  KeyRange,
  LeaseInfo,
  Outcome,
  RangeOptions,
  RequestId,
  RequestOptions,
  ServerInfo,
  SessionsResult,
  WatchMessage,
  WatchOptions,
} from './kv-api.ts';
import { callKinds } from './routing/call-kinds.ts';
import type { ClientState } from './routing/client-state.ts';
import { RoutedCalls, type RoutingOptions } from './routing/routed-calls.ts';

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
export class KvClient extends KeyClient implements AsyncDisposable {
  readonly cluster: ClusterClient;
  readonly access: AccessClient;
  readonly gossip: GossipClient;
  readonly retention: RetentionClient;
  readonly #calls: RoutedCalls;
  readonly #writes: Writes;
  readonly #watches: Watches;
  /** The updates of views take turns for each key. */
  readonly #updates = serialQueue();

  constructor(
    endpoints: readonly HostPort[],
    security: ClientSecurity,
    { clientId, pipeline = true, ...options }: ClientOptions = {},
  ) {
    const calls = new RoutedCalls(endpoints, security, options);
    const writes = new Writes(calls, clientId);
    super(calls, writes, pipeline);
    this.#calls = calls;
    this.#writes = writes;
    this.#watches = new Watches(this.#calls);
    this.retention = new RetentionClient(calls);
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

  /** Yields the past changes of a range, the oldest first: the kept versions, and then what the history has. */
  history(
    range: KeyRange,
    options: HistoryOptions = {},
  ): AsyncGenerator<HistoryMessage, void, void> {
    const bounds = checkedRange(range);
    const call = checkedOptions('history', options);
    return stoppable(call.signal, (signal) =>
      readHistory(this.#calls, this.#watches, bounds, { ...call, signal }),
    );
  }

  /**
   * Finds a revision at which a range was as it was at a time. Read it with `kept`, and use it for this range alone.
   * Rejects with COMPACTED if that time is forgotten. If a wrong clock makes it ambiguous, it rejects with
   * INVALID_ARGUMENT, and `metadata.revisions` lists the candidates, separated by commas.
   */
  revisionAt(range: KeyRange, time: PastTime, options: CallOptions = {}): Promise<number> {
    return clientCall({ method: 'revisionAt', key: range?.prefix }, options, async (call) => {
      const given = knownFields('the time', time, {
        timeMs: isMilliseconds,
        agoMs: isMilliseconds,
      });
      if (Object.keys(given).length !== 1) {
        throw new MokvError('USAGE', 'the time must be { timeMs } or { agoMs }');
      }
      const keys = { range: rangeField(checkedRange(range)) };
      return findRevisionAt(time, (fields) =>
        this.#calls.unary(
          keysService.revisionAt,
          { ...keys, ...fields },
          callKinds.leaderQuery,
          call,
        ),
      );
    });
  }

  /** Returns an ID for the `changeset` option of several writes that form one action. */
  newChangeset(options: CallOptions = {}): Promise<string> {
    return clientCall({ method: 'newChangeset' }, options, async (call) => {
      const { id } = await this.#calls.unary(keysService.newChangeset, {}, callKinds.query, call);
      return id;
    });
  }

  /** Looks up the outcome of an earlier write, for instance of one that ended with OUTCOME_UNKNOWN. */
  outcome(requestId: RequestId, options: CallOptions = {}): Promise<Outcome> {
    return clientCall({ method: 'outcome' }, options, async (call) => {
      checkGiven('requestId', requestId, isRequestId);
      const request = { requestId };
      const kind = callKinds.leaderQuery;
      return outcomeOf(await this.#calls.unary(keysService.outcome, request, kind, call));
    });
  }

  /** Lists the clients whose request ids the cluster remembers, at most 1,000. Those of other users need `observe`. */
  sessions(options: CallOptions & Pick<RangeOptions, 'limit'> = {}): Promise<SessionsResult> {
    return clientCall({ method: 'sessions' }, options, async (call) => {
      const request = { limit: wireNumber(call.limit ?? 0) };
      const { sessions, total } = await this.#calls.unary(
        keysService.sessions,
        request,
        callKinds.leaderQuery,
        call,
      );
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

  /** Ends all calls, and closes the connections. */
  close(): void {
    this.#calls.close();
    this.#watches.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }
}

/** A prefix that is given and undefined is refused: it would mean all keys. */
function prefixOf(given: readonly string[]): string {
  const [prefix = ''] = given;
  if (given.length > 0) checkKey(given[0]);
  return prefix;
}
