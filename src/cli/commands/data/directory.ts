import {
  isRemembering,
  managedFileIn,
  readManagedFile,
} from '../../../node/config/managed-file.ts';
import type { NodeConfig } from '../../../node/config/node-config.ts';
import { limitHeapGrowth } from '../../../node/runtime/memory/heap-growth.ts';
import {
  type DataLocation,
  type OfflineData,
  readOfflineData,
} from '../../../node/start/offline/offline-data.ts';
import type { ClusterIdentity } from '../../../shared/cluster/cluster-identity.ts';
import { flagChange } from '../../bundle/flag-change.ts';
import { flag, type OptionsOf } from '../../framework/arguments/flags.ts';
import type { LocalRun } from '../../framework/command-context.ts';
import { printWarning } from '../../framework/output/output.ts';
import { createProgress } from '../../framework/output/progress.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';
import { loadWithLastHold } from '../serve/node-config.ts';

export async function loadData(run: LocalRun<DataOptions>): Promise<OfflineData> {
  const place = await resolveLocation(run);
  tuneGc(place.config);
  const progress = createProgress(run, { label: 'reading', unit: 'bytes' });
  return readOfflineData(place, ({ bytes }) => progress.set(bytes)).finally(progress.end);
}

let isGcTuned = false;

/**
 * Tunes the GC so that loading a store fits in the node's memory limit. The settings are process-wide, so this runs
 * once.
 */
export function tuneGc({ memory }: NodeConfig): void {
  if (isGcTuned) return;
  isGcTuned = true;
  flagChange.publish(undefined);
  limitHeapGrowth(memory);
}

/** Resolves the data directory as `mokv serve` does. If no node name is configured, any node's data is accepted. */
export async function resolveLocation(
  run: LocalRun<DataOptions>,
): Promise<DataLocation & { readonly config: NodeConfig }> {
  const { dataDir, nodeName, configFile, certDir } = run.options;
  const flags = {
    'data-dir': dataDir,
    'node-name': nodeName,
    'config-file': configFile,
    'cert-dir': certDir,
  };
  const { config, values, sources } = await loadWithLastHold(run, flags);
  const source = sources['node-name'];
  // A remembered name must not keep --data-dir from reading another node's data.
  const isRemembered = source.type === 'file' && source.path === managedFileIn(values['cert-dir']);
  const isNamed = source.type !== 'default' && !isRemembered;
  return {
    dataDir: config.dataDir,
    nodeName: isNamed ? config.nodeName : undefined,
    config,
  };
}

export function locationFlags(nameHelp = 'fail if the data belongs to a different node') {
  return [
    flag('--data-dir <dir>', 'directory for the Raft log and snapshots (default: ~/.mokv/data)'),
    flag('--node-name <value>', nameHelp),
    flag('--config-file <file>', 'YAML config file'),
    flag('--cert-dir <dir>', "directory with the node's remembered settings (default: ~/.mokv)"),
  ].map((one) =>
    one.helpGroup("Location (also read from MOKV_* and the config file, as in 'mokv serve'):"),
  );
}

export type DataOptions = OptionsOf<ReturnType<typeof locationFlags>>;

/** Explains how to add the other nodes to a new cluster. Undefined unless this is a managed node with saved settings. */
export async function formatManagedNextStep(
  { managed }: NodeConfig,
  nodeName: string,
): Promise<string | undefined> {
  if (!managed || managed.exclusion || !isRemembering(await readManagedFile(managed.directory)))
    return undefined;
  return `start ${nodeName} first; when it is ready, add each other machine with 'mokv invite'`;
}

/** The machines that a managed node invites get its policy, even if theirs is newer. */
export async function warnAboutPolicy(
  run: LocalRun,
  { managed, nodeName, security }: NodeConfig,
): Promise<void> {
  if (!managed || !security) return;
  await printWarning(
    run,
    `the new cluster starts with the policy of ${nodeName}, so rules that were withdrawn while it was down apply again`,
    "once it runs, check 'mokv acl policy get' before you add other machines",
  );
}

export function clusterRecord(cluster: ClusterIdentity | undefined): object | null {
  return cluster === undefined ? null : { id: cluster.id, version: cluster.version };
}

export function newClusterShape(parts: SchemaParts) {
  const { z, revisionSchema: rev } = parts;
  return { node: z.string(), cluster: clusterSchema(parts), keys: z.number(), rev };
}

export function clusterSchema({ z }: SchemaParts) {
  return z.object({
    id: z.string(),
    version: z.int().describe('cluster version, which determines how log entries are applied'),
  });
}

export function formatPosition({ term, index }: OfflineData['last']): string {
  return `entry ${index} of term ${term}`;
}

export function positionRecord({ term, index }: OfflineData['last']): object {
  return { term, index };
}

export function positionSchema({ z }: SchemaParts) {
  return z.object({ term: z.number(), index: z.number() });
}
