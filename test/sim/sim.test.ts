import { describe, expect, it } from 'vitest';
import { isLongRun } from '../support/run-length.ts';
import { faultClasses, faultClassNames } from './faults/fault-classes.ts';
import { blockedLinks } from './network/partitions.ts';
import { profileOf, scheduleOf } from './profile.ts';
import { createRng } from './rng.ts';
import { runInSubprocess } from './run-in-subprocess.ts';
import { Scheduler } from './scheduler.ts';

describe('the simulator', () => {
  it('finds no violations in the first seeds and is deterministic', async () => {
    const seeds = isLongRun ? [1, 2, 3, 4, 5] : [1, 2];
    const { results, ...found } = await runInSubprocess([...seeds, 2]);
    expect(found).toMatchObject({ problems: [], seedsWithoutWrites: [] });
    expect([...found.marks.counts.keys()]).toEqual(
      expect.arrayContaining(['guardRefusedForInFlight', 'guardedWriteAwaitedGuards']),
    );
    expect(results.at(-1)).toEqual(results[1]);
    expect(new Set(results.map(({ hash }) => hash)).size).toBe(seeds.length);
  });

  it('can omit faults without affecting the others', () => {
    const all = profileOf(3, 1);
    const one = { ...all, intensity: new Map([...all.intensity].slice(0, 1)) };
    const [faultClass] = one.intensity.keys();
    const times = (profile: typeof all) =>
      scheduleOf(profile)
        .filter((fault) => fault.faultClass === faultClass)
        .map(({ timeMs }) => timeMs);
    expect(times(one).length).toBeGreaterThan(0);
    expect(times(one)).toEqual(times(all));
  });

  it('has at least 45 kinds of faults', () => {
    const kinds = new Set<string>();
    for (const name of faultClassNames) {
      const rng = createRng(1, name);
      for (let count = 0; count < 60; count += 1) {
        kinds.add(kindOf({ ...faultClasses[name].draw(rng) }));
      }
    }
    expect(kinds.size).toBeGreaterThanOrEqual(45);
  });
});

function kindOf(fault: Readonly<Record<string, unknown>>): string {
  const { type, shape, point, error, what, change, to, quality } = fault;
  const detail = [shape, point, error, what, change, typeof to === 'string' ? to : undefined];
  return [type, ...detail, ...Object.keys(quality ?? {})].filter(Boolean).join(' ');
}

describe('Scheduler', () => {
  it('runs events in time order, breaking ties by insertion order', async () => {
    const scheduler = new Scheduler();
    const order: string[] = [];
    const rng = createRng(1, 'scheduler');
    const times = Array.from({ length: 500 }, () => rng.integer(0, 50));
    times.forEach((time, position) => {
      scheduler.after(time, () =>
        order.push(`${String(time).padStart(2)} ${String(position).padStart(3)}`),
      );
    });
    await scheduler.runUntil(25);
    const early = order.length;
    expect(early).toBe(times.filter((time) => time <= 25).length);
    await scheduler.runUntil(50);
    expect(order).toEqual([...order].sort());
    expect([order.length, scheduler.executed, scheduler.now]).toEqual([500, 500, 50]);
  });

  it('drains promise continuations before the next event', async () => {
    const scheduler = new Scheduler();
    const order: string[] = [];
    const work = async () => {
      for (let step = 0; step < 100; step += 1) await Promise.resolve();
      order.push(`reaction at ${scheduler.now}`);
    };
    scheduler.after(1, () => scheduler.follow(work()));
    scheduler.after(1, () => order.push('event'));
    scheduler.after(2, () => scheduler.follow(Promise.reject(new Error('broken'))));
    scheduler.after(3, () => order.push('too late'));
    await expect(scheduler.runUntil(5)).rejects.toThrow('broken');
    expect(order).toEqual(['reaction at 1', 'event']);
  });
});

describe('blockedLinks', () => {
  const waysOf = (shape: Parameters<typeof blockedLinks>[0]) =>
    blockedLinks(shape, { machines: [0, 1, 2, 3, 4], leader: 3, place: 0 })
      .map(([from, to]) => `${from}${to}`)
      .sort();

  it('gives each node in a ring a different majority that includes itself', () => {
    const blocked = waysOf('ring');
    const heard = [0, 1, 2, 3, 4].map((to) =>
      [0, 1, 2, 3, 4].filter((from) => !blocked.includes(`${from}${to}`)),
    );
    expect(heard).toEqual([
      [0, 1, 4],
      [0, 1, 2],
      [1, 2, 3],
      [2, 3, 4],
      [0, 3, 4],
    ]);
  });

  it('cuts off the leader in both directions', () => {
    expect(waysOf('isolateLeader')).toEqual(['03', '13', '23', '30', '31', '32', '34', '43']);
  });

  it('blocks only one direction for deaf and mute nodes', () => {
    expect(waysOf('deaf')).toEqual(['10', '20', '30', '40']);
    expect(waysOf('mute')).toEqual(['01', '02', '03', '04']);
  });

  it('keeps one node connected to both sides of a bridge', () => {
    const blocked = waysOf('bridge');
    expect(blocked.filter((way) => way.includes('0'))).toEqual([]);
    expect(blocked.length).toBe(8);
  });
});
