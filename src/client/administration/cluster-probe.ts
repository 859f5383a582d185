import type { mokv } from '../../api/gen/messages.js';
import { meetsLevel } from '../../shared/cluster/member-state.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { readClocks, steadyTimeMs } from '../../shared/time/steady-time.ts';
import type { CallLimits } from '../connection/call-limits.ts';
import { droppedConnection } from '../connection/connection-pool.ts';
import { bestStatus, type ClockOffset, type ClusterView } from '../health/cluster-view.ts';
import { memberRecords } from '../health/members.ts';
import { electionLimits, findRapidElections } from '../health/rapid-elections.ts';
import { stateAtLeader } from '../health/states.ts';
import type { CallOptions } from '../kv-api.ts';
import { unsupportedServerError } from '../unsupported-server.ts';

type Status = mokv.v1.StatusResponse;

export interface StatusClient {
  readonly cluster: {
    status(call: CallOptions): Promise<Status>;
    leaderStatus(call: CallOptions): Promise<Status>;
    statusAt(address: string, call: CallOptions): Promise<Status>;
    relayedStatus(id: string, call: CallOptions): Promise<Status | undefined>;
    events(request: { last: number }, call: CallOptions): AsyncIterable<mokv.v1.ClusterEvent>;
  };
  readonly gossip: { members(call: CallOptions): Promise<mokv.v1.MembersResponse> };
}

export interface TimedResponse<Value> {
  readonly value: Value;
  /** When the response arrived, by `steadyTimeMs`. */
  readonly atMs: number;
  readonly tookMs?: number;
}

export interface NodeResponses {
  readonly last: TimedResponse<Status> | undefined;
  /** `rttMs` is undefined for the first response on a connection, because its latency includes connection setup. */
  readonly attempt:
    | { readonly type: 'answered'; readonly rttMs: number | undefined }
    | { readonly type: 'failed' | 'denied'; readonly error?: MokvError };
  /** The result of asking the leader for this node's status, after the direct request failed. */
  readonly relayed?: TimedResponse<Status> | 'timeout' | undefined;
}

/** The latest response to each kind of request. */
export interface Responses {
  /** The status of the node that the client chose. */
  readonly first: TimedResponse<Status>;
  /** The leader's status, if it was requested through that node. */
  readonly leader?: TimedResponse<Status> | undefined;
  readonly nodes: ReadonlyMap<string, NodeResponses>;
  readonly pool: TimedResponse<mokv.v1.MembersResponse> | undefined;
  /** Each node's latest leader changes, oldest first. */
  readonly elections?: ReadonlyMap<string, readonly mokv.v1.ClusterEvent[]>;
}

/**
 * Sends the requests that a `ClusterView` is built from, and keeps their latest responses. `fetchClusterView` sends
 * each once, and the dashboard repeats each in its own loop.
 */
export class ClusterProbe {
  readonly #client: StatusClient;
  readonly nodes = new Map<string, NodeResponses>();
  readonly elections = new Map<string, readonly mokv.v1.ClusterEvent[]>();
  first: Responses['first'] | undefined;
  leader: Responses['leader'];
  pool: Responses['pool'];

  constructor(client: StatusClient) {
    this.#client = client;
  }

  async queryFirst(call: CallOptions): Promise<TimedResponse<Status>> {
    const first = await timed(this.#client.cluster.status(call));
    // Such a node reports no member states, so a healthy cluster would appear to have lost its quorum.
    if (first.value.clusterVersionMax == null) throw unsupportedServerError();
    this.first = first;
    return first;
  }

  async queryLeader(call: CallLimits): Promise<void> {
    const reply = await settle(timed(this.#client.cluster.leaderStatus(call)), call);
    this.leader = reply instanceof MokvError ? undefined : reply;
  }

  async queryPool(call: CallLimits): Promise<void> {
    this.pool = await timed(this.#client.gossip.members(call));
  }

  async queryNode(id: string, addr: string, call: CallLimits): Promise<NodeResponses['attempt']> {
    const { last, attempt, relayed } = this.nodes.get(id) ?? {};
    const query = () => settle(timed(this.#client.cluster.statusAt(addr, call)), call);
    let reply = await query();
    // Server discovery closes connections to nodes that are not members yet, even while they are being opened.
    if (reply instanceof MokvError && reply.metadata.reason === droppedConnection)
      reply = await query();
    let node: NodeResponses = { last, relayed, attempt: { type: 'failed' } };
    if (reply instanceof MokvError) {
      const type = reply.code === 'PERMISSION_DENIED' ? 'denied' : 'failed';
      node = { ...node, attempt: { type, error: reply } };
    } else if (reply.value.nodeId === id) {
      const rttMs = attempt?.type === 'answered' ? reply.tookMs : undefined;
      node = { last: reply, attempt: { type: 'answered', rttMs } };
    }
    this.nodes.set(id, node);
    return node.attempt;
  }

  /**
   * Asks the leader for the status of a member that only the leader reaches. A timeout marks the member as unresponsive,
   * unless `hasTime` is false because the caller's deadline shortened the request.
   */
  async queryThroughLeader(id: string, call: CallLimits, hasTime = true): Promise<void> {
    const { first } = this;
    const node = this.nodes.get(id);
    if (first === undefined || node === undefined || node.attempt.type === 'answered') return;
    const { status } = toClusterView({ ...this, first });
    const isNeeded =
      id !== first.value.nodeId &&
      status.peers.some((peer) => peer.id === id) &&
      meetsLevel('inContact', stateAtLeader(status, id));
    const request = isNeeded ? this.#client.cluster.relayedStatus(id, call) : undefined;
    const reply = await settle(timed(request), call);
    const relayed =
      reply instanceof MokvError
        ? hasTime && reply.code === 'DEADLINE_EXCEEDED' && 'timeout'
        : reply.value && { ...reply, value: reply.value };
    this.nodes.set(id, { ...node, relayed: relayed || undefined });
  }

  /** @returns whether the event completes a series of rapid elections. */
  addEvent(event: mokv.v1.ClusterEvent): boolean {
    if (event.type !== 'leader') return false;
    const recent = [...(this.elections.get(event.nodeId) ?? []), event]
      .filter(({ timeMs }) => Math.abs(event.timeMs - timeMs) <= electionLimits.windowMs)
      .slice(-electionLimits.eventsMax);
    this.elections.set(event.nodeId, recent);
    return findRapidElections(recent, event.timeMs) !== undefined;
  }
}

/** Returns RPC addresses by node name: from the Raft configuration, or else as advertised through gossip. */
export function addressesOf(view: ClusterView): ReadonlyMap<string, string> {
  const listed = memberRecords(view).filter(({ raft, gossip }) => raft || gossip === 'alive');
  return new Map(listed.flatMap(({ id, addr }) => (addr ? [[id, addr]] : [])));
}

export function toClusterView(
  { first, leader, nodes, pool, elections }: Responses,
  { nowMs, stepMs } = readClocks(),
): ClusterView {
  const statuses = new Map<string, Status>();
  const clocks = new Map<string, ClockOffset>();
  const own = [...nodes.values()].map(({ last, attempt, relayed }) =>
    attempt.type === 'answered' ? last : relayed,
  );
  for (const reply of [first, leader, ...own]) {
    if (typeof reply !== 'object') continue;
    const { value, atMs, tookMs = 0 } = reply;
    statuses.set(value.nodeId, value);
    if (!value.wallClockMs) continue;
    const minMs = value.wallClockMs - atMs - stepMs;
    clocks.set(value.nodeId, { minMs, maxMs: minMs + Math.ceil(tookMs) });
  }
  const failures = [...nodes].flatMap(([id, { attempt }]) =>
    attempt.type !== 'answered' && attempt.error ? [[id, attempt.error] as const] : [],
  );
  const now = nowMs + stepMs;
  // The age of a node's events is measured on its clock or, if that is unknown, a peer's.
  const series = [...(elections ?? [])].map(([id, events]) =>
    findRapidElections(events, now + ((clocks.get(id) ?? [...clocks.values()][0])?.minMs ?? 0)),
  );
  return {
    status: bestStatus(first.value, [...statuses.values()]),
    pool: pool?.value,
    nodes: new Map([...statuses].sort(([a], [b]) => (a < b ? -1 : 1))),
    now,
    clocks,
    failures: new Map(failures),
    unresponsive: [...nodes.keys()].filter((id) => nodes.get(id)?.relayed === 'timeout'),
    rapidElections: series.find((one) => one !== undefined),
  };
}

async function timed<Value>(request: Value): Promise<TimedResponse<Awaited<Value>>> {
  const startedMs = performance.now();
  return { value: await request, atMs: steadyTimeMs(), tookMs: performance.now() - startedMs };
}

/** Rejects once the call is canceled, even if it has a response, so that nothing is recorded afterward. */
async function settle<Value>(request: Promise<Value>, { signal }: CallLimits) {
  const reply = await orFailure(request);
  if (signal?.aborted) throw new MokvError('CANCELLED', 'interrupted');
  return reply;
}
