import { setMaxListeners } from 'node:events';
import type { Method } from '../../api/services.ts';
import { backoffMs } from '../../shared/async/backoff.ts';
import { MokvError, throwUncaught } from '../../shared/errors.ts';
import { formatHostPort, type HostPort, parseHostPort } from '../../shared/net/host-port.ts';
import type { DialTarget } from '../../shared/net/resolver.ts';
import {
  type CallLimits,
  callTimeoutMs,
  deadlineOf,
  pause,
  streamTimeoutMs,
  withIdleTimeout,
  withListingTimeout,
} from '../connection/call-limits.ts';
import { clientHeaders } from '../connection/client-headers.ts';
import { isWrongCluster } from '../connection/cluster-pin.ts';
import type { Connection, Wait } from '../connection/connection.ts';
import { ConnectionPool, nameOf, targetKey } from '../connection/connection-pool.ts';
import type { ClientSecurity } from '../connection/credentials.ts';
import type { RollbackDetector } from '../connection/rollback-detector.ts';
import type { CallOptions } from '../kv-api.ts';
import {
  canResume,
  expiredDeadlineError,
  isDefinitiveResponse,
  toCallError,
} from './call-errors.ts';
import type { CallKind } from './call-kinds.ts';
import { StateTracker } from './client-state.ts';
import { ClusterSuccession, type PinSource } from './cluster-succession.ts';
import {
  type FailedAttempt,
  type FailoverState,
  failoverLimits,
  isFinalLimit,
  isLessInformative,
} from './failover-state.ts';
import { RememberedMembers } from './remembered-members.ts';
import { Route, redirectTarget, type Step } from './route.ts';
import type { RoutingOptions } from './routing-options.ts';
import { ServerDiscovery } from './server-discovery.ts';
import { ServerTable, serversInOrder } from './server-table.ts';
import { MonitoredAttempt, StallMonitor } from './stall-monitor.ts';

const limits = {
  /**
   * Backoff for reconnecting when calls keep failing on the only open connection. Measured from when the connection was
   * opened, and reset when a call succeeds.
   */
  redial: { initialMs: 50, maxMs: 5000 },
} as const;

export type NamedMethod = Pick<Method<never, never, never, never>, 'path'>;
export type Attempt<Result> = (connection: Connection, call: MonitoredCall) => Promise<Result>;
type MonitoredCall = CallLimits & { readonly control: MonitoredAttempt };

/** A call that can fail over between servers. */
interface RoutedCall<Result> extends NamedMethod {
  readonly kind: CallKind;
  readonly attempt: Attempt<Result>;
}

/**
 * Routes calls within one cluster. Each call goes to the most suitable server and follows NOT_LEADER redirects, or is
 * forwarded by a follower if the leader is unreachable. Calls that fail without effect are retried on other servers
 * until their deadline (docs/internals/decisions.md, "Client-side routing"). All errors are MokvErrors.
 */
export abstract class RoutedCalls {
  readonly state: StateTracker;
  readonly #connections: ConnectionPool;
  readonly #table: ServerTable;
  readonly #discovery: ServerDiscovery;
  readonly #stalls: StallMonitor;
  readonly #succession: ClusterSuccession;
  readonly #options: RoutingOptions;
  readonly #closing = new AbortController();
  #redials = 0;
  /** A summary of the failures since the last successful call. */
  lastFailure: MokvError | undefined;

  constructor(
    endpoints: readonly HostPort[],
    security: ClientSecurity,
    options: RoutingOptions & PinSource = {},
  ) {
    this.state = new StateTracker((state) => {
      this.#connections.pin.isConfirmed ||= state === 'ready';
      options.onState?.(state);
    });
    this.#connections = new ConnectionPool(security, options.clusterId, clientHeaders(options));
    this.#table = new ServerTable(endpoints, () => performance.now());
    // Without TLS, nothing would prove that a remembered address still belongs to the cluster.
    const remembered =
      options.membersFile === undefined || security === 'insecure'
        ? undefined
        : new RememberedMembers(options.membersFile, security, this.#table, this.#connections.pin);
    this.#discovery = new ServerDiscovery(this.#table, this.#connections, this.state, remembered);
    this.#stalls = new StallMonitor(this.#table, this.#connections, this.#discovery);
    this.#succession = new ClusterSuccession(this.#table, this.#connections, options, remembered);
    this.#options = options;
    setMaxListeners(0, this.#closing.signal);
  }

  /** Like `route`, but first waits until there is room for another call. */
  abstract run<Result>(
    method: NamedMethod,
    kind: CallKind,
    options: CallOptions,
    attempt: Attempt<Result>,
  ): Promise<Result>;

  /** Runs a call, failing over to other servers as long as it is safe to retry. */
  async route<Result>(
    { path }: NamedMethod,
    kind: CallKind,
    options: CallOptions,
    attempt: Attempt<Result>,
  ): Promise<Result> {
    try {
      return await this.#tryEach({ path, kind, attempt }, options);
    } catch (error) {
      const isClusterFailure = error instanceof MokvError && !isDefinitiveResponse(error);
      // Report the failure in the client's connection state. Ignore a failed watch unless the client is still `idle`,
      // because the watch may quickly resume on another server.
      if (isClusterFailure && !(kind.isWatch && this.state.current !== 'idle'))
        this.state.failed(error);
      throw error;
    }
  }

  unary<RequestShape, Request, ResponseShape, Response>(
    method: Method<RequestShape, Request, ResponseShape, Response>,
    request: RequestShape,
    kind: CallKind,
    options: CallOptions,
  ): Promise<Response> {
    return this.run(method, kind, options, (connection, call) =>
      connection.unary(method, request, call),
    );
  }

  /** Opens a read-only stream on the first server that responds. Breaking out of the loop cancels the call. */
  async *stream<RequestShape, Request, ResponseShape, Response>(
    method: Method<RequestShape, Request, ResponseShape, Response>,
    request: RequestShape,
    kind: CallKind,
    options: CallOptions,
  ): AsyncGenerator<Response, void, void> {
    const call = this.resolveLimits(options, streamTimeoutMs);
    const opening = { ...options, ...call };
    const { control, responses, first } = await this.run(
      method,
      kind,
      opening,
      async (connection, { control }) => {
        const limit = kind.isListing ? withListingTimeout : withIdleTimeout;
        const started = connection.stream(method, request, limit({ ...call, control }, options));
        return { control, responses: started, first: await started.next() };
      },
    );
    if (first.done) return;
    try {
      yield first.value;
      yield* kind.isResumable ? this.#stalls.whileReading(control, responses) : responses;
    } catch (error) {
      // Don't fail over mid-stream, because another server would return data from a different point in time.
      const failure = toCallError(error, kind.errorOf);
      this.#recordFailure(control.address, kind, failure);
      throw failure;
    } finally {
      await responses.return();
    }
  }

  /** Connects to a specific server, for calls that cannot fail over. */
  async open(endpoint: HostPort, call: CallLimits): Promise<Connection> {
    const connection = await this.#connections.open(endpoint, call);
    await this.#succession.verify(connection, call);
    return connection;
  }

  /** The configured endpoints, and the addresses of their host names. */
  get seeds(): readonly DialTarget[] {
    return this.#table.seeds;
  }

  /** Makes queries try this server first. */
  prefer(server: DialTarget): void {
    this.#table.recordSuccess(targetKey(server));
  }

  get clusterId(): string | undefined {
    return this.#connections.pin.id;
  }

  get rollbacks(): RollbackDetector {
    return this.#connections.pin.rollbacks;
  }

  get isTraced(): boolean {
    return this.#options.trace !== undefined;
  }

  /** Reports a finished attempt. `started` is a `performance.now()` timestamp. */
  trace(method: string, server: string, started: number, failure?: MokvError): void {
    try {
      this.#options.trace?.({
        method,
        server: nameOf(server),
        nodeId: this.#table.idOf(nameOf(server)),
        ms: performance.now() - started,
        failure,
      });
    } catch (error) {
      // Surface the listener's error without failing the call.
      throwUncaught(error);
    }
  }

  /** Sleeps for `ms`. Rejects with CANCELLED if the signal aborts or the client closes. */
  pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
    return pause(ms, signal, this.#closing.signal);
  }

  /**
   * Resolves the call's deadline. If the caller set no deadline or timeout, the first response must arrive within the
   * idle timeout (`patienceMs`), which defaults to `defaultMs`.
   */
  resolveLimits(options: CallOptions, defaultMs = this.timeoutMs): CallLimits {
    const { patienceMs = defaultMs, signal } = options;
    const perfDeadline = deadlineOf(options) ?? performance.now() + patienceMs;
    if (perfDeadline <= performance.now()) throw expiredDeadlineError();
    return { perfDeadline, signal };
  }

  /** The default call timeout. */
  get timeoutMs(): number {
    return this.#options.timeoutMs ?? callTimeoutMs;
  }

  /** Cancels all calls and closes all connections. */
  close(): void {
    this.#closing.abort();
    this.state.change('closed');
    this.#stalls.close();
    this.#discovery.close();
    this.#connections.close();
  }

  async #tryEach<Result>(routed: RoutedCall<Result>, options: CallOptions): Promise<Result> {
    const { kind } = routed;
    const call = this.resolveLimits(options);
    const startedMs = performance.now();
    const failover: FailoverState = {
      kind,
      call,
      options,
      route: this.#route(kind),
      startedMs,
      sinceMs: startedMs,
      hasTimedOut: false,
    };
    let step = failover.route.next();
    for (;;) {
      if (step.type === 'wait') {
        step = await this.#nextPass(failover, step.ms);
        continue;
      }
      const { address } = step;
      const wait = this.#table.isSeed(address) && !failover.route.hasResponse ? 'fully' : 'briefly';
      const started = performance.now();
      const control = new MonitoredAttempt(address, kind);
      try {
        return await this.#attempt(control, wait, routed, call);
      } catch (error) {
        const failure = this.#succession.explain(toCallError(error, kind.errorOf));
        const ms = performance.now() - started;
        if (isWrongCluster(failure) && (await this.#succession.follow(failure, call))) continue;
        await this.#searchRemembered(failover, failure);
        step = this.#stepAfter(failover, { control, ms, failure });
      }
    }
  }

  /**
   * Falls back to the context's remembered members once all servers have failed. Waits for the search only if the call
   * could otherwise give up, so that unreachable members don't delay retries through a load balancer.
   */
  #searchRemembered(
    { route, call }: FailoverState,
    { code }: MokvError,
  ): Promise<void> | undefined {
    const { remembered } = this.#discovery;
    const isDown = code === 'UNAVAILABLE' && !route.hasResponse;
    if (!remembered || !(isDown || code === 'NO_LEADER') || !route.hasTriedAll) return undefined;
    const search = remembered.search(call);
    return isDown && !route.isRetrying ? search : undefined;
  }

  async #nextPass(failover: FailoverState, pauseMs: number): Promise<Step> {
    const { kind, call, options, route, sinceMs } = failover;
    if (kind.isWatch || (kind.skipsElections && route.hasResponse)) throw route.summary();
    const { patienceMs = Number.POSITIVE_INFINITY } = options;
    if (
      performance.now() + pauseMs + failoverLimits.passMs >
      Math.min(call.perfDeadline, sinceMs + patienceMs)
    ) {
      throw route.summary();
    }
    this.state.failed(route.summary());
    await this.pause(pauseMs, call.signal);
    this.#redial();
    return route.next();
  }

  #stepAfter(failover: FailoverState, attempt: FailedAttempt): Step {
    const { kind, call } = failover;
    const { control, ms, failure } = attempt;
    failover.route.markFailed(control.address);
    if (this.#shouldGiveUp(call, kind, failure)) {
      if (isLessInformative(attempt, failover)) throw failover.route.summary();
      const { route } = failover;
      throw control.session ? route.withSafeHint(failure) : route.withEarlierFailures(failure);
    }
    const attemptTimeout = this.#retryableTimeout(control.address, kind, failure);
    failover.hasTimedOut ||= attemptTimeout !== undefined;
    // An attempt that ran for a while before failing counts as progress, so reset the list of tried servers and the
    // idle timeout.
    if (ms > failoverLimits.attemptMs && attemptTimeout === undefined && !kind.isWatch) {
      failover.route = this.#route(kind, failover.route);
      failover.sinceMs = performance.now();
    }
    const step = failover.route.next(attemptTimeout ?? failure);
    this.lastFailure = failover.route.summary();
    return step;
  }

  async #attempt<Result>(
    control: MonitoredAttempt,
    wait: Wait,
    { path, kind, attempt }: RoutedCall<Result>,
    call: CallLimits,
  ): Promise<Result> {
    const started = performance.now();
    const { address } = control;
    try {
      this.#stalls.begin(control);
      const { perfDeadline, signal } = call;
      const endpoint = this.#endpointOf(address);
      if (this.lastFailure || !this.#table.wasReached) this.#discovery.resolveSeed(address);
      const connection = await this.#connections.open(
        endpoint,
        { perfDeadline, signal, control },
        wait,
      );
      control.session = connection.session;
      control.mayHaveEffect = true;
      this.#table.wasReached = true;
      this.#discovery.remembered?.learnFrom(connection);
      const result = await attempt(connection, {
        perfDeadline: this.#attemptDeadline(perfDeadline, kind),
        signal,
        control,
      });
      this.#recordSuccess(address, kind);
      this.trace(path, address, started);
      return result;
    } catch (error) {
      const failure = toCallError(error, kind.errorOf);
      // Ask this follower to forward future calls to the leader. Calls still try the leader first, and only fall back
      // to the follower if the leader is unreachable.
      if (control.session && failure.code === 'NOT_LEADER') control.session.forwards = true;
      if (isDefinitiveResponse(failure)) this.#recordSuccess(address, kind);
      else this.#recordFailure(address, kind, failure);
      this.trace(path, address, started, failure);
      throw failure;
    } finally {
      this.#stalls.end(control);
    }
  }

  #recordSuccess(address: string, { prefers }: CallKind): void {
    this.lastFailure = undefined;
    this.#redials = 0;
    this.#table.recordSuccess(address);
    this.#discovery.start();
    // Set the state to `ready` only if the call required the cluster to have a leader. Linearizable reads qualify even
    // though they are routed to followers.
    if (prefers === 'leader' || prefers === 'follower') this.state.change('ready');
  }

  /**
   * Reconnects if all open connections are to one endpoint. It may belong to a load balancer, which could route a
   * new connection to a healthy server.
   */
  #redial(): void {
    const [only, ...others] = this.#connections.readyConnections;
    if (only?.session === undefined || others.some((one) => one.address !== only.address)) return;
    const ageMs = backoffMs(limits.redial, this.#redials);
    if (performance.now() - only.session.startedMs < ageMs) return;
    this.#redials += 1;
    for (const connection of [only, ...others]) connection.redial();
  }

  #shouldGiveUp(call: CallLimits, kind: CallKind, failure: MokvError): boolean {
    // The call's timer may fire up to a millisecond early.
    const isLate = this.#closing.signal.aborted || performance.now() + 1 >= call.perfDeadline;
    return isLate || isFinalLimit(failure, kind, call);
  }

  /**
   * Returns the deadline for one attempt. A read gets half of the remaining time, so that it can be retried elsewhere
   * if this server is reachable but stuck. A call to the leader gets all of it, because a retry would only queue behind
   * the first attempt.
   */
  #attemptDeadline(perfDeadline: number, { repeat, prefers }: CallKind): number {
    if (repeat !== 'always' || prefers === 'leader' || this.#table.size < 2) return perfDeadline;
    const now = performance.now();
    return Math.min(
      now + Math.max((perfDeadline - now) / 2, failoverLimits.attemptMs),
      perfDeadline,
    );
  }

  /** Converts a read's per-attempt timeout to a retryable error, so that other servers are tried. */
  #retryableTimeout(address: string, kind: CallKind, failure: MokvError): MokvError | undefined {
    if (kind.repeat !== 'always' || failure.code !== 'DEADLINE_EXCEEDED') return undefined;
    this.#table.recordFailure(address);
    return new MokvError('UNAVAILABLE', failure.message, { hint: failure.hint, cause: failure });
  }

  #recordFailure(address: string, kind: CallKind, failure: MokvError): void {
    const leader = redirectTarget(failure);
    if (leader !== undefined) this.#table.setLeader(leader);
    else if (failure.code === 'NO_LEADER' || failure.code === 'NOT_LEADER') {
      this.#table.unsetLeader(address);
    } else if (failure.code === 'UNAVAILABLE') {
      this.#table.recordFailure(address);
    }
    if (canResume(failure) || isWrongCluster(failure)) this.#discovery.refreshSoon();
    // After a redirect, start server discovery without waiting for a call to succeed. Otherwise a long-lived pipeline
    // stream could keep going through a follower, because only discovery detects that the leader is directly reachable.
    if (leader !== undefined) this.#discovery.start();
    if (!kind.isWatch || !(canResume(failure) || failure.code === 'RESOURCE_EXHAUSTED')) return;
    this.#table.avoid(address);
    // Start discovery to find another server for the watch. A server that is too far behind to serve the watch can
    // still list the other servers.
    if (this.#table.wasReached) this.#discovery.start();
    if (this.#connections.readyConnections[0]?.address === nameOf(address)) this.#redial();
  }

  #route({ prefers }: CallKind, previous?: Route): Route {
    const order = (): readonly string[] => {
      const servers = this.#table.servers((address) => this.#connections.inFlight(address));
      const addresses = serversInOrder(prefers, servers, this.#table.lastResponder, Math.random);
      const { home } = this.#options;
      if (home === undefined || prefers === 'leader') return addresses;
      const first = formatHostPort(home);
      if (servers.some((one) => one.address === first && one.isBackingOff)) return addresses;
      return [first, ...addresses.filter((address) => address !== first)];
    };
    return new Route(
      {
        order,
        wasReached: () => this.#table.wasReached,
        failFast: this.#options.failFast ?? false,
        random: Math.random,
      },
      previous,
    );
  }

  #endpointOf(address: string): DialTarget {
    const endpoint = this.#table.endpointOf(address) ?? parseHostPort(address);
    if (endpoint !== undefined) return endpoint;
    throw new MokvError('UNAVAILABLE', `a server reported an invalid leader address "${address}"`);
  }
}
