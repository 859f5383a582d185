import type { KvClient } from '../../../client/kv-client.ts';
import type { Run } from '../../command-context.ts';
import { orFailure, unreachableCodes } from '../../errors.ts';

/**
 * Throws if the user may not write the keys, but not if the cluster is unreachable. It writes nothing: a server also
 * checks the permissions for the branch of a transaction that it does not take.
 */
export async function checkWritePermission(
  { options, signal }: Run,
  client: KvClient,
  keys: readonly string[],
): Promise<void> {
  const failure = keys.map((key) => ({ type: 'set', key, value: '' }) as const);
  const tried = client.txn(
    { compares: [], success: [], failure },
    { timeoutMs: options.timeout, signal },
  );
  await orFailure(tried, [...unreachableCodes, 'OUTCOME_UNKNOWN', 'RESOURCE_EXHAUSTED']);
}
