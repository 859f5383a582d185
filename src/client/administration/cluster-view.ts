import type { mokv } from '../../api/gen/messages.js';
import { within } from '../../shared/async/within.ts';
import { scaled } from '../../shared/cluster/election-timeout.ts';
import { MokvError } from '../../shared/errors.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import type { Build } from '../../shared/version.ts';
import type { CallOptions, NodeCallOptions } from '../kv-api.ts';

/** These grow with the election timeout of the cluster. */
const limits = {
  /** How long each node has to give its status, so that a slow one does not delay the view. */
  nodeMs: 500,
  poolMs: 2000,
} as const;

/** The tags that nodes of mokv have in the gossip pool. */
const tags = { rpcAddress: 'rpc_addr', version: 'mokv', commit: 'commit' } as const;

/** What the leader, the gossip pool and each node report, at about one moment. */
export interface ClusterView {
  /** The status of the leader or, without a leader, of any node. */
  readonly status: mokv.v1.StatusResponse;
  /** Undefined when the server has no pool, or did not answer. */
  readonly pool: mokv.v1.MembersResponse | undefined;
  /** The status that each node gives of itself, by name. Nodes that did not answer in time are missing. */
  readonly nodes: ReadonlyMap<string, mokv.v1.StatusResponse>;
  /** Unix milliseconds. */
  readonly now: number;
  /** By node name. Older nodes do not report their clocks. */
  readonly clocks?: ReadonlyMap<string, ClockOffset>;
}

/** Bounds on how far a node's clock is ahead of this machine's. They differ by the latency of the request. */
export interface ClockOffset {
  readonly minMs: number;
  readonly maxMs: number;
}

/** The calls that a view needs. */
interface StatusClient {
  readonly cluster: {
    status(call: CallOptions): Promise<mokv.v1.StatusResponse>;
    leaderStatus(call: CallOptions): Promise<mokv.v1.StatusResponse>;
    statusAt(address: string, call: CallOptions): Promise<mokv.v1.StatusResponse>;
  };
  readonly gossip: { members(call: CallOptions): Promise<mokv.v1.MembersResponse> };
}

/** Queries all nodes at the same time. Rejects only when none of them lists the members. */
export async function gatherView(source: StatusClient, call: CallOptions): Promise<ClusterView> {
  const clocks = new Map<string, ClockOffset>();
  const client = measureClocks(source, clocks);
  const status = await knownStatus(client, call);
  const nodeMs = scaled(limits.nodeMs, status);
  const [pool, known] = await Promise.all([
    inTime(client.gossip.members(call), scaled(limits.poolMs, status)),
    statusesOf(client, call, otherServers(status), nodeMs),
  ]);
  const nonMembers = await statusesOf(client, call, nonMembersIn(pool, status), nodeMs);
  const nodes = new Map([[status.nodeId, status], ...known, ...nonMembers]);
  return { status, pool, nodes, now: Date.now(), clocks };
}

/** Returns a client that records the clock offset of every status response. */
function measureClocks(
  { cluster, gossip }: StatusClient,
  clocks: Map<string, ClockOffset>,
): StatusClient {
  const measure = async (
    ask: () => Promise<mokv.v1.StatusResponse>,
  ): Promise<mokv.v1.StatusResponse> => {
    const sentMs = Date.now();
    const status = await ask();
    const { nodeId, wallClockMs } = status;
    if (wallClockMs)
      clocks.set(nodeId, { minMs: wallClockMs - Date.now(), maxMs: wallClockMs - sentMs });
    return status;
  };
  return {
    gossip,
    cluster: {
      status: (call) => measure(() => cluster.status(call)),
      leaderStatus: (call) => measure(() => cluster.leaderStatus(call)),
      statusAt: (address, call) => measure(() => cluster.statusAt(address, call)),
    },
  };
}

/** The call that comparing hashes needs. */
interface HashedClient {
  readonly cluster: {
    hash(request: { readonly index: number }, call: NodeCallOptions): Promise<mokv.v1.HashResponse>;
  };
}

/**
 * Hashes of what the members have applied up to one index, by name. Members that have not applied that far, or do not
 * answer in time, are missing.
 */
export async function gatherHashes(
  { cluster }: HashedClient,
  { status, nodes }: ClusterView,
  { signal }: CallOptions,
): Promise<ReadonlyMap<string, string>> {
  const members = membersOf(status).filter(({ id }) => nodes.get(id)?.blank === false);
  // One hash alone has nothing to differ from.
  if (members.length < 2) return new Map();
  const nodeMs = scaled(limits.nodeMs, status);
  const call = { deadline: Date.now() + nodeMs, signal };
  const answers = await Promise.all(
    members.map(async ({ id, addr }) => {
      const answer = cluster.hash(
        { index: status.appliedIndex },
        { ...call, at: parseEndpoint(addr) },
      );
      const hash = await inTime(answer, nodeMs);
      return hash === undefined ? undefined : ([id, hash.appliedHash] as const);
    }),
  );
  return new Map(answers.filter((answer) => answer !== undefined));
}

/** host:port of the RPC port that a member of the pool announces; undefined when it is no node of mokv or mökv. */
export function rpcAddressOf(member: mokv.v1.IPoolMember): string | undefined {
  return member.tags?.[tags.rpcAddress];
}

/** The build of mokv that a member of the pool announces; empty when it runs another program. */
export function buildOf(member: mokv.v1.IPoolMember | undefined): Build {
  return { version: member?.tags?.[tags.version] ?? '', commit: member?.tags?.[tags.commit] ?? '' };
}

/** Without a leader, any node lists the members, but not how far they are. */
async function knownStatus(
  client: StatusClient,
  call: CallOptions,
): Promise<mokv.v1.StatusResponse> {
  try {
    return await client.cluster.leaderStatus(call);
  } catch (error) {
    if (!(error instanceof MokvError) || !isLeaderless(error)) throw error;
    return client.cluster.status(call);
  }
}

/** A leader that does not answer counts as none. */
function isLeaderless({ code }: MokvError): boolean {
  return code === 'NO_LEADER' || code === 'UNAVAILABLE';
}

interface Node {
  readonly id: string;
  readonly addr: string;
}

function otherServers(status: mokv.v1.StatusResponse): Node[] {
  return membersOf(status).filter(({ id }) => id !== status.nodeId);
}

function membersOf({ servers }: mokv.v1.StatusResponse): Node[] {
  return servers.map(({ id, addr }) => ({ id: id ?? '', addr: addr ?? '' }));
}

/** The nodes of the pool that are not in the Raft configuration. */
function nonMembersIn(
  pool: mokv.v1.MembersResponse | undefined,
  { servers }: mokv.v1.StatusResponse,
): Node[] {
  return (pool?.members ?? [])
    .filter(({ name, status }) => status === 'alive' && !servers.some(({ id }) => id === name))
    .map((member) => ({ id: member.name ?? '', addr: rpcAddressOf(member) ?? '' }));
}

async function statusesOf(
  { cluster }: StatusClient,
  { signal }: CallOptions,
  nodes: readonly Node[],
  nodeMs: number,
): Promise<(readonly [id: string, status: mokv.v1.StatusResponse])[]> {
  const call = { deadline: Date.now() + nodeMs, signal };
  const answers = await Promise.all(
    nodes.map(async ({ id, addr }) => {
      const status = await inTime(cluster.statusAt(addr, call), nodeMs);
      return status?.nodeId === id ? ([id, status] as const) : undefined;
    }),
  );
  return answers.filter((answer) => answer !== undefined);
}

/** Undefined when the answer is an error or comes later. */
function inTime<Answer>(answer: Promise<Answer>, ms: number): Promise<Answer | undefined> {
  return within(ms, answer.catch(ignoreMokvError));
}

function ignoreMokvError(error: unknown): undefined {
  if (!(error instanceof MokvError)) throw error;
}
