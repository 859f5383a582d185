import type { CallOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { limits } from '../../../shared/size-limits.ts';
import { withTransferClient } from '../../arguments/connection-options.ts';
import { underPrefix } from '../../arguments/key-argument.ts';
import type { Run } from '../../command-context.ts';
import { orFailure } from '../../errors.ts';
import { printWarning } from '../../output/output.ts';
import { KeyTally } from '../key-selection.ts';
import { warnIfRestricted } from '../restricted-reads.ts';
import { type Desired, readDesired } from './desired-values.ts';
import { type Plan, type PlannedChange, planChanges, planPruning } from './plan.ts';
import { readAllItems, readItems } from './read-items.ts';
import { endsInName } from './read-tree.ts';
import { type SiblingOptions, siblingError } from './sibling-trees.ts';
import { byVariableName, variableName } from './variable-names.ts';

/** Explains the files of `apply` and `diff` in their help. */
export const planHelp = `A directory: each file is a key (its path) with its bytes as the value; hidden ones are left out.
An export: what import takes. YAML or JSON: maps and lists are folders, so db/port and hosts/0 are
  db:
    port: 5432
  hosts: [web-1]
A .env file: DB_PORT=5432 sets db/port if that key exists, and else DB_PORT.
The plan has + for new keys, ~ for new values, - for keys that go. Up to ${limits.txnListMax} keys and 2 MiB change
at one revision; more take several, which can stop between them: run it again then.`;

export interface PlanOptions extends SiblingOptions {
  readonly prefix?: string;
  readonly prune?: boolean;
}

export interface FilePlan extends Plan {
  /** Why `apply` rejects the plan. `diff` shows it anyway. */
  readonly objection?: MokvError | undefined;
}

/** Compares the cluster with a file or directory, and plans the changes that `mokv apply` makes. */
export async function makePlan(run: Run<PlanOptions>, path: string): Promise<FilePlan> {
  checkPrune(run.options);
  const { prefix = '', prune } = run.options;
  const file = await readDesired(run, path, prefix);
  for (const note of file.notes) await printWarning(run, note);
  const [first = ''] = file.values.keys();
  if (endsInName(prefix) && endsInName(first.charAt(prefix.length))) {
    await printWarning(
      run,
      `the prefix ends without a /, which gives keys such as ${quoted(first)}`,
    );
  }
  return withTransferClient(run, async (client, call) => {
    const { values: desired, blank } = await withKeysOfVariables(client, file, prefix, call);
    const left = prune ? undefined : await leftInLists(client, file, prefix, call);
    if (left !== undefined)
      await printWarning(run, left, '--prune deletes what the file does not have');
    const items = prune
      ? await readAllItems(client, prefix, {
          ...call,
          ...warnIfRestricted(run, { prefix }, '--prune may miss some'),
        })
      : await readItems(client, [...desired.keys()], call);
    const planned = planChanges(desired, items);
    refuseEmptying(planned, blank);
    const pruned = prune ? planPruning(desired, items) : [];
    const reach = { prefix, affected: pruned.map(({ key }) => key), intended: [...desired.keys()] };
    return {
      changes: [...planned, ...pruned],
      unchanged: desired.size - planned.length,
      objection: siblingError(run.options, 'delete', reach),
    };
  });
}

/** `DB_HOST` means the key `db/host` where that exists: a second key for one variable would make the tree unusable. */
async function withKeysOfVariables(
  client: KvClient,
  file: Desired,
  prefix: string,
  call: CallOptions,
): Promise<Desired> {
  const { values, blank, variables } = file;
  if (variables.size === 0) return file;
  const meant: { readonly key: string }[] = [];
  for await (const entry of client.rangeAll(underPrefix(prefix), { ...call, keysOnly: true })) {
    // A file may have both http_proxy and HTTP_PROXY.
    if (
      entry.type === 'group' ||
      (values.has(entry.key) && !isVariable(entry.key.slice(prefix.length)))
    )
      continue;
    if (variables.has(variableName(entry.key.slice(prefix.length)) ?? '')) meant.push(entry);
  }
  const existing = byVariableName(meant, prefix);
  const keyOf = (key: string): string => existing.get(key.slice(prefix.length))?.key ?? key;
  return {
    ...file,
    values: new Map([...values].map(([key, value]) => [keyOf(key), value])),
    blank: new Set([...blank].map(keyOf)),
  };
}

function isVariable(name: string): boolean {
  return variableName(name) === name;
}

/** Whoever shortens a list expects its last items to go. Returns a note on those that stay. */
async function leftInLists(
  client: KvClient,
  { lists, values }: Desired,
  prefix: string,
  call: CallOptions,
): Promise<string | undefined> {
  const left = new KeyTally();
  for (const list of lists) {
    const read = client.range({ prefix: prefix + list }, { ...call, keysOnly: true });
    const page = await orFailure(read, ['PERMISSION_DENIED']);
    if (page instanceof MokvError) continue;
    for (const entry of page.entries) {
      if (entry.type === 'item' && !values.has(entry.key)) left.add(entry.key);
    }
  }
  return left.note('left over from an earlier list');
}

/** A template whose variable is not set leaves nothing after the colon. */
function refuseEmptying(changes: readonly PlannedChange[], blank: ReadonlySet<string>): void {
  const emptied = changes.find(({ action, key }) => action === 'update' && blank.has(key));
  if (emptied === undefined) return;
  throw new MokvError(
    'USAGE',
    `${quoted(emptied.key)} has a value, and the file gives none for it`,
    {
      hint: 'to empty it, write "" as its value',
    },
  );
}

export function checkPrune({ prefix, prune }: PlanOptions): void {
  if (!prune || prefix) return;
  throw new MokvError('USAGE', '--prune needs --prefix, which says what it may delete', {
    hint: 'for example --prune --prefix cfg/',
  });
}
