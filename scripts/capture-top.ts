// Runs `mokv top` against three real nodes under load, kills the leader, and saves screenshots to docs/top/*.svg. Takes
// about 90 seconds.
//   node scripts/build.ts && node scripts/capture-top.ts
import { mkdirSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { KvClient } from '../src/client/kv-client.ts';
import { lock } from '../src/client/locks/lock.ts';
import { RealDashboard, startRealCluster } from '../test/support/tui/real-dashboard.ts';
import { renderSvg } from './screen-svg.ts';

const checkout = {
  timeoutMs: 800,
  retries: 3,
  methods: ['card', 'invoice'],
  limits: { perMinute: 600 },
};

const release = Object.entries({
  'config/checkout': JSON.stringify({ ...checkout, timeoutMs: 80, methods: ['card'] }),
  'config/db/host': 'pgbouncer.internal',
  'config/replicas': '2',
}).map(([key, value]) => ({ type: 'set', key, value }) as const);

await using cluster = await startRealCluster();
const { client } = cluster;
await client.import(
  Array.from({ length: 20_000 }, (_, at) => ({ key: `users/${at}`, value: `{"id":${at}}` })),
);
await client.set('config/checkout', JSON.stringify(checkout));
await client.set('config/flags/dark-mode', 'off');
await client.set('config/flags/new-cart', 'on');
await client.set('config/db/host', 'db.internal');
await client.set('config/db/port', '5432');
await client.set('config/replicas', '3');
await client.set('config/log-level', 'info');
await client.set('config/banner', 'maintenance at noon', { ttlMs: 3_600_000 });
await using _held = await lock(client, 'jobs/backup');

const loadController = new AbortController();
await using web = await cluster.connect('web-shop');
const load = generateLoad(web, loadController.signal);
try {
  await using top = new RealDashboard(cluster, { columns: 120, rows: 38 });
  const save = async (name: string): Promise<void> => {
    // Wait for the rest of the frame, which may be only partly rendered.
    await delay(300);
    mkdirSync('docs/top', { recursive: true });
    writeFileSync(`docs/top/${name}.svg`, renderSvg(top.screen));
  };
  await top.press('', /quorum 3\/3/);
  await using report = await cluster.connect('nightly-report');
  const scanning = scan(report);
  await top.press('9', /nightly-report/);
  await delay(4000);
  await top.press('j', /Hot keys +root@127.0.0.1 nightly-report/);
  await save('clients');
  await scanning;
  await client.txn({ success: release }, { note: 'release 2.4' });
  await top.press(':changes 1m config/\r', /Changes +config/);
  await top.press('\x1b', /▸.*config\/replicas/);
  await top.press('W\r', /release 2.4/);
  await top.press('u', /Undo all 3 keys/);
  await top.press('\x1b[C\x1b[C', /for all 3 keys/);
  await save('undo');
  await top.press('\r', /undid/);
  await top.press('W4', /Keys +\d+ keys/);
  await delay(45_000);
  await top.press('\r', /▸db\//);
  await top.press('jjj', /"retries": 3/);
  await top.press(':count --prefix users/\r', /users\/ +n\d/);
  await top.press('get config/log-level\r', /log-level +n\d/);
  await top.press('set config/log-level debug\r', /debug +n\d/);
  const leader = Number(/leader n(\d)/.exec(top.text())?.[1]);
  await cluster.nodes[leader - 1]?.end('SIGKILL');
  await delay(12_000);
  await top.press('set config/replicas 5\r', /replicas 5 .* leader/);
  await save('keys');
  await top.press('\x1b2', /event loop delay/);
  await save('load');
} finally {
  loadController.abort();
  await load;
}

/** Reads every user over and over, like a badly written report. */
async function scan(from: KvClient): Promise<void> {
  const endMs = Date.now() + 12_000;
  while (Date.now() < endMs) await from.range({ prefix: 'users/' }, { limit: 20_000 });
}

/** Generates a fluctuating read and write load so that the charts are not flat. */
async function generateLoad(to: KvClient, signal: AbortSignal): Promise<void> {
  for (let tick = 0; !signal.aborted; tick += 1) {
    const writes = Math.round(30 + 20 * Math.sin(tick / 40) + 8 * Math.sin(tick / 9));
    const reads = Math.round(70 + 40 * Math.sin(tick / 65 + 2));
    const key = (at: number): string => `users/${(tick * 97 + at) % 20_000}`;
    await Promise.all([
      delay(100),
      ...Array.from({ length: writes }, (_, at) => to.set(key(at), `{"seen":${tick}}`)),
      ...Array.from({ length: reads }, (_, at) => to.get(key(at))),
    ]);
  }
}
