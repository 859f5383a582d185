import type { CallOptions, Item, Operation, Transaction } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { byteStringOfText } from '../../../shared/byte-string.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { limits as sharedLimits } from '../../../shared/size-limits.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import {
  type ClientCommandOptions,
  withTransferClient,
} from '../../arguments/connection-options.ts';
import { underPrefix } from '../../arguments/key-argument.ts';
import type { CommandContext } from '../../command-context.ts';
import { printWarnings } from '../../output/output.ts';
import { readDesired } from './desired-values.ts';

const limits = {
  /** Gets that are under way at once. */
  getsOpenMax: 512,
} as const;

const { txnListMax, txnBytesMax } = sharedLimits;

export interface PlanOptions extends ClientCommandOptions {
  readonly prefix?: string;
  readonly prune?: boolean;
}

interface Plan {
  readonly changes: readonly PlannedChange[];
  /** The number of keys that already have the desired value. */
  readonly unchanged: number;
}

/** Compares the cluster with a file or directory, and plans the changes that `mokv apply` makes. */
export async function plan(
  context: CommandContext,
  path: string,
  options: PlanOptions,
): Promise<Plan> {
  checkPrune(options);
  const { prefix = '', prune } = options;
  const { values: desired, blank, notes } = await readDesired(context, path, prefix);
  await printWarnings(context, options, notes);
  return withTransferClient(context, options, async (client, call) => {
    const items = prune
      ? await readAllItems(client, prefix, call)
      : await readItems(client, desired, call);
    const planned = planChanges(desired, items);
    refuseEmptying(planned, blank);
    const pruned = prune ? planPruning(desired, items) : [];
    return { changes: [...planned, ...pruned], unchanged: desired.size - planned.length };
  });
}

/** A template whose variable is not set leaves nothing after the colon. */
function refuseEmptying(changes: readonly PlannedChange[], blank: ReadonlySet<string>): void {
  const emptied = changes.find(({ action, key }) => action === 'update' && blank.has(key));
  if (emptied === undefined) return;
  throw new MokvError(
    'USAGE',
    `${quoted(emptied.key)} has a value, and the file gives none for it`,
    {
      hint: 'to empty it, write "" after its colon',
    },
  );
}

export function checkPrune({ prefix, prune }: PlanOptions): void {
  if (!prune || prefix) return;
  throw new MokvError('USAGE', '--prune needs --prefix, which says what it may delete', {
    hint: 'for example --prune --prefix cfg/',
  });
}

/** The change of one key. */
export type PlannedChange =
  | { readonly action: 'create'; readonly key: string; readonly after: Uint8Array }
  | {
      readonly action: 'update';
      readonly key: string;
      readonly before: Item;
      readonly after: Uint8Array;
    }
  | { readonly action: 'delete'; readonly key: string; readonly before: Item };

/** Reads those of the desired keys that exist. */
async function readItems(
  client: KvClient,
  desired: Values,
  call: CallOptions,
): Promise<Map<string, Item>> {
  const items = new Map<string, Item>();
  const keys = [...desired.keys()];
  for (let first = 0; first < keys.length; first += limits.getsOpenMax) {
    const some = keys.slice(first, first + limits.getsOpenMax);
    const found = await Promise.all(some.map((key) => client.find(key, call)));
    for (const item of found) if (item !== undefined) items.set(item.key, item);
  }
  return items;
}

/** Reads all keys under the prefix. */
async function readAllItems(
  client: KvClient,
  prefix: string,
  call: CallOptions,
): Promise<Map<string, Item>> {
  const items = new Map<string, Item>();
  for await (const entry of client.rangeAll(underPrefix(prefix), call)) {
    if (entry.type === 'group') continue;
    if (entry.rawKey) {
      throw new MokvError(
        'INVALID_ARGUMENT',
        `the key ${quoted(entry.key)} is not UTF-8, and cannot be pruned`,
        {
          hint: 'delete it with a client of etcd, or leave out --prune',
        },
      );
    }
    items.set(entry.key, entry);
  }
  return items;
}

export type Values = ReadonlyMap<string, Uint8Array>;

/** The changes that give all desired keys their values, in byte order of the keys. */
export function planChanges(desired: Values, current: ReadonlyMap<string, Item>): PlannedChange[] {
  const changes: PlannedChange[] = [];
  for (const [key, after] of desired) {
    const before = current.get(key);
    if (before === undefined) changes.push({ action: 'create', key, after });
    else if (!sameBytes(before.value, after))
      changes.push({ action: 'update', key, before, after });
  }
  return sorted(changes);
}

/** Deletes the keys that are not desired. Keys of leases stay: they end with their leases. */
export function planPruning(desired: Values, current: ReadonlyMap<string, Item>): PlannedChange[] {
  const changes: PlannedChange[] = [];
  for (const before of current.values()) {
    const { key, leaseId } = before;
    if (!desired.has(key) && leaseId === 0) changes.push({ action: 'delete', key, before });
  }
  return sorted(changes);
}

/** The transactions that carry out a plan. Each fails if one of its keys was changed after the plan was made. */
export function transactionsOf(plan: readonly PlannedChange[]): Transaction[] {
  return partsOf(plan).map((part) => ({
    compares: part.map((change) => ({
      key: change.key,
      relation: 'equal',
      target: {
        type: 'modRevision',
        number: change.action === 'create' ? 0 : change.before.modRevision,
      },
    })),
    success: part.map(operationOf),
    failure: [],
  }));
}

function partsOf(plan: readonly PlannedChange[]): PlannedChange[][] {
  const parts: PlannedChange[][] = [];
  let bytes = 0;
  for (const change of plan) {
    const part = parts.at(-1);
    const size = bytesOf(change);
    bytes += size;
    if (part !== undefined && part.length < txnListMax && bytes <= txnBytesMax) {
      part.push(change);
      continue;
    }
    parts.push([change]);
    bytes = size;
  }
  return parts;
}

/** What a change adds to a transaction: its key is in a comparison and in an operation. */
function bytesOf(change: PlannedChange): number {
  const value = change.action === 'delete' ? 0 : change.after.length;
  return 2 * Buffer.byteLength(change.key) + value;
}

function operationOf(change: PlannedChange): Operation {
  const { action, key } = change;
  if (action === 'delete') return { type: 'delete', key };
  return { type: 'set', key, value: change.after };
}

function sorted(changes: PlannedChange[]): PlannedChange[] {
  return changes
    .map((change) => ({ change, bytes: byteStringOfText(change.key) }))
    .sort((a, b) => (a.bytes < b.bytes ? -1 : 1))
    .map(({ change }) => change);
}

function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.compare(a, b) === 0;
}

/** Such as "+ cfg/a": + for a new key, ~ for a new value, - for a deletion. */
export function planLine({ action, key }: PlannedChange): string {
  return `${signs[action]} ${escapeLine(key)}`;
}

const signs = { create: '+', update: '~', delete: '-' } as const;

export function countsOf(changes: readonly PlannedChange[]): {
  readonly created: number;
  readonly updated: number;
  readonly deleted: number;
} {
  const countOf = (action: PlannedChange['action']): number =>
    changes.filter((change) => change.action === action).length;
  return { created: countOf('create'), updated: countOf('update'), deleted: countOf('delete') };
}

export function summary(
  changes: readonly PlannedChange[],
  unchanged: number,
  { isDone, revision }: { readonly isDone: boolean; readonly revision: number },
): string {
  const { created, updated, deleted } = countsOf(changes);
  const what = isDone
    ? `${created} created, ${updated} updated, ${deleted} deleted`
    : `${created} to create, ${updated} to update, ${deleted} to delete`;
  return `${what}, ${unchanged} unchanged${revision === 0 ? '' : `, rev ${revision}`}`;
}

/** Explains the files of `apply` and `diff` in their help. */
export const planHelp = `A directory: each file is a key (its path) with its bytes as the value; hidden ones are left out.
An export: what import takes. Any other file: a YAML or JSON map of keys and texts, as in
  cfg/port: 8400
  cfg/greeting: |
    hello
The plan has + for new keys, ~ for new values, - for keys that go. Up to ${txnListMax} keys change at one
revision; more take several, which can stop between them: run it again then.`;
