import { type ChildProcess, fork } from 'node:child_process';
import { profileOf } from './profile.ts';
import { type RunResult, run } from './run.ts';

export interface SeedRange {
  readonly seeds: readonly number[];
  readonly minutes: number;
  readonly jobs: number;
}

export function seedsFrom(first: number, count: number): readonly number[] {
  return Array.from({ length: count }, (_, position) => first + position);
}

/** Runs all seeds, stopping early if `onResult` returns 'enough'. */
export async function runSeeds(
  range: SeedRange,
  onResult: (result: RunResult) => 'continue' | 'enough',
): Promise<void> {
  const { seeds, minutes, jobs } = range;
  if (jobs > 1) {
    await runInWorkers(new URL('./seed-worker.ts', import.meta.url), range, onResult);
    return;
  }
  const restore = withoutStacks();
  for (const seed of seeds) {
    if (onResult(await run(profileOf(seed, minutes))) === 'enough') break;
  }
  restore();
}

/**
 * Disables stack trace capture and returns a function that restores it. Many operations fail with errors whose stacks
 * are never read, and a failing seed is rerun for its report.
 */
export function withoutStacks(): () => void {
  const before = Error.stackTraceLimit;
  Error.stackTraceLimit = 0;
  return () => {
    Error.stackTraceLimit = before;
  };
}

/** @param worker The URL of seed-worker.ts, in this checkout or a mutated copy. */
export async function runInWorkers(
  worker: URL,
  { seeds, minutes, jobs }: SeedRange,
  onResult: (result: RunResult) => 'continue' | 'enough',
): Promise<void> {
  const children: ChildProcess[] = [];
  const ends: Promise<void>[] = [];
  for (let job = 0; job < Math.min(jobs, seeds.length); job += 1) {
    const share = seeds.filter((_, position) => position % jobs === job);
    const child = fork(worker, [minutes, ...share].map(String), {
      serialization: 'advanced',
    });
    children.push(child);
    child.on('message', (result) => {
      if (onResult(result as RunResult) === 'continue') return;
      for (const one of children) one.kill();
    });
    ends.push(
      new Promise((resolve, reject) => {
        child.on('error', reject);
        child.on('exit', (code, signal) => {
          if (code === 0 || child.killed) resolve();
          else reject(new Error(`a worker exited with ${code ?? signal}`));
        });
      }),
    );
  }
  await Promise.all(ends);
}
