import type { SnapshotOrigin } from '../../api/snapshot-head.ts';
import type { Item } from '../../client/kv-api.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import type { TreeContext } from '../context.ts';
import type { Plan } from '../plan/plan.ts';
import { isPermanent, withRemainingTtl } from '../read-items.ts';
import { limitTree } from '../tree-size.ts';
import { isRestorable, type Reversal, type Scope, type Warning } from './reversal.ts';
import { rawNameOf } from './revision-log.ts';
import { compareWithPresent } from './rewind.ts';

/** The selected keys of a verified backup. */
export interface Backup {
  readonly origin: SnapshotOrigin;
  /** Empty if the backup does not record its cluster. */
  readonly clusterId: string;
  /** False up to 0.6.0, where a leased key has no `leaseId` and looks like a key with a TTL. */
  readonly marksLeases: boolean;
  /** In byte order. A key that had a lease also has the lease's expiration time. */
  readonly items: readonly Item[];
}

/** Computes the key states that match a backup. */
export async function rewindToBackup(
  context: TreeContext,
  scope: Scope,
  { origin: { revision, timeMs }, clusterId, marksLeases, items }: Backup,
): Promise<Reversal> {
  items.forEach(limitTree());
  const wanted = new Map(items.map((item) => [rawNameOf(item), withRemainingTtl(item)]));
  const steps = await compareWithPresent(context, scope, wanted, 'in the backup');
  return {
    steps: steps.map((step) => ({ ...step, mayHideLease: !marksLeases })),
    destination: { revision, timeMs, relation: 'at', isBackup: true },
    description: `revert to revision ${revision} of a backup`,
    target: undefined,
    undone: [],
    // The client knows its cluster from the read above.
    warnings: checkCluster(clusterId, context.client.clusterId),
  };
}

function checkCluster(source: string, target: string | undefined): Warning[] {
  if (source === '')
    return [{ message: 'the backup has no cluster ID, so it may be from another cluster' }];
  if (source === target) return [];
  const here = target === undefined ? 'this cluster has no ID' : `this is cluster ${target}`;
  return [{ message: `the backup is from another cluster (${source}); ${here}` }];
}

/** Counts only the keys that a revert restores. Otherwise, one lock would make a backup look complete. */
export function checkEmptyBackup({ items, marksLeases }: Backup, { changes }: Plan): Risk[] {
  const counts = marksLeases ? isRestorable : isPermanent;
  if (changes.length === 0 || items.some((item) => counts(withRemainingTtl(item)))) return [];
  const keys = formatKeyCount(changes.map(({ key }) => key));
  const message = `the backup has none of the selected keys${items.length > 0 ? ' that can be restored' : ''}, so this only deletes ${keys}`;
  const hint =
    "list its keys with 'mokv export --from-backup FILE'; to delete these, add --allow-empty";
  return [{ check: 'empty-backup', message, hint }];
}
