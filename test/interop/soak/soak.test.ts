// A short version of soak/main.ts. The nodes' long timers are accelerated to simulate more than an hour.
import { expect, it, onTestFinished } from 'vitest';
import { startMokvCluster } from '../etcd/clusters.ts';
import { installClients } from './clients.ts';
import { soak } from './workload.ts';

const plan = { seconds: 35, restMs: 5000, ttlSeconds: 20, pauseSeconds: 35, timeoutSeconds: 30 };
const fastClock = `NODE_OPTIONS=--import=${new URL('fast-clock.ts', import.meta.url)}`;

const { clients, skipped } = await installClients();
const names = clients.map(({ name }) => name).join(', ');

it(`${names} keep their watches, leases and locks`, { timeout: 300_000 }, async () => {
  const shape = { nodes: 3, security: 'TLS' } as const;
  const mokv = await startMokvCluster(shape, ['--election-timeout=3s'], ['env', fastClock]);
  onTestFinished(() => mokv.end());
  const notices: string[] = [];
  const finished: string[] = [];
  await soak(mokv, clients, plan, {
    onProblem: (client, part, text) => notices.push(`${client}, ${part}: ${text}`),
    onInfo: (client, text) => process.stderr.write(`${client} remarks: ${text}\n`),
    finished: (client, part) => finished.push(`${client}, ${part}`),
  });
  expect(notices).toEqual([]);
  expect(finished).toHaveLength(8 * clients.length);
});

for (const name of skipped) it.skip(`${name} keeps its watches, leases and locks`);
