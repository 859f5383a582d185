import { rejectIfRestricted, underPrefix } from '../../../client/keys/key-range.ts';
import type { Item } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { checkText } from '../../../shared/keys/check-key.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { withTransferClient } from '../../arguments/connection-options.ts';
import { flag, type OptionsOf } from '../../arguments/flags.ts';
import { type Run, withOptions } from '../../command-context.ts';
import { warnIfRestricted } from '../restricted-reads.ts';
import { type Plan, planChanges, planPruning } from './plan.ts';
import { readAllItems } from './read-items.ts';
import { treePrefix, withoutLeased } from './read-tree.ts';

export const treeFlags = [
  flag('-r, --recursive', 'treat the arguments as prefixes and include all keys under them'),
  flag('--from-context <context>', 'context for the source prefix (with -r)'),
  flag('--to-context <context>', 'context for the destination prefix (with -r)'),
];
export type TreeOptions = OptionsOf<typeof treeFlags>;

/** Throws USAGE if a flag that requires -r is set. `own` holds additional command-specific flags, keyed by name. */
export function rejectTreeFlags(
  { fromContext, toContext }: TreeOptions,
  own: Readonly<Record<string, unknown>>,
): void {
  const flags = { '--from-context': fromContext, '--to-context': toContext, ...own };
  const [name] = Object.entries(flags).find(([, value]) => value !== undefined) ?? [];
  if (name !== undefined)
    throw new MokvError('USAGE', `${name} requires -r`, {
      hint: 'add -r to treat the arguments as prefixes',
    });
}

/** A prefix in a cluster. */
export interface Tree<Options = unknown> {
  readonly run: Run<Options>;
  readonly prefix: string;
  /** Display name for messages. */
  readonly name: string;
}

/**
 * Overrides that clear the connection flags when --from-context or --to-context is used. Otherwise flags such as -e
 * would take precedence over that context.
 */
const clearedConnectionFlags = {
  endpoints: undefined,
  addr: undefined,
  cacert: undefined,
  cert: undefined,
  key: undefined,
  tokenFile: undefined,
  serverName: undefined,
  insecure: undefined,
};

export function resolveTree<Options>(
  run: Run<Options>,
  given: string,
  context: string | undefined,
): Tree<Options> {
  const prefix = checkText('the prefix', treePrefix(given));
  if (context === undefined) return { run, prefix, name: quoted(prefix) };
  const contextRun = withOptions(run, { ...run.options, ...clearedConnectionFlags, context });
  return { run: contextRun, prefix, name: `${quoted(prefix)} in ${context}` };
}

/** Reads all keys in a tree at one revision. With `mustBeWhole`, fails unless the user can read the entire prefix. */
export function readTree(
  { run, prefix }: Tree,
  { mustBeWhole } = { mustBeWhole: false },
): Promise<Map<string, Item>> {
  const range = underPrefix(prefix);
  const restriction = mustBeWhole
    ? rejectIfRestricted(
        range,
        'nothing was changed',
        'to copy only the keys you have permission to read, use copy -r without --prune',
      )
    : warnIfRestricted(run, range, 'the plan may be incomplete');
  return withTransferClient(run, (client, call) =>
    readAllItems(client, prefix, { ...call, ...restriction }),
  );
}

export function toTargetKey(target: Tree, source: Tree, key: string): string {
  return target.prefix + key.slice(source.prefix.length);
}

/** Plans the changes that would make `target` match `source`. */
export async function compareTrees(source: Tree, target: Tree): Promise<Plan> {
  const items = await withoutLeased(source.run, [...(await readTree(source)).values()]);
  const present = await readTree(target);
  // Fail if neither prefix has keys. Otherwise two misspelled prefixes would be reported as identical.
  if (items.length === 0 && present.size === 0) {
    throw new MokvError('NOT_FOUND', `no keys found under ${source.name} or ${target.name}`);
  }
  const desired = new Map(items.map(({ key, value }) => [toTargetKey(target, source, key), value]));
  const changes = planChanges(desired, present);
  return {
    changes: [...changes, ...planPruning(desired, present)],
    unchanged: desired.size - changes.length,
  };
}
