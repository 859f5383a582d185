import type { Consistency, ReadOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { hintOf, MokvError } from '../../../shared/errors.ts';
import { hasCode, wrapError } from '../../../shared/failures.ts';
import { advice } from '../../../shared/text/hint.ts';
import type { Run } from '../command-context.ts';
import { withClient } from './connection-options.ts';
import { flag, type OptionsOf, parseDuration } from './flags.ts';

const choices: readonly Consistency[] = ['linearizable', 'stale'];

export const consistencyFlags = [
  flag(
    '--consistency <how>',
    "read consistency; a stale read uses the node's local data without contacting the leader (see age_ms in get -j)",
  )
    .choices(choices)
    .default('linearizable'),
  flag(
    '--max-lag <duration>',
    'allow a stale read that lags by at most this long',
    parseDuration,
  ).implies({ consistency: 'stale' }),
];
export type ConsistencyOptions = OptionsOf<typeof consistencyFlags>;

/** Like withClient, but adds the consistency requested by the flags to the read options. */
export function withReadClient<Result>(
  run: Run<ConsistencyOptions>,
  use: (client: KvClient, read: ReadOptions) => Promise<Result>,
): Promise<Result> {
  const { consistency, maxLag } = run.options;
  if (maxLag !== undefined && consistency !== 'stale') {
    throw new MokvError('USAGE', '--max-lag cannot be used with a linearizable read', {
      hint: 'omit either --max-lag or --consistency',
    });
  }
  return withClient(run, (client, call) =>
    use(client, { ...call, consistency, maxLagMs: maxLag }),
  ).catch((error: unknown) => {
    if (consistency === 'stale' || !hasCode(error, 'NO_LEADER')) throw error;
    const stale = 'to read data that may be out of date, add --consistency stale';
    throw wrapError(error, { hint: error.hint ? advice`${stale}; ${hintOf(error)}` : stale });
  });
}
