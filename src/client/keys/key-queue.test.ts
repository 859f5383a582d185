import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { KeyQueue } from './key-queue.ts';

interface Job {
  readonly key: string;
  readonly bytes: number;
  readonly isRead: boolean;
  readonly name: string;
  queued: 'lane' | 'unsorted' | undefined;
  order: number;
}

describe('KeyQueue', () => {
  it("dispatches a key's jobs together and holds later ones until they finish", () => {
    const { queue, push } = queueOf('a1', 'a2', 'b1');
    const first = queue.take(9, 9);
    expect(namesOf(first)).toEqual(['a1', 'a2', 'b1']);
    push('a3', 'b2', 'c1');
    expect(namesOf(queue.take(9, 9))).toEqual(['c1']);
    for (const job of first.slice(0, 2)) queue.done(job);
    expect(namesOf(queue.take(9, 9))).toEqual(['a3']);
    expect(queue.size).toBe(1);
  });

  it('holds a write until earlier reads of its key finish', () => {
    const { queue } = queueOf('a1', 'a2?', 'a3?', 'a4', 'b1');
    const first = queue.take(9, 9);
    expect(namesOf(first)).toEqual(['a1', 'a2?', 'a3?', 'b1']);
    for (const job of first) queue.done(job);
    expect(namesOf(queue.take(9, 9))).toEqual(['a4']);
  });

  it('tells which jobs in flight have overtaken a requeued one', () => {
    const { queue, jobs } = queueOf('a1', 'a2', 'a3?', 'b1?');
    queue.take(9, 9);
    queue.requeue(jobs.slice(1, 2));
    expect(namesOf(jobs.filter((job) => queue.hasOvertaken(job)))).toEqual(['a3?']);
  });

  it('respects the limits', () => {
    const { queue } = queueOf('a1', 'b1', 'c1', 'd1');
    expect(namesOf(queue.take(3, 9))).toEqual(['a1', 'b1', 'c1']);
    const { queue: other } = queueOf('a1', 'b1', 'c1', 'd1');
    expect(namesOf(other.take(9, 2))).toEqual(['a1', 'b1']);
  });

  it('requeues jobs ahead of later ones', () => {
    const { queue, push } = queueOf('a1', 'a2', 'b1');
    const taken = queue.take(9, 9);
    push('a3');
    queue.requeue(taken);
    expect(namesOf(queue.take(9, 9))).toEqual(['a1', 'a2', 'a3', 'b1']);
  });

  it('restores the original order even if later jobs are requeued first or alone', () => {
    const { queue, jobs } = queueOf('a1', 'a2', 'a3', 'a4');
    queue.take(3, 9);
    for (const index of [1, 0, 2]) queue.requeue(jobs.slice(index, index + 1));
    expect(namesOf(queue.take(9, 9))).toEqual(['a1', 'a2', 'a3', 'a4']);
  });

  it('preserves per-key order under any sequence of operations', async () => {
    const steps = fc.array(
      fc.oneof(
        fc.record({ do: fc.constant('push' as const), key: fc.constantFrom('a', 'b', 'c') }),
        fc.record({ do: fc.constant('take' as const), max: fc.integer({ min: 1, max: 4 }) }),
        fc.record({ do: fc.constant('remove' as const), which: fc.nat(9) }),
        fc.record({ do: fc.constantFrom('done' as const, 'putBack' as const) }),
      ),
      { maxLength: 60 },
    );
    await fc.assert(fc.property(steps, (list) => replay(list)));
  });

  it('removes many jobs at a constant cost for each', () => {
    const queue = new KeyQueue<Job>();
    const jobs = Array.from({ length: 200_000 }, (_, index) => jobOf(`${index % 7 ? 'a' : index}`));
    for (const job of jobs) queue.push(job);
    const taken = queue.take(100, 1000);
    for (const job of jobs.slice(1000)) queue.remove(job);
    for (const job of taken) queue.done(job);
    expect(queue.take(2000, 2000)).toHaveLength(900);
    expect(queue.size).toBe(0);
  });

  it('forgets a job that is removed', () => {
    const { queue, jobs } = queueOf('a1', 'b1');
    const [a] = jobs;
    if (a === undefined) throw new Error('there is no job');
    expect(queue.remove(a)).toBe(true);
    expect(queue.remove(a)).toBe(false);
    expect(namesOf(queue.take(9, 9))).toEqual(['b1']);
  });
});

type QueueStep =
  | { readonly do: 'push'; readonly key: string }
  | { readonly do: 'take'; readonly max: number }
  | { readonly do: 'remove'; readonly which: number }
  | { readonly do: 'done' | 'putBack' };

/** Jobs are named with ascending numbers. */
function replay(steps: readonly QueueStep[]): void {
  const queue = new KeyQueue<Job>();
  const lastDone = new Map<string, number>();
  const all: Job[] = [];
  let inFlight: Job[] = [];
  const finish = (job: Job): void => {
    expect(Number(job.name)).toBeGreaterThan(lastDone.get(job.key) ?? 0);
    lastDone.set(job.key, Number(job.name));
    queue.done(job);
  };
  for (const step of steps) {
    switch (step.do) {
      case 'push':
        all.push({
          key: step.key,
          bytes: 1,
          isRead: false,
          name: `${all.length + 1}`,
          queued: undefined,
          order: 0,
        });
        queue.push(all.at(-1) ?? jobOf(''));
        break;
      case 'take':
        inFlight.push(...queue.take(step.max, 100));
        break;
      case 'remove':
        for (const job of all.slice(step.which, step.which + 1)) {
          const { size } = queue;
          expect(queue.remove(job)).toBe(queue.size < size);
          expect(queue.remove(job)).toBe(false);
        }
        break;
      case 'putBack':
        queue.requeue(inFlight);
        inFlight = [];
        break;
      case 'done':
        for (const job of inFlight.splice(0, 1)) finish(job);
    }
  }
  queue.requeue(inFlight);
  const rest = queue.size;
  expect(queue.take(100, 100)).toHaveLength(rest);
}

function queueOf(...names: string[]): {
  queue: KeyQueue<Job>;
  jobs: Job[];
  push(...more: string[]): void;
} {
  const queue = new KeyQueue<Job>();
  const jobs = names.map(jobOf);
  for (const job of jobs) queue.push(job);
  const push = (...more: string[]): void => {
    for (const name of more) queue.push(jobOf(name));
  };
  return { queue, jobs, push };
}

function jobOf(name: string): Job {
  return {
    key: name.charAt(0),
    bytes: 1,
    isRead: name.endsWith('?'),
    name,
    queued: undefined,
    order: 0,
  };
}

function namesOf(jobs: readonly Job[]): string[] {
  return jobs.map(({ name }) => name);
}
