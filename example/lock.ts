// Guards a job with a distributed lock, which is released even if the job fails:  node example/lock.ts
import { connect, lock } from 'mokv';

await using kv = await connect();

async function migrate(isBroken: boolean): Promise<string> {
  // The lock is released when the function returns or throws, or 10 s after the process dies.
  await using held = await lock(kv, 'locks/migration', { signal: AbortSignal.timeout(5000) });
  held.lost.throwIfAborted();
  if (isBroken) throw new Error('the disk is full');
  return 'migrated';
}

const jobs = [migrate(true), migrate(false)];
for (const job of await Promise.allSettled(jobs)) {
  console.log(job.status === 'fulfilled' ? job.value : job.reason.message);
}
