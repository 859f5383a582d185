import { loadOf } from '../../shared/cluster/client-load.ts';
import { formatCount, formatRate } from '../../shared/text/quantity.ts';
import { foldersOf } from './keys.ts';
import { type Column, nameColumn, textColumn } from './table.ts';

const limits = {
  rowsMax: 30,
  /** A key that was drawn once or twice may have been used only that often, however large the estimate. */
  samplesMin: 3,
  /** A folder is omitted if one key or subfolder accounts for this share of it. */
  dominantShare: 0.9,
} as const;

/** An operation on a key, on the keys with a prefix, on a range, or on keys that the user may not read. */
export interface KeyTarget {
  readonly operation: string;
  readonly kind: string;
  readonly start: string;
  /** Empty unless this is a range with an upper bound. */
  readonly end: string;
}

export interface HotKey extends KeyTarget {
  /** `open` counts open watches, and `rate` counts accesses per second. */
  readonly measure: 'rate' | 'open';
  readonly value: number;
  /** The number of observed accesses behind the value. */
  readonly samples: number;
  readonly isEstimate: boolean;
}

interface Tally {
  sum: HotKey;
  readonly parent: Tally | undefined;
  /** The share of requests that named this target, as opposed to keys under it. */
  named?: HotKey;
}

/** Adds up counts by key and by folder, and returns the busiest. A folder's count includes the keys listed under it. */
export function hottestKeys(counts: readonly HotKey[]): readonly HotKey[] {
  const tallies = tally(counts).filter(
    ({ sum }) => !sum.isEstimate || sum.samples >= limits.samplesMin,
  );
  const dominated = new Set(
    tallies.map(({ sum, parent }) =>
      parent && sum.value >= limits.dominantShare * parent.sum.value ? parent : undefined,
    ),
  );
  // The sum of all keys says little, so if anything more specific is listed, `*` counts only requests for all keys.
  const parents = new Set(tallies.map(({ parent }) => parent));
  return tallies
    .flatMap((one) => {
      if (one.parent === undefined && parents.has(one)) return one.named ?? [];
      return dominated.has(one) ? [] : one.sum;
    })
    .sort((one, other) => weightOf(other) - weightOf(one))
    .slice(0, limits.rowsMax);
}

function tally(counts: readonly HotKey[]): Tally[] {
  const tallies = new Map<string, Tally>();
  for (const count of counts) {
    let parent: Tally | undefined;
    for (const { kind, start, end } of pathOf(count)) {
      const id = [count.measure, count.operation, kind, start.length, start + end].join(' ');
      const known = tallies.get(id);
      if (known) known.sum = add(known.sum, count);
      parent = known ?? { sum: { ...count, kind, start, end }, parent };
      tallies.set(id, parent);
    }
    if (parent) parent.named = parent.named ? add(parent.named, count) : count;
  }
  return [...tallies.values()];
}

function add(sum: HotKey, { value, samples, isEstimate }: HotKey): HotKey {
  return {
    ...sum,
    value: sum.value + value,
    samples: sum.samples + samples,
    isEstimate: sum.isEstimate || isEstimate,
  };
}

/** Returns the folders that contain a target, outermost first, and then the target. */
function pathOf(target: KeyTarget): readonly Omit<KeyTarget, 'operation'>[] {
  const { kind, start, end } = target;
  const contains = (folder: string): boolean => {
    if (kind !== 'range') return kind !== 'prefix' || folder !== start;
    // A page of a listing ends just after its folder: "a/" is followed by "a0", and "a:" by "a;".
    const after = folder.replace(/[/:]$/, (last) => (last === '/' ? '0' : ';'));
    return end.startsWith(folder) || end === after;
  };
  const folders = ['', ...foldersOf(start)].filter(contains);
  return [...folders.map((folder) => ({ kind: 'prefix', start: folder, end: '' })), target];
}

function weightOf({ measure, value }: HotKey): number {
  return measure === 'rate'
    ? value
    : loadOf({ requestsPerSecond: 0, bytesPerSecond: 0, watches: value, leases: 0 });
}

export function targetText({ kind, start, end }: KeyTarget): string {
  if (kind === 'hidden') return '(no read permission)';
  if (kind === 'range') return `[${start}, ${end || 'end'})`;
  return kind === 'prefix' ? `${start}*` : start;
}

export const hotKeyColumns: readonly Column<HotKey>[] = [
  textColumn('LOAD', 0, loadText, { align: 'right' }),
  textColumn('OP', 1, ({ operation }) => operation),
  nameColumn('KEYS', 0, targetText, {
    flexible: { min: 8 },
    shorten: 'middle',
    tone: ({ kind }) => (kind === 'hidden' ? 'dim' : 'normal'),
  }),
];

function loadText({ measure, value, isEstimate }: HotKey): string {
  const text = measure === 'open' ? `${formatCount(value)} open` : `${formatRate(value)}/s`;
  return isEstimate ? `~${text}` : text;
}
