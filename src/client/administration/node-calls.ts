import type { api, mokv } from '../../api/gen/messages.js';
import { clusterService, kvService, type Method } from '../../api/services.ts';
import { LinkedAbortController } from '../../shared/async/abort.ts';
import { MokvError } from '../../shared/errors.ts';
import { formatHostPort, type HostPort, parseHostPort } from '../../shared/net/host-port.ts';
import { validateOptions } from '../check-arguments.ts';
import {
  type CallLimits,
  streamTimeoutMs,
  withIdleTimeout,
  withSharedDeadline,
} from '../connection/call-limits.ts';
import { FailedCall } from '../connection/call-status.ts';
import { isWrongCluster } from '../connection/cluster-pin.ts';
import type { Connection } from '../connection/connection.ts';
import { isIncompatible } from '../connection/connection-failure.ts';
import { droppedConnection } from '../connection/connection-pool.ts';
import type { CallOptions, NodeCallOptions } from '../kv-api.ts';
import { optionNames } from '../option-names.ts';
import { errorForCaller, toCallError, toReadError } from '../routing/call-errors.ts';
import { type CallKind, callKinds } from '../routing/call-kinds.ts';
import { runWithRestarts } from '../run-with-restarts.ts';
import type { ScheduledCalls } from '../scheduler/scheduled-calls.ts';

const limits = {
  /**
   * How long an upload must run before the client assumes that a server is receiving it, since the first chunks may
   * only have been buffered. Only an upload that has run this long is restarted after a failure.
   */
  servedMs: 1000,
  /** How long the other endpoints get to show a leader after one has reported none. */
  leaderSearchMs: 1000,
} as const;

const ranks = { empty: 0, member: 1, hasLeader: 2 } as const;

/** Ranks a node by how well it can describe the cluster. */
export function rankNode(servers: readonly unknown[], hasLeader: boolean): number {
  if (hasLeader) return ranks.hasLeader;
  return servers.length > 0 ? ranks.member : ranks.empty;
}

interface Upload<RequestShape> {
  requests(): AsyncIterable<RequestShape>;
  isLast(request: RequestShape): boolean;
}

/** Sends admin calls to the node specified by `at`, or by default to the best available server. */
export class NodeCalls {
  readonly endpoints: readonly HostPort[];
  readonly addresses: NodeAddresses;
  readonly #calls: ScheduledCalls;

  constructor(calls: ScheduledCalls, endpoints: readonly HostPort[]) {
    this.#calls = calls;
    this.endpoints = endpoints;
    this.addresses = new NodeAddresses(endpoints);
  }

  /** The client's single endpoint. Throws USAGE if more than one is configured. */
  get only(): HostPort {
    const [endpoint, ...others] = this.endpoints;
    if (endpoint !== undefined && others.length === 0) return endpoint;
    throw new MokvError('USAGE', `expected exactly one endpoint, got ${this.endpoints.length}`, {
      hint: `select a single node with ${optionNames.endpoint}`,
    });
  }

  /** With `rank` and without `at`, prefers the node that knows most about the cluster. */
  async unary<RequestShape, Request, ResponseShape, Response>(
    method: Method<RequestShape, Request, ResponseShape, Response>,
    request: RequestShape,
    kind: CallKind & { readonly rank?: (response: Response) => number },
    given: NodeCallOptions,
  ): Promise<Response> {
    const { at, ...options } = validateOptions('node', given);
    const started = performance.now();
    let failure: MokvError | undefined;
    try {
      if (at === undefined && kind.rank)
        return await this.#describe(method, request, kind.rank, options);
      if (at === undefined) return await this.#calls.unary(method, request, kind, options);
      return await this.#calls.request('request', options, async (_, limited) => {
        const call = this.#calls.resolveLimits(limited);
        return (await this.#open(at, call)).unary(method, request, call);
      });
    } catch (error) {
      failure = toCallError(error, kind.errorOf);
      throw errorForCaller(failure, options.signal);
    } finally {
      if (at)
        this.#calls.trace(method.path, formatHostPort(this.addresses.of(at)), started, failure);
    }
  }

  servers(call: CallOptions): Promise<api.GetServersResponse> {
    const rank = ({ servers }: api.GetServersResponse) =>
      rankNode(
        servers,
        servers.some((one) => one.isLeader),
      );
    return this.unary(kvService.getServers, {}, { ...callKinds.query, rank }, call);
  }

  /** Steers the next query to a node that has a leader, for responses that don't show whether their node is cut off. */
  async preferLeader(call: NodeCallOptions): Promise<void> {
    if (call.at === undefined && this.#calls.seeds.length > 1) await this.servers(call);
  }

  /** Returns the first status that names a leader. Rejects with `noLeader`'s error once every server was tried. */
  async statusWithLeader(
    noLeader: (status: mokv.v1.StatusResponse) => MokvError,
    given: CallOptions,
  ): Promise<mokv.v1.StatusResponse> {
    const options = validateOptions('node', given);
    const { status: method } = clusterService;
    try {
      return await this.#calls.run(
        method,
        callKinds.ledQuery,
        options,
        async (connection, call) => {
          const status = await connection.unary(method, { ofLeader: true }, call);
          this.addresses.update(status.servers);
          if (status.leaderId === '' && status.role !== 'leader') throw noLeader(status);
          return status;
        },
      );
    } catch (error) {
      throw errorForCaller(error, options.signal);
    }
  }

  /**
   * Starts a server-streaming RPC, which never times out unless `patienceMs` or a deadline is set. Breaking out of the
   * loop cancels the call.
   */
  async *stream<RequestShape, Request, ResponseShape, Response>(
    method: Method<RequestShape, Request, ResponseShape, Response>,
    request: RequestShape,
    given: NodeCallOptions,
  ): AsyncGenerator<Response, void, void> {
    const { at, ...checked } = validateOptions('node', given);
    const options =
      checked.patienceMs === undefined
        ? { perfDeadline: Number.POSITIVE_INFINITY, ...checked }
        : checked;
    const kind = callKinds.query;
    try {
      if (at === undefined) {
        yield* this.#calls.stream(method, request, kind, options);
        return;
      }
      const call = this.#calls.resolveLimits(options, streamTimeoutMs);
      const connection = await this.#open(at, call);
      yield* connection.stream(method, request, withIdleTimeout(call, options));
    } catch (error) {
      throw errorForCaller(toCallError(error, kind.errorOf), options.signal);
    }
  }

  /**
   * Makes a client-streaming RPC to the leader, restarting the upload if leadership changes or the connection is lost
   * before the last message (see `isLast`). Use only for RPCs that have no effect until their last message.
   */
  async upload<RequestShape, Request, ResponseShape, Response>(
    method: Method<RequestShape, Request, ResponseShape, Response>,
    { requests, isLast }: Upload<RequestShape>,
    given: CallOptions,
    timeoutMs: number,
  ): Promise<Response> {
    const checked = validateOptions('node', given);
    const attempt = async (connection: Connection, call: CallLimits, started: () => void) => {
      const startedMs = performance.now();
      const { control = { mayHaveEffect: false } } = call;
      control.mayHaveEffect = false;
      const sent = async function* (): AsyncGenerator<RequestShape, void, void> {
        for await (const request of requests()) {
          if (performance.now() - startedMs > limits.servedMs) started();
          control.mayHaveEffect ||= isLast(request);
          yield request;
        }
      };
      try {
        return await connection.upload(method, sent(), call);
      } catch (error) {
        const isLost = error instanceof FailedCall && error.source === 'connection';
        throw isLost && !control.mayHaveEffect ? toReadError(error) : error;
      }
    };
    try {
      // The deadline covers all attempts, whereas the idle timeout resets when the upload restarts.
      const options =
        checked.patienceMs === undefined
          ? { ...checked, ...this.#calls.resolveLimits(checked, timeoutMs), timeoutMs: undefined }
          : withSharedDeadline(checked);
      return await runWithRestarts((started) =>
        this.#calls.run(method, callKinds.leaderChange, options, (connection, part) =>
          attempt(connection, withIdleTimeout(part, options), started),
        ),
      );
    } catch (error) {
      throw errorForCaller(error, checked.signal);
    }
  }

  /** A node without a leader may be cut off or empty. The best endpoint then answers this and later queries. */
  async #describe<RequestShape, Request, ResponseShape, Response>(
    method: Method<RequestShape, Request, ResponseShape, Response>,
    request: RequestShape,
    rank: (response: Response) => number,
    options: CallOptions,
  ): Promise<Response> {
    const calls = this.#calls;
    const { perfDeadline, signal } = calls.resolveLimits(options);
    const first = await calls.unary(method, request, callKinds.query, options);
    if (rank(first) === ranks.hasLeader || calls.seeds.length < 2) return first;
    using search = new LinkedAbortController(signal);
    const started = performance.now();
    const waitMs = Math.min(limits.leaderSearchMs, (perfDeadline - started) / 2);
    const call = { perfDeadline: started + waitMs, signal: search.signal };
    let best = first;
    const answers = calls.seeds.map(async (seed) => {
      const response = await (await calls.open(seed, call)).unary(method, request, call);
      if (rank(response) <= rank(best)) return;
      best = response;
      if (rank(best) === ranks.hasLeader) search.abort();
      calls.prefer(seed);
      calls.trace(method.path, formatHostPort(seed), started);
    });
    await Promise.allSettled(answers);
    return best;
  }

  #open(node: HostPort, call: CallLimits): Promise<Connection> {
    const address = this.addresses.of(node);
    return this.#calls.open(address, call).catch((error: unknown) => {
      throw this.addresses.isConfigured(address) ? error : withDirectConnectionHint(error);
    });
  }
}

/**
 * Adds a hint to an UNAVAILABLE error that the node may be running but unreachable from this client. Used for addresses
 * that were discovered from the cluster rather than configured.
 */
function withDirectConnectionHint(error: unknown): unknown {
  if (!(error instanceof MokvError) || error.code !== 'UNAVAILABLE') return error;
  const isDropped = error.metadata.reason === droppedConnection;
  if (isDropped || isIncompatible(error) || isWrongCluster(error)) return error;
  return new MokvError(error.code, error.message, {
    hint:
      'this call needs a direct connection to the node and cannot be forwarded; ' +
      "run 'mokv member list' to see whether the node is up",
    metadata: error.metadata,
    cause: error.cause,
  });
}

/**
 * Maps each node's peer address to the address that clients should dial. The two differ behind a port forward. A client
 * address shared by several nodes (e.g. a load balancer) is ignored, because it cannot target a specific node.
 */
export class NodeAddresses {
  readonly #endpoints: ReadonlySet<string>;
  #addresses: ReadonlyMap<string, HostPort> = new Map();

  /** Addresses in `endpoints` are dialed as is, without mapping. */
  constructor(endpoints: readonly HostPort[]) {
    this.#endpoints = new Set(endpoints.map(formatHostPort));
  }

  /** Rebuilds the mapping from the servers in a status response. */
  update(servers: readonly mokv.v1.IRaftServer[]): void {
    const nodesAt = Map.groupBy(servers, ({ clientAddr }) => clientAddr ?? '');
    const addresses = new Map<string, HostPort>();
    for (const [text, nodes] of nodesAt) {
      const clientAddress = parseHostPort(text);
      const addr = nodes[0]?.addr;
      if (clientAddress !== undefined && addr && nodes.length === 1) {
        addresses.set(addr, clientAddress);
      }
    }
    this.#addresses = addresses;
  }

  of(node: HostPort): HostPort {
    return this.isConfigured(node) ? node : (this.#addresses.get(formatHostPort(node)) ?? node);
  }

  isConfigured(address: HostPort): boolean {
    return this.#endpoints.has(formatHostPort(address));
  }
}
