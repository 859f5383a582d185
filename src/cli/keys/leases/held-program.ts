import { durationOption } from '../../arguments/flags.ts';
import type { Run } from '../../command-context.ts';
import { Launcher } from '../../programs/launcher.ts';
import type { queueTtlFlag } from './queue.ts';

export const graceFlag = durationOption('--grace', 'time between SIGTERM and SIGKILL', '5s');

interface HeldProgram {
  readonly words: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  readonly lost: AbortSignal;
}

/** Runs the program of a lock holder or leader, and returns its exit code once it is safe to release the key. */
export async function runWhileHeld(
  run: Run<[typeof queueTtlFlag, typeof graceFlag]>,
  { words, variables, lost }: HeldProgram,
): Promise<number> {
  const { ttl, grace } = run.options;
  await using launcher = await Launcher.open(run);
  // If mokv dies, its lease has at least two thirds of the TTL left.
  const orphanedMsMax = ttl / 3;
  return await launcher.startMain({ words, variables, end: lost, graceMs: grace, orphanedMsMax })
    .exited;
}
