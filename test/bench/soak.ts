// Checks that memory usage levels off on three nodes under sustained writes to a small store. Exits 1 if it does not.
//   node scripts/build.ts && node test/bench/soak.ts --minutes 5
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { connect } from '../../src/client/index.ts';
import { residentBytesOf } from './load/process-cpu.ts';
import { DevCluster } from './soak/dev-cluster.ts';
import { problemOf } from './soak/level.ts';
import { steadySets } from './soak/steady-sets.ts';

const load = { keys: 1000, valueBytes: 128, setsPerSecond: 1000 } as const;
const sampleMs = 1000;
const samplesPerLine = 30;

const { values } = parseArgs({ options: { minutes: { type: 'string', default: '5' } } });
const minutes = Number(values.minutes);
if (!(minutes > 0)) throw new Error('--minutes must be a positive number');

const cluster = await DevCluster.start();
try {
  await soak();
} finally {
  await cluster.stop();
}

async function soak(): Promise<void> {
  const { endpoints, cacert: ca, cert, key, nodes } = cluster.record;
  const client = await connect(endpoints, { ca, cert, key });
  const over = AbortSignal.timeout(minutes * 60_000);
  const samples = nodes.map((): number[] => []);
  try {
    const [sets] = await Promise.all([steadySets(client, load, over), sample(samples, over)]);
    const { nodeId } = await client.cluster.leaderStatus({ deadline: Date.now() + 10_000 });
    process.stdout.write(`${sets} sets in ${minutes} min\n`);
    for (const [at, { name }] of nodes.entries()) {
      const course = samples[at] ?? [];
      const problem = problemOf(course);
      const role = name === nodeId ? 'leader' : 'follower';
      const highest = inMegabytes(Math.max(...course));
      process.stdout.write(`${name}, ${role}: at most ${highest} MB, ${problem ?? 'level'}\n`);
      if (problem !== undefined) process.exitCode = 1;
    }
  } finally {
    client.close();
  }
}

async function sample(samples: readonly number[][], over: AbortSignal): Promise<void> {
  for (let count = 1; !over.aborted; count += 1) {
    await delay(sampleMs);
    const now = cluster.record.nodes.map(({ pid }) => residentBytesOf([pid]));
    for (const [at, bytes] of now.entries()) samples[at]?.push(bytes);
    if (count % samplesPerLine !== 0) continue;
    const columns = now.map((bytes) => `${inMegabytes(bytes)} MB`.padStart(8));
    process.stdout.write(`${`${count} s`.padStart(6)} ${columns.join(' ')}\n`);
  }
}

function inMegabytes(bytes: number): string {
  return (bytes / 1e6).toFixed(0);
}
