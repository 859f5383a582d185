import type { Consistency, ReadOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import type { Run } from '../command-context.ts';
import { withClient } from './connection-options.ts';
import { flag, type OptionsOf, parseDuration } from './flags.ts';

const choices: readonly Consistency[] = ['linearizable', 'stale'];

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
export type ConsistencyOptions = OptionsOf<typeof consistencyFlags>;

/** Like withClient, for reads: the options of the call also have the consistency that the flags ask for. */
export function withReadClient<Result>(
  run: Run<ConsistencyOptions>,
  use: (client: KvClient, read: ReadOptions) => Promise<Result>,
): Promise<Result> {
  const { consistency, maxLag } = run.options;
  if (maxLag !== undefined && consistency !== 'stale') {
    throw new MokvError('USAGE', 'a linearizable read does not lag', {
      hint: 'leave out --max-lag, or --consistency',
    });
  }
  return withClient(run, (client, call) => use(client, { ...call, consistency, maxLagMs: maxLag }));
}
