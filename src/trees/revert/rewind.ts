import { type RevisionOrTime, readAsOf } from '../../client/keys/read-keys.ts';
import type { Item, KeyRange } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { formatKeySamples } from '../../shared/keys/key-samples.ts';
import type { TreeContext } from '../context.ts';
import {
  type Destination,
  describeScope,
  type Reversal,
  type RevertStep,
  type Scope,
  skipReason,
  type Warning,
} from './reversal.ts';
import { isInHistory, RevisionLog, readRangeItems } from './revision-log.ts';

/** Computes the key states at a past revision or time. Throws COMPACTED unless all of them are available. */
export async function rewind(
  context: TreeContext,
  scope: Scope,
  past: RevisionOrTime,
): Promise<Reversal> {
  const read = await readAsOf(context.client, scope.range, past, context.call);
  const { revision = 0 } = read;
  const wanted = await readRangeItems(context, scope.range, read);
  const steps = await compareWithPresent(context, scope, wanted, `at revision ${revision}`);
  const target = { revision, isTime: typeof past !== 'number' };
  return {
    ...(await accountForLeases(context, scope.range, target, steps)),
    destination: await resolveDestination(context, scope.range, revision),
    description: `revert to revision ${revision}`,
    target: { to: revision },
    undone: [],
  };
}

/** Pairs the wanted items, indexed by `rawNameOf`, with the current ones. Throws NOT_FOUND if there are neither. */
export async function compareWithPresent(
  context: TreeContext,
  scope: Scope,
  wanted: ReadonlyMap<string, Item>,
  where: string,
): Promise<RevertStep[]> {
  const now = await readRangeItems(context, scope.range);
  if (now.size + wanted.size === 0)
    throw new MokvError('NOT_FOUND', `cannot find ${describeScope(scope)}, either now or ${where}`);
  return [...new Map([...wanted, ...now])]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, { key }]) => ({ key, now: now.get(name), wanted: wanted.get(name) }));
}

/**
 * Finds the target revision's timestamp. Falls back to a neighboring revision if the target's changes have been
 * compacted or the user can't read them.
 */
async function resolveDestination(
  context: TreeContext,
  range: KeyRange,
  revision: number,
): Promise<Destination> {
  const own = await new RevisionLog(context, range, revision).first();
  const next =
    own?.revision === revision ? own : await new RevisionLog(context, {}, revision).first();
  const nearest = next ?? (await new RevisionLog(context, range).last());
  const relation = next?.revision === revision ? 'at' : 'before';
  return { revision, timeMs: nearest?.author?.timeMs, relation: next ? relation : 'after' };
}

interface Target {
  readonly revision: number;
  /** True if the user specified a time. `revision` is then the last known revision before that time. */
  readonly isTime: boolean;
}

/**
 * Sets `wasLeased` for keys that had a lease at the target revision. Retention rules don't keep versions of leased
 * keys, so after compaction those keys would appear not to have existed, and the revert would delete them.
 */
async function accountForLeases(
  context: TreeContext,
  range: KeyRange,
  target: Target,
  steps: readonly RevertStep[],
): Promise<{ readonly steps: readonly RevertStep[]; readonly warnings: readonly Warning[] }> {
  const isDeleted = (step: RevertStep): boolean => !step.wanted && skipReason(step) === undefined;
  if (!steps.some(isDeleted) || (await isInHistory(context, range, target.revision)))
    return { steps, warnings: [] };
  const log = new RevisionLog(context, range, target.revision + 1);
  const existing = await keysExistingAt(log, target);
  const marked = steps.map((step) => ({
    ...step,
    wasLeased: !step.wanted && existing.has(step.key),
  }));
  if (log.leased && log.leased.completeFrom <= target.revision)
    return { steps: marked, warnings: [] };
  const keys = marked.filter(isDeleted).map(({ key }) => key);
  const message =
    `lease history for revision ${target.revision} has been compacted, so the revert will delete ${formatKeySamples(keys)}, ` +
    'which may have existed with a lease at that revision';
  return { steps: marked, warnings: keys.length > 0 ? [{ message }] : [] };
}

/** Returns the keys created before the target and changed or deleted after it. */
async function keysExistingAt(log: RevisionLog, target: Target): Promise<Set<string>> {
  const created: { readonly key: string; readonly createRevision: number }[] = [];
  // When reverting to a time, a leased key's creation time is unknown, because only its revisions are retained. Assume
  // that the key existed at the target time if its create revision precedes the first known change after that time.
  let createdBy = target.isTime ? Number.POSITIVE_INFINITY : target.revision;
  for await (const { revision, changes } of log) {
    createdBy = Math.min(createdBy, revision - 1);
    for (const { key, item, previous } of changes) {
      const known = previous ?? item;
      if (known) created.push({ key, createRevision: known.createRevision });
    }
  }
  const spans = log.leased?.spans.filter(({ deleteRevision }) => deleteRevision > target.revision);
  const existing = created
    .concat(spans ?? [])
    .filter(({ createRevision }) => createRevision <= createdBy);
  return new Set(existing.map(({ key }) => key));
}
