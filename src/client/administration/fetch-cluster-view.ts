import type { mokv } from '../../api/gen/messages.js';
import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { contactMsMax, meetsLevel } from '../../shared/cluster/member-state.ts';
import { ignoreMokvError, MokvError } from '../../shared/errors.ts';
import { unixTimeMs } from '../../shared/time/unix-time.ts';
import { type CallLimits, withSharedDeadline } from '../connection/call-limits.ts';
import { droppedConnection } from '../connection/connection-pool.ts';
import {
  bestStatus,
  type ClockOffset,
  type ClusterView,
  rpcAddressOf,
} from '../health/cluster-view.ts';
import {
  electionLimits,
  findRapidElections,
  type RapidElections,
} from '../health/rapid-elections.ts';
import { stateAtLeader } from '../health/states.ts';
import type { CallOptions } from '../kv-api.ts';
import { unsupportedServerError } from '../unsupported-server.ts';

/** Base timeouts, scaled by the cluster's election timeout. */
const limits = {
  /** Timeout for each node's status request, so that a hung node does not delay the whole result. */
  nodeMs: 500,
  /** Longer timeout for essential requests, such as the leader's status and the gossip member list. */
  essentialMs: 2000,
} as const;

type Status = mokv.v1.StatusResponse;

interface StatusClient {
  readonly cluster: {
    status(call: CallOptions): Promise<Status>;
    leaderStatus(call: CallOptions): Promise<Status>;
    statusAt(address: string, call: CallOptions): Promise<Status>;
    relayedStatus(id: string, call: CallOptions): Promise<Status | undefined>;
    events(request: { last: number }, call: CallOptions): AsyncIterable<mokv.v1.ClusterEvent>;
  };
  readonly gossip: { members(call: CallOptions): Promise<mokv.v1.MembersResponse> };
}

/** Queries all nodes concurrently, and rejects only if none responds. `first` is the first status received. */
export async function fetchClusterView(
  { cluster, gossip }: StatusClient,
  options: CallOptions,
): Promise<ClusterView & { readonly first: Status }> {
  const call = withSharedDeadline(options);
  const nodes = new Map<string, Status>();
  const clocks = new Map<string, ClockOffset>();
  const failures = new Map<string, MokvError>();
  const unresponsive: string[] = [];
  const record = (node: Status, sentMs: number): Status => {
    const { nodeId, wallClockMs } = node;
    nodes.set(nodeId, node);
    if (wallClockMs)
      clocks.set(nodeId, { minMs: wallClockMs - unixTimeMs(), maxMs: wallClockMs - sentMs });
    return node;
  };
  const startedMs = unixTimeMs();
  const first = record(await cluster.status(call), startedMs);
  // Such a node reports no member states, so a healthy cluster would appear to have lost its quorum.
  if (first.clusterVersionMax == null) throw unsupportedServerError();
  const { perfDeadline = Number.POSITIVE_INFINITY, signal } = call;
  /**
   * Returns the deadline and signal for one request. The timeout is `ms` scaled by the election timeout, and is capped
   * at `share` (0 to 1) of the caller's remaining time. A share below 1 leaves time to retry through the leader.
   */
  const within = (ms: number, share = 1): CallLimits => ({
    perfDeadline:
      performance.now() +
      Math.min(scaleTimeout(ms, first), Math.floor(share * (perfDeadline - performance.now()))),
    signal,
  });
  /**
   * Awaits a status response and records it if it is from node `id` (from any node if `id` is undefined). Resolves with
   * the error if the request failed.
   */
  const collect = async (id: string | undefined, response: Promise<Status | undefined>) => {
    const sentMs = unixTimeMs();
    try {
      const node = await response;
      if (node && node.nodeId === (id ?? node.nodeId)) record(node, sentMs);
      return undefined;
    } catch (error) {
      if (!(error instanceof MokvError) || signal?.aborted) throw error;
      return error;
    }
  };
  // Use a longer timeout if the first node to respond has no leader. That node may be partitioned from an otherwise
  // healthy cluster, which only the other nodes' responses would show.
  const nodeMs = first.leaderId === '' ? limits.essentialMs : limits.nodeMs;
  // If the first response came from a follower, query that node again at its own address. The response may have come
  // through a load balancer, so it does not prove that the node is directly reachable.
  const queried = new Set(first.role === 'leader' ? [first.nodeId] : []);
  const queryDirectly = async ({ id, addr }: mokv.v1.IRaftServer): Promise<void> => {
    if (!id || !addr || queried.has(id)) return;
    queried.add(id);
    const budget = within(nodeMs, 0.5);
    const query = () => collect(id, cluster.statusAt(addr, budget));
    let failure = await query();
    // Server discovery closes connections to nodes that are not members yet, even while they are being opened.
    if (failure?.metadata.reason === droppedConnection) failure = await query();
    if (failure) failures.set(id, failure);
    else failures.delete(id);
  };
  const queryThroughLeader = async (id: string): Promise<void> => {
    // Don't mark the member unresponsive if the caller's deadline shortened the timeout.
    const hasTime = performance.now() + scaleTimeout(contactMsMax, first) < perfDeadline;
    const failure = await collect(id, cluster.relayedStatus(id, within(contactMsMax)));
    if (hasTime && isTimeout(failure)) unresponsive.push(id);
  };

  const [pool, rapidElections] = await Promise.all([
    gossip.members(within(limits.essentialMs)).catch(ignoreMokvError),
    fetchRapidElections(cluster, clocks, within(limits.nodeMs)).catch(ignoreMokvError),
    first.role !== 'leader' && collect(undefined, cluster.leaderStatus(within(limits.essentialMs))),
    ...first.servers.map(queryDirectly),
  ]);
  const status = bestStatus(first, [...nodes.values()]);
  const announced = (pool?.members ?? [])
    .filter((member) => member.status === 'alive')
    .map((member) => ({ id: member.name ?? '', addr: rpcAddressOf(member) ?? '' }));
  await Promise.all([...status.servers, ...announced].map(queryDirectly));
  const missing = status.peers
    .map(({ id }) => id ?? '')
    .filter((id) => !nodes.has(id) && meetsLevel('inContact', stateAtLeader(status, id)));
  await Promise.all(missing.map(queryThroughLeader));
  // A member that answered by another route is not hung. Try again, since a distant client is slow to connect.
  for (const [id, failure] of failures) if (nodes.has(id) && isTimeout(failure)) queried.delete(id);
  await Promise.all(status.servers.map(queryDirectly));
  const sorted = new Map([...nodes].sort(([a], [b]) => (a < b ? -1 : 1)));
  const view = { first, status, pool, nodes: sorted, clocks, failures, unresponsive };
  return { ...view, now: unixTimeMs(), rapidElections };
}

/** Reads any one node's recent events. Their age is measured on its clock or, if that is unknown, a peer's. */
async function fetchRapidElections(
  cluster: StatusClient['cluster'],
  clocks: ReadonlyMap<string, ClockOffset>,
  call: CallLimits,
): Promise<RapidElections | undefined> {
  const events: mokv.v1.ClusterEvent[] = [];
  for await (const event of cluster.events({ last: electionLimits.eventsMax }, call))
    events.push(event);
  const offset = clocks.get(events[0]?.nodeId ?? '') ?? [...clocks.values()][0];
  return findRapidElections(events, unixTimeMs() + (offset?.minMs ?? 0));
}

function isTimeout(failure: MokvError | undefined): boolean {
  return failure?.code === 'DEADLINE_EXCEEDED';
}
