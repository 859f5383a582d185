import type { KeyChange } from '../../client/keys/key-changes.ts';
import { singleKeyRange } from '../../client/keys/key-range.ts';
import type { Item } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { hasCode, orFailure, wrapError } from '../../shared/failures.ts';
import { baseRevisionOf } from '../../shared/keys/changeset.ts';
import { advice, sh } from '../../shared/text/hint.ts';
import { count } from '../../shared/text/quantity.ts';
import type { TreeContext } from '../context.ts';
import { isPermanent, readItems } from '../read-items.ts';
import { limitTree } from '../tree-size.ts';
import {
  describeScope,
  haveSameState,
  haveSameValue,
  isRestorable,
  type Reversal,
  type RevertContext,
  type RevertStep,
  type Scope,
  type UndoTarget,
  undoTargetOf,
  type Warning,
} from './reversal.ts';
import {
  actionIdOf,
  isInHistory,
  type Revision,
  RevisionLog,
  rawNameOf,
  readRangeItems,
} from './revision-log.ts';

/**
 * One of the revisions written by the command being undone. It is the starting point for finding the command's other
 * revisions.
 */
interface Anchor {
  readonly anchor: Revision | undefined;
  readonly warnings: readonly Warning[];
}

/**
 * Computes the key states to restore in order to undo a change: the given revision, or the last change by default.
 * Throws if any part of that change has been compacted.
 */
export async function undo(
  context: RevertContext,
  scope: Scope,
  options: UndoTarget,
): Promise<Reversal> {
  const { anchor, warnings } = await findAnchor(context, scope, options);
  const isWhole = options.whole ?? (options.undo ?? scope.key) === undefined;
  const undone = anchor ? await findRevisions(context, scope, anchor, isWhole) : [];
  const [first] = undone;
  if (first === undefined) throw await noChangeError(context, scope, options.undo);
  const last = undone.at(-1) ?? first;
  // A change with no previous value normally created the key, so undoing it deletes the key. However, a key restored
  // from a snapshot has no previous value either. To avoid deleting such a key, verify that the state before the change
  // can still be read.
  if (!(scope.key && first.changes[0]?.previous))
    await checkHistoryAvailable(context, scope, first.revision, last.revision);
  const isSingleRevision = first === last;
  return {
    steps: await buildSteps(context, scope, undone, first.revision - 1),
    destination: { revision: first.revision - 1, timeMs: first.author?.timeMs, relation: 'before' },
    description: isSingleRevision
      ? `undo revision ${last.revision}`
      : `undo revisions ${first.revision} to ${last.revision}`,
    target: { undo: last.revision, whole: !isSingleRevision },
    undone,
    warnings: [...warnings, ...(await earlierValueWarning(context, scope, undone))],
  };
}

/**
 * If the undone revisions only rewrote values, as a retried command does, points to the last revision that changed one
 * of them.
 */
async function earlierValueWarning(
  context: RevertContext,
  scope: Scope,
  undone: readonly Revision[],
): Promise<Warning[]> {
  const changes = undone.flatMap((one) => one.changes);
  const [first] = changes;
  if (!first || !changes.every(({ item, previous }) => haveSameState(item, previous))) return [];
  const keys = new Set(changes.map(({ key }) => key));
  const own = keys.size === 1 ? { key: first.key, range: singleKeyRange(first.key) } : scope;
  const replacesValue = ({ key, item, previous }: KeyChange): boolean =>
    keys.has(key) && isRestorable(previous) && item !== undefined && !haveSameValue(item, previous);
  const log = new RevisionLog(context, own.range);
  // A compaction during this read must not fail the revert.
  const found = await orFailure(
    log.last(({ revision, changes }) => revision < first.revision && changes.some(replacesValue)),
    ['COMPACTED'],
  );
  if (found === undefined || found instanceof MokvError) return [];
  const whole = !own.key && found.author?.changeset !== undefined;
  return [
    {
      message: `revision ${first.revision} changed no value; the last different value was replaced at revision ${found.revision}`,
      hint: `to restore it: ${context.suggest('revert', own, { undo: found.revision, whole })}`,
    },
  ];
}

async function findAnchor(
  context: RevertContext,
  scope: Scope,
  { undo: revision, whole }: UndoTarget,
): Promise<Anchor> {
  if (revision === undefined) {
    if (!scope.key) return findLastCommand(context, scope);
    return { anchor: await new RevisionLog(context, scope.range).last(), warnings: [] };
  }
  const own = await new RevisionLog(context, scope.range, revision).first();
  if (own?.revision === revision) return { anchor: own, warnings: [] };
  // The given revision changed none of the selected keys, but other revisions written by the same command may have
  // changed them. With `whole`, read the revision without a key filter to get the command's changeset ID.
  const other = whole ? await new RevisionLog(context, {}, revision).first() : undefined;
  const isPart = other?.revision === revision && other.author?.changeset !== undefined;
  return { anchor: isPart ? other : undefined, warnings: [] };
}

/**
 * Finds the last change, ignoring locks, renewals and expirations, which happen constantly. A change to only keys with
 * a TTL may be a command or a heartbeat, so if it follows a change to a permanent key, the user must choose.
 */
async function findLastCommand(context: RevertContext, scope: Scope): Promise<Anchor> {
  let anchor: Revision | undefined;
  let expiring: Revision | undefined;
  let skipped = 0;
  for await (const next of new RevisionLog(context, scope.range)) {
    skipped += 1;
    if (next.changes.some(touchesPermanentKey)) [anchor, expiring, skipped] = [next, undefined, 0];
    else if (next.changes.some(hasLastingEffect)) [expiring, skipped] = [next, 0];
  }
  if (anchor && expiring && actionIdOf(anchor) !== actionIdOf(expiring))
    throw ambiguousChangeError(context, scope, expiring, anchor);
  const warnings: Warning[] = [];
  if (skipped > 0) {
    warnings.push({
      message: `skipping ${count(skipped, 'later revision')} that changed only leased or expired keys, or renewed a TTL`,
    });
  }
  return { anchor: anchor ?? expiring, warnings };
}

function ambiguousChangeError(
  context: RevertContext,
  scope: Scope,
  expiring: Revision,
  permanent: Revision,
): MokvError {
  const undoOf = (one: Revision): string => context.suggest('revert', scope, undoTargetOf(one));
  const message = `cannot tell which change to undo: revision ${expiring.revision} changed only keys with a TTL, as a heartbeat does`;
  return new MokvError('USAGE', message, {
    hint: `to undo it: ${undoOf(expiring)}; to undo the last change to a permanent key: ${undoOf(permanent)}`,
  });
}

function touchesPermanentKey({ item, previous }: KeyChange): boolean {
  return isPermanent(item) || isPermanent(previous);
}

function hasLastingEffect({ item, previous }: KeyChange): boolean {
  return !haveSameValue(item, previous) && (isRestorable(item) || isRestorable(previous));
}

async function findRevisions(
  context: RevertContext,
  scope: Scope,
  anchor: Revision,
  isWhole: boolean,
): Promise<Revision[]> {
  const changeset = anchor.author?.changeset;
  if (!isWhole || changeset === undefined) return [anchor];
  const from = Math.min(baseRevisionOf(changeset) + 1, anchor.revision);
  const log = new RevisionLog(context, scope.range, from);
  const parts: Revision[] = [];
  for await (const revision of log)
    if (actionIdOf(revision) === actionIdOf(anchor)) parts.push(revision);
  if (log.completeFrom <= from) {
    // Verify that history is available from the start of the changeset. After compaction, the versions kept by
    // retention rules may omit one of its revisions entirely.
    await checkHistoryAvailable(context, scope, from, from - 1);
    return parts;
  }
  const rest = context.suggest('revert', scope, { to: log.completeFrom - 1 });
  throw new MokvError(
    'COMPACTED',
    `revision ${anchor.revision} is part of a command that began at revision ${from}, ` +
      `but changes before revision ${log.completeFrom} have been compacted`,
    {
      hint: isNamed(scope)
        ? `to undo the revisions that are not compacted, and all later changes: ${rest}`
        : nameKeysHint,
    },
  );
}

const nameKeysHint =
  "specify a key or --prefix covered by a retention rule; see 'mokv retention list'";

function isNamed({ key, range }: Scope): boolean {
  return Boolean(key ?? range.prefix);
}

async function noChangeError(
  context: RevertContext,
  scope: Scope,
  revision: number | undefined,
): Promise<MokvError> {
  if (revision) await checkHistoryAvailable(context, scope, revision, revision);
  const message = `no revertible change found for ${describeScope(scope)}${revision ? ` at revision ${revision}` : ''}`;
  const lost = revision ? undefined : await explainLostHistory(context, scope, message);
  if (lost) return lost;
  const hint = scope.key?.endsWith('/')
    ? `to revert all keys under this prefix: ${context.suggest('revert', { range: { prefix: scope.key } })}`
    : `to see the available history: ${context.suggest('history', scope)}`;
  return new MokvError('NOT_FOUND', message, { hint });
}

/** All keys share the history, so unless a rule retains a change, writes to other keys push it out. */
async function explainLostHistory(
  context: RevertContext,
  { key, range }: Scope,
  message: string,
): Promise<MokvError | undefined> {
  const log = new RevisionLog(context, range);
  await log.first();
  if (log.completeFrom <= 1) return undefined;
  const name = key ?? range.prefix ?? '';
  const rules = await orFailure(context.client.retention.list(context.call));
  const why = `changes before revision ${log.completeFrom} have been compacted`;
  if (rules instanceof MokvError || rules.some(({ prefix }) => name.startsWith(prefix)))
    return new MokvError('NOT_FOUND', `${message}: ${why}`);
  return new MokvError('NOT_FOUND', `${message}: ${why}, and no retention rule covers it`, {
    hint: advice`writes to any key push older changes out of the history; to keep future ones: ${sh`mokv retention set ${name} --versions 10`}`,
  });
}

/**
 * Throws COMPACTED unless the selected keys can be read both before `first` and at `last`. After compaction, retention
 * rules may have kept only some of a revision's changes.
 */
async function checkHistoryAvailable(
  { client, call }: TreeContext,
  scope: Scope,
  first: number,
  last: number,
): Promise<void> {
  try {
    // The counts are unused: these reads only check for a COMPACTED error. If `first - 1` is 0, the read is of the
    // current revision, which is harmless.
    for (const revision of new Set([last, first - 1]))
      await client.count(scope.range, { ...call, revision, kept: true });
  } catch (error) {
    if (!hasCode(error, 'COMPACTED') || scope.key) throw error;
    if (scope.range.prefix)
      throw wrapError(error, {
        hint: [error.hint, 'history may still be available for a narrower --prefix']
          .filter(Boolean)
          .join('; '),
      });
    throw wrapError(error, {
      message: `cannot determine which keys revision ${first} changed: it has been compacted`,
      hint: nameKeysHint,
    });
  }
}

async function buildSteps(
  context: RevertContext,
  scope: Scope,
  undone: readonly Revision[],
  before: number,
): Promise<RevertStep[]> {
  const all = undone.flatMap(({ changes }) => changes);
  all.flatMap(({ previous }) => previous ?? []).forEach(limitTree());
  // Group the changes by key, because one command may write a key more than once.
  const byKey = Map.groupBy(all, rawNameOf);
  const keys = new Set(all.map(({ key }) => key));
  // Only a range read can return a key that is not UTF-8.
  const items = all.some(({ rawKey }) => rawKey)
    ? await readRangeItems(context, scope.range)
    : await readItems(context, [...keys]);
  const present = new Map(items.values().map((item) => [rawNameOf(item), item]));
  const retained = all.every(({ previous }) => previous)
    ? undefined
    : await retainedItems(context, scope, before);
  return [...byKey].flatMap(([name, changes]) => {
    const [first, ...later] = changes;
    if (first === undefined) return [];
    const { key, item } = later.at(-1) ?? first;
    const now = present.get(name);
    const wanted = first.previous ?? retained?.get(name);
    const wasLeased = !wanted && first.item?.createRevision !== first.revision;
    const wasInterleaved = later.some(
      ({ previous }, at) => !haveSameState(previous, changes[at]?.item),
    );
    return {
      key,
      now,
      wanted,
      wasLeased,
      hasOtherChanges: wasInterleaved || !haveSameState(now, item),
    };
  });
}

/**
 * Reads the selected keys at a compacted revision from the versions kept by retention rules. Returns undefined if the
 * revision has not been compacted. This recovers the `previous` value that a retained change lacks if its transaction
 * wrote the key twice, e.g. a delete followed by a set.
 */
async function retainedItems(
  context: RevertContext,
  { range }: Scope,
  revision: number,
): Promise<Map<string, Item> | undefined> {
  if (await isInHistory(context, range, revision)) return undefined;
  return readRangeItems(context, range, { ...context.call, revision, kept: true });
}
