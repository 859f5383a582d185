import { rmSync } from 'node:fs';
import { dirname } from 'node:path';
import {
  type DevCluster,
  devClusterPath,
  readDevCluster,
} from '../../../client/contexts/dev-cluster-file.ts';
import { devSource, resolveConnection } from '../../../client/contexts/resolve-connection.ts';
import { makePrivateDirectory, writeNewFile } from '../../../pki/private-file.ts';
import { MokvError } from '../../../shared/errors.ts';
import { shellWord } from '../../../shared/text/shell-word.ts';
import type { CommandContext } from '../../framework/command-context.ts';
import { variableNames } from '../../framework/environment.ts';
import { rootFilesIn } from '../shared/nodes/root-files.ts';
import type { DevNode } from './prepare-cluster.ts';

/** Connection settings for a development cluster. */

/**
 * Registers the cluster so that other terminals find it, unless an earlier dev cluster is still running. Returns
 * whether commands will connect to it by default.
 */
export async function registerCluster(
  { environment }: CommandContext,
  directory: string,
  nodes: readonly DevNode[],
): Promise<boolean> {
  const path = devClusterPath(environment);
  if (path === undefined || readDevCluster(environment) !== undefined) return false;
  const endpoints = endpointsOf(nodes).join(',');
  const cluster: DevCluster = { pid: process.pid, endpoints, ...rootFilesIn(directory) };
  try {
    await makePrivateDirectory(dirname(path));
    const text = `${JSON.stringify(cluster)}\n`;
    await writeNewFile({ path, text, access: 'private', ifPresent: 'replace', isTemporary: true });
    return (await resolveConnection(environment, {})).endpoints.source === devSource;
  } catch (error) {
    // A read-only home directory is not fatal: the user can still export the variables.
    if (error instanceof MokvError) return false;
    throw error;
  }
}

export function unregisterCluster({ environment }: CommandContext): void {
  const path = devClusterPath(environment);
  if (path !== undefined && readDevCluster(environment)?.pid === process.pid) rmSync(path);
}

export function formatExports(directory: string, nodes: readonly DevNode[]): string {
  const values = { endpoints: endpointsOf(nodes).join(','), ...rootFilesIn(directory) };
  return (['endpoints', 'cacert', 'cert', 'key'] as const)
    .map((name) => `export ${variableNames[name]}=${shellWord(values[name])}`)
    .join('\n');
}

export function endpointsOf(nodes: readonly DevNode[]): readonly string[] {
  return nodes.map(({ rpcPort }) => `127.0.0.1:${rpcPort}`);
}
