import { randomBytes } from 'node:crypto';
import { etcdserverpb as pb } from '../../../src/api/gen/etcd.js';
import { kvMethods } from '../../../src/node/server/etcd/kv-service.ts';
import { maintenanceMethods } from '../../../src/node/server/etcd/maintenance-service.ts';
import { within } from '../../../src/shared/async/within.ts';
import { invariant } from '../../../src/shared/invariant.ts';
import { until } from '../../support/poll.ts';
import type { Target } from '../load/plan.ts';
import { cpuSecondsOf, percentOfCore, residentBytesOf } from '../load/process-cpu.ts';
import { clientv3Program } from '../systems/clientv3-program.ts';
import { type EtcdCall, withEtcdApi } from '../systems/etcd-api.ts';
import type { NodeProgram } from '../systems/node-program.ts';
import { onLoopback, pidsOf, type System, untilFound } from '../systems/system.ts';
import { Fleet } from './fleet.ts';
import { createFleetUser } from './fleet-user.ts';

const limits = {
  /** Number of samples for the median change propagation time. */
  changes: 9,
  /** Write retry interval. etcd forwards a write to a dead leader and waits 7 seconds, so don't wait for it to fail. */
  writeMs: 250,
  waitMs: 120_000,
} as const;

export const figureTitles = {
  login: 'all are connected and logged in, ms',
  loginCpu: '... CPU of all nodes for that, ms',
  idleCpu: 'CPU of all nodes while the clients are idle, % of a core',
  idleReconnects: '... reconnects in that time',
  join: 'all are connected, with lease and watch, ms',
  joinCpu: '... CPU of all nodes for that, ms',
  restCpu: 'CPU of all nodes while leases are only renewed, % of a core',
  clientMemory: 'memory for each client, bytes',
  nodeMemory: '... of a whole node, MB',
  change: 'a change has reached all, ms',
  kill: '... counted from a kill of the leader, ms',
  changeAfterKill: '... at the nodes that are left, ms',
  memoryAfterKill: 'memory for each client at those, bytes',
  restarts: 'all nodes have restarted in turn, and all clients are back, ms',
  list: 'all list at once, ms',
  renew: 'all renew their lease at once, ms',
} as const;

export type Figure = keyof typeof figureTitles;

export interface FleetShape {
  readonly clients: number;
  /** The TTL of each client's lease, in seconds. */
  readonly ttl: number;
  /** Connect each client to every node. Otherwise a client has one connection and reconnects when it is lost. */
  readonly roundRobin: boolean;
  /** Start all clients simultaneously. Otherwise a few hundred connect at a time. */
  readonly atOnce: boolean;
  /** Log in with a password. Requires token authentication on the mokv nodes. */
  readonly passwords: boolean;
  /** How long the fleet idles after logging in, and again after joining. */
  readonly restMs: number;
}

export interface FleetOutcome {
  /** Leases that were lost, gaps in watches, and elections while clients connected. */
  readonly broken: readonly string[];
  /** Errors that required an application-level retry. */
  readonly repeated: readonly string[];
}

interface Node {
  readonly program: NodeProgram;
  readonly target: Target;
  /** The node's memory usage before any clients connect. */
  readonly idleBytes: number;
}

interface Run extends FleetShape {
  readonly system: System;
  readonly nodes: readonly Node[];
  readonly fleet: Fleet;
  readonly elections: string[];
  readonly report: (figure: Figure, value: number) => void;
}

/** Starts the clients, kills the leader, and then restarts every node in turn. */
export async function measureFleet(
  system: System,
  shape: FleetShape,
  report: Run['report'],
): Promise<FleetOutcome> {
  const { tls } = await system.leader();
  invariant(tls !== undefined, 'a fleet requires TLS');
  const nodes = system.programs.map((program, at) => ({
    program,
    target: onLoopback(system.ports[at] ?? 0, tls),
    idleBytes: residentBytesOf([program.pid]),
  }));
  const credentials = shape.passwords ? await createFleetUser(system, tls) : tls;
  await using fleet = new Fleet(await clientv3Program(system.ports, credentials), shape.clients);
  const run: Run = { ...shape, system, nodes, fleet, elections: [], report };
  if (shape.passwords) await logIn(run);
  await join(run);
  if (nodes.length > 1) await killLeader(run);
  report('restarts', await msOf(() => restartInTurn(run)));
  report('list', await msOf(() => fleet.all({ type: 'list' })));
  report('renew', await msOf(() => fleet.all({ type: 'renew' })));
  return {
    broken: [...fleet.counted('broken'), ...run.elections],
    repeated: fleet.counted('repeated'),
  };
}

/** Measures login and the idle period after it, during which each client has used only one of its connections. */
async function logIn(run: Run): Promise<void> {
  const { fleet, report } = run;
  await startClients(run, 'login');
  const opened = await fleet.openedConnections();
  report('idleCpu', await percentAtRest(run));
  report('idleReconnects', (await fleet.openedConnections()) - opened);
}

async function join(run: Run): Promise<void> {
  const { system, nodes, report } = run;
  await withEtcdApi(await system.leader(), changeSoon);
  await startClients(run, 'join');
  report('restCpu', await percentAtRest(run));
  report('change', await msOfChange(run, nodes));
  report('clientMemory', bytesPerClient(run, nodes));
  report('nodeMemory', residentBytesOf(pidsOf(system)) / nodes.length / 1e6);
}

function startClients(run: Run, figure: 'login' | 'join'): Promise<void> {
  const { system, nodes, fleet, roundRobin, atOnce, ttl, report } = run;
  const order = { type: figure === 'join' ? 'join' : 'connect', roundRobin, atOnce, ttl } as const;
  return withoutElection(run, nodes, async () => {
    const cpuSeconds = cpuSecondsOf(pidsOf(system));
    // Wait for completed handshakes rather than open connections, because a node may close unused ones.
    const connected = () => untilConnected(run, 'awaitHandshakes');
    report(figure, await msOf(() => fleet.all(order).then(connected)));
    report(`${figure}Cpu`, 1000 * (cpuSecondsOf(pidsOf(system)) - cpuSeconds));
  });
}

function percentAtRest({ system, restMs }: Run): Promise<number> {
  return percentOfCore(pidsOf(system), restMs);
}

async function killLeader(run: Run): Promise<void> {
  const { node } = await leaderOf(run.nodes);
  const others = run.nodes.filter((other) => other !== node);
  run.report('kill', await measureFailoverMs(run, node, 'SIGKILL'));
  run.report('changeAfterKill', await msOfChange(run, others));
  run.report('memoryAfterKill', bytesPerClient(run, others));
  await withoutElection(run, others, () => startAgain(run, node));
}

async function restartInTurn(run: Run): Promise<void> {
  for (const node of run.nodes) {
    const others = run.nodes.filter((other) => other !== node);
    if (others.length === 0) {
      await node.program.stop('SIGTERM');
      await startAgain(run, node);
    } else {
      await measureFailoverMs(run, node, 'SIGTERM');
      await withoutElection(run, others, () => startAgain(run, node));
    }
  }
}

/**
 * Stops a node and writes a change while its clients fail over. Returns the time until all clients have received it.
 */
async function measureFailoverMs(
  run: Run,
  node: Node,
  signal: 'SIGKILL' | 'SIGTERM',
): Promise<number> {
  const others = run.nodes.filter((other) => other !== node);
  invariant(others[0] !== undefined, 'a node is left');
  const before = await leaderOf(run.nodes);
  return withEtcdApi(others[0].target, async (ask) => {
    const startMs = performance.now();
    await node.program.stop(signal);
    const { revision, term } = await changeSoon(ask);
    await run.fleet.all({ type: 'awaitRevision', revision });
    const ms = performance.now() - startMs;
    await expectTerm(run, others, before.node === node ? term : before.term);
    return ms;
  });
}

async function startAgain(run: Run, { program, target }: Node): Promise<void> {
  program.startAgain();
  const change = () => withEtcdApi(target, changeSoon);
  const { revision } = await untilFound([program], 'a node to serve again', change, limits.waitMs);
  await run.fleet.all({ type: 'awaitRevision', revision });
  await untilConnected(run, 'awaitConnections');
}

function untilConnected(
  { fleet, nodes, roundRobin }: Run,
  type: 'awaitConnections' | 'awaitHandshakes',
): Promise<void> {
  return fleet.all({ type, connections: roundRobin ? nodes.length : 1 });
}

async function withoutElection(
  run: Run,
  running: readonly Node[],
  work: () => Promise<void>,
): Promise<void> {
  const { term } = await leaderOf(running);
  await work();
  await expectTerm(run, run.nodes, term);
}

async function expectTerm(
  { elections }: Run,
  nodes: readonly Node[],
  expected: number,
): Promise<void> {
  const { term } = await leaderOf(nodes);
  if (term !== expected)
    elections.push(`the term went from ${expected} to ${term} while clients connected`);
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

/**
 * Writes the setting as soon as the node has a leader. Only one attempt takes effect, since each change fans out to all
 * clients.
 */
function changeSoon(ask: EtcdCall): Promise<{ revision: number; term: number }> {
  const written = Promise.withResolvers<{ revision: number; term: number }>();
  const { key } = setting;
  const value = randomBytes(setting.value.length);
  const read = { requestRange: { key } };
  const once = {
    compare: [{ key, value, target: pb.Compare.CompareTarget.VALUE }],
    success: [read],
    failure: [{ requestPut: { key, value } }, read],
  };
  const attempt = () => {
    ask(kvMethods.txn, once).then(
      ({ header, responses }) =>
        written.resolve({
          revision: responses.at(-1)?.responseRange?.kvs?.[0]?.modRevision ?? 0,
          term: header?.raftTerm ?? 0,
        }),
      () => undefined, // retried by the next attempt
    );
    return within(limits.writeMs, written.promise);
  };
  return until('a write', attempt, limits.waitMs);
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
  return added.reduce((sum, bytes) => sum + bytes) / clients;
}

async function msOf(work: () => Promise<void>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

function medianOf(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[values.length >> 1] ?? 0;
}
