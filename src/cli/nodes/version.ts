import type { Command } from 'commander';
import { buildText, commit, version } from '../../shared/version.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../arguments/connection-options.ts';
import type { CommandContext, SchemasOf } from '../command-context.ts';
import { addHelp } from '../help/command-help.ts';
import { printResult } from '../output/output.ts';
import { addOutputOptions } from '../output/output-options.ts';

interface VersionOptions extends ClientCommandOptions {
  readonly server?: boolean;
}

export function register(program: Command, context: CommandContext): void {
  const command = program.command('version').optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Show the version and the commit of this program, and of a server.',
    examples: ['mokv version', 'mokv version --server'],
    exitCodes: [0, 2, 5, 6],
  });
  command.option('--server', 'ask the server for its version too');
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((options: VersionOptions) => printVersion(context, options));
}

export const schemas: SchemasOf = ({ z, commitSchema }) => {
  const output = z.object({
    version: z.string(),
    commit: commitSchema,
    node: z.string().describe('version of Node'),
    server: z
      .object({ id: z.string(), version: z.string(), commit: commitSchema })
      .optional()
      .describe('under --server'),
  });

  return { version: { json: output } };
};

async function printVersion(context: CommandContext, options: VersionOptions): Promise<void> {
  const own = { version, commit: commit || null, node: process.versions.node };
  const text = `mokv ${version} (${commit && `${commit}, `}node ${own.node})`;
  if (!options.server) {
    await printResult(context, options, { text, record: own });
    return;
  }
  const status = await withClient(context, options, (client, call) => client.cluster.status(call));
  await printResult(context, options, {
    text: `${text}\n${escapeLine(`server ${status.nodeId}: mokv ${buildText(status)}`)}`,
    record: {
      ...own,
      server: { id: status.nodeId, version: status.version, commit: status.commit || null },
    },
  });
}
