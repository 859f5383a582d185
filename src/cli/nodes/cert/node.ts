import { basename, dirname, join } from 'node:path';
import type { MadeFiles } from '../../../pki/identity-set.ts';
import { makeNodeFolders, nodeFolder } from '../../../pki/node-folders.ts';
import { argument } from '../../arguments/flags.ts';
import { defineCommand, type LocalRun } from '../../command-context.ts';
import { printResult } from '../../output/output.ts';
import {
  daysFlag,
  directoryOf,
  dirFlag,
  filesSchema,
  hostFlag,
  profilesFlag,
  profilesOf,
  validityMsOf,
} from './directory.ts';

const flags = [dirFlag, hostFlag, daysFlag(), profilesFlag];

export const nodeCommand = defineCommand({
  sentence: 'Create a certificate directory for each node, and a CA if needed.',
  examples: ['mokv cert node n1 n2 n3', 'mokv cert node n4 --host kv.example.com --days 90'],
  exitCodes: [0, 2],
  arguments: [argument('<nodes...>', "node names, matching each node's node-name")],
  flags,
  connection: 'none',
  schema: filesSchema,
  action: makeNodes,
});

async function makeNodes(run: LocalRun<typeof flags>, nodeIds: readonly string[]): Promise<void> {
  const { options } = run;
  const directory = directoryOf(run);
  const files = await makeNodeFolders({
    directory,
    nodeIds,
    hosts: options.host ?? [],
    profiles: await profilesOf(options),
    validityMs: validityMsOf(options),
    now: new Date(),
  });
  const folders = [...new Set(nodeIds)].map((nodeId) => nodeFolder(directory, nodeId));
  const lines = [
    ...[directory, ...folders].map((folder) => folderText(folder, files)),
    `next: copy the files in ${nodeFolder(directory, 'NAME')} to that node's cert-dir; its node-name (by default the hostname) must be NAME`,
    `      keep ${join(directory, 'ca-key.pem')} off the nodes; clients need ca.pem, root-client.pem and root-client-key.pem`,
  ];
  await printResult(run, { text: lines.join('\n'), record: files });
}

function folderText(folder: string, { made }: MadeFiles): string {
  const names = made.filter((path) => dirname(path) === folder).map((path) => basename(path));
  return names.length === 0 ? `kept ${folder} as it is` : `made in ${folder}: ${names.join(' ')}`;
}
