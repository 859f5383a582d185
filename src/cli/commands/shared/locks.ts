import { peek } from '../../../client/keys/read-keys.ts';
import type { CallOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { Launcher } from '../../../supervisor/process/launcher.ts';
import { durationOption } from '../../framework/arguments/flags.ts';
import type { keepChildrenFlag } from '../../framework/arguments/program-arguments.ts';
import type { Run } from '../../framework/command-context.ts';
import { noteWriter } from '../../framework/output/output.ts';
/**
 * The --ttl flag for locks and elections. Each participant queues by creating a key under NAME/, attached to a lease
 * with this TTL.
 */
export const queueTtlFlag = durationOption(
  '--ttl',
  'lease TTL: how long waiters stay blocked if this host fails (minimum 1s)',
  '10s',
);

/**
 * Reads the first key in a lock's or election's queue of waiters. Unlike waiting in the queue, this read fails within
 * --timeout if the cluster is unreachable.
 */
export async function firstInQueue(client: KvClient, name: string, call: CallOptions) {
  return (await peek(client, { prefix: `${name}/` }, call)).first;
}

export const graceFlag = durationOption('--grace', 'time between SIGTERM and SIGKILL', '5s');

interface GuardedProgram {
  readonly words: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  readonly lost: AbortSignal;
}

/** Runs a program while a lock or leadership is held. Returns its exit code once it is safe to release the key. */
export async function runWhileHeld(
  run: Run<[typeof queueTtlFlag, typeof graceFlag, ReturnType<typeof keepChildrenFlag>]>,
  { words, variables, lost }: GuardedProgram,
): Promise<number> {
  const { ttl, grace, keepChildren } = run.options;
  await using launcher = await Launcher.open(run.signal, { report: noteWriter(run), keepChildren });
  // If mokv dies, the watchdog kills the program within a third of the TTL. Keep-alives leave at least two thirds of
  // the TTL on the lease, so the program is gone before the lease expires.
  const orphanedMsMax = ttl / 3;
  return await launcher.startMain({ words, variables, end: lost, graceMs: grace, orphanedMsMax })
    .exited;
}
