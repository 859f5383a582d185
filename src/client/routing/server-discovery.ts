import { kvService } from '../../api/services.ts';
import { backoffMs } from '../../shared/async/backoff.ts';
import { RepeatedTask } from '../../shared/async/repeated-task.ts';
import type { CallLimits } from '../connection/call-limits.ts';
import type { ConnectionPool } from '../connection/connection-pool.ts';
import { errorOfCall, readErrorOf } from './call-errors.ts';
import type { StateReport } from './client-state.ts';
import type { ListedServer, ServerTable } from './server-table.ts';

const limits = {
  /** The delay of the first query after the first answer. A program that makes one call and ends needs no list. */
  firstMs: 250,
  everyMs: 30_000,
  /**
   * The time between queries while no server names a leader. It doubles each time while the named one cannot be
   * reached.
   */
  leaderlessMs: 2000,
  /** The shortest time between two queries, however many calls fail. */
  pauseMs: 200,
  answerMs: 1000,
} as const;

/**
 * Keeps the table of servers up to date: queries all of them at once for the list of servers, in the background, and
 * measures their round trips. The list of the leader counts more than those of the others.
 */
export class ServerDiscovery {
  readonly #table: ServerTable;
  readonly #connections: ConnectionPool;
  readonly #state: StateReport;
  readonly #queries = new RepeatedTask(() => this.#queryAll(), limits.pauseMs);
  #isStarted = false;
  #isClosed = false;
  /** How often in a row the leader that was named could not be reached. */
  #misses = 0;

  constructor(table: ServerTable, connections: ConnectionPool, state: StateReport) {
    this.#table = table;
    this.#connections = connections;
    this.#state = state;
  }

  /** Called when the cluster has answered for the first time. */
  start(): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    this.#queries.after(limits.firstMs);
  }

  /** Called when a call met a failure that the list may explain. */
  soon(): void {
    if (this.#isStarted) this.#queries.soon();
  }

  /**
   * Asks one server for its list, and adopts it. Resolves with an empty list if the server refuses, and with undefined
   * if it does not answer.
   */
  async probe(address: string, signal: AbortSignal): Promise<readonly ListedServer[] | undefined> {
    const servers = await this.#query(address, { deadline: Number.POSITIVE_INFINITY, signal });
    if (servers?.length) this.#table.list(servers);
    return servers;
  }

  close(): void {
    this.#isClosed = true;
    this.#queries.close();
  }

  /** @returns the milliseconds until the next time. */
  async #queryAll(): Promise<number> {
    // A refusal to show the list counts as an answer.
    let isAnswered = false;
    let isFromLeader = false;
    let isLed = false;
    let hasNew = false;
    const query = async (address: string): Promise<void> => {
      const servers = await this.#query(address, { deadline: Date.now() + limits.answerMs });
      isAnswered ||= servers !== undefined;
      if (this.#isClosed || isFromLeader || !servers?.length) return;
      isFromLeader = servers.some((one) => one.isLeader && one.address === address);
      isLed ||= servers.some(({ isLeader }) => isLeader);
      if (this.#table.list(servers)) hasNew = true;
    };
    await Promise.all(this.#table.addresses.map(query));
    if (this.#isClosed) return limits.everyMs;
    this.#connections.keepOnly(new Set(this.#table.addresses));
    const { reachesLeader } = this.#table;
    if (reachesLeader) this.#connections.stopForwarding();
    this.#misses = isLed && !reachesLeader ? this.#misses + 1 : 0;
    if (!isAnswered) this.#state.change('unreachable');
    else if (isLed) this.#state.change('ready');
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
      const { servers, clusterId } = await connection.unary(kvService.getServers, {}, call);
      const { id } = this.#connections.pin;
      if (id !== undefined && clusterId !== id) {
        // A server of no cluster yet, or of one without an id. Its list must not replace ours.
        this.#table.failed(address);
        return [];
      }
      // A longer time is a pause of the server or of this process, not the distance.
      const rttMs = performance.now() - sentAt;
      if (rttMs <= limits.answerMs) this.#table.measured(address, rttMs);
      this.#table.reached(address);
      return servers.map(({ id, rpcAddr, isLeader }) => ({
        id: id || undefined,
        address: rpcAddr ?? '',
        isLeader: isLeader ?? false,
      }));
    } catch (error) {
      // The list only helps: calls find their way without it.
      const { code } = errorOfCall(error, readErrorOf);
      if (code === 'CANCELLED') return undefined;
      this.#table.failed(address);
      return code === 'UNAVAILABLE' || code === 'DEADLINE_EXCEEDED' ? undefined : [];
    }
  }
}
