import { basename, dirname, join } from 'node:path';
import type { GeneratedFiles } from '../../../pki/identity-set.ts';
import { createNodeDirectories, nodeDirectory } from '../../../pki/node-directories.ts';
import { argument } from '../../framework/arguments/flags.ts';
import { defineCommand, type LocalRun } from '../../framework/command-context.ts';
import { printResult } from '../../framework/output/output.ts';
import {
  daysFlag,
  dirFlag,
  filesSchema,
  hostFlag,
  loadProfiles,
  profilesFlag,
  resolveCertDir,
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
  action: issueNodeCertificates,
});

async function issueNodeCertificates(
  run: LocalRun<typeof flags>,
  nodeIds: readonly string[],
): Promise<void> {
  const { options } = run;
  const directory = resolveCertDir(run);
  const files = await createNodeDirectories({
    directory,
    nodeIds,
    hosts: options.host ?? [],
    profiles: await loadProfiles(options),
    validityMs: validityMsOf(options),
    now: new Date(),
  });
  const folders = [...new Set(nodeIds)].map((nodeId) => nodeDirectory(directory, nodeId));
  const lines = [
    ...[directory, ...folders].map((folder) => formatDirectory(folder, files)),
    `next: copy the files in ${nodeDirectory(directory, 'NAME')} to that node's cert-dir; its node-name (by default the hostname) must be NAME`,
    `      keep ${join(directory, 'ca-key.pem')} off the nodes; clients need ca.pem, root-client.pem and root-client-key.pem`,
  ];
  await printResult(run, { text: lines.join('\n'), record: files });
}

function formatDirectory(folder: string, { made }: GeneratedFiles): string {
  const names = made.filter((path) => dirname(path) === folder).map((path) => basename(path));
  return names.length === 0 ? `kept ${folder} as it is` : `made in ${folder}: ${names.join(' ')}`;
}
