import { orFailure, unreachableCodes } from '../../shared/failures.ts';
import type { SupervisorContext } from '../supervisor-context.ts';

/**
 * Throws if the user can't write the keys, but not if the cluster is unreachable. Nothing is written: the writes are in
 * a transaction branch that never runs, but that the server still authorizes. They are deletes, which pass every guard.
 */
export async function checkWritePermission(
  { client, options: { timeoutMs }, signal }: SupervisorContext,
  keys: readonly string[],
): Promise<void> {
  const failure = keys.map((key) => ({ type: 'delete', key }) as const);
  const tried = client.txn({ compares: [], success: [], failure }, { timeoutMs, signal });
  await orFailure(tried, [...unreachableCodes, 'OUTCOME_UNKNOWN', 'RESOURCE_EXHAUSTED']);
}
