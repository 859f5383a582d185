import type { mokv } from '../../api/gen/messages.js';
import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { contactMsMax } from '../../shared/cluster/member-state.ts';
import { ignoreMokvError } from '../../shared/errors.ts';
import { type CallLimits, withSharedDeadline } from '../connection/call-limits.ts';
import type { ClusterView } from '../health/cluster-view.ts';
import { electionLimits } from '../health/rapid-elections.ts';
import type { CallOptions } from '../kv-api.ts';
import { addressesOf, ClusterProbe, type StatusClient, toClusterView } from './cluster-probe.ts';

/** Base timeouts, scaled by the cluster's election timeout. */
const limits = {
  /** Timeout for each node's status request, so that a hung node does not delay the whole result. */
  nodeMs: 500,
  /** Longer timeout for essential requests, such as the leader's status and the gossip member list. */
  essentialMs: 2000,
} as const;

/** Queries all nodes concurrently, and rejects only if none responds. `first` is the first status received. */
export async function fetchClusterView(
  client: StatusClient,
  options: CallOptions,
): Promise<ClusterView & { readonly first: mokv.v1.StatusResponse }> {
  const call = withSharedDeadline(options);
  const probe = new ClusterProbe(client);
  const reply = await probe.queryFirst(call);
  const first = reply.value;
  const view = (): ClusterView => toClusterView({ ...probe, first: reply });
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
  // Use a longer timeout if the first node to respond has no leader. That node may be partitioned from an otherwise
  // healthy cluster, which only the other nodes' responses would show.
  const nodeMs = first.leaderId === '' ? limits.essentialMs : limits.nodeMs;
  // If the first response came from a follower, query that node again at its own address. The response may have come
  // through a load balancer, so it does not prove that the node is directly reachable.
  const queryNodes = (isWanted: (id: string) => boolean) =>
    Promise.all(
      [...addressesOf(view())]
        .filter(([id]) => isWanted(id) && !(first.role === 'leader' && id === first.nodeId))
        .map(([id, addr]) => probe.queryNode(id, addr, within(nodeMs, 0.5))),
    );
  const readEvents = async (): Promise<void> => {
    const request = { last: electionLimits.eventsMax };
    for await (const event of client.cluster.events(request, within(limits.nodeMs)))
      probe.addEvent(event);
  };

  await Promise.all([
    probe.queryPool(within(limits.essentialMs)).catch(ignoreMokvError),
    readEvents().catch(ignoreMokvError),
    first.role !== 'leader' && probe.queryLeader(within(limits.essentialMs)),
    queryNodes(() => true),
  ]);
  await queryNodes((id) => !probe.nodes.has(id));
  const hasTime = performance.now() + scaleTimeout(contactMsMax, first) < perfDeadline;
  await Promise.all(
    probe.nodes.keys().map((id) => probe.queryThroughLeader(id, within(contactMsMax), hasTime)),
  );
  // A member that answered by another route is not hung. Try again, since a distant client is slow to connect.
  const { nodes, failures } = view();
  await queryNodes((id) => nodes.has(id) && failures?.get(id)?.code === 'DEADLINE_EXCEEDED');
  return { ...view(), first };
}
