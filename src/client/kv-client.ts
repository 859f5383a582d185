import { keysService } from '../api/services.ts';
import { serialQueue } from '../shared/async/serial-queue.ts';
import { ignoreMokvError, MokvError } from '../shared/errors.ts';
import { orFailure } from '../shared/failures.ts';
import {
  isMilliseconds,
  isWholeNumber,
  knownFields,
  mustBe,
} from '../shared/formats/check-fields.ts';
import { formatHostPort, type HostPort } from '../shared/net/host-port.ts';
import type { PastTime } from '../shared/time/past-time.ts';
import { unixTimeMs } from '../shared/time/unix-time.ts';
import { AccessClient } from './administration/access-client.ts';
import { ClusterClient } from './administration/cluster-client.ts';
import { GossipClient } from './administration/gossip-client.ts';
import { NodeCalls } from './administration/node-calls.ts';
import {
  checkKey,
  checkRequired,
  isRequestId,
  toWireNumber,
  validateOptions,
  validateRange,
} from './check-arguments.ts';
import { clientCall } from './client-call.ts';
import type { ClientSecurity } from './connection/credentials.ts';
import { GuardClient } from './keys/guard-client.ts';
import { KeyClient } from './keys/key-client.ts';
import {
  rangeField,
  toDeleteRangeResult,
  toLeaseInfo,
  toOutcome,
  toSessionInfo,
} from './keys/kv-messages.ts';
import { KvView } from './keys/kv-view.ts';
import { readHistory } from './keys/read-history.ts';
import { RetentionClient } from './keys/retention-client.ts';
import { stoppable } from './keys/stoppable.ts';
import { JsonCodec, type StandardSchema, textCodec } from './keys/value-codec.ts';
import { Watches } from './keys/watch-range.ts';
import type {
  Bytes,
  CallOptions,
  DeleteRangeResult,
  GrantedLease,
  HistoryMessage,
  HistoryOptions,
  KeyRange,
  LeaseInfo,
  NodeCallOptions,
  Outcome,
  RangeOptions,
  RegisterOptions,
  Registration,
  RequestId,
  RequestOptions,
  ServerInfo,
  SessionsResult,
  WatchMessage,
  WatchOptions,
} from './kv-api.ts';
import { type Confirmation, confirm, keepLeaseAlive, untilRollback } from './locks/lease-keeper.ts';
import { register } from './locks/registration.ts';
import { callKinds } from './routing/call-kinds.ts';
import type { ClientState } from './routing/client-state.ts';
import type { PinSource } from './routing/cluster-succession.ts';
import { ScheduledCalls, type SchedulingOptions } from './scheduler/scheduled-calls.ts';
import { unsupportedServerError } from './unsupported-server.ts';

/** How many grants are remembered for `keepLeaseAlive`, which is normally called right after. */
const grantsMax = 1000;
/** How long closing waits for the cluster to revoke leases. */
const revokeMs = 2000;

export type ClientOptions = SchedulingOptions;

/**
 * A client for a mokv cluster. Calls are routed to a suitable server and fail over automatically until their deadline.
 * Writes carry a request ID, so retries are applied at most once. If the client cannot tell whether a write was
 * applied, it rejects with OUTCOME_UNKNOWN. All errors are instances of MokvError.
 */
export class KvClient extends KeyClient implements AsyncDisposable {
  readonly cluster: ClusterClient;
  readonly access: AccessClient;
  readonly gossip: GossipClient;
  readonly retention: RetentionClient;
  readonly guards: GuardClient;
  /**
   * The expected cluster ID, or else the endpoints. Unlike `clusterId`, it is known during an outage.
   * @internal
   */
  readonly configuredCluster: string | readonly string[];
  readonly #calls: ScheduledCalls;
  readonly #nodeCalls: NodeCalls;
  readonly #watches: Watches;
  /** Serializes retries of `KvView.update` per key. */
  readonly #updates = serialQueue();
  readonly #grants = new Map<number, Confirmation>();
  readonly #ownLeases = new Map<number, () => void>();
  readonly #closed = Promise.withResolvers<void>();

  constructor(
    endpoints: readonly HostPort[],
    security: ClientSecurity,
    options: ClientOptions & PinSource = {},
  ) {
    const calls = new ScheduledCalls(endpoints, security, options);
    super(calls);
    this.#calls = calls;
    this.#watches = new Watches(this.#calls);
    this.retention = new RetentionClient(calls);
    this.guards = new GuardClient(calls);
    const nodeCalls = new NodeCalls(this.#calls, endpoints);
    this.#nodeCalls = nodeCalls;
    this.gossip = new GossipClient(nodeCalls);
    this.cluster = new ClusterClient(nodeCalls, this.gossip);
    this.access = new AccessClient(nodeCalls);
    this.configuredCluster = options.clusterId ?? endpoints.map(formatHostPort).sort();
  }

  /** The ID of the cluster that this client is pinned to. Undefined until it is known. */
  get clusterId(): string | undefined {
    return this.#calls.clusterId;
  }

  /**
   * Aborts when this client next finds that the cluster was rolled back, which ends its locks, leases and watches. The
   * property then holds a new signal.
   */
  get rolledBack(): AbortSignal {
    return this.#calls.rollbacks.seen.rolledBack;
  }

  /** The connection state, based on this client's recent calls and its watches. */
  get state(): ClientState {
    return this.#calls.state.current;
  }

  /** Returns a view that reads and writes string values under `prefix`. Omit the prefix to include all keys. */
  text(...prefix: [] | [prefix: string]): KvView<string> {
    return new KvView(this, validatePrefix(prefix), textCodec, this.#updates);
  }

  /** Returns a view that reads and writes JSON values under `prefix`. Omit the prefix to include all keys. */
  json<Value>(...prefix: [] | [prefix: string]): KvView<Value>;
  /** Returns a JSON view that validates reads and writes with a Standard Schema, such as one from zod or valibot. */
  json<Value, Input = Value>(
    prefix: string,
    schema: StandardSchema<Input, Value>,
  ): KvView<Value, Input>;
  json(...given: [prefix?: string, schema?: StandardSchema]): KvView<unknown> {
    const [, schema] = given;
    if (given.length > 1 && typeof schema?.['~standard']?.validate !== 'function')
      throw mustBe('the schema', 'a Standard Schema', schema);
    return new KvView(this, validatePrefix(given), new JsonCodec(schema), this.#updates);
  }

  /**
   * Watches a range and yields every change, with no gaps. Runs until you break out of the loop, or throws CANCELLED
   * when the signal aborts.
   */
  watch(range: KeyRange, options: WatchOptions = {}): AsyncGenerator<WatchMessage, void, void> {
    const bounds = validateRange(range);
    const call = validateOptions('watch', options);
    return stoppable(call.signal, (signal) => this.#watches.watch(bounds, { ...call, signal }));
  }

  /** Yields a range's past changes, oldest first: retained versions, followed by the recent history. */
  history(
    range: KeyRange,
    options: HistoryOptions = {},
  ): AsyncGenerator<HistoryMessage, void, void> {
    const bounds = validateRange(range);
    const call = validateOptions('history', options);
    return stoppable(call.signal, (signal) =>
      readHistory(this.#calls, this.#watches, bounds, { ...call, signal }),
    );
  }

  /**
   * Finds a revision that reflects a range's state at a past time. The revision is only valid for this range, and
   * should be read with the `kept` option.
   *
   * Rejects with COMPACTED if the history does not go back that far. Rejects with INVALID_ARGUMENT if an incorrect
   * clock makes the time ambiguous, with the comma-separated candidates in `metadata.revisions`.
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
      const request = { range: rangeField(validateRange(range)), ...time, nowMs: unixTimeMs() };
      const kind = callKinds.leaderQuery;
      const found = await this.#calls.unary(keysService.revisionAt, request, kind, call);
      if (!found.unambiguous) throw unsupportedServerError();
      // Don't return revision 0, which reads interpret as the latest revision.
      if (found.revision === 0)
        throw new MokvError('NOT_FOUND', 'no revision exists at or before the specified time');
      return found.revision;
    });
  }

  /**
   * Creates a changeset ID. Pass it as the `changeset` option to group several writes, so that they can be reverted
   * together.
   */
  newChangeset(options: CallOptions = {}): Promise<string> {
    return clientCall({ method: 'newChangeset' }, options, async (call) => {
      const { id } = await this.#calls.unary(keysService.newChangeset, {}, callKinds.query, call);
      return id;
    });
  }

  /**
   * Whether the cluster stores the `valueType` of a write. False for a caller without any permission.
   * @internal
   */
  recordsValueTypes(options: CallOptions = {}): Promise<boolean> {
    return clientCall({ method: 'newChangeset' }, options, async (call) => {
      const request = { checksValueTypes: true };
      const asked = this.#calls.unary(keysService.newChangeset, request, callKinds.query, call);
      const response = await orFailure(asked, ['UNIMPLEMENTED', 'PERMISSION_DENIED']);
      return !(response instanceof MokvError) && response.recordsValueTypes;
    });
  }

  /** Looks up the outcome of an earlier write by request ID, e.g. after OUTCOME_UNKNOWN. */
  outcome(requestId: RequestId, options: CallOptions = {}): Promise<Outcome> {
    return clientCall({ method: 'outcome' }, options, async (call) => {
      checkRequired('requestId', requestId, isRequestId);
      const request = { requestId };
      const kind = callKinds.leaderQuery;
      return toOutcome(await this.#calls.unary(keysService.outcome, request, kind, call));
    });
  }

  /**
   * Lists up to 1,000 clients whose request IDs the cluster tracks. Seeing other users' clients requires `observe`
   * permission.
   */
  sessions(options: CallOptions & Pick<RangeOptions, 'limit'> = {}): Promise<SessionsResult> {
    return clientCall({ method: 'sessions' }, options, async (call) => {
      const request = { limit: toWireNumber(call.limit ?? 0) };
      const { sessions, total } = await this.#calls.unary(
        keysService.sessions,
        request,
        callKinds.leaderQuery,
        call,
      );
      return { sessions: sessions.map(toSessionInfo), total };
    });
  }

  /** Creates a lease. If it is not renewed within `ttlMs`, it expires and its keys are deleted. */
  grantLease(ttlMs: number, options: RequestOptions = {}): Promise<GrantedLease> {
    return clientCall({ method: 'grantLease' }, options, async (call) => {
      checkRequired('ttlMs', ttlMs, isMilliseconds);
      const { rolledBack } = this;
      const send = () => this.#calls.write('request', keysService.grantLease, { ttlMs }, call);
      const grant = await confirm(send, rolledBack);
      const granted = grant.response;
      this.#calls.rollbacks.setLease(granted.leaseId, rolledBack);
      const [oldest = 0] = this.#grants.set(granted.leaseId, grant).keys();
      if (this.#grants.size > grantsMax) this.#grants.delete(oldest);
      return { id: granted.leaseId, ttlMs: granted.ttlMs, revision: granted.revision };
    });
  }

  /**
   * Renews a lease once. Rejects with NOT_FOUND if it has expired, was revoked or was lost in a rollback.
   * @returns the TTL in milliseconds.
   */
  keepLease(leaseId: number, options: CallOptions = {}): Promise<number> {
    return clientCall({ method: 'keepLease' }, options, async (call) => {
      checkRequired('leaseId', leaseId, isWholeNumber);
      const { ttlMs } = await untilRollback(this.#calls.rollbacks.signalOf(leaseId), call, (part) =>
        this.#calls.unary(keysService.keepLease, { leaseId }, callKinds.renewal, part),
      );
      return ttlMs;
    });
  }

  /**
   * Keeps renewing a lease until the signal aborts, or forever if there is no signal. Rejects with NOT_FOUND if the
   * lease expires or is revoked, and with the cause if it cannot be renewed before it may expire.
   */
  keepLeaseAlive(
    leaseId: number,
    signal: AbortSignal = new AbortController().signal,
  ): Promise<void> {
    const grant = this.#grants.get(leaseId);
    this.#grants.delete(leaseId);
    const keep = (options: CallOptions) => this.keepLease(leaseId, options);
    return keepLeaseAlive(keep, signal, grant, this.#calls.rollbacks.signalOf(leaseId));
  }

  /** Writes a key under a lease, and restores it whenever it is lost, until the registration or the client is closed. */
  register(key: string, value: Bytes, options: RegisterOptions = {}): Promise<Registration> {
    return register(this, key, value, options);
  }

  /** Revokes a lease and deletes its keys. Rejects with NOT_FOUND if the lease no longer exists. */
  revokeLease(leaseId: number, options: RequestOptions = {}): Promise<DeleteRangeResult> {
    return clientCall({ method: 'revokeLease' }, options, async (call) => {
      checkRequired('leaseId', leaseId, isWholeNumber);
      const response = await untilRollback(this.#calls.rollbacks.signalOf(leaseId), call, (part) =>
        this.#calls.write('lease', keysService.revokeLease, { leaseId }, part),
      );
      return toDeleteRangeResult(response);
    });
  }

  /**
   * Lists up to 10,000 leases visible to the caller, sorted by ID and without their keys. With `leaseId`, returns only
   * that lease, including its keys. Only the leader knows a lease's `holder`; `at` selects a node.
   */
  leases(
    options: NodeCallOptions &
      Pick<RangeOptions, 'limit'> & { readonly leaseId?: number | undefined } = {},
  ): Promise<readonly LeaseInfo[]> {
    return clientCall({ method: 'leases' }, options, async (call) => {
      const request = { leaseId: call.leaseId ?? 0, limit: toWireNumber(call.limit ?? 0) };
      const kind = callKinds.leaderQuery;
      const { leases } = await this.#nodeCalls.unary(keysService.leases, request, kind, call);
      return leases.map(toLeaseInfo);
    });
  }

  /** Lists the cluster's servers and their client addresses. */
  getServers(options: CallOptions = {}): Promise<readonly ServerInfo[]> {
    return clientCall({ method: 'getServers' }, options, async (call) => {
      const response = await this.#nodeCalls.servers(call);
      return response.servers.map(({ id, rpcAddr, isLeader }) => ({
        id: id ?? '',
        address: rpcAddr ?? '',
        isLeader: isLeader ?? false,
      }));
    });
  }

  /**
   * Makes `close` call `onClose` and then revoke the lease, until the result is disposed.
   * @internal
   */
  revokeOnClose(leaseId: number, onClose: () => void): Disposable {
    if (this.state === 'closed') onClose();
    else this.#ownLeases.set(leaseId, onClose);
    return {
      [Symbol.dispose]: () => {
        if (this.#ownLeases.get(leaseId) === onClose) this.#ownLeases.delete(leaseId);
      },
    };
  }

  /**
   * Cancels all calls, ends this client's locks and registrations, and closes all connections. Resolves once the
   * cluster has released them, or after 2 s if it is unreachable.
   */
  close(): Promise<void> {
    if (this.state !== 'closed') this.#closed.resolve(this.#close());
    return this.#closed.promise;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    this.#calls.stop();
    this.#watches.close();
    const revocations = [...this.#ownLeases].map(([leaseId, onClose]) => {
      onClose();
      return this.revokeLease(leaseId, { timeoutMs: revokeMs }).catch(ignoreMokvError);
    });
    if (revocations.length > 0) await Promise.all(revocations);
    this.#calls.close();
  }
}

/** Rejects an explicitly undefined prefix, which would otherwise select all keys. */
function validatePrefix(given: readonly [prefix?: string, ...unknown[]]): string {
  const [prefix = ''] = given;
  if (given.length > 0) checkKey(given[0]);
  return prefix;
}
