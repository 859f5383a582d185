// Runs a mixed workload (sets, deletes, compare-and-sets, counters with request IDs, expiring keys) on three nodes
// while killing and pausing nodes and transferring leadership. At the end, checks the clients' requests and responses
// against the changes reported by a watch.
//   node test/chaos/keys.ts --seconds 120 --seed 1
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { Random } from '../../src/shared/random.ts';
import { until } from '../support/poll.ts';
import { KeyCluster } from '../support/processes/key-cluster.ts';
import { KeyLoad, type KeyLoadReport } from '../support/processes/key-load.ts';
import { seededRandom } from '../support/seeded-random.ts';

const settings = {
  load: { callersPerClient: 3, timeoutMs: 2000 },
  pauseMsMax: 1500,
  stoppedMsMax: 2000,
} as const;

const faults = [
  'kill leader',
  'kill leader',
  'kill follower',
  'kill all',
  'stop leader',
  'stop follower',
  'transfer',
  'compact',
] as const;

export interface KeysReport extends KeyLoadReport {
  readonly faults: Readonly<Record<string, number>>;
}

export async function keysChaos(seconds: number, seed: number): Promise<KeysReport> {
  const cluster = await KeyCluster.start();
  try {
    const random = seededRandom(seed);
    const load = new KeyLoad(cluster, { random, ...settings.load });
    await load.start();
    const done: Record<string, number> = {};
    const end = Date.now() + seconds * 1000;
    while (Date.now() < end) {
      // Random delay between faults.
      await delay(random() * settings.pauseMsMax);
      const fault = faults[Math.floor(random() * faults.length)] ?? 'transfer';
      await inject(cluster, fault, random);
      done[fault] = (done[fault] ?? 0) + 1;
    }
    const report = await load.finish();
    return { faults: done, ...report };
  } finally {
    await cluster.end();
  }
}

async function inject(
  cluster: KeyCluster,
  fault: (typeof faults)[number],
  random: Random,
): Promise<void> {
  switch (fault) {
    case 'kill leader':
      return cluster.changeLeader();
    case 'kill all':
      return cluster.restartAll();
    case 'kill follower': {
      const follower = await cluster.follower();
      await follower.end('SIGKILL');
      return follower.start();
    }
    case 'transfer':
      return cluster.makeLeader(await cluster.follower());
    case 'compact':
      await cluster.compact(await cluster.leader());
      return;
    case 'stop leader':
    case 'stop follower': {
      const node = await (fault === 'stop leader' ? cluster.leader() : cluster.follower());
      if (node.pid === undefined) throw new Error(`${node.endpoint} is not running`);
      process.kill(node.pid, 'SIGSTOP');
      await delay(random() * settings.stoppedMsMax);
      process.kill(node.pid, 'SIGCONT');
      await until(`${node.endpoint} to be ready`, async () => (await node.isReady()) || undefined);
    }
  }
}

if (import.meta.main) {
  const { values } = parseArgs({
    options: {
      seconds: { type: 'string', default: '120' },
      seed: { type: 'string', default: '1' },
    },
  });
  const report = await keysChaos(Number(values.seconds), Number(values.seed));
  process.stdout.write(`${JSON.stringify(report, undefined, 2)}\n`);
  process.exit(report.wrong.length > 0 ? 1 : 0);
}
