import type { CallOptions, Item, Operation, Transaction } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { byteStringOfText } from '../../../shared/byte-string.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { limits as sharedLimits } from '../../../shared/size-limits.ts';
import { withTransferClient } from '../../arguments/connection-options.ts';
import { underPrefix } from '../../arguments/key-argument.ts';
import { isAtRevision } from '../../arguments/write-options.ts';
import type { Run } from '../../command-context.ts';
import { printWarning } from '../../output/output.ts';
import { findEach } from '../read-keys.ts';
import { readDesired } from './desired-values.ts';

const limits = {
  /** Gets that are under way at once. */
  getsOpenMax: 512,
} as const;

const { txnListMax, txnBytesMax } = sharedLimits;

export interface PlanOptions {
  readonly prefix?: string;
  readonly prune?: boolean;
}

export interface Plan {
  readonly changes: readonly PlannedChange[];
  /** The number of keys that already have the desired value. */
  readonly unchanged: number;
}

/** Compares the cluster with a file or directory, and plans the changes that `mokv apply` makes. */
export async function makePlan(run: Run<PlanOptions>, path: string): Promise<Plan> {
  checkPrune(run.options);
  const { prefix = '', prune } = run.options;
  const { values: desired, blank, notes } = await readDesired(run, path, prefix);
  for (const note of notes) await printWarning(run, note);
  return withTransferClient(run, async (client, call) => {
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
  for await (const item of findEach(client, [...desired.keys()], call, limits.getsOpenMax)) {
    if (item !== undefined) items.set(item.key, item);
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
    else if (Buffer.compare(before.value, after) !== 0)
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
    compares: part.map((change) =>
      isAtRevision(change.key, change.action === 'create' ? 0 : change.before.modRevision),
    ),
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
