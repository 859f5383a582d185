import type { Target } from '../load/plan.ts';
import { countText } from '../report/words.ts';

export const valueBytes = 128;
export const largeValues = { count: 100, bytes: 1024 * 1024 } as const;

/** What an operation works on. */
export interface Store {
  readonly leader: Target;
  /** How many keys with `keyPrefix` there are. */
  readonly keys: number;
  /** How many other keys expire or hang on a lease, and how many are overwritten before a compaction. */
  readonly many: number;
  /** Where the backup is kept. */
  readonly backupFile: string;
}

/** Prepares, and gives `measured` the part during which the other client's waits count. */
export type Operation = (store: Store, measured: Measure) => Promise<void>;

export type Measure = (work: () => Promise<unknown>, expiry?: Expiry) => Promise<void>;

/** An operation that begins by itself. */
export interface Expiry {
  /** In Unix milliseconds. */
  readonly atMs: number;
  /** As many as `Store.many`, unless there was no time to write them all before they expire. */
  readonly many: number;
}

/** In the order in which they are measured. A restart is the same for all systems, and no `Operation`. */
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

/** Every system can import. What else it lacks, or takes too long for, is left out. */
export type Operations = Partial<Record<OperationName, Operation>> & { readonly import: Operation };

/** An item for every position below `count`. Neighbours in time are far apart in the order of the keys. */
export function* scattered<Item>(
  count: number,
  itemAt: (position: number) => Item,
): Generator<Item> {
  const prime = 7_368_787;
  for (let step = 0; step < count; step += 1) yield itemAt((step * prime) % count);
}

/** Calls `use` for each item, so many at a time. */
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
