// The long leak test. Exits with 1 if any process grows. See docs/internals/testing.md.
//   npm run test:leaks -- [--only PATTERN] [--batch SECONDS] [--warm-up SECONDS] [--node PATH]
import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { race } from '../../src/shared/async/abort.ts';
import { type Activity, measureActivity, perYear, type Started } from './activity.ts';
import { clientActivities } from './client-activities.ts';
import { clusterActivities } from './cluster-activities.ts';
import { connectionActivities } from './connection-activities.ts';
import { noise, recentSeconds } from './growth.ts';
import { Lab } from './lab.ts';
import { reportHeader, reportRow } from './report.ts';
import { streamActivities } from './stream-activities.ts';

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    batch: { type: 'string', default: '15' },
    'warm-up': { type: 'string', default: `${recentSeconds}` },
    node: { type: 'string', default: process.execPath },
  },
});
const pointerBytes = 8;
const batchMs = 1000 * Number(values.batch);
const warmUpMs = 1000 * Number(values['warm-up']);
const activities = [
  ...connectionActivities,
  ...streamActivities,
  ...clusterActivities,
  ...clientActivities,
].filter(({ name }) => new RegExp(values.only).test(name));
if (!(batchMs > 0)) throw new Error('--batch must be a positive number of seconds');
if (!(warmUpMs >= 0)) throw new Error('--warm-up must be a number of seconds');
if (activities.length === 0) throw new Error(`--only matches no activity: ${values.only}`);
// The nodes and clients run on this Node.js, and the test itself on the current one.
process.execPath = resolve(values.node);
process.stdout.write(`Node.js ${execFileSync(process.execPath, ['--version'])}\n`);

// Not `once`: npm forwards Ctrl-C, and without a listener that second signal would interrupt the cleanup.
const interruption = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(signal, () => interruption.abort());
{
  await using lab = await Lab.start();
  await using stack = new AsyncDisposableStack();
  await race(measureAll(lab, stack), interruption.signal);
}
if (interruption.signal.aborted) process.exit(1);

async function measureAll(lab: Lab, stack: AsyncDisposableStack): Promise<void> {
  // Everything stays open until the end, so that each client also lives through the other activities.
  const started: (Activity & Started)[] = [];
  for (const activity of activities)
    started.push({ ...activity, ...(await activity.start(lab, stack)) });

  // Let the processes age, with every activity now and then.
  const roundPauseMs = 120_000;
  const warmAt = performance.now() + warmUpMs;
  let rounds = 0;
  for (; performance.now() < warmAt; rounds += 1) {
    process.stderr.write(
      `warming up for another ${Math.ceil((warmAt - performance.now()) / 1000)} s\n`,
    );
    for (const { repeat, count } of started) await repeat(count);
    await delay(Math.min(roundPauseMs, Math.max(warmAt - performance.now(), 0)));
  }

  process.stdout.write(reportHeader);
  for (const activity of started) {
    const count = await sizeBatch(activity);
    const plan = { count, earlier: rounds * activity.count, window: 3, max: 12 };
    const growth = await measureActivity(lab, activity, plan);
    process.stdout.write(reportRow(activity, count, growth));
    if (growth.some(({ isFlat }) => !isFlat)) process.exitCode = 1;
  }
}

/** Frequent events get longer batches, because a few bytes each would add up. */
async function sizeBatch({ repeat, count, perYear: events }: Activity & Started): Promise<number> {
  // Don't time the first call, which may be cold, or start partway through a second that it counts.
  await repeat(count);
  const startedAt = performance.now();
  await repeat(count);
  const tookMs = performance.now() - startedAt;
  const lasting = (ms: number): number => count * Math.ceil(ms / tookMs);
  if (events <= perYear.everyMinute) return lasting(batchMs / 4);
  // The smallest possible leak is one pointer per event. Take enough events to notice it, if time allows.
  const enough = count * Math.ceil(noise.heapBytes / pointerBytes / count);
  return Math.min(Math.max(lasting(batchMs), enough), lasting(8 * batchMs));
}
