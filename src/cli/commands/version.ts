import { buildText, commit, version } from '../../shared/version.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { withDeadline } from '../framework/arguments/connection-options.ts';
import { flag } from '../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { printResult } from '../framework/output/output.ts';

const flags = [flag('--server', 'also show the server version')];

export const command = defineCommand({
  sentence: 'Show the client version, and optionally the server version.',
  examples: ['mokv version', 'mokv version --server'],
  exitCodes: [0, 2, 5, 6],
  flags,
  schema: ({ z, commitSchema }) =>
    z.object({
      version: z.string(),
      commit: commitSchema,
      node: z.string().describe('Node.js version'),
      server: z
        .object({ id: z.string(), version: z.string(), commit: commitSchema })
        .optional()
        .describe('only with --server'),
    }),
  action: printVersion,
});

async function printVersion(run: Run<typeof flags>): Promise<void> {
  const own = { version, commit: commit || null, node: process.versions.node };
  const text = `mokv ${version} (${commit && `${commit}, `}node ${own.node})`;
  if (!run.options.server) {
    await printResult(run, { text, record: own });
    return;
  }
  const status = await withDeadline(run, (client, call) => client.cluster.status(call));
  await printResult(run, {
    text: `${text}\n${escapeLine(`server ${status.nodeId}: mokv ${buildText(status)}`)}`,
    record: {
      ...own,
      server: { id: status.nodeId, version: status.version, commit: status.commit || null },
    },
  });
}
