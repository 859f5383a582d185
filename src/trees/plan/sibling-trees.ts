import { MokvError } from '../../shared/errors.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { endsMidSegment } from '../tree-prefix.ts';

/**
 * For a prefix with no trailing separator, such as `app`, returns the prefixes that the user may have meant (`app/`,
 * `app:`, `app.`), most likely first.
 */
export function candidateTrees(prefix: string): string[] {
  return endsMidSegment(prefix) ? ['/', ':', '.'].map((separator) => prefix + separator) : [];
}

export interface SiblingOptions {
  /** Whether the prefix `app` may also affect folders such as `app-eu/`. */
  readonly includeSiblings?: boolean | undefined;
  /** Returns the hint for a rejected plan, given the folder that was probably meant. */
  readonly siblingHint?: (folder: string) => string;
}

interface PlanScope {
  readonly prefix: string;
  /** The keys that the plan deletes or reverts. */
  readonly affected: readonly string[];
  /** Keys or folders that the user clearly means to affect, such as the keys in the applied file. */
  readonly intended: readonly string[];
  /**
   * True if none of the `intended` keys exist yet. The prefix may then be mistyped, so the check is stricter: for the
   * prefix `shop`, a key such as `shopping` is also treated as unrelated.
   */
  readonly isFirstUse?: boolean;
}

/** Returns the affected keys that belong to a sibling tree, e.g. `shop-eu/pool` for the prefix `shop`. */
export function siblingKeys({ prefix, affected, intended, isFirstUse }: PlanScope): string[] {
  if (!endsMidSegment(prefix)) return [];
  // Matches the part of a key's folder name that follows the prefix, e.g. `-eu/` in `shop-eu/pool` for the prefix
  // `shop`. If `intended` is empty, only `/` and `:` end a folder name, so `shop_a` and `shop-b` count as ordinary keys
  // under the prefix.
  const folder = intended.length > 0 ? /^(.*?[/:]|[._-])/s : /^.*?[/:]/s;
  const folderOf = (key: string): string | undefined => folder.exec(key.slice(prefix.length))?.[0];
  // A folder that contains an `intended` key is never reported as a sibling. For example, applying a file that defines
  // `db/host` with `--prefix shop` is expected to affect `shopdb/`.
  const ownFolders = new Set(intended.map(folderOf));
  const tree = candidateTrees(prefix).find((one) => intended.some((key) => key.startsWith(one)));
  if (tree === undefined) ownFolders.add(undefined);
  // Whether the prefix ends in the middle of a word in the key: true for `shop` in `shopping` and `v1` in `v10`, but
  // false for `shop` in `shopUrl`.
  const continuesWord = (key: string): boolean =>
    /^(.\p{Ll}|\p{Lu}{2}|\p{N}{2})/u.test(key.slice(prefix.length - 1));
  return affected.filter((key) => {
    if (key === prefix || (tree && key.startsWith(tree))) return false;
    const own = folderOf(key);
    return !ownFolders.has(own) || (own === undefined && isFirstUse && continuesWord(key));
  });
}

/** Returns a USAGE error if the plan affects a sibling tree without permission. */
export function siblingError(
  { includeSiblings, siblingHint }: SiblingOptions,
  verb: 'delete' | 'revert',
  scope: PlanScope,
): MokvError | undefined {
  const keys = includeSiblings ? [] : siblingKeys(scope);
  if (keys.length === 0) return undefined;
  const { prefix, affected, intended } = scope;
  const known = [...intended, ...affected];
  const tree = candidateTrees(prefix).find((one) => known.some((key) => key.startsWith(one)));
  const message = `the prefix ${quoted(prefix)} has no trailing separator, so this would also ${verb} ${formatKeyCount(keys)}`;
  return new MokvError('USAGE', message, { hint: siblingHint?.(tree ?? `${prefix}/`) });
}
