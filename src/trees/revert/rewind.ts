import { type RevisionOrTime, readAsOf } from '../../client/keys/read-keys.ts';
import type { KeyRange } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import type { Cluster } from '../context.ts';
import { readRangeItems } from './past-items.ts';
import { accountForLeases } from './past-leases.ts';
import { type Destination, describeScope, type Reversal, type Scope } from './reversal.ts';
import { RevisionLog } from './revision-log.ts';

/**
 * Computes the key states at a past revision or time. Throws COMPACTED unless every key's state at the target
 * revision is still available.
 */
export async function rewind(
  cluster: Cluster,
  scope: Scope,
  past: RevisionOrTime,
): Promise<Reversal> {
  const { client, call } = cluster;
  const read = await readAsOf(client, scope.range, past, call);
  const { revision = 0 } = read;
  const wanted = await readRangeItems(client, scope.range, read);
  const now = await readRangeItems(client, scope.range, call);
  const steps = [...new Map([...wanted, ...now])]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, { key }]) => ({ key, now: now.get(name), wanted: wanted.get(name) }));
  if (steps.length === 0) {
    throw new MokvError(
      'NOT_FOUND',
      `cannot find ${describeScope(scope)}, either now or at revision ${revision}`,
    );
  }
  const target = { revision, isTime: typeof past !== 'number' };
  return {
    ...(await accountForLeases(cluster, scope.range, target, steps)),
    destination: await resolveDestination(cluster, scope.range, revision),
    description: `revert to revision ${revision}`,
    target: { to: revision },
    undone: [],
  };
}

/**
 * Finds the target revision's timestamp. Falls back to a neighboring revision if the target's changes have been
 * compacted or the user can't read them.
 */
async function resolveDestination(
  cluster: Cluster,
  range: KeyRange,
  revision: number,
): Promise<Destination> {
  const own = await new RevisionLog(cluster, range, revision).first();
  const next =
    own?.revision === revision ? own : await new RevisionLog(cluster, {}, revision).first();
  const nearest = next ?? (await new RevisionLog(cluster, range).last());
  const relation = next?.revision === revision ? 'at' : 'before';
  return { revision, timeMs: nearest?.author?.timeMs, relation: next ? relation : 'after' };
}
