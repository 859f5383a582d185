import type { Cluster } from '../etcd/clusters.ts';
import { ClientProcess, type Request } from './client-process.ts';
import type { Client } from './clients.ts';
import { Part, type Plan } from './part.ts';

const load = {
  /** Per round. Writes in a burst share log entries, so they are cheap for the nodes. */
  busyPuts: 8,
  shortWatches: 5,
  /** More than 256, a common limit on streams per connection. */
  concurrentWatches: 300,
  /** 16 MiB in total, more than the buffers and flow control windows between a node and a client can hold. */
  flood: { key: 'flood', puts: 64, bytes: 256 * 1024 },
  /** Java starts slowly on a busy machine. */
  startSeconds: 120,
} as const;

export interface Listener {
  onProblem(client: string, part: string, text: string): void;
  onInfo(client: string, text: string): void;
  finished(client: string, part: string, summary: string): void;
}

/** Returns a summary of the work done. */
type Work = (part: Part) => Promise<string>;

const parts: Record<string, Work> = {
  'busy-watch': busyWatch,
  'quiet-watch': quietWatch,
  'many-watches': manyWatches,
  'brief-watches': shortWatches,
  lease,
  'held-lock': heldLock,
  'lock-in-turns': lockInTurns,
};

/**
 * Runs every workload on every client concurrently. Each client is pinned to one node so that it uses one connection.
 */
export async function soak(
  { nodes, tls }: Cluster,
  clients: readonly Client[],
  plan: Plan,
  listener: Listener,
): Promise<void> {
  if (!tls) throw new Error('the soak needs a cluster with TLS');
  const processes = clients.map(({ name, program }, at) => {
    return new ClientProcess(name, program(`${nodes[at % nodes.length]?.url}`, tls), {
      onError: (text) => listener.onProblem(name, 'connection', text),
      onInfo: (text) => listener.onInfo(name, text),
    });
  });
  const partOf = (client: ClientProcess, name: string) =>
    new Part(client, name, plan, (text) => listener.onProblem(client.name, name, text));
  const play = async (client: ClientProcess, name: string, work: Work) => {
    const summary = await partOf(client, name).run(work);
    if (summary !== undefined) listener.finished(client.name, name, summary);
  };
  try {
    await Promise.all(processes.map((client) => partOf(client, 'start').run(start)));
    const all = Object.entries({ ...parts, 'slow-watch': slowWatches(processes.length) });
    await Promise.all(
      processes.flatMap((client) => all.map(([name, work]) => play(client, name, work))),
    );
  } finally {
    await Promise.all(processes.map((client) => client.kill()));
  }
}

function start(part: Part): Promise<number> {
  return part.waitForResponse(part.send(`put ${part.key} 1`), load.startSeconds);
}

async function busyWatch(part: Part): Promise<string> {
  const watch = await part.call(`watch ${part.key}`);
  const rounds = await part.repeat(part.plan.restMs, async () => {
    const revisions = await concurrently(load.busyPuts, () => part.put(part.key));
    for (const revision of revisions.sort((a, b) => a - b)) await part.expectEvent(watch, revision);
  });
  await part.release(watch);
  return `${load.busyPuts * rounds} events in order`;
}

async function quietWatch(part: Part): Promise<string> {
  const watch = await part.call(`watch ${part.key}`);
  await part.untilDeadline();
  await part.expectEvent(watch, await part.put(part.key));
  await part.release(watch);
  return 'its first event at the end';
}

async function manyWatches(part: Part): Promise<string> {
  const watches: Request[] = [];
  while (watches.length < load.concurrentWatches)
    watches.push(await part.call(`watch ${part.key}`));
  const reachAll = async () => {
    const revision = await part.put(part.key);
    for (const watch of watches) await part.expectEvent(watch, revision);
  };
  const rounds = await part.repeat(60_000, reachAll);
  await reachAll();
  for (const watch of watches) await part.release(watch);
  return `${rounds + 1} events for each of ${watches.length} watches`;
}

async function shortWatches(part: Part): Promise<string> {
  const rounds = await part.repeat(part.plan.restMs, async () => {
    const watches = await concurrently(load.shortWatches, () => part.call(`watch ${part.key}`));
    const revision = await part.put(part.key);
    for (const watch of watches) {
      await part.expectEvent(watch, revision);
      await part.release(watch);
    }
  });
  return `${load.shortWatches * rounds} watches opened and closed`;
}

/** All slow watchers share one burst of writes, which the fastest client sends once every watch is open. */
function slowWatches(clients: number): Work {
  const flood = Promise.withResolvers<number[] | undefined>();
  const watching: Part[] = [];
  return async (part) => {
    const { pauseSeconds, timeoutSeconds } = part.plan;
    const watch = await part.call(`slow-watch ${load.flood.key} ${pauseSeconds}`).finally(() => {
      watching.push(part);
      if (watching.length === clients) flood.resolve(watching[0]?.run(writeFlood));
    });
    const revisions = await flood.promise;
    if (!revisions) throw new Error('the client that wrote the flood has failed');
    for (const revision of revisions) {
      await part.expectEvent(watch, revision, pauseSeconds + timeoutSeconds);
    }
    await part.release(watch);
    return `${revisions.length} events, with a pause of ${pauseSeconds} s`;
  };
}

/** A final extra put verifies that the watch still works after catching up. */
async function writeFlood(part: Part): Promise<number[]> {
  const { key, puts, bytes } = load.flood;
  const revisions: number[] = [];
  while (revisions.length < puts) revisions.push(await part.put(key, bytes));
  await part.untilDeadline();
  return [...revisions, await part.put(key)];
}

async function lease(part: Part): Promise<string> {
  const registration = await part.call(`register ${part.key} ${part.plan.ttlSeconds}`);
  const watch = await part.call(`watch ${part.key}`);
  await part.untilDeadline();
  // If the lease had expired, the key's delete event would arrive first.
  await part.expectEvent(watch, await part.put(part.key));
  await part.release(watch);
  await part.release(registration);
  return 'its key was there throughout';
}

async function heldLock(part: Part): Promise<string> {
  const { seconds, ttlSeconds, timeoutSeconds } = part.plan;
  const command = `lock ${part.key} ${ttlSeconds} ${seconds + 2 * timeoutSeconds}`;
  const holder = await part.call(command);
  await part.release(await handOver(part, holder, () => part.untilDeadline()));
  return 'handed to its waiter at the end';
}

async function lockInTurns(part: Part): Promise<string> {
  const { restMs, ttlSeconds, timeoutSeconds } = part.plan;
  let holder = await part.call(`lock ${part.key} ${ttlSeconds} ${timeoutSeconds}`);
  const rounds = await part.repeat(0, async () => {
    holder = await handOver(part, holder, () => part.rest(2 * restMs));
  });
  await part.release(holder);
  return `${rounds} turns, with one holder at a time`;
}

/** Queues a waiter, runs `work`, and then passes the lock to the waiter, which is returned. */
async function handOver(part: Part, holder: Request, work: () => Promise<void>): Promise<Request> {
  const waiter = part.send(holder.command);
  await work();
  if (waiter.answer !== undefined) throw new Error(`${holder.command}: it has two holders`);
  await part.release(holder);
  await part.waitForResponse(waiter);
  return waiter;
}

function concurrently<Result>(count: number, call: () => Promise<Result>): Promise<Result[]> {
  return Promise.all(Array.from({ length: count }, call));
}
