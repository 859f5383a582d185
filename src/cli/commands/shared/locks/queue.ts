import type { CallLimits } from '../../../../client/connection/call-limits.ts';
import { peek } from '../../../../client/keys/read-keys.ts';
import type { KvClient } from '../../../../client/kv-client.ts';
import { durationOption } from '../../../framework/arguments/flags.ts';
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
export async function firstInQueue(client: KvClient, name: string, call: CallLimits) {
  return (await peek(client, { prefix: `${name}/` }, call)).first;
}
