import type { Increment } from '../../client/kv-api.ts';
import { checkKey } from '../../shared/keys/check-key.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument } from '../framework/arguments/flags.ts';
import { noteFlag, parseIncrement, requestIdFlag } from '../framework/arguments/write-options.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { printResult } from '../framework/output/output.ts';

export const command = defineCommand({
  sentence: 'Increment a counter and print the new value.',
  examples: ['mokv incr builds', 'mokv incr stock/7 -3', 'mokv incr builds --request-id job-42'],
  exitCodes: [0, 2, 4, 5, 6, 7],
  notes: `A missing key is treated as 0. The key keeps its TTL and lease. Exits with 4 if the
current value or the result is not a 64-bit integer.`,
  arguments: [
    argument('<key>', 'key to increment'),
    argument('[number]', 'amount to add (default: 1)'),
  ],
  flags: [requestIdFlag, noteFlag],
  schema: ({ z, keySchema, revisionSchema }) =>
    z.object({
      key: keySchema,
      value: z.string().describe('new value, as a string to preserve 64-bit precision'),
      rev: revisionSchema,
      created: z.boolean().describe('whether the key was created'),
    }),
  transaction: { operations: (_, key: string, by?: string) => [toOperation(key, by)] },
  action: incr,
});

function toOperation(key: string, number: string | undefined): Increment {
  return { type: 'increment', key: checkKey(key), by: parseIncrement(number) };
}

async function incr(
  run: Run<typeof requestIdFlag>,
  key: string,
  number: string | undefined,
): Promise<void> {
  const { by } = toOperation(key, number);
  const { counter, revision, created } = await withClient(run, (client, call) =>
    client.increment(key, by, { ...call, requestId: run.options.requestId }),
  );
  const value = `${counter}`;
  await printResult(run, { text: value, record: { key, value, rev: revision, created } });
}
