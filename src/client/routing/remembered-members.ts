import type { api } from '../../api/gen/messages.js';
import { kvService } from '../../api/services.ts';
import { within } from '../../shared/async/within.ts';
import { isStaleNodeError } from '../../shared/cluster/leader-errors.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import type { CallLimits } from '../connection/call-limits.ts';
import type { ClusterPin } from '../connection/cluster-pin.ts';
import type { Connection } from '../connection/connection.ts';
import { ConnectionPool } from '../connection/connection-pool.ts';
import type { TlsSecurity } from '../connection/credentials.ts';
import { type Members, readMembers, writeMembers } from '../contexts/members-file.ts';
import { toCallError, toReadError } from './call-errors.ts';
import { type ServerTable, toListedServers } from './server-table.ts';

const limits = {
  /** A fallback connects to all of them concurrently. */
  membersMax: 16,
  /** Includes connecting, which takes several round trips. */
  queryTimeoutMs: 2000,
} as const;

/**
 * Saves the cluster's members for later clients of the same context, and finds the cluster through the saved members
 * when the configured endpoints fail.
 *
 * The members are not treated as endpoints: behind a load balancer they may all be unreachable, and trying them in turn
 * would use up the deadline. They are queried concurrently, and only one with the saved cluster ID counts.
 */
export class RememberedMembers {
  readonly #path: string;
  readonly #security: TlsSecurity;
  readonly #table: ServerTable;
  readonly #pin: ClusterPin;
  /** The context's cluster ID, if it is pinned. */
  readonly #savedId: string | undefined;
  readonly #asked = new WeakSet<Connection>();
  #search: { readonly pool: ConnectionPool; readonly done: Promise<unknown> } | undefined;
  /** Set once the table has a list with a leader, which is newer than the file, or the client has closed. */
  #isFinished = false;

  constructor(path: string, security: TlsSecurity, table: ServerTable, pin: ClusterPin) {
    this.#path = path;
    this.#security = security;
    this.#table = table;
    this.#pin = pin;
    this.#savedId = pin.id;
  }

  /**
   * Requests the server list alongside a connection's first call, because short commands exit before discovery starts.
   * Nothing waits for the response, and the call itself reports any failure.
   */
  learnFrom(connection: Connection): void {
    if (this.#isFinished || this.#asked.has(connection)) return;
    this.#asked.add(connection);
    connection.unary(kvService.getServers, {}, queryLimits()).then(
      (response) => this.#save(response),
      () => undefined,
    );
  }

  /** Records a server list that is also applied to the table. */
  record(response: api.GetServersResponse): void {
    if (this.#save(response)) this.stopSearching();
  }

  /** Queries the saved members, and adds the servers they list to the table. Waits half the call's time at most. */
  async search({ perfDeadline, signal }: CallLimits = queryLimits()): Promise<void> {
    if (this.#isFinished) return;
    this.#search ??= this.#startSearch();
    const waitMs = Math.min((perfDeadline - performance.now()) / 2, limits.queryTimeoutMs);
    if (this.#search) await within(Math.max(waitMs, 0), this.#search.done, signal);
  }

  stopSearching(): void {
    this.#isFinished = true;
    this.#search?.pool.close();
  }

  #startSearch() {
    const saved = readMembers(this.#path);
    if (saved === undefined || saved.cluster !== (this.#pin.id ?? saved.cluster)) return undefined;
    // Use separate connections, so that an unpinned client adopts the saved ID only if that cluster responds.
    const pool = new ConnectionPool(this.#security, saved.cluster);
    const queries = saved.addresses
      .filter((address) => this.#table.endpointOf(address) === undefined)
      .map((address) => this.#query(pool, address, saved));
    const done = Promise.allSettled(queries).then(() => {
      pool.close();
      this.#search = undefined;
    });
    return { pool, done };
  }

  async #query(pool: ConnectionPool, address: string, { cluster }: Members): Promise<void> {
    const call = queryLimits();
    const connection = await pool.open(parseEndpoint(address), call);
    const response = await connection
      .unary(kvService.getServers, {}, call)
      .catch((error: unknown) => {
        // Without a quorum, a member cannot authenticate the user. Calls should wait for it and report its error.
        if (!isStaleNodeError(toCallError(error, toReadError))) throw error;
      });
    if (this.#isFinished || (response && response.clusterId !== cluster)) return;
    this.#pin.id ??= cluster;
    if (this.#pin.id !== cluster) return;
    if (response === undefined) {
      this.#table.list(
        [...this.#table.addresses, address].map((one) => ({
          id: undefined,
          address: one,
          isLeader: false,
        })),
      );
      return;
    }
    this.#table.list(toListedServers(response));
    this.#table.markReachable(address);
    // With a leader, this cluster is alive, so the client must not follow a restored copy at a configured endpoint.
    this.#pin.isConfirmed ||= this.#table.leader !== undefined;
    this.record(response);
  }

  /** @returns false without saving if the list has no leader, as on a removed node, or is from another cluster. */
  #save(response: api.GetServersResponse): boolean {
    const servers = toListedServers(response);
    const cluster = this.#savedId ?? this.#pin.id;
    if (response.clusterId !== cluster || !servers.some(({ isLeader }) => isLeader)) return false;
    const addresses = [...new Set(servers.map(({ address }) => address))];
    writeMembers(this.#path, { cluster, addresses: addresses.slice(0, limits.membersMax) });
    return true;
  }
}

function queryLimits(): CallLimits {
  return { perfDeadline: performance.now() + limits.queryTimeoutMs };
}
