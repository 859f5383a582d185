import { setTimeout as delay } from 'node:timers/promises';
import { errorFromCallStatus } from '../../../api/error-status.ts';
import { ChurningMap } from '../../../shared/churning-map.ts';
import { notLeaderError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';
import type { Leader } from '../../raft/output.ts';
import type { AdmittedConnection } from '../../replica/transport/raft-listener.ts';
import { ForwardedCalls } from '../grpc/forwarded-calls.ts';
import type { Interceptor } from '../grpc/interceptor.ts';
import {
  type ForwardedCall,
  isConclusive,
  isLeaderLost,
  isNotLeaderFailure,
  type LeaderCalls,
  leaderWait,
  leaderWaitDeadline,
  type RetrySafety,
  toFailureResult,
} from '../grpc/leader-calls.ts';
import type { Rpc } from '../grpc/rpc.ts';
import { UserSemaphore } from '../memory/user-semaphore.ts';
import { writesMaxOf } from '../store/store-limits.ts';
import { leaderLostFailure } from './leader-connection.ts';
import { LeaderConnections, type LeaderConnectionsOptions } from './leader-connections.ts';
import { serveCalls } from './serve-calls.ts';

/** Limits how often a call is resent when the connection to the leader keeps breaking. */
const resendsMax = 3;

type ForwardingResult = Awaited<ReturnType<LeaderCalls['execute']>>;

/** A call awaiting a response from a specific leader. */
interface Attempt {
  readonly leaderId: string;
  end(ending: ForwardingResult): void;
}

export interface ForwardingOptions extends LeaderConnectionsOptions {
  readonly callsPerUserMax: number;
  isMember(id: string): boolean;
}

/**
 * Routes calls that only the leader can execute. Any node accepts them; a follower forwards them and relays the
 * leader's response. A call is forwarded at most one hop: a non-leader rejects a forwarded call.
 *
 * After a write is resent, errors that don't come from the state machine become OUTCOME_UNKNOWN, because the first
 * attempt may have been applied.
 */
export class Forwarding implements LeaderCalls {
  readonly #options: ForwardingOptions;
  readonly #slots: UserSemaphore;
  #localCalls: ForwardedCalls | undefined;
  readonly #connections: LeaderConnections;
  readonly #attempts = new ChurningMap<ForwardedCall, Attempt>();
  #pause: Promise<void> | undefined;
  #isClosed = false;

  constructor(options: ForwardingOptions) {
    this.#options = options;
    this.#connections = new LeaderConnections(options);
    this.#slots = new UserSemaphore({
      what: 'calls for the leader',
      perUserMax: options.callsPerUserMax,
      totalMax: writesMaxOf(options.callsPerUserMax),
      perUserKey: 'writes-per-user-max',
      totalKey: 'writes-per-user-max',
    });
  }

  /**
   * Registers the RPC methods that forwarded calls can invoke. Must be called before the node accepts connections. If
   * two methods share a path, the last one wins.
   */
  start(rpcs: readonly Rpc[], interceptor: Interceptor): void {
    this.#localCalls = new ForwardedCalls(rpcs, interceptor);
  }

  /** Serves calls forwarded by a peer. The listener has already verified the peer's certificate. */
  accept({ socket, peerId }: AdmittedConnection): void {
    const own = this.#localCalls;
    invariant(own !== undefined, 'forwarding must be started before connections are accepted');
    const memory = own.memory.connect(`node ${peerId}`);
    socket.once('close', () => own.memory.disconnect(memory));
    serveCalls(socket, memory, (call, clusterId) => {
      if (peerId !== undefined && !this.#options.isMember(peerId)) {
        const message = `${peerId} is not a member of this cluster`;
        return Promise.resolve(toFailureResult(new MokvError('UNAVAILABLE', message)));
      }
      return own.execute(call, clusterId, memory);
    });
  }

  async execute(call: ForwardedCall): Promise<ForwardingResult> {
    using _slot = this.#slots.take(call.caller.user ?? '');
    return await (call.member ? this.#send(call.member, call) : this.#executeWithResends(call));
  }

  /** Whether any client call on this node is awaiting a leader's response. */
  get hasOpenCalls(): boolean {
    return this.#attempts.size > 0;
  }

  /**
   * Abandons pending calls to former leaders if they are safe to resend to the new leader. A former leader may be hung
   * or partitioned.
   */
  leaderChanged(): void {
    const leaderId = this.#options.node.leader?.id;
    if (leaderId === undefined) return;
    this.#connections.cancelDialsExcept(leaderId);
    for (const [call, attempt] of this.#attempts) {
      if (attempt.leaderId === leaderId || safetyOf(call) === 'never') continue;
      attempt.end(leaderLostFailure(attempt.leaderId, 'it is no longer the leader'));
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#connections.close();
  }

  /** Executes a call. If the leader is lost, resends the call provided that it is safe to retry. */
  async #executeWithResends(call: ForwardedCall): Promise<ForwardingResult> {
    let ending = await this.#executeWhenLeaderAvailable(call);
    for (let resends = 0; resends < resendsMax && this.#canResend(call, ending); resends += 1) {
      const isWrite = safetyOf(call) === 'by id';
      if (isWrite) call.onResend?.();
      const next = await this.#executeWhenLeaderAvailable(call);
      if (!isWrite || isConclusive(next) || wasLost(next)) ending = next;
      else break;
    }
    return ending;
  }

  #canResend(call: ForwardedCall, ending: ForwardingResult): boolean {
    if (!wasLost(ending) || call.clientRetries || call.isCancelled() || this.#isClosed)
      return false;
    return safetyOf(call) !== 'never';
  }

  /**
   * Executes a call, retrying while there is no leader or a former leader rejects it. Calls from the mokv client
   * library fail immediately instead: the library does its own retries, which lets it distinguish a lost quorum from a
   * lost response.
   */
  async #executeWhenLeaderAvailable(call: ForwardedCall): Promise<ForwardingResult> {
    const giveUpMs = leaderWaitDeadline(call, this.#options.node);
    for (;;) {
      const ending = await this.#attempt(call);
      if (ending.type !== 'failure' || !isNotLeaderFailure(ending)) return ending;
      if (performance.now() >= giveUpMs) return ending;
      await this.#waitBeforeRetry(call, giveUpMs);
      if (call.isCancelled() || this.#isClosed) return ending;
    }
  }

  async #attempt(call: ForwardedCall): Promise<ForwardingResult> {
    const { leader } = this.#options.node;
    if (leader === undefined) return toFailureResult(notLeaderError(undefined));
    const { promise, resolve, reject } = Promise.withResolvers<ForwardingResult>();
    this.#attempts.set(call, { leaderId: leader.id, end: resolve });
    this.#send(leader, call).then(resolve, reject);
    try {
      return await promise;
    } finally {
      this.#attempts.delete(call);
    }
  }

  async #send(leader: Leader, call: ForwardedCall): Promise<ForwardingResult> {
    const { node } = this.#options;
    if (leader.id === node.id)
      return (
        this.#localCalls?.execute(call, node.clusterId) ??
        toFailureResult(notLeaderError(undefined))
      );
    const ending = await this.#connections.call(leader, call);
    return ending === 'refused' ? { type: 'refused', error: notLeaderError(leader) } : ending;
  }

  /**
   * Pauses before a retry, and for as long as there is no leader. All waiting calls share one timer and resume through
   * the scheduler, because retrying thousands at the same time would delay the election.
   */
  async #waitBeforeRetry(call: ForwardedCall, giveUpMs: number): Promise<void> {
    const { node } = this.#options;
    do {
      this.#pause ??= delay(leaderWait.pauseMs).then(() => {
        this.#pause = undefined;
      });
      await this.#pause;
      if (call.isCancelled() || this.#isClosed) return;
    } while (node.leader === undefined && performance.now() < giveUpMs);
    await new Promise<void>((resolve) => node.pacer.connectionScheduler.later(resolve));
  }
}

function safetyOf({ retrySafety }: ForwardedCall): RetrySafety {
  return retrySafety?.() ?? 'never';
}

function wasLost(ending: ForwardingResult): boolean {
  return ending.type === 'failure' && isLeaderLost(errorFromCallStatus(ending.status));
}
