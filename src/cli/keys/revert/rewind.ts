import type { Item, KeyRange, ReadOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { type Past, readAsOf } from '../../arguments/past-options.ts';
import { orFailure } from '../../errors.ts';
import { samplesText } from '../key-selection.ts';
import { peek } from '../read-keys.ts';
import {
  type Destination,
  type Reversal,
  type Scope,
  subjectOf,
  type Warning,
} from './reversal.ts';
import { type StepBack, whyLeftOut } from './revert-plan.ts';
import { type Cluster, RevisionLog } from './revision-log.ts';

/** The reversal for --to. Rejects with COMPACTED unless the past of every key is known. */
export async function rewind(cluster: Cluster, scope: Scope, past: Past): Promise<Reversal> {
  const { client, call } = cluster;
  const read = await readAsOf(client, scope.range, past, call);
  const { revision = 0 } = read;
  const wanted = await itemsOf(client, scope.range, read);
  const now = await itemsOf(client, scope.range, call);
  const steps = [...new Map([...wanted, ...now])]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, { key }]) => ({ key, now: now.get(name), wanted: wanted.get(name) }));
  if (steps.length === 0) {
    throw new MokvError(
      'NOT_FOUND',
      `${subjectOf(scope)} exists neither now nor at revision ${revision}`,
    );
  }
  const target = { revision, isTime: typeof past !== 'number' };
  return {
    ...(await accountForLeases(cluster, scope.range, target, steps)),
    destination: await destinationOf(cluster, scope.range, revision),
    what: `revert to revision ${revision}`,
    flags: `--to ${revision}`,
    undone: [],
  };
}

/** By the bytes of their keys. */
async function itemsOf(
  client: KvClient,
  range: KeyRange,
  read: ReadOptions,
): Promise<Map<string, Item>> {
  const items = new Map<string, Item>();
  for await (const entry of client.rangeAll(range, read)) {
    if (entry.type === 'item')
      items.set(Buffer.from(entry.rawKey ?? entry.key).toString('latin1'), entry);
  }
  return items;
}

/** The revision may have changed only other keys, which may be hidden or forgotten. */
async function destinationOf(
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

interface Target {
  readonly revision: number;
  /** Whether the revision is only the last known one before a time. */
  readonly isTime: boolean;
}

/** Retained versions omit leased keys, so a key that they lack at the target may still have existed. */
async function accountForLeases(
  cluster: Cluster,
  range: KeyRange,
  target: Target,
  steps: readonly StepBack[],
): Promise<{ readonly steps: readonly StepBack[]; readonly warnings: readonly Warning[] }> {
  const isDeleted = (step: StepBack): boolean => !step.wanted && whyLeftOut(step) === undefined;
  if (!steps.some(isDeleted) || (await isInHistory(cluster, range, target.revision)))
    return { steps, warnings: [] };
  const existing = await keysExistingAt(new RevisionLog(cluster, range), target);
  const marked = steps.map((step) => ({
    ...step,
    wasLeased: !step.wanted && existing.has(step.key),
  }));
  const keys = marked.filter(isDeleted).map(({ key }) => key);
  const message = `retained versions do not record leases that have ended, so ${samplesText(keys, keys.length)} may have existed with one at revision ${target.revision}`;
  return { steps: marked, warnings: keys.length > 0 ? [{ message }] : [] };
}

async function isInHistory(
  { client, call }: Cluster,
  range: KeyRange,
  revision: number,
): Promise<boolean> {
  const read = await orFailure(peek(client, range, { ...call, revision }), ['COMPACTED']);
  return !(read instanceof MokvError);
}

/** The keys with a known version that was created before the target, and no known deletion in between. */
async function keysExistingAt(log: RevisionLog, target: Target): Promise<Set<string>> {
  const keys = new Set<string>();
  let createdBy = target.isTime ? undefined : target.revision;
  for await (const { revision, changes } of log) {
    const isLater = revision > target.revision;
    if (isLater) createdBy ??= revision - 1;
    const isOld = (item: Item | undefined): boolean =>
      item !== undefined && item.createRevision <= (createdBy ?? revision);
    for (const { key, item, previous } of changes) {
      if (!isLater && item === undefined) keys.delete(key);
      else if (isOld(item) || isOld(previous)) keys.add(key);
    }
  }
  return keys;
}
