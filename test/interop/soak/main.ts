// Four clients hold watches, leases and locks on a three-node mokv cluster, while the etcd clients do the same on etcd.
// Exits 1 if a client sees a problem only on mokv, and 2 if a client or etcd is unavailable.
//   node scripts/build.ts && node test/interop/soak/main.ts [--minutes 70]
import { parseArgs } from 'node:util';
import {
  type Cluster,
  type MokvCluster,
  startEtcdCluster,
  startMokvCluster,
} from '../etcd/clusters.ts';
import { type Client, installClients } from './clients.ts';
import { soak } from './workload.ts';

const { values } = parseArgs({ options: { minutes: { type: 'string', default: '70' } } });
const minutes = Number(values.minutes);
if (!(minutes >= 2)) throw new Error('--minutes must be at least 2');

// Generous timeouts keep a busy machine from looking like a fault.
const plan = {
  seconds: minutes * 60,
  restMs: 10_000,
  ttlSeconds: 60,
  pauseSeconds: 100,
  timeoutSeconds: 120,
};
const electionMs = 5000;
const shape = { nodes: 3, security: 'TLS' } as const;
const reportMs = Math.min(5, minutes / 4) * 60_000;
const metrics = [
  'process_resident_memory_bytes',
  'nodejs_heap_size_used_bytes',
  'mokv_connections{limit="connections-max"}',
  'mokv_operations_total{operation="watch",outcome="ok"}',
  'mokv_raft_term',
];

const { clients, skipped } = await installClients();
// etcd is built from the same Go module as clientv3.
if (skipped.includes('clientv3')) {
  print('INCOMPLETE: without Go there is no etcd to compare with');
  process.exit(2);
}

await using clusters = new AsyncDisposableStack();
const end = (cluster: Cluster) => cluster.end();
const etcdFlags = [`--election-timeout=${electionMs}`, `--heartbeat-interval=${electionMs / 10}`];
const etcd = clusters.adopt(await startEtcdCluster(shape, etcdFlags), end);
const mokv = clusters.adopt(
  await startMokvCluster(shape, [`--election-timeout=${electionMs}ms`]),
  end,
);

print(`${clients.map(({ name }) => name).join(', ')} run for ${minutes} minutes`);
await reportNodes(mokv);
const reports = setInterval(() => void reportNodes(mokv), reportMs);
const ofEtcd = clients.filter(({ name }) => name !== 'mokv');
const [onMokv, onEtcd] = await Promise.all([
  collectProblems('mokv', mokv, clients),
  collectProblems('etcd', etcd, ofEtcd),
]);
clearInterval(reports);
await reportNodes(mokv);

const differences = [...onMokv].filter((notice) => !onEtcd.has(notice));
for (const notice of differences) print(`ONLY ON MOKV: ${notice}`);
print(
  `onProblem on mokv: ${onMokv.size}, on etcd: ${onEtcd.size}, on mokv alone: ${differences.length}`,
);
if (skipped.length > 0) print(`INCOMPLETE: ${skipped.join(' and ')} did not run`);
if (differences.length > 0) process.exitCode = 1;
else if (skipped.length > 0) process.exitCode = 2;

/** Runs the soak and returns the problems seen, with numbers stripped so that clusters can be compared. */
async function collectProblems(store: string, cluster: Cluster, clients: readonly Client[]) {
  const notices = new Set<string>();
  await soak(cluster, clients, plan, {
    onProblem(client, part, text) {
      print(`${client} on ${store}, ${part}: NOTICED ${text}`);
      notices.add(`${client}, ${part}: ${text.replaceAll(/\b\d+\b/g, 'N')}`);
    },
    onInfo: (client, text) => print(`${client} on ${store}: REMARK ${text}`),
    finished: (client, part, summary) => print(`${client} on ${store}, ${part}: ${summary}`),
  });
  return notices;
}

async function reportNodes({ processes }: MokvCluster): Promise<void> {
  for (const [at, { ports }] of processes.entries()) {
    const page = await fetch(`http://127.0.0.1:${ports.metrics}/metrics`)
      .then((answer) => answer.text())
      .catch(() => '');
    const lines = page.split('\n').filter((line) => metrics.includes(line.split(' ')[0] ?? ''));
    print(`n${at + 1}: ${lines.join(', ') || 'no metrics'}`);
  }
}

function print(text: string): void {
  process.stdout.write(`${new Date().toISOString().slice(11, 19)} ${text}\n`);
}
