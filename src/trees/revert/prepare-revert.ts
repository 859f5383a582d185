import { rejectIfRestricted } from '../../client/keys/key-range.ts';
import { peek, type RevisionOrTime } from '../../client/keys/read-keys.ts';
import { MokvError } from '../../shared/errors.ts';
import { formatKeyCount, formatKeySamples } from '../../shared/keys/key-samples.ts';
import { steadyTimeMs } from '../../shared/time/steady-time.ts';
import type { TreeContext } from '../context.ts';
import { checkSiblings, type SiblingOptions } from '../plan/sibling-trees.ts';
import { type Backup, checkEmptyBackup, rewindToBackup } from './from-backup.ts';
import { checkRenames, findRemainder, type Remainder } from './remainder.ts';
import {
  describeScope,
  formatSkippedKey,
  planReversal,
  type Reversal,
  type RevertContext,
  type RevertPlan,
  type Scope,
  type SkippedKey,
  skippedKeyHint,
  type UndoTarget,
} from './reversal.ts';
import { RevisionLog } from './revision-log.ts';
import { rewind } from './rewind.ts';
import { undo } from './undo.ts';

interface RevertOptions extends UndoTarget, SiblingOptions {
  /** If set, restores the state at this revision or time instead of undoing a change. */
  readonly to?: RevisionOrTime | undefined;
  /** If set, restores the state in this backup, which must hold only keys in the scope. */
  readonly backup?: Backup | undefined;
  /** Whether a backup without any of the selected keys may delete them. */
  readonly allowEmpty?: boolean | undefined;
  /** Whether to skip the keys that cannot be restored, instead of failing. */
  readonly allowPartial?: boolean | undefined;
  /** The revision at which the key must have been last modified. */
  readonly ifRev?: number | undefined;
  /** Whether to allow discarding later changes, and undoing half of a rename. */
  readonly force?: boolean | undefined;
}

export interface PreparedRevert extends RevertPlan {
  readonly scope: Scope;
  readonly reversal: Reversal;
  readonly remainder: Remainder | undefined;
}

/** Plans the revert, and checks whether it changes more or less than the user expects. */
export async function prepareRevert(
  context: RevertContext,
  scope: Scope,
  options: RevertOptions,
): Promise<PreparedRevert> {
  const { to, backup, ifRev, force = false } = options;
  if (scope.key === undefined) await checkReadable(context, scope);
  const readAtMs = steadyTimeMs();
  const reversal = await (backup
    ? rewindToBackup(context, scope, backup)
    : to === undefined
      ? undo(context, scope, options)
      : rewind(context, scope, to));
  if (ifRev !== undefined) await checkLastRevision(context, scope, reversal, ifRev);
  const planned = planReversal(reversal.steps, readAtMs);
  const { plan, skipped, changedSince } = planned;
  const [leftOut] = skipped;
  if (leftOut && scope.key !== undefined)
    throw new MokvError('CONDITION_FAILED', formatSkippedKey(leftOut), {
      hint: skippedKeyHint(backup !== undefined),
    });
  if (!options.allowPartial) rejectUnrestorable(skipped);
  if (changedSince.length > 0 && !force) {
    const keys = formatKeySamples(changedSince);
    const message = `cannot ${reversal.description} without discarding later changes to ${keys}`;
    throw new MokvError('CONDITION_FAILED', message, {
      hint: "review the changes with 'mokv history KEY' and undo them first, or discard them with --force",
    });
  }
  const remainder = await findRemainder(context, scope, reversal);
  const risks = [
    ...(backup && !options.allowEmpty ? checkEmptyBackup(backup, plan) : []),
    ...checkSiblings(scope.range.prefix ?? '', plan.changes, options),
    // This cluster's history need not continue from a backup's revision.
    ...(backup || force ? [] : await checkRenames(context, scope, reversal, plan)),
  ];
  return { ...planned, plan: { ...plan, risks }, scope, reversal, remainder };
}

/** Of the skipped keys, only those with a lease are never meant to be reverted. */
function rejectUnrestorable(skipped: readonly SkippedKey[]): void {
  const keys = skipped.filter(({ reason }) => reason === 'had a TTL').map(({ key }) => key);
  if (keys.length === 0) return;
  const why = 'in a backup from 0.6.0 or earlier, a key with a TTL may be a lock';
  throw new MokvError('USAGE', `cannot revert ${formatKeyCount(keys)}: ${why}`, {
    hint: 'add --allow-partial to revert the other keys and list the skipped ones',
  });
}

async function checkReadable({ client, call }: TreeContext, { range }: Scope): Promise<void> {
  const hint = 'specify a key, or a --prefix that you have full read access to';
  await peek(client, range, {
    ...call,
    ...rejectIfRestricted(range, 'the revert could be incomplete', hint),
  });
}

async function checkLastRevision(
  context: TreeContext,
  scope: Scope,
  { steps }: Reversal,
  expected: number,
): Promise<void> {
  const last =
    steps[0]?.now?.modRevision ?? (await new RevisionLog(context, scope.range).last())?.revision;
  if (last === expected) return;
  const message = `the last change to ${describeScope(scope)} was not at revision ${expected}`;
  throw new MokvError('CONDITION_FAILED', message, {
    hint: "run 'mokv history KEY' to see the last change",
  });
}
