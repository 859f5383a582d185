import type { Duplex } from 'node:stream';
import { scaled } from '../../shared/cluster/election-timeout.ts';
import type { Leader } from '../raft/output.ts';
import type { CallEnding, ForwardedCall } from '../server/grpc/leader-calls.ts';
import type { LocalNode } from '../server/local-node.ts';
import { LeaderConnection } from './leader-connection.ts';

const limits = {
  /** How long to wait before redialing a leader whose version does not support forwarding. */
  refusedMs: 5000,
  /** Calls to a former leader are abandoned after this long, since it may be partitioned. */
  formerLeaderMs: 5000,
  lookMs: 1000,
} as const;

export interface LeaderConnectionsOptions {
  readonly node: Pick<LocalNode, 'id' | 'leader' | 'clusterId' | 'electionTimeoutMs' | 'pacer'>;
  /** Resolves with undefined if the leader's version does not support forwarding. */
  dial(leader: Leader, signal: AbortSignal): Promise<Duplex | undefined>;
}

interface Used {
  readonly connection: LeaderConnection;
  /** When the peer was last seen as leader, from performance.now(). */
  ledMs: number;
}

/** Manages the connection to the leader, and connections to former leaders that still have pending calls. */
export class LeaderConnections {
  readonly #options: LeaderConnectionsOptions;
  readonly #used = new Map<string, Used>();
  readonly #retired = new Set<LeaderConnection>();
  #refusal: { readonly leaderId: string; readonly untilMs: number } | undefined;
  #looking: NodeJS.Timeout | undefined;

  constructor(options: LeaderConnectionsOptions) {
    this.#options = options;
  }

  /** Resolves with `refused` if the leader's version does not support forwarding. */
  async call(leader: Leader, call: ForwardedCall): Promise<CallEnding | 'refused'> {
    if (this.#refusal?.leaderId === leader.id && performance.now() < this.#refusal.untilMs) {
      return 'refused';
    }
    const connection = this.#connectionTo(leader);
    // Refresh `ledMs` here too, because a node may gain and lose leadership between two periodic checks.
    this.#used.set(leader.id, { connection, ledMs: performance.now() });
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
    for (const [id, { connection }] of this.#used) {
      if (id !== leaderId && connection.isDialing) connection.close('it is no longer the leader');
    }
  }

  close(): void {
    clearInterval(this.#looking);
    for (const { connection } of this.#used.values()) connection.close('the node is stopping');
    for (const connection of this.#retired) connection.close('the node is stopping');
  }

  #connectionTo(leader: Leader): LeaderConnection {
    const known = this.#used.get(leader.id)?.connection;
    if (known?.isRetired) this.#retired.add(known);
    else if (known?.isClosed === false) return known;
    this.#looking ??= setInterval(() => this.#look(), limits.lookMs).unref();
    const { node, dial } = this.#options;
    return new LeaderConnection({
      peer: leader.id,
      dial: (signal) => dial(leader, signal),
      clusterId: () => node.clusterId,
    });
  }

  #look(): void {
    const nowMs = performance.now();
    const leaderId = this.#options.node.leader?.id;
    for (const connection of this.#retired) {
      connection.look();
      if (connection.isClosed) this.#retired.delete(connection);
    }
    for (const [id, used] of this.#used) {
      used.connection.look();
      if (id === leaderId) used.ledMs = nowMs;
      else if (nowMs - used.ledMs > scaled(limits.formerLeaderMs, this.#options.node)) {
        used.connection.close('it is no longer the leader');
        this.#used.delete(id);
      }
    }
  }
}
