import type { CallLimits } from '../../../client/connection/call-limits.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { durationOption } from '../../arguments/flags.ts';
import { peek } from '../read-keys.ts';
/** Locks and elections are both queues of keys under NAME/, each attached to its waiter's lease. */
export const queueTtlFlag = durationOption(
  '--ttl',
  'lease TTL: how long waiters stay blocked if this host fails (minimum 1s)',
  '10s',
);

/**
 * Reads the first key in the queue. Unlike waiting in the queue, this fails within --timeout if the cluster is
 * unreachable.
 */
export async function firstInQueue(client: KvClient, name: string, call: CallLimits) {
  return (await peek(client, { prefix: `${name}/` }, call)).first;
}
