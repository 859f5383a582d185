import { kvService } from '../../api/services.ts';
import { RepeatedTask } from '../../shared/repeated-task.ts';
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
  /** Whether a server answered in this run, if only that this caller may not read the list. */
  #isAnswered = false;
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

  close(): void {
    this.#isClosed = true;
    this.#queries.close();
  }

  /** @returns the milliseconds until the next time. */
  async #queryAll(): Promise<number> {
    this.#isAnswered = false;
    let isFromLeader = false;
    let isLed = false;
    let hasNew = false;
    const query = async (address: string): Promise<void> => {
      const servers = await this.#query(address);
      if (this.#isClosed || isFromLeader || servers.length === 0) return;
      isFromLeader = servers.some((one) => one.isLeader && one.address === address);
      isLed ||= servers.some(({ isLeader }) => isLeader);
      if (this.#table.list(servers)) hasNew = true;
    };
    await Promise.all(this.#addresses.map(query));
    if (this.#isClosed) return limits.everyMs;
    this.#connections.keepOnly(new Set(this.#addresses));
    const { reachesLeader } = this.#table;
    if (reachesLeader) this.#connections.stopForwarding();
    this.#misses = isLed && !reachesLeader ? this.#misses + 1 : 0;
    if (!this.#isAnswered) this.#state.change('unreachable');
    else if (isLed) this.#state.change('ready');
    if (hasNew) return limits.pauseMs;
    if (reachesLeader) return limits.everyMs;
    return Math.min(limits.leaderlessMs * 2 ** this.#misses, limits.everyMs);
  }

  get #addresses(): string[] {
    return this.#table.servers(() => 0).map(({ address }) => address);
  }

  /** The list that one server gives; empty when it gives none. */
  async #query(address: string): Promise<readonly ListedServer[]> {
    const endpoint = this.#table.endpointOf(address);
    if (endpoint === undefined) return [];
    const call = { deadline: Date.now() + limits.answerMs };
    try {
      const connection = await this.#connections.open(endpoint, call);
      const sentAt = performance.now();
      const { servers, clusterId } = await connection.unary(kvService.getServers, {}, call);
      this.#isAnswered = true;
      const { id } = this.#connections.pin;
      if (id !== undefined && clusterId !== id) {
        // A server of no cluster yet, or of one without an id. Its list must not replace ours.
        this.#table.failed(address);
        return [];
      }
      this.#table.measured(address, performance.now() - sentAt);
      this.#table.reached(address);
      return servers.map(({ id, rpcAddr, isLeader }) => ({
        id: id || undefined,
        address: rpcAddr ?? '',
        isLeader: isLeader ?? false,
      }));
    } catch (error) {
      // The list only helps: calls find their way without it.
      const { code } = errorOfCall(error, readErrorOf);
      this.#isAnswered ||= code !== 'UNAVAILABLE' && code !== 'DEADLINE_EXCEEDED';
      this.#table.failed(address);
      return [];
    }
  }
}
