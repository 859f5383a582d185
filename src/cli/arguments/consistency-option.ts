import type { Command } from 'commander';
import type { Consistency, ReadOptions } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { flag, parseDuration } from './flags.ts';

const choices: readonly Consistency[] = ['linearizable', 'stale'];

export interface ConsistencyOptions {
  readonly consistency: Consistency;
  /** Milliseconds. */
  readonly maxLag?: number;
}

export const consistencyFlags = [
  flag(
    '--consistency <how>',
    'stale: what the server has in memory, without asking the leader; get -j tells its age_ms',
  )
    .choices(choices)
    .default('linearizable'),
  flag(
    '--max-lag <duration>',
    'a stale read from a server at most so far behind',
    parseDuration,
  ).implies({ consistency: 'stale' }),
];

// old way {
export function addConsistencyOption(command: Command): void {
  for (const one of consistencyFlags) command.addOption(one);
}
// } old way

/** Converts the flags to options of the client. */
export function consistencyOf({
  consistency,
  maxLag,
}: ConsistencyOptions): Pick<ReadOptions, 'consistency' | 'maxLagMs'> {
  if (maxLag !== undefined && consistency !== 'stale') {
    throw new MokvError('USAGE', 'a linearizable read does not lag', {
      hint: 'leave out --max-lag, or --consistency',
    });
  }
  return { consistency, maxLagMs: maxLag };
}

/** The JSON field of a stale read: milliseconds since the server last heard from a leader. */
export function ageField(ageMs: number | undefined): { age_ms?: number } {
  return ageMs === undefined ? {} : { age_ms: ageMs };
}
