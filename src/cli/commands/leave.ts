import {
  type ConfirmOptions,
  confirm,
  confirmFlags,
  requireConfirmable,
} from '../framework/arguments/confirm.ts';
import { withDeadline } from '../framework/arguments/connection-options.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { printResult } from '../framework/output/output.ts';
import { warnOfCaKey } from './member/change-member.ts';
import { describeRemoval, warnOfRaise } from './member/preview-change.ts';
import { warnOfLostSettings } from './shared/backup-settings.ts';

export const command = defineCommand({
  sentence: 'Permanently remove a node from the cluster and gossip pool, and stop it.',
  examples: ['mokv -e 10.0.0.3:8400 leave', 'mokv -e 10.0.0.3:8400 leave -y'],
  exitCodes: [0, 2, 4, 5, 6, 7, 9],
  flags: confirmFlags,
  timeout: '30s',
  schema: ({ z }) => z.object({ id: z.string() }),
  action: leave,
});

/**
 * Removes the node from the Raft configuration and then from the gossip pool. The Raft removal comes first, so that the
 * leader can reject it if the cluster would lose quorum.
 */
async function leave(run: Run<ConfirmOptions>): Promise<void> {
  requireConfirmable(run, 'leaving the cluster');
  const status = await withDeadline(run, ({ cluster }, call) => cluster.statusOfOnly(call));
  const id = status.nodeId;
  const server = status.servers.find((one) => one.id === id);
  const consequence =
    server === undefined ? `${id} is not a member` : describeRemoval(status, server);
  await warnOfLostSettings(run, status, id);
  if (server !== undefined) await warnOfRaise(run, status, id);
  await confirm(run, `${consequence}. Remove and stop ${id}?`);
  // Start a new deadline, because the user may have spent a long time at the prompt.
  await withDeadline(run, async ({ cluster, gossip }, call) => {
    if (server !== undefined) await cluster.removeMember(id, call);
    await gossip.leave(call);
  });
  await printResult(run, { text: `${id} left`, record: { id } });
  if (status.managed) await warnOfCaKey(run, id);
}
