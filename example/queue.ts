// A shared work queue. If a worker dies, another worker picks up its jobs:  node example/queue.ts
import { connect, type KvClient } from 'mokv';

interface Job {
  readonly resize: string;
}

await using kv = await connect();
const jobs = kv.json<Job>('jobs/');
for (const name of ['a.png', 'b.png', 'c.png', 'd.png']) {
  await jobs.set(`${Date.now()}-${name}`, { resize: name });
}

/**
 * Processes jobs until none remain. If the worker crashes, its lease expires after 10 s and other workers can pick up
 * the jobs it had claimed.
 */
async function work(client: KvClient, done: string[]): Promise<void> {
  const ended = new AbortController();
  const { id: leaseId } = await client.grantLease(10_000);
  const keepAlive = client.keepLeaseAlive(leaseId, ended.signal);
  for await (const [name, job] of jobs.entries()) {
    if (!(await client.text('claims/').create(name, 'taken', { leaseId }))) continue;
    // Another worker may have finished the job since the list was read.
    if ((await jobs.get(name)) === undefined) continue;
    done.push(job.resize);
    await jobs.delete(name);
  }
  ended.abort();
  await keepAlive;
  await client.revokeLease(leaseId);
}

const done: string[] = [];
await Promise.all([work(kv, done), work(kv, done)]);
console.log(`done once each: ${done.sort().join(' ')}`);
