import { Violation } from '../checkers/violation.ts';
import { createRng } from '../rng.ts';
import { Scheduler } from '../scheduler.ts';
import { Contender } from './contender.ts';
import { ModelCluster } from './model-cluster.ts';
import type { World } from './world.ts';

const limits = { ttlsOfFaults: 30, ttlsToFinish: 60, recentEvents: 25 } as const;

/** Injects a fault of this length or size. */
type Fault = (target: Contender, ms: number, world: World, all: readonly Contender[]) => void;

function cut(target: Contender, ms: number, { scheduler }: World): void {
  if (target.client.isCut) return;
  const end = target.disturb();
  target.client.isCut = true;
  scheduler.after(ms, () => {
    target.client.isCut = false;
    end();
  });
}

const faults = {
  partition: cut,
  /** Cuts the link at the moment when the contender next gets the lock. */
  partitionOnAcquire: (target, ms, world) => {
    target.onAcquired = () => {
      target.onAcquired = () => undefined;
      cut(target, ms, world);
    };
  },
  lostResponses: (target, ms, { scheduler, rng }) => {
    const end = target.disturb();
    target.client.lossRate = rng.between(0.1, 0.9);
    scheduler.after(ms, () => {
      target.client.lossRate = 0;
      end();
    });
  },
  leaderChange: (_, ms, { cluster, rng }, all) => {
    if (!cluster.hasLeader) return;
    const ends = all.map((one) => one.disturb());
    cluster.loseLeader(ms, rng.pick([0, ms]), () => ends.map((end) => end()));
  },
  /** Enough other clients renew their leases that the server delays every renewal. */
  renewalRounds: (_, ms, { cluster, scheduler }) => {
    for (let atMs = 0; atMs < ms; atMs += 700) {
      scheduler.after(atMs, () => {
        for (let peer = 0; peer < 70; peer += 1)
          cluster.joinRound(`${peer}`, 0, 0, () => undefined);
      });
    }
  },
  stepForward: (target, ms) => target.stepClock(ms),
  stepBack: (target, ms) => target.stepClock(-ms),
  pause: (target, ms) => target.sleep('pause', ms),
  suspend: (target, ms) => target.sleep('suspend', ms),
  freeze: (target, ms) => target.sleep('freeze', ms),
  revoke: (target) => target.evict('revoke'),
  deleteKey: (target) => target.evict('deleteKey'),
  /** Other clients write, so that concurrent calls return different revisions. */
  writes: (_, ms, { cluster, scheduler, rng }) => {
    for (let count = 0; count < 50; count += 1) {
      scheduler.after(rng.between(0, ms), () => {
        cluster.revision += 1;
      });
    }
  },
  /** The program reads other keys with the same client. */
  reads: ({ client, host }, ms, { scheduler, rng }) => {
    const read = () => void client.range({ start: 'other' }, {}).catch(() => undefined);
    for (let count = 0; count < 10; count += 1)
      scheduler.after(rng.between(0, ms), () => host.run(read));
  },
  /** The disks go back by `ms`. */
  rollback: (_, ms, { cluster, scheduler, note }) => {
    const rollBack = cluster.snapshot();
    scheduler.after(ms, () => {
      rollBack();
      note('cluster', 'rolled back', `to revision ${cluster.revision}`);
    });
  },
} satisfies Record<string, Fault>;

export const faultNames = Object.keys(faults) as (keyof typeof faults)[];

export interface LockRun {
  readonly violation: string | undefined;
  readonly recent: readonly string[];
  readonly counts: ReadonlyMap<string, number>;
}

/** Runs contenders for one lock under a subset of the faults, then heals everything. */
export async function runLocks(seed: number, allowed: readonly string[]): Promise<LockRun> {
  const rng = createRng(seed, 'locks');
  // For the jitter of the production code's retries.
  Math.random = createRng(seed, 'jitter').random;
  const scheduler = new Scheduler();
  const events: string[] = [];
  const counts = new Map<string, number>();
  const ttlMs = rng.pick([1000, 3000, 10_000]);
  const world: World = {
    scheduler,
    rng,
    ttlMs,
    cluster: new ModelCluster(scheduler, rng),
    latencyMs: rng.magnitude(0.5, ttlMs / 4),
    idleMs: ttlMs * rng.magnitude(0.05, 5),
    sharedLeases: new Set(),
    note: (who, event, detail = '') => {
      events.push(`${scheduler.now.toFixed(1).padStart(9)} ${who} ${event} ${detail}`);
      counts.set(event, (counts.get(event) ?? 0) + 1);
    },
    fail: (invariant, message) =>
      scheduler.follow(Promise.reject(new Violation(invariant, message))),
  };
  const contenders = [...'abcde'.slice(0, rng.integer(2, 5))].map((n) => new Contender(world, n));
  const endMs = limits.ttlsOfFaults * ttlMs;
  for (const name of faultNames.filter((one) => allowed.includes(one) && rng.chance(0.5))) {
    const meanMs = ttlMs * rng.magnitude(1, 10);
    for (let atMs = rng.exponential(meanMs); atMs < endMs; atMs += rng.exponential(meanMs)) {
      scheduler.after(atMs, () => {
        const holder = rng.chance(0.5) ? contenders.find((one) => one.claimsLock) : undefined;
        const [target, ms] = [holder ?? rng.pick(contenders), ttlMs * rng.magnitude(0.02, 4)];
        world.note(target.name, name, `${ms.toFixed()} ms`);
        faults[name](target, ms, world, contenders);
      });
    }
  }
  let violation: string | undefined;
  try {
    await supervise(world, contenders, endMs);
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    violation = `${error.message} (TTL ${ttlMs} ms)`;
  }
  return { violation, recent: events.slice(-limits.recentEvents), counts };
}

async function supervise(world: World, all: readonly Contender[], endMs: number): Promise<void> {
  const { scheduler, ttlMs } = world;
  // Runs whenever a contender gets the lock, and at an interval for the excuses that run out.
  const check = (): void => {
    const holders = all.filter((one) => one.claimsLock).map(({ name }) => name);
    if (holders.length > 1) world.fail('L1', `${holders.join(' and ')} hold the lock`);
    const stale = all.find((one) => one.ignoresRollback);
    if (stale) world.fail('L5', `${stale.name} holds the lock after it saw the cluster go back`);
  };
  const poll = (): void => {
    check();
    if (!all.every(({ isDone }) => isDone)) scheduler.after(ttlMs / 100, poll);
  };
  poll();
  for (const one of all) one.start(() => scheduler.now > endMs, check);
  await scheduler.runUntil(endMs + limits.ttlsToFinish * ttlMs + 120_000);
  for (const { name, isDone, host } of all) {
    if (!isDone) throw new Violation('L4', `${name} is still waiting long after the faults ended`);
    if (host.timers > 0) throw new Violation('L4', `${name} has left a timer running`);
  }
}
