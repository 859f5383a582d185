import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ConnectionEnvironment } from './connection-environment.ts';
import { contextFilePath, readContextText } from './context-file.ts';

/** Connection details that `mokv dev` saves while it runs, so that commands in other terminals can find its cluster. */
export interface DevCluster {
  /** The PID of `mokv dev`, used to detect a stale file left by a killed process. */
  readonly pid: number;
  /** Comma-separated addresses. */
  readonly endpoints: string;
  readonly cacert: string;
  readonly cert: string;
  readonly key: string;
}

/** Returns the path of dev.json, next to the contexts file, or undefined if there is no home directory. */
export function devClusterPath(environment: ConnectionEnvironment): string | undefined {
  const contexts = contextFilePath(environment);
  return contexts === undefined ? undefined : join(dirname(contexts), 'dev.json');
}

/** Returns undefined if the current user is not running `mokv dev`. */
export function readDevCluster(environment: ConnectionEnvironment): DevCluster | undefined {
  const path = devClusterPath(environment);
  try {
    const cluster: DevCluster = JSON.parse((path && readContextText(path)) ?? '');
    process.kill(cluster.pid, 0);
    // Also check for the CA file, because the PID may have been reused after a reboot.
    return existsSync(cluster.cacert) ? cluster : undefined;
  } catch {
    return undefined; // The file is missing or not ours, or the process has exited.
  }
}
