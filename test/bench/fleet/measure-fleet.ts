import { kvMethods } from '../../../src/node/server/etcd/kv-service.ts';
import { maintenanceMethods } from '../../../src/node/server/etcd/maintenance-service.ts';
import { invariant } from '../../../src/shared/invariant.ts';
import { within } from '../../../src/shared/within.ts';
import { etcdProgram } from '../../interop/etcd/programs.ts';
import { until } from '../../support/poll.ts';
import type { Target } from '../load/plan.ts';
import { cpuSecondsOf, residentBytesOf } from '../load/process-cpu.ts';
import { withEtcdApi } from '../systems/etcd-api.ts';
import type { NodeProgram } from '../systems/node-program.ts';
import { onLoopback, pidsOf, type System } from '../systems/system.ts';
import { Fleet } from './fleet.ts';

const limits = {
  /** The time of a change is the median of so many. */
  changes: 9,
  /** etcd passes a write on to a dead leader, and waits 7 seconds for it. So a further one is sent after this time. */
  writeMs: 250,
} as const;

export const figureTitles = {
  join: 'all are connected, with lease and watch, ms',
  joinCpu: '... CPU of a node for that, ms',
  clientMemory: 'memory of a node for each client, bytes',
  nodeMemory: '... of the whole node, MB',
  change: 'a change has reached all, ms',
  kill: '... counted from a kill of the leader, ms',
  changeAfterKill: '... at the nodes that are left, ms',
  memoryAfterKill: 'memory of such a node for each client, bytes',
  restart: 'all are back at a node, from its start, ms',
  list: 'all list at once, ms',
  renew: 'all renew their lease at once, ms',
} as const;

export type Figure = keyof typeof figureTitles;

export interface FleetOutcome {
  /** Leases that were lost, gaps in watches, and elections while clients connected. */
  readonly broken: readonly string[];
  /** The errors after which a program had to repeat a call. */
  readonly repeated: readonly string[];
}

interface Node {
  readonly program: NodeProgram;
  readonly target: Target;
  /** Its memory without clients. */
  readonly idleBytes: number;
}

interface Run {
  readonly system: System;
  readonly nodes: readonly Node[];
  readonly fleet: Fleet;
  readonly clients: number;
  readonly elections: string[];
  readonly report: (figure: Figure, value: number) => void;
}

/** Starts all clients at once, kills the leader, and then restarts every node in turn. */
export async function measureFleet(
  system: System,
  clients: number,
  report: Run['report'],
): Promise<FleetOutcome> {
  const { tls } = await system.leader();
  invariant(tls !== undefined, 'a fleet has a certificate');
  const nodes = system.programs.map((program, at) => ({
    program,
    target: onLoopback(system.ports[at] ?? 0, tls),
    idleBytes: residentBytesOf([program.pid]),
  }));
  await using fleet = new Fleet(await etcdProgram('clientv3'), clients, system.ports, tls);
  const run: Run = { system, nodes, fleet, clients, elections: [], report };
  await join(run);
  const { node: leader } = await leaderOf(nodes);
  const followers = nodes.filter((node) => node !== leader);
  if (followers.length > 0) await kill(run, leader, followers);
  const restartsMs = [];
  for (const node of [leader, ...followers]) {
    await node.program.stop('SIGTERM');
    restartsMs.push(await startAgain(run, node));
  }
  report('restart', medianOf(restartsMs));
  await fleet.all({ type: 'awaitRevision', revision: await changeSoon(nodes) });
  report('list', await msOf(() => fleet.all({ type: 'list' })));
  report('renew', await msOf(() => fleet.all({ type: 'renew' })));
  return {
    broken: [...fleet.counted('broken'), ...run.elections],
    repeated: fleet.counted('repeated'),
  };
}

async function join(run: Run): Promise<void> {
  const { system, nodes, fleet, report } = run;
  await changeSoon(nodes);
  const cpuSeconds = cpuSecondsOf(pidsOf(system));
  report('join', await msToConnect(run, nodes, () => fleet.all({ type: 'join' })));
  report('joinCpu', (1000 * (cpuSecondsOf(pidsOf(system)) - cpuSeconds)) / nodes.length);
  report('change', await msOfChange(run, nodes));
  report('clientMemory', bytesPerClient(run, nodes));
  report('nodeMemory', residentBytesOf(pidsOf(system)) / nodes.length / 1e6);
}

async function kill(run: Run, leader: Node, others: readonly Node[]): Promise<void> {
  const { fleet, report } = run;
  const killAndChange = async (): Promise<void> => {
    const killed = leader.program.stop('SIGKILL');
    await fleet.all({ type: 'awaitRevision', revision: await changeSoon(others) });
    await killed;
  };
  report('kill', await msOf(killAndChange));
  report('changeAfterKill', await msOfChange(run, others));
  report('memoryAfterKill', bytesPerClient(run, others));
}

/** Makes a change while the watches of a stopped node move, starts it, and returns the time until all are back. */
async function startAgain(run: Run, node: Node): Promise<number> {
  const others = run.nodes.filter((other) => other !== node);
  if (others.length > 0) await changeSoon(others);
  await run.fleet.all({ type: 'awaitConnections', connections: others.length });
  return msToConnect(run, others, async () => node.program.startAgain());
}

/** The time from `begin` until every client has all its connections. Notes an election among the running nodes. */
async function msToConnect(
  { fleet, nodes, elections }: Run,
  running: readonly Node[],
  begin: () => Promise<void>,
): Promise<number> {
  const before = running.length > 0 ? await leaderOf(running) : undefined;
  const ms = await msOf(async () => {
    await begin();
    await fleet.all({ type: 'awaitConnections', connections: nodes.length });
  });
  const { term } = await leaderOf(nodes);
  if (before && term !== before.term) {
    elections.push(`the term went from ${before.term} to ${term} while clients connected`);
  }
  return ms;
}

async function msOfChange({ fleet }: Run, nodes: readonly Node[]): Promise<number> {
  const { node } = await leaderOf(nodes);
  return withEtcdApi(node.target, async (ask) => {
    const change = async (): Promise<void> => {
      const { header } = await ask(kvMethods.put, setting);
      await fleet.all({ type: 'awaitRevision', revision: header?.revision ?? 0 });
    };
    const times = [];
    while (times.length < limits.changes) times.push(await msOf(change));
    return medianOf(times);
  });
}

const setting = { key: Buffer.from('fleet/settings/colour'), value: Buffer.alloc(128, 'v') };

/** Writes the setting as soon as the nodes have a leader, perhaps more than once. Returns the revision. */
function changeSoon([node]: readonly Node[]): Promise<number> {
  invariant(node !== undefined, 'a node runs');
  return withEtcdApi(node.target, (ask) => {
    const written = Promise.withResolvers<number>();
    return until('a write', () => {
      ask(kvMethods.put, setting).then(
        ({ header }) => written.resolve(header?.revision ?? 0),
        () => undefined, // the next one follows
      );
      return within(limits.writeMs, written.promise);
    });
  });
}

function leaderOf(nodes: readonly Node[]): Promise<{ node: Node; term: number }> {
  return until('a leader', async () => {
    for (const node of nodes) {
      const status = await withEtcdApi(node.target, (ask) => ask(maintenanceMethods.status, {}));
      if (status.leader === status.header?.memberId) return { node, term: status.raftTerm };
    }
    return undefined;
  });
}

function bytesPerClient({ clients }: Run, nodes: readonly Node[]): number {
  const added = nodes.map(({ program, idleBytes }) => residentBytesOf([program.pid]) - idleBytes);
  return added.reduce((sum, bytes) => sum + bytes) / nodes.length / clients;
}

async function msOf(work: () => Promise<void>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

function medianOf(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[values.length >> 1] ?? 0;
}
