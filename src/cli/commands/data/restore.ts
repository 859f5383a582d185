import { readSnapshotData } from '../../../api/snapshot-file.ts';
import type { NodeConfig } from '../../../node/config/node-config.ts';
import {
  planRestore,
  rejectUsedDirectory,
  restoreData,
} from '../../../node/start/offline/restore-data.ts';
import { oldestReleaseFor } from '../../../shared/cluster/version-hold.ts';
import { argument, flag } from '../../framework/arguments/flags.ts';
import { defineCommand, type LocalRun } from '../../framework/command-context.ts';
import { printNote, printWarning } from '../../framework/output/output.ts';
import {
  describeSnapshot,
  printRestored,
  usersSchema,
  verifySnapshotFile,
  withFile,
} from '../snapshot/snapshot.ts';
import {
  clusterRecord,
  formatManagedNextStep,
  locationFlags,
  newClusterShape,
  resolveLocation,
  tuneGc,
  warnAboutPolicy,
} from './directory.ts';

const flags = [
  flag('--with-users', 'also restore users, roles, passwords and tokens'),
  ...locationFlags('name of the node that will use the data (defaults to the hostname)'),
];

export const restoreCommand = defineCommand({
  sentence: 'Restore a backup into an empty data directory as a new cluster.',
  examples: [
    'mokv data restore backup.snap --config-file /etc/mokv/mokv.yaml',
    'zcat backup.snap.gz | mokv data restore - --node-name n1',
  ],
  exitCodes: [0, 1, 2, 4, 8],
  notes: `Restore on one node only, and start it first. When it is ready, start the others with empty data directories
so that they join it. The revision jumps far ahead of the backup's.`,
  arguments: [argument('<file>', 'backup file, or - for stdin')],
  flags,
  connection: 'none',
  schema: (parts) => {
    const { z, revisionSchema } = parts;
    return z.object({
      ...newClusterShape(parts),
      rev_before: revisionSchema.describe('revision of the backup'),
      data_dir: z.string(),
      ...usersSchema(z, 'with --with-users'),
    });
  },
  action: restore,
});

async function restore(run: LocalRun<typeof flags>, file: string): Promise<void> {
  const { config } = await resolveLocation(run);
  const { nodeName, dataDir } = config;
  await rejectUsedDirectory(config);
  tuneGc(config);
  const { contents, plan } = await withFile(run, file, async (path, name) => ({
    contents: await verifySnapshotFile(run, path, name),
    plan: await planRestore(config, readSnapshotData(path), run.options.withUsers),
  }));
  await restoreData(config, plan, file);
  const lines = [
    `OK ${dataDir} has ${describeSnapshot(contents)}`,
    `${nodeName} is the only member of the new cluster ${plan.cluster.id}`,
    (await formatManagedNextStep(config, nodeName)) ?? nextStep(config),
  ];
  const record = {
    node: nodeName,
    cluster: clusterRecord(plan.cluster),
    keys: contents.origin.keys,
    rev: plan.state.revision,
    rev_before: contents.origin.revision,
    data_dir: dataDir,
  };
  await printRestored(run, contents, { lines, record });
  // Even without the users, the policy file grants access to certificates such as root's.
  if (config.security !== undefined && !run.options.withUsers)
    await printWarning(
      run,
      "certificates revoked since the backup become valid again, unless this node's crl.pem lists them",
    );
  await warnAboutPolicy(run, config);
  // An empty directory does not show whether the lost cluster was held, so say this in any case.
  await (config.holdsVersion ? printWarning : printNote)(
    run,
    `the new cluster needs mokv ${oldestReleaseFor(plan.cluster.version)} or later, even with hold-version`,
    'to stay on an older release, restore with that release',
  );
}

function nextStep({ nodeName, founders }: NodeConfig): string {
  const others = founders.filter((name) => name !== nodeName).join(', ') || 'any other nodes';
  return `start ${nodeName} first; when it is ready, start ${others} with an empty data-dir (restore the backup only on ${nodeName})`;
}
