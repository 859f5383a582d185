import { hostname } from 'node:os';
import type { Command } from 'commander';
import { loadConfig } from '../../../node/config/load-config.ts';
import type { NodeConfig } from '../../../node/config/node-config.ts';
import {
  type DataPlace,
  type OfflineData,
  readOfflineData,
} from '../../../node/offline/offline-data.ts';
import type { ClusterIdentity } from '../../../shared/cluster-identity.ts';
import type { CommandContext } from '../../command-context.ts';
import { configVariables, workingDirectory } from '../../environment.ts';
import type { OutputOptions } from '../../output/output.ts';
import { createProgress } from '../../output/progress.ts';
import type { SchemaParts } from '../../output/schema-parts.ts';

/** The configuration keys of `mokv serve` that locate the data and name their node. */
export interface DataOptions extends OutputOptions {
  readonly dataDir?: string;
  readonly nodeName?: string;
  readonly configFile?: string;
}

export async function dataOf(context: CommandContext, options: DataOptions): Promise<OfflineData> {
  const place = await placeOf(context, options);
  const progress = createProgress(context, options, { label: 'reading', unit: 'bytes' });
  let known = 0;
  try {
    return await readOfflineData(place, ({ bytes }) => {
      progress.add(bytes - known);
      known = bytes;
    });
  } finally {
    progress.end();
  }
}

/**
 * Finds the directory as `mokv serve` does. Without a configured name, any node's data are
 * accepted.
 */
export async function placeOf(
  { environment }: CommandContext,
  { dataDir, nodeName, configFile }: DataOptions,
): Promise<DataPlace & { readonly config: NodeConfig }> {
  const { config, sources } = await loadConfig({
    flags: { 'data-dir': dataDir, 'node-name': nodeName, 'config-file': configFile },
    env: configVariables(),
    home: environment.home,
    cwd: workingDirectory(),
    hostname: hostname(),
  });
  const isNamed = sources['node-name'].type !== 'default';
  return {
    dataDir: config.dataDir,
    nodeName: isNamed ? config.nodeName : undefined,
    config,
  };
}

export function addPlaceOptions(
  command: Command,
  nameHelp = 'refuse the data of any other node',
): void {
  command.optionsGroup("Place (also MOKV_* and keys in the file, as of 'mokv serve'):");
  command.option(
    '--data-dir <dir>',
    'directory of the Raft log and the snapshots (default: ~/.mokv/data)',
  );
  command.option('--node-name <value>', nameHelp);
  command.option('--config-file <file>', 'YAML file with these keys');
}

/** Schemas that several of these commands share. */
export function dataSchemaParts({ z }: SchemaParts) {
  const place = z.object({ term: z.number(), index: z.number() });

  const cluster = z.object({
    id: z.string(),
    version: z.int().describe('which rules the log follows'),
  });

  return { place, cluster };
}

/** What the commands print of a data directory. */
export interface DataSummary {
  readonly nodeId: string;
  readonly cluster: ClusterIdentity | undefined;
  readonly last: LogPosition;
  readonly commitIndex: number;
  readonly durable: { readonly snapshot: LogPosition | undefined };
  readonly servers: readonly Member[];
  readonly store: {
    readonly keys: number;
    readonly bytes: number;
    readonly revision: number;
    readonly timeMs: number;
  };
}

interface LogPosition {
  readonly index: number;
  readonly term: number;
}

interface Member {
  readonly id: string;
  readonly address: string;
  readonly suffrage: 'voter' | 'nonvoter';
}

export function clusterRecord(cluster: ClusterIdentity | undefined): object | null {
  return cluster === undefined ? null : { id: cluster.id, version: cluster.version };
}

export function placeText({ index, term }: LogPosition): string {
  return `entry ${index} of term ${term}`;
}
