import type { Item } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { withTransferClient } from '../../arguments/connection-options.ts';
import { flag, type OptionsOf } from '../../arguments/flags.ts';
import { checkText, underPrefix } from '../../arguments/key-argument.ts';
import { type Run, withOptions } from '../../command-context.ts';
import { rejectIfRestricted, warnIfRestricted } from '../restricted-reads.ts';
import { type Plan, planChanges, planPruning } from './plan.ts';
import { readAllItems } from './read-items.ts';
import { treePrefix, withoutLeased } from './read-tree.ts';

export const treeFlags = [
  flag('-r, --recursive', 'the arguments are two prefixes, with all their keys'),
  flag('--from-context <context>', 'with -r: the cluster of the first prefix'),
  flag('--to-context <context>', 'with -r: the cluster of the second prefix'),
];
export type TreeOptions = OptionsOf<typeof treeFlags>;

/** Throws USAGE for a flag that a command without -r would ignore. `own` has its further ones by their names. */
export function refuseTreeFlags(
  { fromContext, toContext }: TreeOptions,
  own: Readonly<Record<string, unknown>>,
): void {
  const flags = { '--from-context': fromContext, '--to-context': toContext, ...own };
  const [name] = Object.entries(flags).find(([, value]) => value !== undefined) ?? [];
  if (name !== undefined)
    throw new MokvError('USAGE', `${name} needs -r`, {
      hint: 'with -r the arguments are two prefixes',
    });
}

/** A prefix in a cluster. */
export interface Tree<Options = unknown> {
  readonly run: Run<Options>;
  readonly prefix: string;
  /** For messages. */
  readonly name: string;
}

/** Flags such as -e would win over the context, so they count only for a tree that has none of its own. */
const noAddress = {
  endpoints: undefined,
  addr: undefined,
  cacert: undefined,
  cert: undefined,
  key: undefined,
  tokenFile: undefined,
  serverName: undefined,
  insecure: undefined,
};

export function treeOf<Options>(
  run: Run<Options>,
  given: string,
  context: string | undefined,
): Tree<Options> {
  const prefix = checkText('the prefix', treePrefix(given));
  if (context === undefined) return { run, prefix, name: quoted(prefix) };
  const there = withOptions(run, { ...run.options, ...noAddress, context });
  return { run: there, prefix, name: `${quoted(prefix)} in ${context}` };
}

/** Reads all keys of a tree at one revision. With `mustBeWhole`, a user from whom keys can be hidden is refused. */
export function readTree(
  { run, prefix }: Tree,
  { mustBeWhole } = { mustBeWhole: false },
): Promise<Map<string, Item>> {
  const range = underPrefix(prefix);
  const restriction = mustBeWhole
    ? rejectIfRestricted(
        range,
        'nothing was changed',
        'copy -r without --prune copies the keys that you can read',
      )
    : warnIfRestricted(run, range, 'the plan may be incomplete');
  return withTransferClient(run, (client, call) =>
    readAllItems(client, prefix, { ...call, ...restriction }),
  );
}

export function keyIn(target: Tree, source: Tree, key: string): string {
  return target.prefix + key.slice(source.prefix.length);
}

/** The changes that would give the second tree the keys and values of the first. */
export async function compareTrees(source: Tree, target: Tree): Promise<Plan> {
  const items = await withoutLeased(source.run, [...(await readTree(source)).values()]);
  const present = await readTree(target);
  // Two misspelled prefixes must not pass for equal trees.
  if (items.length === 0 && present.size === 0) {
    throw new MokvError('NOT_FOUND', `there is no key under ${source.name} or ${target.name}`);
  }
  const desired = new Map(items.map(({ key, value }) => [keyIn(target, source, key), value]));
  const changes = planChanges(desired, present);
  return {
    changes: [...changes, ...planPruning(desired, present)],
    unchanged: desired.size - changes.length,
  };
}
