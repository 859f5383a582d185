import { basename, dirname, join } from 'node:path';
import type { Command } from 'commander';
import type { MadeFiles } from '../../../pki/identity-set.ts';
import { makeNodeFolders, nodeFolder } from '../../../pki/node-folders.ts';
import type { CommandContext } from '../../command-context.ts';
import { printResult } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import {
  addDaysOption,
  addDirectoryCommand,
  addHostOption,
  addProfilesOption,
  type DirectoryOptions,
  dayMs,
  directoryOf,
  profilesOf,
} from './directory.ts';

export function registerNode(cert: Command, context: CommandContext): void {
  const command = addDirectoryCommand(cert, 'node', {
    sentence: 'Make a folder for each node with all that it needs, and the CA if there is none.',
    examples: ['mokv cert node n1 n2 n3', 'mokv cert node n4 --host kv.example.com --days 90'],
    exitCodes: [0, 2],
  });
  command.argument('<nodes...>', 'names of the nodes, as their node-name has them');
  addHostOption(command);
  addDaysOption(command);
  addProfilesOption(command);
  addOutputOptions(command);
  command.action((nodeIds: string[], options: NodeOptions) => makeNodes(context, nodeIds, options));
}

interface NodeOptions extends DirectoryOptions {
  readonly host?: readonly string[];
  readonly days?: number;
  readonly profiles?: string;
}

async function makeNodes(
  context: CommandContext,
  nodeIds: readonly string[],
  options: NodeOptions,
): Promise<void> {
  const directory = directoryOf(context, options);
  const files = await makeNodeFolders({
    directory,
    nodeIds,
    hosts: options.host ?? [],
    profiles: await profilesOf(options),
    validityMs: options.days === undefined ? undefined : options.days * dayMs,
    now: new Date(),
  });
  const folders = [...new Set(nodeIds)].map((nodeId) => nodeFolder(directory, nodeId));
  const lines = [
    ...[directory, ...folders].map((folder) => folderText(folder, files)),
    `next: copy the files of ${nodeFolder(directory, 'NAME')} to the cert-dir of that node; its node-name, by default its host name, must be NAME`,
    `      keep ${join(directory, 'ca-key.pem')} off the nodes; clients need ca.pem, root-client.pem and root-client-key.pem`,
  ];
  await printResult(context, options, { text: lines.join('\n'), record: files });
}

function folderText(folder: string, { made }: MadeFiles): string {
  const names = made.filter((path) => dirname(path) === folder).map((path) => basename(path));
  return names.length === 0 ? `kept ${folder} as it is` : `made in ${folder}: ${names.join(' ')}`;
}
