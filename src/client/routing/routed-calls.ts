import { setMaxListeners } from 'node:events';
import type { Method } from '../../api/services.ts';
import { backoffMs } from '../../shared/async/backoff.ts';
import { MokvError, throwUncaught } from '../../shared/errors.ts';
import { formatHostPort, type HostPort, parseHostPort } from '../../shared/net/host-port.ts';
import {
  type CallLimits,
  callTimeoutMs,
  deadlineOf,
  pause,
  streamTimeoutMs,
  whileProgressing,
} from '../connection/call-limits.ts';
import { isOfOtherCluster } from '../connection/cluster-pin.ts';
import type { Connection, Wait } from '../connection/connection.ts';
import { ConnectionPool } from '../connection/connection-pool.ts';
import type { ClientSecurity } from '../connection/credentials.ts';
import type { CallOptions } from '../kv-api.ts';
import {
  afterPatience,
  canResume,
  errorOfCall,
  isAnswerOfLeader,
  lateBefore,
} from './call-errors.ts';
import type { CallKind } from './call-kinds.ts';
import { type ClientState, StateReport } from './client-state.ts';
import { leaderNamedBy, Route, type Step } from './route.ts';
import { ServerDiscovery } from './server-discovery.ts';
import { ServerTable, serversInOrder } from './server-table.ts';
import { MonitoredAttempt, StallMonitor } from './stall-monitor.ts';

const limits = {
  /** A read gives its first server half of its time, but not less than this. */
  attemptMs: 1000,
  /** With less time than this left, the servers are not tried once more: their first errors say more. */
  passMs: 50,
  /** The age at which a connection that helps no call is made again. It doubles each time, until a call succeeds. */
  redial: { initialMs: 50, maxMs: 5000 },
} as const;

export interface RoutingOptions {
  /** The address of the node that runs in this process. Calls that it can answer by itself go there first. */
  readonly home?: HostPort | undefined;
  /** The id of the cluster that is meant; by default it is the one that answers first. */
  readonly clusterId?: string | undefined;
  /** The time limit of calls that have none of their own, in milliseconds. */
  readonly timeoutMs?: number | undefined;
  /**
   * Ends a call at once when no server was ever reached, as a command line should; else it goes on until its
   * deadline, because the servers may start together with this program.
   */
  readonly failFast?: boolean | undefined;
  /** Excludes this client's reads from the load that `mokv top` and `mokv status` show. Metrics still count them. */
  readonly monitoring?: boolean | undefined;
  /** Called when the cluster begins or ceases to answer, with the new `state`. */
  readonly onState?: ((state: ClientState) => void) | undefined;
  /** Called after each attempt of a call. */
  readonly trace?: ((attempt: AttemptTrace) => void) | undefined;
}

/** One attempt of a call at one server. */
export interface AttemptTrace {
  /** The gRPC method, e.g. `/api.KV/Set`. What is issued together goes in one `/mokv.v1.KV/Pipeline`. */
  readonly method: string;
  readonly server: string;
  /** The id of the node there, once the cluster has listed that address. */
  readonly nodeId?: string | undefined;
  /** How long the attempt took, including the time to connect. */
  readonly ms: number;
  /** The error of the attempt; undefined if it succeeded. */
  readonly failure: MokvError | undefined;
}

type NamedMethod = Pick<Method<never, never, never, never>, 'path'>;
type Attempt<Result> = (connection: Connection, call: MonitoredCall) => Promise<Result>;
type MonitoredCall = CallLimits & { readonly control: MonitoredAttempt };

/** A call that may go to one server after the other. */
interface RoutedCall<Result> extends NamedMethod {
  readonly kind: CallKind;
  readonly attempt: Attempt<Result>;
}

/** One call on its way from server to server. */
interface Search {
  readonly kind: CallKind;
  readonly call: CallLimits;
  readonly options: CallOptions;
  route: Route;
  /** When it began, and when it last made progress, in Unix milliseconds. */
  readonly begunMs: number;
  sinceMs: number;
}

type FailedAttempt = Pick<AttemptTrace, 'server' | 'ms'> & { readonly failure: MokvError };

/**
 * Calls to one cluster. Each goes to the server that answers it best and follows a NOT_LEADER, or has the follower
 * forward it when the leader cannot be reached. As long as it failed without effect, it goes on to other servers until
 * its deadline (docs/internals/decisions.md, "The client routes calls itself, on node:http2"). All errors are
 * MokvErrors.
 */
export class RoutedCalls {
  readonly state: StateReport;
  readonly #connections: ConnectionPool;
  readonly #table: ServerTable;
  readonly #discovery: ServerDiscovery;
  readonly #stalls: StallMonitor;
  readonly #options: RoutingOptions;
  readonly #closing = new AbortController();
  #redials = 0;
  /** Why calls have failed since one succeeded. */
  lastFailure: MokvError | undefined;

  constructor(
    endpoints: readonly HostPort[],
    security: ClientSecurity,
    options: RoutingOptions = {},
  ) {
    this.state = new StateReport(options.onState);
    this.#connections = new ConnectionPool(security, options.clusterId, options.monitoring);
    this.#table = new ServerTable(endpoints, Date.now);
    this.#discovery = new ServerDiscovery(this.#table, this.#connections, this.state);
    this.#stalls = new StallMonitor(this.#table, this.#connections, this.#discovery);
    this.#options = options;
    setMaxListeners(0, this.#closing.signal);
  }

  /** Tries the call at one server after another, as long as it fails without effect. */
  async run<Result>(
    { path }: NamedMethod,
    kind: CallKind,
    options: CallOptions,
    attempt: Attempt<Result>,
  ): Promise<Result> {
    try {
      return await this.#tryEach({ path, kind, attempt }, options);
    } catch (error) {
      const isOfCluster = error instanceof MokvError && !isAnswerOfLeader(error);
      // A watch that moves at once shall not change the state.
      if (isOfCluster && !(kind.isWatch && this.state.current !== 'idle')) this.state.failed(error);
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

  /**
   * A stream that changes nothing, from the first server that begins one. Leaving the loop early ends the
   * call.
   */
  async *stream<RequestShape, Request, ResponseShape, Response>(
    method: Method<RequestShape, Request, ResponseShape, Response>,
    request: RequestShape,
    kind: CallKind,
    options: CallOptions,
  ): AsyncGenerator<Response, void, void> {
    const call = this.limitsOf(options, streamTimeoutMs);
    const opening = { ...options, ...call };
    const { control, responses, first } = await this.run(
      method,
      kind,
      opening,
      async (connection, { control }) => {
        const streaming = whileProgressing({ ...call, control }, options);
        const begun = connection.stream(method, request, streaming);
        return { control, responses: begun, first: await begun.next() };
      },
    );
    if (first.done) return;
    try {
      yield first.value;
      yield* kind.isResumable ? this.#stalls.whileReading(control, responses) : responses;
    } catch (error) {
      // Another server would answer from another point in time, so this stream does not go on there.
      const failure = errorOfCall(error, kind.errorOf);
      this.#noteFailure(control.address, kind, failure);
      throw failure;
    } finally {
      await responses.return();
    }
  }

  /** Connects to one server, for calls that no other one can answer. */
  open(endpoint: HostPort, call: CallLimits): Promise<Connection> {
    return this.#connections.open(endpoint, call);
  }

  /** Reports an attempt that has ended. `begun` is of `performance.now`. */
  trace(method: string, server: string, begun: number, failure?: MokvError): void {
    try {
      this.#options.trace?.({
        method,
        server,
        nodeId: this.#table.idOf(server),
        ms: performance.now() - begun,
        failure,
      });
    } catch (error) {
      // The listener failed, and not the call.
      throwUncaught(error);
    }
  }

  /** Rejects with CANCELLED at the signal and at the end of the client. */
  pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
    return pause(ms, signal, this.#closing.signal);
  }

  /** The limits that the caller set, or `defaultMs`. `patienceMs` is a deadline for the first answer, too. */
  limitsOf(options: CallOptions, defaultMs = this.timeoutMs): CallLimits {
    const { patienceMs = defaultMs, signal } = options;
    const deadline = deadlineOf(options) ?? Date.now() + patienceMs;
    if (deadline <= Date.now()) throw lateBefore();
    return { deadline, signal };
  }

  /** The time limit of calls that have none of their own. */
  get timeoutMs(): number {
    return this.#options.timeoutMs ?? callTimeoutMs;
  }

  /** Ends all calls. */
  close(): void {
    this.#closing.abort();
    this.state.change('closed');
    this.#stalls.close();
    this.#discovery.close();
    this.#connections.close();
  }

  async #tryEach<Result>(routed: RoutedCall<Result>, options: CallOptions): Promise<Result> {
    const { kind } = routed;
    const call = this.limitsOf(options);
    const begunMs = Date.now();
    const search: Search = {
      kind,
      call,
      options,
      route: this.#route(kind),
      begunMs,
      sinceMs: begunMs,
    };
    let step = search.route.next();
    for (;;) {
      if (step.type === 'wait') {
        step = await this.#nextPass(search, step.ms);
        continue;
      }
      const { address } = step;
      const wait = this.#table.isSeed(address) && !search.route.hasAnswer ? 'fully' : 'briefly';
      const begun = performance.now();
      try {
        return await this.#attempt({ address, wait }, routed, call);
      } catch (error) {
        const failure = errorOfCall(error, kind.errorOf);
        step = this.#stepAfter(search, { server: address, ms: performance.now() - begun, failure });
      }
    }
  }

  async #nextPass(search: Search, pauseMs: number): Promise<Step> {
    const { kind, call, options, route, sinceMs } = search;
    if (kind.isWatch) throw route.summary();
    const { patienceMs = Number.POSITIVE_INFINITY } = options;
    if (Date.now() + pauseMs + limits.passMs > Math.min(call.deadline, sinceMs + patienceMs)) {
      throw givenUp(search);
    }
    this.state.failed(route.summary());
    await this.pause(pauseMs, call.signal);
    this.#redial();
    return route.next();
  }

  #stepAfter(search: Search, attempt: FailedAttempt): Step {
    const { kind, call } = search;
    const { server, ms, failure } = attempt;
    if (this.#isOver(call, kind, failure)) {
      throw saysLess(attempt, search) ? givenUp(search) : failure;
    }
    const cutShort = this.#cutShort(server, kind, failure);
    // A server that served for a while and then failed made progress: the route begins anew.
    if (ms > limits.attemptMs && cutShort === undefined && !kind.isWatch) {
      search.route = this.#route(kind);
      search.sinceMs = Date.now();
    }
    const step = search.route.next(cutShort ?? failure);
    this.lastFailure = search.route.summary();
    return step;
  }

  async #attempt<Result>(
    { address, wait }: { readonly address: string; readonly wait: Wait },
    { path, kind, attempt }: RoutedCall<Result>,
    call: CallLimits,
  ): Promise<Result> {
    const begun = performance.now();
    let session: Connection['session'];
    const control = new MonitoredAttempt(address, kind, call);
    try {
      this.#stalls.begin(control);
      const { deadline, signal } = call;
      const endpoint = this.#endpointOf(address);
      const connection = await this.#connections.open(
        endpoint,
        { deadline, signal, control },
        wait,
      );
      session = connection.session;
      control.session = session;
      control.mayHaveEffect = true;
      this.#table.wasReached = true;
      const result = await attempt(connection, {
        deadline: this.#attemptDeadline(deadline, kind),
        signal,
        control,
      });
      this.#answered(address, kind);
      this.trace(path, address, begun);
      return result;
    } catch (error) {
      const failure = errorOfCall(error, kind.errorOf);
      // A call that needs the leader comes here again only when it finds no shorter way.
      if (session !== undefined && failure.code === 'NOT_LEADER') session.forwards = true;
      if (isAnswerOfLeader(failure)) this.#answered(address, kind);
      else this.#noteFailure(address, kind, failure);
      this.trace(path, address, begun, failure);
      throw failure;
    } finally {
      this.#stalls.end(control);
    }
  }

  #answered(address: string, { prefers }: CallKind): void {
    this.lastFailure = undefined;
    this.#redials = 0;
    this.#table.served(address);
    this.#discovery.start();
    // Calls of the other kinds are answered without a leader, too.
    if (prefers === 'leader' || prefers === 'follower') this.state.change('ready');
  }

  /** The only address that answers may be that of a load balancer, which leads a new connection to another server. */
  #redial(): void {
    const [only, ...others] = this.#connections.standing;
    if (only?.session === undefined || others.length > 0) return;
    const ageMs = backoffMs(limits.redial, this.#redials);
    if (performance.now() - only.session.begunMs < ageMs) return;
    this.#redials += 1;
    only.redial();
  }

  #isOver(call: CallLimits, kind: CallKind, failure: MokvError): boolean {
    const isLate = this.#closing.signal.aborted || Date.now() >= call.deadline;
    return isLate || isFinalLimit(failure, kind, call);
  }

  /**
   * A read keeps half of its time for another server, in case this one is responsive but stuck. A call for the leader
   * keeps none, because its retry would queue behind the first attempt.
   */
  #attemptDeadline(deadline: number, { repeat, prefers }: CallKind): number {
    if (repeat !== 'always' || prefers === 'leader' || this.#table.size < 2) return deadline;
    const now = Date.now();
    return Math.min(now + Math.max((deadline - now) / 2, limits.attemptMs), deadline);
  }

  /** If a read has used up this server's share of its time, returns a failure after which other servers are tried. */
  #cutShort(address: string, kind: CallKind, failure: MokvError): MokvError | undefined {
    if (kind.repeat !== 'always' || failure.code !== 'DEADLINE_EXCEEDED') return undefined;
    this.#table.failed(address);
    return new MokvError('UNAVAILABLE', failure.message, { hint: failure.hint, cause: failure });
  }

  #noteFailure(address: string, kind: CallKind, failure: MokvError): void {
    const leader = leaderNamedBy(failure);
    if (leader !== undefined) this.#table.setLeader(leader);
    else if (failure.code === 'NO_LEADER' || failure.code === 'NOT_LEADER') {
      this.#table.unsetLeader(address);
    } else if (failure.code === 'UNAVAILABLE') {
      this.#table.failed(address);
    }
    if (canResume(failure) || isOfOtherCluster(failure)) this.#discovery.soon();
    // A forwarded pipeline may last for ever, and only discovery finds the short way for it.
    if (leader !== undefined) this.#discovery.start();
    if (!kind.isWatch || !(canResume(failure) || failure.code === 'RESOURCE_EXHAUSTED')) return;
    this.#table.avoid(address);
    // The only server that the client knows may be behind, and still name the others.
    if (this.#table.wasReached) this.#discovery.start();
    if (this.#connections.standing[0]?.address === address) this.#redial();
  }

  #route({ prefers }: CallKind): Route {
    const order = (): readonly string[] => {
      const servers = this.#table.servers((address) => this.#connections.inFlight(address));
      const addresses = serversInOrder(prefers, servers, this.#table.answered, Math.random);
      const { home } = this.#options;
      if (home === undefined || prefers === 'leader') return addresses;
      const first = formatHostPort(home);
      if (servers.some((one) => one.address === first && one.isBackingOff)) return addresses;
      return [first, ...addresses.filter((address) => address !== first)];
    };
    return new Route({
      order,
      wasReached: () => this.#table.wasReached,
      failFast: this.#options.failFast ?? false,
      random: Math.random,
    });
  }

  #endpointOf(address: string): HostPort {
    const endpoint = this.#table.endpointOf(address) ?? parseHostPort(address);
    if (endpoint !== undefined) return endpoint;
    throw new MokvError('UNAVAILABLE', `a server names "${address}" as the leader's address`);
  }
}

/** The error of a call whose time is over. It names the caller's patience only if no earlier deadline came first. */
function givenUp({ call, options, route, begunMs }: Search): MokvError {
  const isEarly = call.deadline + limits.passMs < begunMs + (options.patienceMs ?? 0);
  return isEarly ? route.summary() : afterPatience(route.summary(), options);
}

/** Whether the attempt that the deadline has cut off says less about the cause than those before it. */
function saysLess({ failure: { code }, ms }: FailedAttempt, { kind, route }: Search): boolean {
  const isSilent = code === 'DEADLINE_EXCEEDED' && kind.repeat === 'always';
  if (code !== 'UNAVAILABLE' && !isSilent) return false;
  if (route.summary().code === 'NO_LEADER') return true;
  return !isSilent && route.isRepeating && ms <= limits.attemptMs;
}

/**
 * Whether RESOURCE_EXHAUSTED ends the call. For a read it passes, as when a user has as many lists under way as a
 * server allows; but a stream without a deadline would wait for ever. The limits of writes are so large that a
 * caller who meets them must learn it.
 */
function isFinalLimit(
  { code }: MokvError,
  { repeat, isWatch }: CallKind,
  { deadline }: CallLimits,
): boolean {
  if (code !== 'RESOURCE_EXHAUSTED' || isWatch) return false;
  return repeat !== 'always' || deadline === Number.POSITIVE_INFINITY;
}
