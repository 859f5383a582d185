import type { KeyChange } from '../../client/keys/key-changes.ts';
import { singleKeyRange, underPrefix } from '../../client/keys/key-range.ts';
import { hasCode } from '../../shared/failures.ts';
import { baseRevisionOf } from '../../shared/keys/changeset.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { sha256Of } from '../../shared/sha256.ts';
import { commonPrefix } from '../../shared/text/common-prefix.ts';
import type { TreeContext } from '../context.ts';
import type { Plan } from '../plan/plan.ts';
import { isPermanent, readItems } from '../read-items.ts';
import {
  haveSameValue,
  isInScope,
  type Reversal,
  type RevertContext,
  type Scope,
  type UndoTarget,
  type Warning,
} from './reversal.ts';
import { actionIdOf, type Revision, RevisionLog } from './revision-log.ts';

// A revert may undo only part of the original command. The "remainder" is the rest: changes to keys that the user
// didn't select, and other revisions written by that command.

interface Revert {
  readonly scope: Scope;
  readonly reversal: Reversal;
  readonly plan: Plan;
  readonly force: boolean;
}

/** `wholePrefix` covers all keys of the command. It is empty, unless the user cannot read them all. */
type Remainder = (Warning | Risk) & { readonly wholePrefix?: string | undefined };

/**
 * Returns warnings about changes that the revert does not undo, each with a command that would. A warning is a `Risk` if
 * the revert would undo half of a `rename -r`, deleting the new keys without restoring the old ones.
 */
export function checkRemainder(context: RevertContext, revert: Revert): Promise<Remainder[]> {
  const last = revert.reversal.undone.at(-1);
  return last ? checkUndoRemainder(context, revert, last) : renamesSince(context, revert);
}

async function checkUndoRemainder(
  context: RevertContext,
  { scope, reversal, plan, force }: Revert,
  last: Revision,
): Promise<Remainder[]> {
  const { revision, author } = last;
  const span = author?.changeset
    ? { from: baseRevisionOf(author.changeset) + 1 }
    : { from: revision, until: revision };
  const { changes, isComplete } = await readChanges(
    context,
    span,
    (other) => actionIdOf(other) === actionIdOf(last),
  );
  const undone = new Set(reversal.undone.map((one) => one.revision));
  const kept = changes.filter((one) => !(undone.has(one.revision) && isInScope(scope, one.key)));
  const rest = await filterEffective(context, kept);
  if (rest.length === 0) {
    const message =
      `the revert may be incomplete: revision ${revision} may include changes that were compacted ` +
      'or that you cannot read, such as the source keys of a rename';
    return isComplete || deletedKeys(plan).size === 0 ? [] : [{ message }];
  }
  const replaced = new Set(
    plan.changes.filter(({ action }) => action !== 'create').map(({ key }) => key),
  );
  const lost = findRenameSources(changes, rest, replaced);
  const restScope = isComplete ? { range: {} } : narrowestScope(lost.length > 0 ? lost : rest);
  const command = context.suggest('revert', restScope, undoTargetOf(last));
  const wholePrefix = wholePrefixOf(changes, isComplete);
  if (force || !isTreeMove(lost, replaced)) {
    const message = `the same command also changed ${isComplete ? '' : 'at least '}${changedKeysText(rest)}, which will not be reverted`;
    return [
      { message, hint: `to undo ${isComplete ? 'the rest' : 'these'}: ${command}`, wholePrefix },
    ];
  }
  const fix = isComplete ? 'undo the whole rename' : 'restore the original keys';
  return [{ ...renameRisk(revision, lost, `${fix}: ${command}`), wholePrefix }];
}

function renameRisk(revision: number, lost: readonly KeyChange[], fix: string): Risk {
  const message = `revision ${revision} looks like a rename of ${changedKeysText(lost)}; this deletes the renamed keys without restoring the originals`;
  return { check: 'partial-rename', message, hint: `add --force if you mean this, or ${fix}` };
}

/**
 * Checks whether a rewind would delete keys that were renamed from outside the selected range, without restoring their
 * old names. Other outside changes need no warning, because a rewind restores a state rather than undoing a command.
 */
async function renamesSince(
  context: RevertContext,
  { scope, reversal, plan, force }: Revert,
): Promise<Risk[]> {
  const deleted = deletedKeys(plan);
  if (force || deleted.size === 0) return [];
  const { changes } = await readChanges(
    context,
    { from: reversal.destination.revision + 1 },
    (one) => one.author?.changeset !== undefined || one.changes.some(({ key }) => deleted.has(key)),
  );
  const risks: Risk[] = [];
  for (const action of Map.groupBy(changes, actionIdOf).values()) {
    const outside = action.filter(({ key }) => !isInScope(scope, key));
    const lost = await filterEffective(context, findRenameSources(action, outside, deleted));
    const [first] = lost;
    if (first === undefined) continue;
    const command = context.suggest('revert', narrowestScope(lost), undoTargetOf(first));
    risks.push(renameRisk(first.revision, lost, `restore the original keys: ${command}`));
  }
  return risks;
}

function undoTargetOf({ revision, author }: Revision | KeyChange): UndoTarget {
  return { undo: revision, whole: Boolean(author?.changeset) };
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

/**
 * Returns the first change to each key, omitting keys with a lease or TTL and keys that have since been restored to
 * their previous value.
 */
async function filterEffective(
  context: TreeContext,
  changes: readonly KeyChange[],
): Promise<KeyChange[]> {
  const firsts = [...Map.groupBy(changes, ({ key }) => key).values()]
    .flatMap((keyChanges) => keyChanges.slice(0, 1))
    .filter(({ item, previous }) => isPermanent(item) || isPermanent(previous));
  const keys = firsts.map(({ key }) => key);
  const present = await readItems(context, keys);
  return firsts.filter(({ key, previous }) => !haveSameValue(present.get(key), previous));
}

/**
 * Finds the original keys of a rename that is being only partly reverted. `action` holds all changes made by one
 * command, which counts as a rename if it wrote exactly the values it deleted. `removed` holds the keys that the revert
 * will delete, and `rest` the changes that it won't undo. Returns the deletions in `rest` whose value was moved to a
 * key in `removed`.
 */
function findRenameSources(
  action: readonly KeyChange[],
  rest: readonly KeyChange[],
  removed: ReadonlySet<string>,
): KeyChange[] {
  const digestOf = ({ item, previous }: KeyChange): string =>
    sha256Of((item ?? previous)?.value ?? '');
  const digestsOf = (changes: readonly KeyChange[]): string => changes.map(digestOf).sort().join();
  const sets = action.filter(({ type }) => type === 'set');
  const deletions = action.filter(({ type }) => type === 'delete');
  if (sets.length !== deletions.length || digestsOf(sets) !== digestsOf(deletions)) return [];
  const values = new Set(sets.filter(({ key }) => removed.has(key)).map(digestOf));
  return rest.filter((change) => change.type === 'delete' && values.has(digestOf(change)));
}

/**
 * Whether a suspected rename moved keys between folders, i.e. a deleted key and a new key share their last path
 * segment. This is stronger evidence of a rename than equal values, which also occur when one feature flag replaces
 * another.
 */
function isTreeMove(lost: readonly KeyChange[], newKeys: ReadonlySet<string>): boolean {
  const lastNameOf = (key: string): string => key.replace(/^.*[/:]/s, '');
  const names = new Set([...newKeys].map(lastNameOf));
  return lost.some(({ key }) => names.has(lastNameOf(key)));
}

function deletedKeys({ changes }: Plan): Set<string> {
  return new Set(changes.filter(({ action }) => action === 'delete').map(({ key }) => key));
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

function wholePrefixOf(changes: readonly KeyChange[], isComplete: boolean): string | undefined {
  return isComplete ? '' : commonFolder(changes);
}

function commonFolder(changes: readonly KeyChange[]): string | undefined {
  return /^.*[/:._-]/s.exec(commonPrefix(changes.map(({ key }) => key)))?.[0];
}

function changedKeysText(changes: readonly KeyChange[]): string {
  return formatKeyCount(changes.map(({ key }) => key));
}
