import type { Target } from '../load/plan.ts';
import { countText } from '../report/words.ts';

export const valueBytes = 128;
export const largeValues = { count: 100, bytes: 1024 * 1024 } as const;

/** The store that an operation runs against. */
export interface Store {
  readonly leader: Target;
  /** Number of keys under `keyPrefix`. */
  readonly keys: number;
  /** Number of extra keys to expire or attach to a lease, and of keys to overwrite before a compaction. */
  readonly many: number;
  readonly backupFile: string;
}

/** Does any setup, then passes the work to be timed to `measured`. */
export type Operation = (store: Store, measured: Measure) => Promise<void>;

export type Measure = (work: () => Promise<unknown>, expiry?: Expiry) => Promise<void>;

/** An operation triggered by a timer rather than a call. */
export interface Expiry {
  /** In Unix milliseconds. */
  readonly atMs: number;
  /** Equal to `Store.many`, unless not all keys could be written before the expiry. */
  readonly many: number;
}

/** Listed in measurement order. Restart is not an `Operation` because it works the same way for all systems. */
export const titles = {
  import: ({ keys }) => `import of ${countText(keys)} keys`,
  idle: () => 'nothing',
  restart: () => 'restart',
  list: () => 'list of all keys',
  snapshot: () => 'snapshot of the leader',
  backup: () => 'backup',
  compaction: ({ many }) => `compaction after ${countText(many)} changes`,
  leases: ({ many }) => `expiry of ${countText(many)} leases with a key each`,
  ttl: ({ many }) => `expiry of ${countText(many)} keys`,
  revoke: ({ many }) => `revoke of a lease with ${countText(many)} keys`,
  'scattered-revoke': () => 'the same, with its keys between all others',
  large: () => `${largeValues.count} sets of 1 MiB at once`,
  delete: () => 'delete of all keys by prefix',
  restore: () => 'restore',
  'watched-delete': () => 'delete of all keys by prefix, watched',
} as const satisfies Record<string, (size: Pick<Store, 'keys' | 'many'>) => string>;

export type OperationName = keyof typeof titles;

/** Only import is required. A system omits operations that are unsupported or too slow. */
export type Operations = Partial<Record<OperationName, Operation>> & { readonly import: Operation };

/** Yields an item for every position below `count`, with consecutive items far apart in key order. */
export function* scattered<Item>(
  count: number,
  itemAt: (position: number) => Item,
): Generator<Item> {
  const prime = 7_368_787;
  for (let step = 0; step < count; step += 1) yield itemAt((step * prime) % count);
}

/** Calls `use` for each item, with `callers` concurrent calls. */
export async function inParallel<Item>(
  items: Generator<Item>,
  callers: number,
  use: (item: Item) => Promise<unknown>,
): Promise<void> {
  const caller = async (): Promise<void> => {
    for (const item of items) await use(item);
  };
  await Promise.all(Array.from({ length: callers }, caller));
}

/** An operation that did less than it should must not count as a fast one. */
export function expectCount(what: string, found: number, wanted: number): void {
  if (found !== wanted) throw new Error(`${found} keys were ${what}, not ${wanted}`);
}
