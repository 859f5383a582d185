import { type ConfirmOptions, confirm, confirmFlags, requireAnswer } from '../arguments/confirm.ts';
import { withClient } from '../arguments/connection-options.ts';
import { defineCommand, type Run } from '../command-context.ts';
import { printResult } from '../output/output.ts';
import { removalText } from './member/preview-change.ts';

export const command = defineCommand({
  sentence: 'Have a node leave the cluster and the gossip pool for good, and stop.',
  examples: ['mokv -e 10.0.0.3:8400 leave', 'mokv -e 10.0.0.3:8400 leave -y'],
  exitCodes: [0, 2, 4, 5, 6, 7, 9],
  flags: confirmFlags,
  timeout: '30s',
  schema: ({ z }) => z.object({ id: z.string() }),
  action: leave,
});

/** Asks the leader first: it refuses when the cluster would stop without the node. */
async function leave(run: Run<ConfirmOptions>): Promise<void> {
  requireAnswer(run, 'leaving the cluster');
  const status = await withClient(run, ({ cluster }, call) => cluster.statusOfOnly(call));
  const id = status.nodeId;
  const server = status.servers.find((one) => one.id === id);
  const consequence = server === undefined ? `${id} is no member` : removalText(status, server);
  await confirm(run, `${consequence}. Have ${id} leave and stop?`);
  // This has a deadline of its own, because the user may have thought about the question for long.
  await withClient(run, async ({ cluster, gossip }, call) => {
    if (server !== undefined) await cluster.removeMember(id, call);
    await gossip.leave(call);
  });
  await printResult(run, { text: `${id} left`, record: { id } });
}
