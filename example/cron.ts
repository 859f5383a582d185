// Uses leader election to run a job in one process at a time, with automatic failover:  node example/cron.ts
import { setTimeout as wait } from 'node:timers/promises';
import { campaign, connect } from 'mokv';

await using kv = await connect();
console.log('waiting for leadership');
await using leadership = await campaign(kv, { name: 'cron/report', value: `pid ${process.pid}` });
const { lost, fencingToken } = leadership;

for (let run = 1; run <= 3 && !lost.aborted; run += 1) {
  console.log(`report ${run}`);
  // A process that stalled and lost leadership has a lower fencing token, so its late writes are rejected.
  await kv.json<number>().update('cron/written-by', (token = 0) => {
    if (token > fencingToken) throw new Error('another process is now the leader');
    return fencingToken;
  });
  await wait(100, undefined, { signal: lost });
}
