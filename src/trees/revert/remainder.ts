import type { KeyChange } from '../../client/keys/key-changes.ts';
import { singleKeyRange, underPrefix } from '../../client/keys/key-range.ts';
import { hasCode } from '../../shared/failures.ts';
import { baseRevisionOf, isRenameChangeset } from '../../shared/keys/changeset.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { sha256Of } from '../../shared/sha256.ts';
import { commonPrefix } from '../../shared/text/common-prefix.ts';
import type { TreeContext } from '../context.ts';
import type { Plan } from '../plan/plan.ts';
import { readItems } from '../read-items.ts';
import {
  haveSameState,
  haveSameValue,
  isInScope,
  isRestorable,
  type Reversal,
  type RevertContext,
  type Scope,
  undoTargetOf,
  type Warning,
} from './reversal.ts';
import { actionIdOf, type Revision, RevisionLog } from './revision-log.ts';

// A revert may undo only part of the original command. The "remainder" is the rest: changes to keys that the user
// didn't select, and other revisions written by that command.

export interface Remainder extends Warning {
  /** Covers all keys of the command. It is empty, unless the user cannot read them all. */
  readonly wholePrefix: string | undefined;
}

/** Returns a warning about the changes that an undo leaves in place, with a command that undoes them. */
export async function findRemainder(
  context: RevertContext,
  scope: Scope,
  reversal: Reversal,
): Promise<Remainder | undefined> {
  const last = reversal.undone.at(-1);
  if (last === undefined) return undefined;
  const { revision, author } = last;
  const span = author?.changeset
    ? { from: baseRevisionOf(author.changeset) + 1 }
    : { from: revision, until: revision };
  const { changes, isComplete } = await readChanges(
    context,
    span,
    (other) => actionIdOf(other) === actionIdOf(last),
  );
  const kept = changes.filter((change) => !isReverted(scope, reversal, change));
  const rest = await filterEffective(context, kept);
  if (rest.length === 0) return undefined;
  const restScope = isComplete ? { range: {} } : narrowestScope(rest);
  const command = context.suggest('revert', restScope, undoTargetOf(last));
  return {
    message: `the same command also changed ${isComplete ? '' : 'at least '}${changedKeysText(rest)}, which will not be reverted`,
    hint: `to undo ${isComplete ? 'the rest' : 'these'}: ${command}`,
    wholePrefix: isComplete ? '' : commonFolder(changes),
  };
}

function isReverted(scope: Scope, { undone }: Reversal, { key, revision }: KeyChange): boolean {
  const first = undone[0]?.revision ?? 0;
  const last = undone.at(-1)?.revision ?? Number.POSITIVE_INFINITY;
  return isInScope(scope, key) && first <= revision && revision <= last;
}

/** Checks whether the revert discards keys under their new names, while their old names stay deleted. */
export async function checkRenames(
  context: RevertContext,
  scope: Scope,
  reversal: Reversal,
  plan: Plan,
): Promise<Risk[]> {
  const renamed = await findDiscardedRenames(context, scope, reversal, plan);
  if (renamed.length === 0) return [];
  const from = renamed.reduce(
    (min, { author }) => Math.min(min, baseRevisionOf(author?.changeset ?? '') + 1),
    reversal.destination.revision + 1,
  );
  const { changes, isComplete } = await readChanges(context, { from }, isRename);
  const originals = traceOriginals(changes);
  const unknown = renamed.filter((change) => !originals.has(versionIdOf(change)));
  const kept = renamed
    .flatMap((change) => originals.get(versionIdOf(change)) ?? [])
    .filter((original) => !isReverted(scope, reversal, original));
  const lost = await filterEffective(context, kept);
  const [first] = unknown.length > 0 ? unknown : lost;
  if (first === undefined) return [];
  const check = 'partial-rename';
  if (unknown.length > 0) {
    const message = `revision ${first.revision} wrote ${changedKeysText(unknown)} in a rename; this discards the renamed keys without restoring the originals`;
    const hint =
      'the originals may be in another cluster, compacted or unreadable; make sure that they exist, and add --force';
    return [{ check, message, hint }];
  }
  const [fix, fixScope] =
    isComplete && reversal.undone.length > 0
      ? ['undo the whole rename', { range: {} }]
      : ['first restore the original keys', narrowestScope(lost)];
  const command = context.suggest('revert', fixScope, undoTargetOf(first));
  const message = `revision ${first.revision} renamed ${changedKeysText(lost)}; this discards the renamed keys without restoring the originals`;
  const hint = `add --force to undo only this half, or ${fix}: ${command}`;
  return [{ check, message, hint }];
}

function isRename({ author }: Pick<KeyChange, 'author'>): boolean {
  return isRenameChangeset(author?.changeset);
}

/** Returns the writes of renames whose key the plan deletes, or whose value it replaces. */
async function findDiscardedRenames(
  context: RevertContext,
  { range }: Scope,
  { undone, destination }: Reversal,
  plan: Plan,
): Promise<KeyChange[]> {
  const removals = new Map(
    plan.changes.filter((one) => one.action !== 'create').map((one) => [one.key, one]),
  );
  if (removals.size === 0) return [];
  const log =
    undone.length > 0 ? undone : new RevisionLog(context, range, destination.revision + 1);
  const lastWrites = new Map<string, KeyChange>();
  for await (const { changes } of log) {
    for (const change of changes.filter(isRename)) {
      const { key, item } = change;
      const { action, before } = removals.get(key) ?? {};
      const isDeleted = action === 'delete' && before?.createRevision === item?.createRevision;
      if (item && (isDeleted || haveSameValue(before, item))) lastWrites.set(key, change);
    }
  }
  return [...lastWrites.values()];
}

/**
 * Maps each write of a rename, by `versionIdOf`, to the deletion of the key's first name. A rename writes and deletes
 * keys in the same order, which pairs the keys that have equal values.
 */
function traceOriginals(changes: readonly KeyChange[]): Map<string, KeyChange> {
  const originals = new Map<string, KeyChange>();
  const groups = Map.groupBy(
    changes,
    (change) => `${actionIdOf(change)} ${sha256Of((change.item ?? change.previous)?.value ?? '')}`,
  );
  for (const group of groups.values()) {
    const deletions = group.filter(({ item }) => !item);
    for (const [at, write] of group.filter(({ item }) => item).entries()) {
      const deletion = deletions[at];
      if (deletion === undefined) break;
      const source = { key: deletion.key, revision: deletion.previous?.modRevision ?? 0 };
      originals.set(versionIdOf(write), originals.get(versionIdOf(source)) ?? deletion);
    }
  }
  return originals;
}

function versionIdOf({ key, revision }: Pick<KeyChange, 'key' | 'revision'>): string {
  return `${revision} ${key}`;
}

/** Reads all key changes in the selected revisions. */
async function readChanges(
  context: RevertContext,
  { from, until = Number.POSITIVE_INFINITY }: { readonly from: number; readonly until?: number },
  isSelected: (revision: Revision) => boolean,
): Promise<{ readonly changes: KeyChange[]; readonly isComplete: boolean }> {
  const log = new RevisionLog(context, {}, from);
  const selected: Revision[] = [];
  let isComplete = false;
  try {
    for await (const next of log) {
      if (isSelected(next)) selected.push(next);
      if (next.revision >= until) break;
    }
    isComplete = log.completeFrom <= from && !log.isRestricted;
  } catch (error) {
    // On a busy store, revisions can be compacted while they are being read. Return the changes read so far, marked as
    // incomplete.
    if (!hasCode(error, 'COMPACTED')) throw error;
  }
  return { changes: selected.flatMap(({ changes }) => changes), isComplete };
}

/** Returns the first change to each key, omitting leased and expired keys, and those that have since been restored. */
async function filterEffective(
  context: TreeContext,
  changes: readonly KeyChange[],
): Promise<KeyChange[]> {
  const firsts = [...Map.groupBy(changes, ({ key }) => key).values()]
    .flatMap((keyChanges) => keyChanges.slice(0, 1))
    .filter(({ item, previous }) => isRestorable(item) || isRestorable(previous));
  const keys = firsts.map(({ key }) => key);
  const present = await readItems(context, keys);
  return firsts.filter(({ key, previous }) => !haveSameState(present.get(key), previous));
}

/**
 * Returns the narrowest key or prefix that covers the changes, for use in a suggested revert command. The user may not
 * be able to revert a wider prefix.
 */
function narrowestScope(changes: readonly KeyChange[]): Scope {
  const [only, other] = changes;
  if (only && !other) return { key: only.key, range: singleKeyRange(only.key) };
  return { range: underPrefix(commonFolder(changes) ?? 'PREFIX') };
}

function commonFolder(changes: readonly KeyChange[]): string | undefined {
  return /^.*[/:._-]/s.exec(commonPrefix(changes.map(({ key }) => key)))?.[0];
}

function changedKeysText(changes: readonly KeyChange[]): string {
  return formatKeyCount(changes.map(({ key }) => key));
}
