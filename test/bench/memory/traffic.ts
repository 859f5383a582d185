import { readFileSync } from 'node:fs';
import { keysService, kvService } from '../../../src/api/services.ts';
import type { KvClient } from '../../../src/client/index.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import { cpuSecondsOf } from '../load/process-cpu.ts';
import { quantile } from '../measure/results.ts';
import { ClientProcess } from './client-process.ts';
import type { FilledStore, KeySet } from './filled-store.ts';
import { LightClient, tlsOf } from './light-client.ts';
import type { Sample } from './probe.ts';
import { repeat, Tally } from './repeat.ts';
import type { SmallCluster } from './small-cluster.ts';
import { type FleetPlan, fleetPrefix } from './watching-fleet.ts';

export const mebibyte = 1024 * 1024;

export interface Bench {
  readonly cluster: SmallCluster;
  readonly kv: KvClient;
  readonly store: FilledStore;
  readonly probe: ClientProcess;
  /** Fraction of the full traffic to generate. */
  readonly scale: number;
}

export function secondsSince(startedMs: number): number {
  return Math.round((performance.now() - startedMs) / 1000);
}

export async function findRoles({
  cluster: { nodes },
  kv,
}: Bench): Promise<Record<'leader' | 'follower', NodeProcess>> {
  const { nodeId } = await kv.cluster.leaderStatus({});
  const leader = nodes[Number(nodeId.slice(1)) - 1] as NodeProcess;
  return { leader, follower: nodes.findLast((node) => node !== leader) as NodeProcess };
}

/** Like `Promise.all`, but no traffic continues into the next load after a failure. */
export async function concurrently(...parts: readonly Promise<string>[]): Promise<string> {
  await Promise.allSettled(parts);
  return (await Promise.all(parts)).filter(Boolean).join('; ');
}

/** Overwrites random keys: small ones from 256 callers, and large ones from 8. */
export async function overwrite(
  { kv }: Bench,
  keys: KeySet,
  continues: (n: number) => boolean,
): Promise<string> {
  const startedMs = performance.now();
  const isSmall = keys.value.length < 1024;
  const set = () => kv.set(keys.randomKey(), keys.value);
  const writes = await repeat(isSmall ? 256 : 8, continues, set);
  const perSecond = (1000 * writes) / (performance.now() - startedMs);
  return isSmall
    ? `${Math.round(perSecond)} writes/s`
    : `${((perSecond * keys.value.length) / mebibyte).toFixed(1)} MiB/s`;
}

export function underWrites(bench: Bench, keys: KeySet, work: Promise<string>): Promise<string> {
  let isOver = false;
  const ended = work.finally(() => {
    isOver = true;
  });
  return concurrently(
    ended,
    overwrite(bench, keys, () => !isOver),
  );
}

/** Also reports what the writes cost, and how they and the snapshots delay the probe. */
export async function measureOverwrites(
  bench: Bench,
  keys: KeySet,
  count: number,
): Promise<string> {
  const { leader } = await findRoles(bench);
  const readCosts = () => ({
    diskBytes: Number(
      /^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${leader.pid}/io`, 'utf8'))?.[1],
    ),
    cpuSeconds: cpuSecondsOf([leader.pid as number]),
  });
  const [sinceMs, before] = [Date.now(), readCosts()];
  const rate = await overwrite(bench, keys, (n) => n < count);
  const after = readCosts();
  const { writes, renewals } = await bench.probe.ask('latenciesSince', sinceMs);
  const snapshots = findSnapshots(leader).filter(({ startMs, ms }) => startMs + ms > sinceMs);
  const overlaps = (a: Sample, b: Sample) =>
    a.startMs < b.startMs + b.ms && b.startMs < a.startMs + a.ms;
  const during = writes.filter((write) => snapshots.some((saving) => overlaps(write, saving)));
  const diskShare = (after.diskBytes - before.diskBytes) / (count * (23 + keys.value.length));
  return [
    rate,
    `${Math.round((1e6 * (after.cpuSeconds - before.cpuSeconds)) / count)} µs of CPU per write`,
    // The kernel does not count writes to tmpfs.
    `${diskShare > 0 ? diskShare.toFixed(1) : 'unknown'} B to disk per B stored`,
    `${snapshots.length} snapshots`,
    `p50/p99/max of small writes ${formatLatencies(writes)}`,
    `during snapshots ${formatLatencies(during)}`,
    `of renewals ${formatLatencies(renewals)}`,
  ].join(', ');
}

function findSnapshots({ log }: NodeProcess): Sample[] {
  return (log.match(/^\{.*"msg":"snapshot saved"\}$/gm) ?? []).map((line) => {
    const { time, ms } = JSON.parse(line) as { time: string; ms: number };
    return { startMs: Date.parse(time) - ms, ms };
  });
}

function formatLatencies(samples: readonly Sample[]): string {
  if (samples.length === 0) return '-';
  const all = samples.map(({ ms }) => ms);
  return `${[0.5, 0.99, 1].map((share) => Math.round(quantile(all, share))).join('/')} ms`;
}

/** Opens 300 unread watches and 300 unread lists during the overwrites, so that each list pins a different revision. */
export async function overwriteUnread(bench: Bench, keys: KeySet, count: number): Promise<string> {
  using clients = await connectToAll(bench.cluster);
  let readers = 0;
  return await overwrite(bench, keys, (n) => {
    for (; readers < (300 * n) / count; readers += 1) {
      for (const method of [keysService.watch, keysService.range]) {
        const request = method.requestSerialize({ range: { prefix: 'k/' } });
        clients.at(readers).send(method.path, request);
      }
    }
    return n < count;
  });
}

/** Starts all calls at the same time, spread over the nodes. None may fail. */
export async function burst(
  { cluster, scale }: Bench,
  method: 'set' | 'get',
  keys: KeySet,
  fullCount: number,
): Promise<string> {
  using clients = await connectToAll(cluster);
  const { path, requestSerialize } = kvService[method];
  // Protobuf merges the pieces of a message, so all Sets can share one value.
  const shared = method === 'set' ? [kvService.set.requestSerialize({ value: keys.value })] : [];
  const count = Math.ceil(scale * fullCount);
  const failures = new Tally();
  const startedMs = performance.now();
  const call = async (_: unknown, n: number): Promise<void> => {
    const key = requestSerialize({ key: keys.key(n % keys.count) });
    const failure = await clients.at(n).unary(path, key, ...shared);
    if (failure !== undefined) failures.add(`of ${count} ${method}s failed`, failure);
  };
  await Promise.all(Array.from({ length: count }, call));
  const [failed] = failures.take();
  if (failed !== undefined) throw new Error(failed);
  return `${count} ${method}s in ${secondsSince(startedMs)} s`;
}

/** Ten connections to each node. */
async function connectToAll({ nodes, home }: SmallCluster) {
  const tls = tlsOf(home, 'root');
  const endpoints = Array.from({ length: 10 }, () => nodes.map(({ endpoint }) => endpoint)).flat();
  const clients = await Promise.all(
    endpoints.map((endpoint) => new LightClient(endpoint, tls).connected()),
  );
  return {
    at: (n: number) => clients[n % clients.length] as LightClient,
    [Symbol.dispose]: () => {
      for (const client of clients) client.close();
    },
  };
}

type FleetSize = Pick<FleetPlan, 'connections' | 'watches'>;

/** Holds a fleet for each plan during the work, and then checks that all of its watches still deliver. */
export async function withFleets(
  { cluster, kv }: Bench,
  plans: readonly FleetPlan[],
  work: (sizes: readonly FleetSize[]) => Promise<string>,
): Promise<string> {
  await using stack = new AsyncDisposableStack();
  const fleets = plans.map((plan) => ({ plan, child: stack.use(new ClientProcess(cluster.home)) }));
  const sizes = await Promise.all(fleets.map(({ child, plan }) => child.ask('openFleet', plan)));
  const list = (field: keyof FleetSize) => sizes.map((size) => size[field]).join('/');
  const remark = await work(sizes);
  const value = `changed at ${Date.now()}`;
  await kv.set(`${fleetPrefix}key`, value);
  const reports = await Promise.all(fleets.map(({ child }) => child.ask('checkFleet', value)));
  const failures = reports.flatMap((report) => report.failures);
  if (failures.length > 0) throw new Error(failures.join('; '));
  const size = `${list('connections')} connections, ${list('watches')} watches`;
  return [size, remark, ...reports.flatMap(({ remarks }) => remarks)].join('; ');
}
