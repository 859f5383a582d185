import { setTimeout as delay } from 'node:timers/promises';
import { MokvError } from '../../shared/errors.ts';
import { invariant } from '../../shared/invariant.ts';
import { notLeader } from '../../shared/leader-errors.ts';
import type { Gate } from '../server/grpc/call-context.ts';
import { ForwardedCalls } from '../server/grpc/forwarded-calls.ts';
import {
  endOfLeaderWait,
  type ForwardedCall,
  failureOf,
  isLeader,
  isRefusal,
  type LeaderCalls,
  leaderWait,
} from '../server/grpc/leader-calls.ts';
import type { Rpc } from '../server/grpc/rpc.ts';
import { UserSemaphore, writesMaxOf } from '../server/store/store-limits.ts';
import type { AdmittedConnection } from '../transport/raft-listener.ts';
import { LeaderConnections, type LeaderConnectionsOptions } from './leader-connections.ts';
import { serveCalls } from './served-connection.ts';

export interface ForwardingOptions extends LeaderConnectionsOptions {
  readonly callsPerUserMax: number;
  isMember(id: string): boolean;
}

/**
 * Calls that only the leader can execute. Any node takes them. One that does not lead passes them on, and answers with
 * what the leader says. A call is passed on once at most: a node that gets one and does not lead refuses it.
 */
export class Forwarding implements LeaderCalls {
  readonly #options: ForwardingOptions;
  readonly #places: UserSemaphore;
  #own: ForwardedCalls | undefined;
  readonly #connections: LeaderConnections;
  #pause: Promise<void> | undefined;
  #isClosed = false;

  constructor(options: ForwardingOptions) {
    this.#options = options;
    this.#connections = new LeaderConnections(options);
    this.#places = new UserSemaphore({
      what: 'calls for the leader',
      perUserMax: options.callsPerUserMax,
      totalMax: writesMaxOf(options.callsPerUserMax),
      perUserKey: 'writes-per-user-max',
      totalKey: 'writes-per-user-max',
    });
  }

  /** Must be called before the node takes connections. Of two methods with one path, the later one counts. */
  start(rpcs: readonly Rpc[], gate: Gate): void {
    this.#own = new ForwardedCalls(rpcs, gate);
  }

  /** Executes the calls of another node. The listener has checked its certificate. */
  accept({ socket, peerId }: AdmittedConnection): void {
    const own = this.#own;
    invariant(own !== undefined, 'a node takes connections after its start');
    const memory = own.memory.connect(`node ${peerId}`);
    socket.once('close', () => own.memory.disconnect(memory));
    serveCalls(socket, memory, (call, clusterId) => {
      if (peerId !== undefined && !this.#options.isMember(peerId)) {
        const message = `${peerId} is no member of this cluster`;
        return Promise.resolve(failureOf(new MokvError('UNAVAILABLE', message)));
      }
      return own.execute(call, clusterId, memory);
    });
  }

  async execute(call: ForwardedCall): ReturnType<LeaderCalls['execute']> {
    using _place = this.#places.take(call.caller.user ?? '');
    return await this.#executeSoon(call);
  }

  close(): void {
    this.#isClosed = true;
    this.#connections.close();
  }

  /** Tries again while nobody leads, or the node that did refuses the call. */
  async #executeSoon(call: ForwardedCall): ReturnType<LeaderCalls['execute']> {
    const giveUpMs = endOfLeaderWait(call, this.#options.node);
    for (;;) {
      const ending = await this.#attempt(call);
      if (ending.type !== 'failure' || !isRefusal(ending)) return ending;
      if (Date.now() >= giveUpMs) return ending;
      await this.#untilLater();
      if (call.isCancelled() || this.#isClosed) return ending;
    }
  }

  async #attempt(call: ForwardedCall): ReturnType<LeaderCalls['execute']> {
    const { node } = this.#options;
    const { leader } = node;
    if (leader === undefined) return failureOf(notLeader(undefined));
    if (isLeader(node))
      return this.#own?.execute(call, node.clusterId) ?? failureOf(notLeader(undefined));
    const ending = await this.#connections.call(leader, call);
    return ending === 'refused' ? { type: 'refused', error: notLeader(leader) } : ending;
  }

  /** All calls that wait share one timer, and then take turns: thousands at once would hold the election up. */
  async #untilLater(): Promise<void> {
    this.#pause ??= delay(leaderWait.pauseMs).then(() => {
      this.#pause = undefined;
    });
    await this.#pause;
    await new Promise<void>((resolve) => this.#options.node.pacer.crowd.later(resolve));
  }
}
