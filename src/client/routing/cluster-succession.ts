import { kvService } from '../../api/services.ts';
import { MokvError, throwUncaught } from '../../shared/errors.ts';
import type { CallLimits } from '../connection/call-limits.ts';
import { isWrongCluster } from '../connection/cluster-pin.ts';
import type { Connection } from '../connection/connection.ts';
import type { ConnectionPool } from '../connection/connection-pool.ts';
import { toCallError, toReadError } from './call-errors.ts';
import type { RememberedMembers } from './remembered-members.ts';
import type { ServerTable } from './server-table.ts';

const limits = {
  /** How long the endpoints get to show that the pinned cluster is still running. */
  probeMs: 1000,
} as const;

export interface PinOptions {
  /** The expected cluster ID. Defaults to the ID of the first cluster that responds. */
  readonly clusterId?: string | undefined;
  /**
   * Lets a new client switch from the expected cluster to one that was recovered or restored from it, and is called
   * when it does. If the ID comes from a context or an access file, the default emits a process warning.
   */
  readonly onRecovered?: ((clusterId: string) => void) | undefined;
}

export interface PinSource {
  /** The hint for a wrong-cluster error, if `clusterId` comes from a context or an access file. */
  readonly pinHint?: string | undefined;
  /** The file in which the context remembers the cluster's members. */
  readonly membersFile?: string | undefined;
}

/**
 * Moves a client to the cluster that replaced its pinned one in a disaster recovery. A client that has used the pinned
 * cluster never moves, because it may depend on writes, locks or revisions that the recovery lost.
 */
export class ClusterSuccession {
  readonly #table: ServerTable;
  readonly #connections: ConnectionPool;
  readonly #options: PinOptions & PinSource;
  readonly #remembered: RememberedMembers | undefined;

  constructor(
    table: ServerTable,
    connections: ConnectionPool,
    options: PinOptions & PinSource,
    remembered: RememberedMembers | undefined,
  ) {
    this.#table = table;
    this.#connections = connections;
    this.#options = options;
    this.#remembered = remembered;
  }

  /** Handles a wrong-cluster error. Resolves with whether the client now uses that server's cluster. */
  async follow({ metadata }: MokvError, call: CallLimits): Promise<boolean> {
    const { cluster_id: successor, recovered_from: former } = metadata;
    if (successor === undefined || former === undefined) return false;
    const { pin } = this.#connections;
    // While the pinned cluster has a leader, the other one is only a copy, such as a staging cluster.
    if (this.#mayLeave(former) && (await this.#hasLeader(former, call))) pin.isConfirmed = true;
    if (this.#mayLeave(former) && !call.signal?.aborted) {
      pin.id = successor;
      try {
        this.#options.onRecovered?.(successor);
      } catch (error) {
        throwUncaught(error);
      }
    }
    return pin.id === successor;
  }

  /** Checks a server's cluster ahead of a call that is never retried. Rejects only with a wrong-cluster error. */
  async verify(connection: Connection, call: CallLimits): Promise<void> {
    const { id, isConfirmed } = this.#connections.pin;
    if (id === undefined || isConfirmed) return;
    try {
      await connection.unary(kvService.getServers, {}, call);
    } catch (error) {
      const failure = toCallError(error, toReadError);
      if (isWrongCluster(failure) && !(await this.follow(failure, call)))
        throw this.explain(failure);
    }
  }

  /** Gives a wrong-cluster error the hint that fits the source of the pin, which the server doesn't know. */
  explain(failure: MokvError): MokvError {
    const { code, message, metadata, cause } = failure;
    const { clusterId, pinHint = 'correct the endpoints, or the option "clusterId"' } =
      this.#options;
    const isFixedByRestart = !clusterId || (metadata.recovered_from && this.#options.onRecovered);
    if (!isWrongCluster(failure) || isFixedByRestart) return failure;
    return new MokvError(code, message, { hint: pinHint, metadata, cause });
  }

  #mayLeave(former: string): boolean {
    const { id, isConfirmed } = this.#connections.pin;
    const { clusterId, onRecovered } = this.#options;
    return id === former && !isConfirmed && (!clusterId || onRecovered !== undefined);
  }

  async #hasLeader(id: string, { perfDeadline, signal }: CallLimits): Promise<boolean> {
    const now = performance.now();
    const call = { perfDeadline: now + Math.min(limits.probeMs, (perfDeadline - now) / 2), signal };
    // The search confirms the pin itself if it finds a leader.
    const search = this.#remembered?.search({ perfDeadline, signal });
    const answers = await Promise.allSettled(
      this.#table.seeds.map(async (endpoint) => {
        const connection = await this.#connections.open(endpoint, call);
        const { clusterId, servers } = await connection.unary(kvService.getServers, {}, call);
        return clusterId === id && servers.some(({ isLeader }) => isLeader);
      }),
    );
    await search;
    return answers.some((answer) => answer.status === 'fulfilled' && answer.value);
  }
}
