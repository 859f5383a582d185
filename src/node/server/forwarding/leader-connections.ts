import type { Duplex } from 'node:stream';
import { scaleTimeout } from '../../../shared/cluster/election-timeout.ts';
import type { Leader } from '../../raft/output.ts';
import type { ForwardedCall, LeaderCallResult } from '../grpc/leader-calls.ts';
import type { LocalNode } from '../local-node.ts';
import { LeaderConnection } from './leader-connection.ts';

const limits = {
  /** How long to wait before redialing a leader that does not support forwarding (Go mökv). */
  refusedMs: 5000,
  /** Calls to a former leader are abandoned after this long, since it may be partitioned. */
  formerLeaderMs: 5000,
  checkIntervalMs: 1000,
} as const;

export interface LeaderConnectionsOptions {
  readonly node: Pick<LocalNode, 'id' | 'leader' | 'clusterId' | 'electionTimeoutMs' | 'pacer'>;
  /** Resolves with undefined if the leader's version does not support forwarding. */
  dial(leader: Leader, signal: AbortSignal): Promise<Duplex | undefined>;
}

interface TrackedConnection {
  readonly connection: LeaderConnection;
  /** When the peer was last seen as leader, from performance.now(). */
  lastLeaderMs: number;
}

/** Manages the connection to the leader, and connections to former leaders that still have pending calls. */
export class LeaderConnections {
  readonly #options: LeaderConnectionsOptions;
  readonly #connections = new Map<string, TrackedConnection>();
  readonly #retired = new Set<LeaderConnection>();
  #refusal: { readonly leaderId: string; readonly untilMs: number } | undefined;
  #checkTimer: NodeJS.Timeout | undefined;

  constructor(options: LeaderConnectionsOptions) {
    this.#options = options;
  }

  /** Resolves with `refused` if the leader's version does not support forwarding. */
  async call(leader: Leader, call: ForwardedCall): Promise<LeaderCallResult | 'refused'> {
    if (this.#refusal?.leaderId === leader.id && performance.now() < this.#refusal.untilMs) {
      return 'refused';
    }
    const connection = this.#connectionTo(leader);
    // Refresh `lastLeaderMs` here too, because a node may gain and lose leadership between two periodic checks.
    this.#connections.set(leader.id, { connection, lastLeaderMs: performance.now() });
    const ending = await connection.call(call);
    if (ending === 'refused') {
      this.#refusal = { leaderId: leader.id, untilMs: performance.now() + limits.refusedMs };
    }
    return ending;
  }

  /**
   * Cancels dials to other nodes. The calls waiting on them were never sent, so all can safely go to the new leader.
   */
  cancelDialsExcept(leaderId: string): void {
    for (const [id, { connection }] of this.#connections) {
      if (id !== leaderId && connection.isDialing) connection.close('it is no longer the leader');
    }
  }

  close(): void {
    clearInterval(this.#checkTimer);
    for (const { connection } of this.#connections.values())
      connection.close('the node is stopping');
    for (const connection of this.#retired) connection.close('the node is stopping');
  }

  #connectionTo(leader: Leader): LeaderConnection {
    const known = this.#connections.get(leader.id)?.connection;
    if (known?.isRetired) this.#retired.add(known);
    else if (known?.isClosed === false) return known;
    this.#checkTimer ??= setInterval(
      () => this.#checkConnections(),
      limits.checkIntervalMs,
    ).unref();
    const { node, dial } = this.#options;
    return new LeaderConnection({
      peer: leader.id,
      dial: (signal) => dial(leader, signal),
      clusterId: () => node.clusterId,
    });
  }

  #checkConnections(): void {
    const nowMs = performance.now();
    const leaderId = this.#options.node.leader?.id;
    for (const connection of this.#retired) {
      connection.checkLiveness();
      if (connection.isClosed) this.#retired.delete(connection);
    }
    for (const [id, tracked] of this.#connections) {
      tracked.connection.checkLiveness();
      if (id === leaderId) tracked.lastLeaderMs = nowMs;
      else if (
        nowMs - tracked.lastLeaderMs >
        scaleTimeout(limits.formerLeaderMs, this.#options.node)
      ) {
        tracked.connection.close('it is no longer the leader');
        this.#connections.delete(id);
      }
    }
  }
}
