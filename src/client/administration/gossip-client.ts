import type { mokv } from '../../api/gen/messages.js';
import { gossipService } from '../../api/services.ts';
import type { CallLimits } from '../connection/call-limits.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { NodeCalls } from './node-calls.ts';

export type KeyOperation = 'list' | 'install' | 'use' | 'remove';

/** Inspects and changes the gossip pool, through the first endpoint that answers. */
export class GossipClient {
  readonly #calls: NodeCalls;

  constructor(calls: NodeCalls) {
    this.#calls = calls;
  }

  async members(call: CallLimits): Promise<mokv.v1.MembersResponse> {
    return await this.#calls.unary(gossipService.members, {}, callKinds.query, call);
  }

  /**
   * Estimates the round trip between two members. An empty name stands for the node that answers. Rejects with
   * UNAVAILABLE while there is no estimate.
   */
  async rttMs(from: string, to: string, call: CallLimits): Promise<number> {
    const request = { from, to };
    const { rttMs } = await this.#calls.unary(gossipService.rtt, request, callKinds.query, call);
    return rttMs;
  }

  /** Yields the events of the pool from now on. Leaving the loop early ends the call. */
  events(call: CallLimits): AsyncGenerator<mokv.v1.PoolEvent, void, void> {
    return this.#calls.stream(gossipService.events, {}, call);
  }

  async join(addrs: string[], call: CallLimits): Promise<readonly mokv.v1.IJoinResult[]> {
    const request = { addrs };
    const { results } = await this.#calls.unary(
      gossipService.join,
      request,
      callKinds.change,
      call,
    );
    return results;
  }

  async forceLeave(name: string, prune: boolean, call: CallLimits): Promise<void> {
    await this.#calls.unary(gossipService.forceLeave, { name, prune }, callKinds.change, call);
  }

  /** Reads or changes the encryption keys of all members. @returns the answer of each. */
  async keys(
    operation: KeyOperation,
    key: Uint8Array,
    call: CallLimits,
  ): Promise<readonly mokv.v1.IKeyAnswer[]> {
    const request = { operation, key };
    const kind = operation === 'list' ? callKinds.query : callKinds.change;
    const { answers } = await this.#calls.unary(gossipService.keys, request, kind, call);
    return answers;
  }

  async sendEvent(name: string, payload: Uint8Array, call: CallLimits): Promise<void> {
    const request = { name, payload };
    await this.#calls.unary(gossipService.sendEvent, request, callKinds.change, call);
  }

  /**
   * Yields the answers of the members to a query, as they come, until its time is over. Leaving the loop early ends the
   * call.
   */
  query(
    name: string,
    payload: Uint8Array,
    call: CallLimits,
  ): AsyncGenerator<mokv.v1.QueryAnswer, void, void> {
    return this.#calls.stream(gossipService.query, { name, payload }, call);
  }

  /**
   * Has the node at the only endpoint leave the pool and the cluster, and stop. Rejects with USAGE if there are several
   * endpoints.
   */
  async leave(call: CallLimits): Promise<void> {
    const options = { ...call, at: this.#calls.only };
    await this.#calls.unary(gossipService.leave, {}, callKinds.change, options);
  }
}
