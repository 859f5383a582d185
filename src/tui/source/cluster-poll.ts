import type { mokv } from '../../api/gen/messages.js';
import {
  addressesOf,
  ClusterProbe,
  toClusterView,
} from '../../client/administration/cluster-probe.ts';
import type { CallLimits } from '../../client/connection/call-limits.ts';
import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { contactMsMax } from '../../shared/cluster/member-state.ts';
import { readClocks, steadyTimeMs } from '../../shared/time/steady-time.ts';
import type { Failure } from '../state/model.ts';
import { buildClusterState, type PollResults } from './cluster-state.ts';
import { retryMs, type SourceContext, toFailure, waitForAclChange } from './source-context.ts';

const limits = {
  /** Timeout for finding a reachable node. The client may try several nodes within this time. */
  firstMs: 3000,
  nodeMs: 1000,
  poolMs: 2000,
  /**
   * Delay before a node's second poll. It is short because the first poll includes connection setup and cannot measure
   * the round-trip time.
   */
  secondPollMs: 50,
  /** Maximum number of nodes to poll, including nodes that are only in the gossip pool. */
  nodesMax: 64,
} as const;

/** RPC addresses by node name. */
export type Addresses = ReadonlyMap<string, string>;

/**
 * Polls the connected node, the gossip pool and each node in separate loops, so that a slow node delays only its own
 * row. Calls `onNodes` with all addresses after each response.
 */
export class ClusterPoll {
  readonly #context: SourceContext;
  readonly #onNodes: (addresses: Addresses) => void;
  readonly #probe: ClusterProbe;
  #isDenied = false;
  #failures = 0;
  #urgent = '';

  constructor(context: SourceContext, onNodes: (addresses: Addresses) => void) {
    this.#context = context;
    this.#onNodes = onNodes;
    this.#probe = new ClusterProbe(context.client);
  }

  async pollConnected(signal: AbortSignal): Promise<number> {
    try {
      await this.#probe.queryFirst(this.#within(limits.firstMs, signal));
      this.#isDenied = false;
      this.#publishConnection(undefined, 0);
      await this.#queryHiddenLeader(signal);
      this.#publish();
      return this.#context.intervalMs();
    } catch (error) {
      if (signal.aborted) return 0;
      return this.#onFailure(error, signal);
    }
  }

  /** Fetches the leader's status through the connected node when this client cannot reach the leader directly. */
  async #queryHiddenLeader(signal: AbortSignal): Promise<void> {
    const probe = this.#probe;
    const { role, leaderId = '' } = probe.first?.value ?? {};
    if (role !== 'leader' && probe.nodes.get(leaderId)?.attempt.type === 'failed')
      await probe.queryLeader(this.#within(limits.nodeMs, signal));
    else probe.leader = undefined;
  }

  async pollPool(signal: AbortSignal): Promise<number> {
    try {
      await this.#probe.queryPool(this.#within(limits.poolMs, signal));
      this.#publish();
    } catch (error) {
      // On failure, the gossip columns stay empty or keep their last values.
      if (!signal.aborted && toFailure(error).type === 'denied') {
        return waitForAclChange(this.#context, signal);
      }
    }
    return this.#context.intervalMs();
  }

  async pollNode(id: string, addr: string, signal: AbortSignal): Promise<number> {
    const probe = this.#probe;
    try {
      const attempt = await probe.queryNode(id, addr, this.#within(limits.nodeMs, signal));
      if (attempt.type === 'denied') return waitForAclChange(this.#context, signal);
      if (attempt.type === 'failed') {
        if (probe.leader === undefined) await this.#queryHiddenLeader(signal);
        this.#publish();
        if (this.#failures === 0)
          await probe.queryThroughLeader(id, this.#within(contactMsMax, signal));
      }
      this.#publish();
      const isNew = attempt.type === 'answered' && attempt.rttMs === undefined;
      return isNew ? limits.secondPollMs : this.#context.intervalMs();
    } catch (error) {
      if (signal.aborted) return 0;
      throw error;
    }
  }

  addEvent(event: mokv.v1.ClusterEvent): void {
    if (this.#probe.addEvent(event)) this.#publish();
  }

  forget(id: string): void {
    this.#probe.nodes.delete(id);
    this.#probe.elections.delete(id);
  }

  /** Scales a timeout by the cluster's election timeout, because a long election timeout implies high network latency. */
  #within(ms: number, signal: AbortSignal): CallLimits {
    const { first } = this.#probe;
    return {
      perfDeadline: performance.now() + (first ? scaleTimeout(ms, first.value) : ms),
      signal,
    };
  }

  async #onFailure(error: unknown, signal: AbortSignal): Promise<number> {
    const failure = toFailure(error);
    const waitMs = retryMs(this.#failures);
    this.#publishConnection(failure, waitMs);
    if (failure.type !== 'denied') return waitMs;
    this.#isDenied = true;
    this.#context.updates.add({ type: 'failure', part: 'cluster', failure }, 'soon');
    return waitForAclChange(this.#context, signal, (next, ms) => this.#publishConnection(next, ms));
  }

  /** Updates the connection state. A permission error still counts as connected. */
  #publishConnection(failure: Failure | undefined, waitMs: number): void {
    const { updates } = this.#context;
    if (failure?.type === 'failed') {
      const retryAtMs = steadyTimeMs() + waitMs;
      const { message: reason, cause } = failure;
      updates.add({ type: 'disconnected', reason, cause, retryAtMs }, 'soon');
      this.#failures += 1;
    } else {
      updates.add({ type: 'connected' }, this.#failures > 0 ? 'soon' : 'later');
      this.#failures = 0;
    }
  }

  /** Publishes leader, membership and alarm changes promptly. Metrics wait for the next one-second flush. */
  #publish(): void {
    const { first } = this.#probe;
    if (first === undefined || this.#isDenied) return;
    const { events, load } = this.#context.getState();
    const results: PollResults = {
      ...this.#probe,
      first,
      isStale: this.#failures > 0,
      events: events.latest?.value,
      load: load.latest?.value,
    };
    const { nowMs, stepMs } = readClocks();
    const cluster = buildClusterState(results, nowMs, stepMs);
    const { leaderId, term, alarms, nodes } = cluster;
    const urgent = JSON.stringify([
      leaderId,
      term,
      alarms,
      nodes.map(({ id, raft, gossip, problem, condition }) => [
        id,
        raft,
        gossip,
        problem,
        condition.type,
      ]),
    ]);
    this.#context.updates.add(
      { type: 'cluster', value: cluster },
      urgent === this.#urgent ? 'later' : 'soon',
    );
    this.#urgent = urgent;
    this.#onNodes(new Map([...addressesOf(toClusterView(results))].slice(0, limits.nodesMax)));
  }
}
