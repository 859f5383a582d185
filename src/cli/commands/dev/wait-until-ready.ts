import { setTimeout as delay } from 'node:timers/promises';
import { readCredentials } from '../../../client/connection/credentials.ts';
import { KvClient } from '../../../client/kv-client.ts';
import { race } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { parseEndpoint } from '../../../shared/net/host-port.ts';
import type { CommandContext } from '../../framework/command-context.ts';
import { rootFilesIn } from '../shared/nodes/root-files.ts';
import { endpointsOf } from './connection.ts';
import { type DevNodes, exitError } from './dev-nodes.ts';
import type { DevNode } from './prepare-cluster.ts';

const limits = { readyMs: 60_000, attemptMs: 2000, pollMs: 200 } as const;

/** Rejects when a node exits before `work` is done. */
export async function raceNodeExit(
  processes: DevNodes['processes'],
  work: Promise<void>,
): Promise<void> {
  const failures = [...processes].map(async ([name, child]): Promise<never> => {
    throw await exitError(name, child);
  });
  // Once `work` has finished, later node exits are ignored.
  await race(work, ...failures);
}

/** Resolves when every node is a voter and ready. */
export async function waitUntilReady(
  { signal }: CommandContext,
  directory: string,
  nodes: readonly DevNode[],
): Promise<void> {
  const credentials = await readCredentials(rootFilesIn(directory));
  const client = new KvClient(endpointsOf(nodes).map(parseEndpoint), credentials);
  const deadline = Date.now() + limits.readyMs;
  try {
    for (;;) {
      const call = { deadline: Date.now() + limits.attemptMs, signal };
      const missing = await notReadyReason(client, nodes.length, call);
      if (missing === undefined) return;
      if (Date.now() > deadline) {
        const waited = `${limits.readyMs / 1000} s`;
        throw new MokvError('UNHEALTHY', `the cluster was not ready after ${waited}: ${missing}`);
      }
      await delay(limits.pollMs, undefined, { signal });
    }
  } finally {
    client.close();
  }
}

/** Why the cluster is not ready; undefined when it is. */
async function notReadyReason(
  { cluster }: KvClient,
  count: number,
  call: { readonly deadline: number; readonly signal: AbortSignal },
): Promise<string | undefined> {
  try {
    const { servers } = await cluster.leaderStatus(call);
    const voters = servers.filter(({ voter }) => voter).length;
    if (voters < count) return `${voters} of ${count} nodes are voters`;
    await cluster.checkReady(call);
    return undefined;
  } catch (error) {
    if (call.signal.aborted)
      throw new MokvError('CANCELLED', 'interrupted before the cluster was ready', {
        cause: error,
      });
    if (error instanceof MokvError) return error.message;
    throw error;
  }
}
