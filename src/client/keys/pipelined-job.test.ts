import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { JobSet } from './pipelined-job.ts';

interface Job {
  readonly name: number;
  index: number | undefined;
}

describe('JobSet', () => {
  it('holds the jobs that were added and not deleted, each once', async () => {
    const steps = fc.array(fc.record({ name: fc.nat(9), isDelete: fc.boolean() }));
    await fc.assert(
      fc.property(steps, (list) => {
        const jobs = Array.from({ length: 10 }, (_, name): Job => ({ name, index: undefined }));
        const set = new JobSet<Job>();
        const held = new Set<Job>();
        for (const { name, isDelete } of list) {
          const job = jobs[name];
          if (job === undefined) continue;
          if (isDelete) {
            set.delete(job);
            held.delete(job);
          } else if (!held.has(job)) {
            set.add(job);
            held.add(job);
          }
          expect(set.size).toBe(held.size);
        }
        expect(new Set(set.all())).toEqual(held);
      }),
    );
  });

  it('allows deleting jobs during iteration', () => {
    const set = new JobSet<Job>();
    for (let name = 0; name < 5; name += 1) set.add({ name, index: undefined });
    const seen: number[] = [];
    for (const job of set.all()) {
      seen.push(job.name);
      set.delete(job);
    }
    expect(seen).toEqual([0, 1, 2, 3, 4]);
    expect(set.size).toBe(0);
  });
});
