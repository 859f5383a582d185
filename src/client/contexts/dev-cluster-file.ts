import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ConnectionEnvironment } from './connection-environment.ts';
import { contextFilePath, readContextText } from './context-file.ts';

/** What `mokv dev` writes down while it runs, so that commands in other terminals find its cluster. */
export interface DevCluster {
  /** The process of `mokv dev`. The file outlives a process that is killed. */
  readonly pid: number;
  /** Separated by commas. */
  readonly endpoints: string;
  readonly cacert: string;
  readonly cert: string;
  readonly key: string;
}

/** The file lies beside the contexts. Returns undefined if there is no home directory. */
export function devClusterPath(environment: ConnectionEnvironment): string | undefined {
  const contexts = contextFilePath(environment);
  return contexts === undefined ? undefined : join(dirname(contexts), 'dev.json');
}

/** Undefined when no `mokv dev` of this user runs. */
export function readDevCluster(environment: ConnectionEnvironment): DevCluster | undefined {
  const path = devClusterPath(environment);
  try {
    const cluster: DevCluster = JSON.parse((path && readContextText(path)) ?? '');
    process.kill(cluster.pid, 0);
    // After a restart of the machine, another process may have the id.
    return existsSync(cluster.cacert) ? cluster : undefined;
  } catch {
    return undefined; // The file is absent or not ours, or its process has ended.
  }
}
