import type { CallLimits } from '../../../client/connection/call-limits.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { durationOption } from '../../arguments/flags.ts';
import { peek } from '../read-keys.ts';
/** A lock and an election are both a queue: the keys under NAME/, each with the lease of one who waits. */
export const queueTtlFlag = durationOption(
  '--ttl',
  'how long others wait when this machine dies (1s or more)',
  '10s',
);

/** Waiting in a queue has no deadline. This read has one, and so fails within --timeout if the cluster is away. */
export async function firstInQueue(client: KvClient, name: string, call: CallLimits) {
  return (await peek(client, { prefix: `${name}/` }, call)).first;
}
