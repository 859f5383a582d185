import type { Command } from 'commander';
import { snapshotData } from '../../../api/snapshot-file.ts';
import type { NodeConfig } from '../../../node/config/node-config.ts';
import {
  planRestore,
  refuseUsedDirectory,
  restoreData,
} from '../../../node/offline/restore-data.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { addSubcommand } from '../../arguments/subcommands.ts';
import { examined, summaryOf, withFile } from '../../cluster/snapshot.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { printResult } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import {
  addPlaceOptions,
  clusterRecord,
  type DataOptions,
  dataSchemaParts,
  placeOf,
} from './directory.ts';

export function registerRestore(data: Command, context: CommandContext): void {
  const command = addSubcommand(data, 'restore', {
    sentence: 'Make a new cluster of this node alone from a backup, in an empty data directory.',
    examples: [
      'mokv data restore backup.snap --config-file /etc/mokv/mokv.yaml',
      'zcat backup.snap.gz | mokv data restore - --node-name n1',
    ],
    exitCodes: [0, 1, 2, 4, 8],
  });
  command.addHelpText('after', `\n${restoreHelp}`);
  command.argument('<file>', 'what to restore; - reads it from stdin');
  addPlaceOptions(command, 'name of the node that will run on it (by default the host name)');
  addOutputOptions(command);
  command.action((file: string, options: DataOptions) => restore(context, file, options));
}

export const restoreSchemas: SchemasOf = (parts) => {
  const { z, revisionSchema } = parts;
  const restored = z.object({
    node: z.string(),
    cluster: dataSchemaParts(parts).cluster,
    keys: z.number(),
    rev: revisionSchema,
    rev_before: revisionSchema.describe('of the backup'),
    data_dir: z.string(),
  });

  return { 'data restore': { json: restored } };
};

const restoreHelp = `Restore on one node only, and start it first. When it is ready, start the others with empty data directories:
they join it. Revisions go on far above those of the backup.`;

async function restore(context: CommandContext, file: string, options: DataOptions): Promise<void> {
  const { config } = await placeOf(context, options);
  const { nodeName, dataDir } = config;
  await refuseUsedDirectory(config);
  const { contents, plan } = await withFile(context, file, async (path) => ({
    contents: await examined(context, options, path),
    plan: await planRestore(config, snapshotData(path)),
  }));
  await restoreData(config, plan, file);
  const lines = [
    `OK ${dataDir} has ${summaryOf(contents)}`,
    `${nodeName} is the only member of the new cluster ${plan.cluster.id}`,
    nextStep(config),
  ];
  const record = {
    node: nodeName,
    cluster: clusterRecord(plan.cluster),
    keys: contents.origin.keys,
    rev: plan.state.revision,
    rev_before: contents.origin.revision,
    data_dir: dataDir,
  };
  await printResult(context, options, { text: lines.map(escapeLine).join('\n'), record });
}

function nextStep({ nodeName, founders }: NodeConfig): string {
  const others = founders.filter((name) => name !== nodeName).join(', ') || 'any other nodes';
  return `start ${nodeName} first; when it is ready, start ${others} with an empty data-dir, and restore nothing there`;
}
