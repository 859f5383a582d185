import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { endsMidSegment } from '../tree-prefix.ts';

export interface SiblingOptions {
  /** Whether the prefix `app` may also affect folders such as `app-eu/`. */
  readonly includeSiblings?: boolean | undefined;
  /** Returns the hint, given the folder that was probably meant. */
  readonly siblingHint?: (folder: string) => string;
}

/** Checks what `--prune` deletes under a prefix such as `shop`. `written` holds the keys in the file. */
export function checkPrunedSiblings(
  options: SiblingOptions,
  prefix: string,
  written: readonly string[],
  deleted: readonly string[],
): Risk[] {
  if (options.includeSiblings || !endsMidSegment(prefix)) return [];
  const separatorOf = (key: string): string =>
    /^[/:._-]?/.exec(key.slice(prefix.length))?.[0] ?? '';
  const folderOf = (key: string) => /^(.*?[/:]|[._-])/s.exec(key.slice(prefix.length))?.[0];
  const folders = new Set(written.map(folderOf).filter(Boolean));
  const unclear = deleted.filter((key) => key !== prefix && !folders.has(folderOf(key)));
  // A file with names such as `db/host` may once have written `shopweb/port`, but not `shop/pool` or `shop-eu/pool`.
  // The exception is `shop_comment`, because a name can start with an underscore.
  const separators = new Set(written.length > 0 ? written.map(separatorOf) : ['']);
  const foreign = unclear.filter(
    (key) => !separators.has(separatorOf(key)) && folderOf(key) !== '_',
  );
  const tree = candidateTrees(prefix).find((one) =>
    [written, deleted].some((keys) => keys.some((key) => key.startsWith(one))),
  );
  return foreign.length > 0
    ? siblingRisks(options, 'sibling-tree', { prefix, tree, verb: 'deletes', keys: foreign })
    : siblingRisks(options, 'ambiguous-prefix', { prefix, tree, verb: 'deletes', keys: unclear });
}

/**
 * For a prefix with no trailing separator, such as `app`, returns the prefixes that the user may have meant (`app/`,
 * `app:`, `app.`), most likely first.
 */
export function candidateTrees(prefix: string): string[] {
  return ['/', ':', '.'].map((separator) => prefix + separator);
}

interface Siblings {
  readonly prefix: string;
  /** The folder that was probably meant. */
  readonly tree: string | undefined;
  readonly verb: 'deletes' | 'reverts';
  readonly keys: readonly string[];
}

export function siblingRisks(
  { siblingHint }: SiblingOptions,
  check: 'sibling-tree' | 'ambiguous-prefix',
  { prefix, tree = `${prefix}/`, verb, keys }: Siblings,
): Risk[] {
  if (keys.length === 0) return [];
  const message = `the prefix ${quoted(prefix)} has no trailing separator, so this also ${verb} ${formatKeyCount(keys)}`;
  return [{ check, message, hint: siblingHint?.(tree) ?? `use the prefix ${quoted(tree)}` }];
}
