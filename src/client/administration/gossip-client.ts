import type { mokv } from '../../api/gen/messages.js';
import { gossipService } from '../../api/services.ts';
import type { CallOptions } from '../kv-api.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { NodeCalls } from './node-calls.ts';

export type KeyOperation = 'list' | 'install' | 'use' | 'remove';

/** Inspects and manages the gossip pool through the first endpoint that responds. */
export class GossipClient {
  readonly #calls: NodeCalls;

  constructor(calls: NodeCalls) {
    this.#calls = calls;
  }

  /** Prefers a node that has a leader, because one that is cut off reports all others as failed. */
  async members(call: CallOptions): Promise<mokv.v1.MembersResponse> {
    await this.#calls.preferLeader(call);
    return await this.#calls.unary(gossipService.members, {}, callKinds.query, call);
  }

  /**
   * Estimates the round-trip time between two members. An empty name means the node that handles the call. Rejects with
   * UNAVAILABLE until an estimate is available.
   */
  async rttMs(from: string, to: string, call: CallOptions): Promise<number> {
    const request = { from, to };
    const { rttMs } = await this.#calls.unary(gossipService.rtt, request, callKinds.query, call);
    return rttMs;
  }

  /** Yields new gossip events as they occur. Breaking out of the loop cancels the call. */
  events(call: CallOptions): AsyncGenerator<mokv.v1.PoolEvent, void, void> {
    return this.#calls.stream(gossipService.events, {}, call);
  }

  async join(addrs: string[], call: CallOptions): Promise<readonly mokv.v1.IJoinResult[]> {
    const request = { addrs };
    const { results } = await this.#calls.unary(
      gossipService.join,
      request,
      callKinds.change,
      call,
    );
    return results;
  }

  async forceLeave(name: string, prune: boolean, call: CallOptions): Promise<void> {
    await this.#calls.unary(gossipService.forceLeave, { name, prune }, callKinds.change, call);
  }

  /**
   * Lists or changes the gossip encryption keys on all members.
   * @returns each member's response.
   */
  async keys(
    operation: KeyOperation,
    key: Uint8Array,
    call: CallOptions,
  ): Promise<readonly mokv.v1.IKeyAnswer[]> {
    return (await this.keysWithDetails(operation, key, call)).answers;
  }

  /** Like `keys`, but also reports whether the members that are down will get the keys. */
  keysWithDetails(
    operation: KeyOperation,
    key: Uint8Array,
    call: CallOptions,
  ): Promise<mokv.v1.KeysResponse> {
    const kind = operation === 'list' ? callKinds.query : callKinds.change;
    return this.#calls.unary(gossipService.keys, { operation, key }, kind, call);
  }

  async sendEvent(name: string, payload: Uint8Array, call: CallOptions): Promise<void> {
    const request = { name, payload };
    await this.#calls.unary(gossipService.sendEvent, request, callKinds.change, call);
  }

  /**
   * Sends a query and yields the members' responses until the query times out. Breaking out of the loop cancels the
   * call.
   */
  query(
    name: string,
    payload: Uint8Array,
    call: CallOptions,
  ): AsyncGenerator<mokv.v1.QueryAnswer, void, void> {
    return this.#calls.stream(gossipService.query, { name, payload }, call);
  }

  /**
   * Makes the node at the client's endpoint leave the gossip pool and the cluster, then shut down. Rejects with USAGE
   * if more than one endpoint is configured.
   */
  async leave(call: CallOptions): Promise<void> {
    const options = { ...call, at: this.#calls.only };
    await this.#calls.unary(gossipService.leave, {}, callKinds.change, options);
  }
}
