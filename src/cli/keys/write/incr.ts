import { withClient } from '../../arguments/connection-options.ts';
import { argument } from '../../arguments/flags.ts';
import { checkKey } from '../../arguments/key-argument.ts';
import { incrementOf, noteFlag, requestIdFlag } from '../../arguments/write-options.ts';
import { defineCommand, type Run } from '../../command-context.ts';
import { printResult } from '../../output/output.ts';

export const command = defineCommand({
  sentence: 'Add to the number in a key, and print the sum.',
  examples: ['mokv incr builds', 'mokv incr stock/7 -3', 'mokv incr builds --request-id job-42'],
  exitCodes: [0, 2, 4, 5, 6, 7],
  notes: `An absent key counts as 0. The key keeps its time to live and its lease. If its
value or the sum is no whole number of 64 bits, the exit code is 4.`,
  arguments: [
    argument('<key>', 'key to count in'),
    argument('[number]', 'what to add; by default 1'),
  ],
  flags: [requestIdFlag, noteFlag],
  schema: ({ z, keySchema, revisionSchema }) =>
    z.object({
      key: keySchema,
      value: z.string().describe('the sum, as text because it has 64 bits'),
      rev: revisionSchema,
      created: z.boolean().describe('it did not exist before'),
    }),
  action: incr,
});

async function incr(
  run: Run<typeof requestIdFlag>,
  key: string,
  number: string | undefined,
): Promise<void> {
  checkKey(key);
  const by = incrementOf(number);
  const { counter, revision, created } = await withClient(run, (client, call) =>
    client.increment(key, by, { ...call, requestId: run.options.requestId }),
  );
  const value = `${counter}`;
  await printResult(run, { text: value, record: { key, value, rev: revision, created } });
}
