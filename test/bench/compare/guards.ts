import type { GuardRules, KvClient } from '../../../src/client/index.ts';
import { keyPrefix } from '../load/key-source.ts';

type Guards = readonly (readonly [name: string, rules: GuardRules])[];

const quota = { quotaBytes: 2 ** 40 };
const schema = { schema: { type: 'string', maxLength: 1024, pattern: '^[a-z]+$' } };

/** `elsewhere` has 1,000 guards that match none of the benchmark's keys. Each of the others matches them all. */
export const guardSetups: Readonly<Record<string, Guards>> = {
  none: [],
  elsewhere: Array.from({ length: 250 }).flatMap(
    (_, team): Guards => [
      [`team-${team}/`, quota],
      [`team-${team}/*/limits`, schema],
      [`*/port-${team}.json`, schema],
      [`team-${team}/*/dsn`, { secret: true }],
    ],
  ),
  quota: [[keyPrefix, quota]],
  schema: [[keyPrefix, schema]],
};

export async function setGuards(client: KvClient, chosen: readonly string[]): Promise<void> {
  for (const [name, rules] of chosen.flatMap((setup) => guardSetups[setup] ?? []))
    await client.guards.set(name, rules);
}
