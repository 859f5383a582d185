import type { NodeConfig } from '../../../node/config/node-config.ts';
import { keepHeapSteady } from '../../../node/memory/steady-heap.ts';
import {
  type DataPlace,
  type OfflineData,
  readOfflineData,
} from '../../../node/offline/offline-data.ts';
import type { ClusterIdentity } from '../../../shared/cluster/cluster-identity.ts';
import { flag, type OptionsOf } from '../../arguments/flags.ts';
import { flagChange } from '../../bundle/flag-change.ts';
import type { LocalRun } from '../../command-context.ts';
import { createProgress } from '../../output/progress.ts';
import type { SchemaParts } from '../../output/schema-parts.ts';
import { loadNodeConfig } from '../serve/node-config.ts';

export async function dataOf(run: LocalRun<DataOptions>): Promise<OfflineData> {
  const place = await placeOf(run);
  limitGarbage(place.config);
  const progress = createProgress(run, { label: 'reading', unit: 'bytes' });
  return readOfflineData(place, ({ bytes }) => progress.set(bytes)).finally(progress.end);
}

let isGarbageLimited = false;

/** A command that loads a store must fit into the memory of its node. This changes the whole process, so it runs once. */
export function limitGarbage({ memory }: NodeConfig): void {
  if (isGarbageLimited) return;
  isGarbageLimited = true;
  flagChange.publish(undefined);
  keepHeapSteady(memory);
}

/**
 * Finds the directory as `mokv serve` does. Without a configured name, any node's data are
 * accepted.
 */
export async function placeOf(
  run: LocalRun<DataOptions>,
): Promise<DataPlace & { readonly config: NodeConfig }> {
  const { dataDir, nodeName, configFile } = run.options;
  const flags = { 'data-dir': dataDir, 'node-name': nodeName, 'config-file': configFile };
  const { config, sources } = await loadNodeConfig(run, flags);
  const isNamed = sources['node-name'].type !== 'default';
  return {
    dataDir: config.dataDir,
    nodeName: isNamed ? config.nodeName : undefined,
    config,
  };
}

export function placeFlags(nameHelp = 'refuse the data of any other node') {
  return [
    flag('--data-dir <dir>', 'directory of the Raft log and the snapshots (default: ~/.mokv/data)'),
    flag('--node-name <value>', nameHelp),
    flag('--config-file <file>', 'YAML file with these keys'),
  ].map((one) => one.helpGroup("Place (also MOKV_* and keys in the file, as for 'mokv serve'):"));
}

export type DataOptions = OptionsOf<ReturnType<typeof placeFlags>>;

export function clusterRecord(cluster: ClusterIdentity | undefined): object | null {
  return cluster === undefined ? null : { id: cluster.id, version: cluster.version };
}

export function clusterSchema({ z }: SchemaParts) {
  return z.object({ id: z.string(), version: z.int().describe('which rules the log follows') });
}

export function positionText({ term, index }: OfflineData['last']): string {
  return `entry ${index} of term ${term}`;
}

export function positionRecord({ term, index }: OfflineData['last']): object {
  return { term, index };
}

export function positionSchema({ z }: SchemaParts) {
  return z.object({ term: z.number(), index: z.number() });
}
