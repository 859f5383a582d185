import { inChangeset } from '../../client/keys/changeset.ts';
import { hintOf, MokvError } from '../../shared/errors.ts';
import { orFailure, wrapError } from '../../shared/failures.ts';
import { formatKeySamples } from '../../shared/keys/key-samples.ts';
import { advice } from '../../shared/text/hint.ts';
import type { TreeContext } from '../context.ts';
import { readItems } from '../read-items.ts';
import { buildTransaction, type PlannedChange, plannedRevision } from './plan.ts';

type Changes = readonly PlannedChange[];

/** Describes the operation that the changes belong to, for the error if they are interrupted. */
interface Operation {
  /** The number of changes in the whole operation, which may span several clusters. */
  readonly total: number;
  /** The number of changes that are already applied. */
  readonly done: number;
  readonly retryHint: string;
  readonly isRename?: boolean | undefined;
}

/**
 * Writes each part from `splitPlan` as a transaction and returns the last revision. Throws CONDITION_FAILED if a key was
 * modified after planning.
 */
export async function writeParts(
  context: TreeContext,
  parts: readonly Changes[],
  { total, done, retryHint, isRename }: Operation,
): Promise<number> {
  const { client, call, reporter } = context;
  const write = parts.length > 1 || isRename ? await inChangeset(client, call, isRename) : call;
  const progress = reporter.progress(parts.flat().length);
  let last = 0;
  try {
    for (const part of parts) {
      const result = await orFailure(client.txn(buildTransaction(part), write));
      if (result instanceof MokvError)
        throw part.length === total ? result : withProgress(result, done, total, retryHint);
      if (!result.succeeded) {
        const which = await describeChangedKeys(context, part);
        const message = `${which} modified concurrently; ${progressText(done, total)}`;
        throw new MokvError('CONDITION_FAILED', message, { hint: retryHint });
      }
      done += part.length;
      last = result.revision;
      progress.add(part.length);
    }
    return last;
  } finally {
    progress.end();
  }
}

/** Adds overall progress to an error, since earlier transactions of the plan may already have been applied. */
function withProgress(error: MokvError, done: number, total: number, retryHint: string): MokvError {
  const isUncertain = ['OUTCOME_UNKNOWN', 'CANCELLED'].includes(error.code);
  if (done === 0 && !isUncertain) return error;
  const progress = `${done} of ${total} changes were ${isUncertain ? 'confirmed' : 'applied'}`;
  const hint = isUncertain || !error.hint ? retryHint : advice`${hintOf(error)}; then ${retryHint}`;
  return wrapError(error, { message: `${error.message}; ${progress}`, hint });
}

function progressText(done: number, total: number): string {
  return done === 0 ? 'no changes were applied' : `${done} of ${total} changes were applied`;
}

/** Rereads the keys to find the conflict, because a transaction doesn't report which comparison failed. */
async function describeChangedKeys(context: TreeContext, part: Changes): Promise<string> {
  const planned = part.map(({ key }) => key);
  const now = await orFailure(readItems(context, planned));
  if (now instanceof MokvError) return 'a key was';
  const keys = part
    .filter((change) => (now.get(change.key)?.modRevision ?? 0) !== plannedRevision(change))
    .map(({ key }) => key);
  return `${formatKeySamples(keys) || 'a key'} ${keys.length > 1 ? 'were' : 'was'}`;
}
