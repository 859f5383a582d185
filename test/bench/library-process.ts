// A child process of light/workloads.ts. Makes sequential calls with a build of the client library, and prints its own
// CPU time per call in microseconds.
import { pathToFileURL } from 'node:url';

const { library, endpoint, tls, operation, warmUpMs, measuredMs } = JSON.parse(
  process.argv[2] ?? '',
);
const { connect }: typeof import('../../src/client/index.ts') = await import(
  pathToFileURL(library).href
);
await using client = await connect(endpoint, tls);
const [key, value] = ['bench/library', Buffer.alloc(128, 'v')];
await client.set(key, value);

await callFor(warmUpMs);
const before = process.cpuUsage();
const calls = await callFor(measuredMs);
const { user, system } = process.cpuUsage(before);
process.stdout.write(`${(user + system) / calls}`);

async function callFor(ms: number): Promise<number> {
  let count = 0;
  for (const endMs = performance.now() + ms; performance.now() < endMs; count += 1)
    await (operation === 'get' ? client.get(key) : client.set(key, value));
  return count;
}
