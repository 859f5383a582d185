import { kvService } from '../../api/services.ts';
import { backoffMs } from '../../shared/async/backoff.ts';
import { RepeatedTask } from '../../shared/async/repeated-task.ts';
import { resolver } from '../../shared/net/resolver.ts';
import type { CallLimits } from '../connection/call-limits.ts';
import type { ConnectionPool } from '../connection/connection-pool.ts';
import { toCallError, toReadError } from './call-errors.ts';
import type { StateTracker } from './client-state.ts';
import type { RememberedMembers } from './remembered-members.ts';
import { type ListedServer, type ServerTable, toListedServers } from './server-table.ts';

const limits = {
  /**
   * Delay between receiving the first response and starting server discovery, so that programs that make a single call
   * skip discovery.
   */
  firstMs: 250,
  everyMs: 30_000,
  /** Discovery interval while no leader is known or reachable. Doubles each time the reported leader is unreachable. */
  leaderlessMs: 2000,
  /** Minimum interval between queries, no matter how many calls fail. */
  pauseMs: 200,
  queryTimeoutMs: 1000,
  /** Minimum interval between lookups of a seed's host name that failing calls cause. */
  lookupMs: 1000,
} as const;

/**
 * Keeps the server table up to date. In the background, queries all servers concurrently for the server list and
 * measures their round-trip times. The leader's list takes precedence.
 */
export class ServerDiscovery {
  /** Undefined unless the endpoints come from a context. */
  readonly remembered: RememberedMembers | undefined;
  readonly #table: ServerTable;
  readonly #connections: ConnectionPool;
  readonly #state: StateTracker;
  readonly #queries = new RepeatedTask(() => this.#queryAll(), limits.pauseMs);
  #isStarted = false;
  #isClosed = false;
  /** The number of consecutive queries in which the reported leader was unreachable. */
  #misses = 0;

  constructor(
    table: ServerTable,
    connections: ConnectionPool,
    state: StateTracker,
    remembered?: RememberedMembers,
  ) {
    this.remembered = remembered;
    this.#table = table;
    this.#connections = connections;
    this.#state = state;
  }

  /** Starts discovery. Called after the cluster's first response. */
  start(): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    this.#queries.runAfter(limits.firstMs);
  }

  /** Schedules an early refresh after a failure that an outdated server list could explain. */
  refreshSoon(): void {
    if (this.#isStarted) this.#queries.runSoon();
  }

  /** Updates the addresses of a seed's host name in the background. Shares its lookup with a connection attempt. */
  resolveSeed(address: string): void {
    const seed = this.#table.isSeed(address) ? this.#table.endpointOf(address) : undefined;
    if (seed === undefined) return;
    const isVerified = this.#connections.pin.id !== undefined;
    resolver.resolve(seed.host, { maxAgeMs: limits.lookupMs, isVerified }).then(
      (found) => this.#table.setAddresses(seed, found),
      // The connection attempt reports the failure.
      () => undefined,
    );
  }

  /**
   * Fetches one server's list and applies it. Resolves with an empty list if the server rejects the query, or undefined
   * if it does not respond.
   */
  async probe(address: string, signal: AbortSignal): Promise<readonly ListedServer[] | undefined> {
    const servers = await this.#query(address, { perfDeadline: Number.POSITIVE_INFINITY, signal });
    if (servers?.length) this.#table.list(servers);
    return servers;
  }

  close(): void {
    this.#isClosed = true;
    this.#queries.close();
    this.remembered?.stopSearching();
  }

  /** @returns the delay until the next query, in milliseconds. */
  async #queryAll(): Promise<number> {
    // Whether any server responded, even with an error.
    let hasResponse = false;
    let isFromLeader = false;
    let hasLeader = false;
    let hasNew = false;
    const query = async (address: string): Promise<void> => {
      const servers = await this.#query(address, {
        perfDeadline: performance.now() + limits.queryTimeoutMs,
      });
      hasResponse ||= servers !== undefined;
      if (this.#isClosed || isFromLeader || !servers?.length) return;
      isFromLeader = servers.some((one) => one.isLeader && one.address === address);
      hasLeader ||= servers.some(({ isLeader }) => isLeader);
      if (this.#table.list(servers)) hasNew = true;
    };
    await Promise.all(this.#table.polled.map(query));
    if (this.#isClosed) return limits.everyMs;
    this.#connections.keepOnly(new Set(this.#table.addresses));
    const { reachesLeader } = this.#table;
    if (reachesLeader) this.#connections.stopForwarding();
    this.#misses = hasLeader && !reachesLeader ? this.#misses + 1 : 0;
    if (!hasResponse) this.#state.change('unreachable');
    else if (hasLeader) this.#state.change('ready');
    if (hasNew) return limits.pauseMs;
    if (reachesLeader) return limits.everyMs;
    return backoffMs({ initialMs: limits.leaderlessMs, maxMs: limits.everyMs }, this.#misses);
  }

  async #query(address: string, call: CallLimits): Promise<readonly ListedServer[] | undefined> {
    const endpoint = this.#table.endpointOf(address);
    if (endpoint === undefined) return undefined;
    try {
      const connection = await this.#connections.open(endpoint, call);
      const sentAt = performance.now();
      const response = await connection.unary(kvService.getServers, {}, call);
      const { id } = this.#connections.pin;
      if (id !== undefined && response.clusterId !== id) {
        // Ignore the list from a server that has not joined a cluster, or whose cluster has no ID.
        this.#table.recordFailure(address);
        return [];
      }
      // Discard very slow samples, which reflect a paused process rather than network latency.
      const rttMs = performance.now() - sentAt;
      if (rttMs <= limits.queryTimeoutMs) this.#table.recordRtt(address, rttMs);
      this.#table.markReachable(address);
      this.remembered?.record(response);
      return toListedServers(response);
    } catch (error) {
      // Discovery is best effort, because calls can be routed without the list.
      const { code } = toCallError(error, toReadError);
      if (code === 'CANCELLED') return undefined;
      this.#table.recordFailure(address);
      return code === 'UNAVAILABLE' || code === 'DEADLINE_EXCEEDED' ? undefined : [];
    }
  }
}
