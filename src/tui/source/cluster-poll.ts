import type { mokv } from '../../api/gen/messages.js';
import { rpcAddressOf } from '../../client/health/cluster-view.ts';
import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { MokvError } from '../../shared/errors.ts';
import { readClocks, steadyTimeMs } from '../../shared/time/steady-time.ts';
import type { NodeResponses, TimedResponse } from '../lists/nodes.ts';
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

type Status = mokv.v1.StatusResponse;

/** RPC addresses by node name. */
export type Addresses = ReadonlyMap<string, string>;

/**
 * Polls the connected node, the gossip pool and each node in separate loops, so that a slow node delays only its own
 * row. Calls `onNodes` with all addresses after each response.
 */
export class ClusterPoll {
  readonly #context: SourceContext;
  readonly #onNodes: (addresses: Addresses) => void;
  readonly #nodes = new Map<string, NodeResponses>();
  #first: TimedResponse<Status> | undefined;
  #leader: TimedResponse<Status> | undefined;
  #pool: TimedResponse<mokv.v1.MembersResponse> | undefined;
  #failures = 0;
  #urgent = '';

  constructor(context: SourceContext, onNodes: (addresses: Addresses) => void) {
    this.#context = context;
    this.#onNodes = onNodes;
  }

  async pollConnected(signal: AbortSignal): Promise<number> {
    const { client, intervalMs } = this.#context;
    try {
      const perfDeadline = this.#deadline(limits.firstMs);
      const value = await client.cluster.status({ perfDeadline, signal });
      this.#first = { value, atMs: steadyTimeMs() };
      this.#publishConnection(undefined, 0);
      this.#leader = await this.#forwardedLeader(signal);
      this.#publish();
      return intervalMs();
    } catch (error) {
      if (signal.aborted) return 0;
      return this.#onFailure(error, signal);
    }
  }

  /** Fetches the leader's status through the connected node when this client cannot reach the leader directly. */
  async #forwardedLeader(signal: AbortSignal): Promise<TimedResponse<Status> | undefined> {
    const { role, leaderId = '' } = this.#first?.value ?? {};
    if (role === 'leader' || this.#nodes.get(leaderId)?.attempt.type !== 'failed') return undefined;
    try {
      const perfDeadline = this.#deadline(limits.nodeMs);
      const value = await this.#context.client.cluster.leaderStatus({ perfDeadline, signal });
      return { value, atMs: steadyTimeMs() };
    } catch (error) {
      if (error instanceof MokvError) return undefined;
      throw error;
    }
  }

  async pollPool(signal: AbortSignal): Promise<number> {
    const { client, intervalMs } = this.#context;
    try {
      const perfDeadline = this.#deadline(limits.poolMs);
      this.#pool = {
        value: await client.gossip.members({ perfDeadline, signal }),
        atMs: steadyTimeMs(),
      };
      this.#publish();
    } catch (error) {
      // On failure, the gossip columns stay empty or keep their last values.
      if (!signal.aborted && toFailure(error).type === 'denied') {
        return waitForAclChange(this.#context, signal);
      }
    }
    return intervalMs();
  }

  async pollNode(id: string, addr: string, signal: AbortSignal): Promise<number> {
    const { client, intervalMs } = this.#context;
    const before = this.#nodes.get(id);
    const startedMs = performance.now();
    const perfDeadline = this.#deadline(limits.nodeMs);
    try {
      const value = await client.cluster.statusAt(addr, { perfDeadline, signal });
      if (signal.aborted) return 0;
      const isConnected = before?.attempt.type === 'answered';
      const rttMs = isConnected ? performance.now() - startedMs : undefined;
      this.#nodes.set(
        id,
        value.nodeId === id
          ? { last: { value, atMs: steadyTimeMs() }, attempt: { type: 'answered', rttMs } }
          : { last: before?.last, attempt: { type: 'failed' } },
      );
      this.#publish();
      return isConnected ? intervalMs() : limits.secondPollMs;
    } catch (error) {
      if (signal.aborted) return 0;
      const { type } = toFailure(error);
      const attempt = {
        type: type === 'denied' ? 'none' : 'failed',
        error: error instanceof MokvError ? error : undefined,
      } as const;
      this.#nodes.set(id, { last: before?.last, attempt });
      if (type === 'denied') return waitForAclChange(this.#context, signal);
      this.#leader ??= await this.#forwardedLeader(signal);
      this.#publish();
      return intervalMs();
    }
  }

  forget(id: string): void {
    this.#nodes.delete(id);
  }

  /**
   * Returns a request deadline, scaled by the cluster's election timeout, because a long election timeout implies high
   * network latency.
   */
  #deadline(ms: number): number {
    return (
      performance.now() + (this.#first === undefined ? ms : scaleTimeout(ms, this.#first.value))
    );
  }

  async #onFailure(error: unknown, signal: AbortSignal): Promise<number> {
    const failure = toFailure(error);
    const waitMs = retryMs(this.#failures);
    this.#publishConnection(failure, waitMs);
    if (failure.type !== 'denied') return waitMs;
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
    if (this.#first === undefined) return;
    const { events, load } = this.#context.getState();
    const results: PollResults = {
      first: this.#first,
      leader: this.#leader,
      nodes: this.#nodes,
      pool: this.#pool,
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
    this.#onNodes(addressesOf(results));
  }
}

/** Returns addresses from the Raft configuration, falling back to those advertised through gossip. */
function addressesOf({ first, nodes, pool }: PollResults): Addresses {
  const statuses = [first.value, ...[...nodes.values()].flatMap(({ last }) => last?.value ?? [])];
  const newest = statuses.reduce((best, one) =>
    one.configurationIndex > best.configurationIndex ? one : best,
  );
  const announced = (pool?.value.members ?? [])
    .filter(({ status }) => status === 'alive')
    .map((member) => [member.name ?? '', rpcAddressOf(member) ?? ''] as const);
  const configured = newest.servers.map(({ id, addr }) => [id ?? '', addr ?? ''] as const);
  const all = [...announced, ...configured].filter(([, addr]) => addr !== '');
  return new Map([...new Map(all)].slice(0, limits.nodesMax));
}
