import { formatAge, formatCount, formatSize } from '../../shared/quantity.ts';
import { previewText, type ValuePreview } from '../../terminal/value-preview.ts';
import { type Column, numberColumn } from './table.ts';

/** What the keys pane requests. */
export interface KeysQuery {
  readonly prefix: string;
  /** Groups of keys up to the next "/", or every key. */
  readonly layout: 'tree' | 'flat';
  /** A part of the name in any case, in which `*` and `?` stand for anything. Empty: all keys. */
  readonly search: string;
  readonly anchor: KeysAnchor;
  /** Number of visible rows; a page has twice as many. */
  readonly rows: number;
  /** Hidden values are not requested from the server. */
  readonly values: 'hidden' | 'shown';
}

/** Where the page begins. For `before` and `last`, where it ends; for `around`, its middle. */
export type KeysAnchor =
  | { readonly type: 'first' }
  | { readonly type: 'from'; readonly key: string }
  | { readonly type: 'before'; readonly key: string }
  | { readonly type: 'around'; readonly key: string }
  | { readonly type: 'last' };

export interface KeysPage {
  /** The query that this page answers. */
  readonly query: KeysQuery;
  readonly entries: readonly KeyEntry[];
  /** Whether there are keys after the last entry, and before the first. */
  readonly more: boolean;
  readonly earlier: boolean;
  readonly revision: number;
  /** Number of keys with the prefix, or of hits; undefined until they are counted. */
  readonly total: number | undefined;
}

export type KeyEntry =
  | {
      readonly type: 'group';
      /** The whole prefix, with its delimiter. */
      readonly prefix: string;
      readonly keys: number;
    }
  | {
      readonly type: 'key';
      readonly key: string;
      readonly revision: number;
      readonly version: number;
      /** By the clock of this machine. */
      readonly expiresAtMs: number | undefined;
      readonly leaseId: number;
      /** Undefined while values are hidden. */
      readonly value: ValuePreview | undefined;
      /** When the dashboard saw the key change. Undefined: not since the page was opened. */
      readonly changedAtMs: number | undefined;
    };

/** Keys are shown without the prefix. A column that the query leaves empty is not shown. */
export function keyColumns(
  { prefix, layout, values }: KeysQuery,
  nowMs: number,
): readonly Column<KeyEntry>[] {
  const name: Column<KeyEntry> = {
    name: 'KEY',
    align: 'left',
    hideOrder: 0,
    flexible: { min: 24 },
    text: (entry) => nameOf(entry).slice(prefix.length) || nameOf(entry),
    tone: ({ type }) => (type === 'group' ? 'leader' : 'normal'),
    sortKey: nameOf,
  };
  const keysOf = (entry: KeyEntry) => (entry.type === 'group' ? entry.keys : undefined);
  return [
    name,
    ...(layout === 'tree' ? [numberColumn('KEYS', 4, keysOf, formatCount)] : []),
    numberColumn('REV', 2, (entry) => (entry.type === 'key' ? entry.revision : undefined)),
    numberColumn('CHANGED', 1, (entry) => changedMs(entry, nowMs), formatAge),
    numberColumn('TTL', 5, (entry) => ttlMs(entry, nowMs), formatAge),
    ...(values === 'shown' ? valueColumns : []),
  ];
}

const valueColumns: readonly Column<KeyEntry>[] = [
  numberColumn('SIZE', 3, (entry) => previewOf(entry)?.sizeBytes, formatSize),
  {
    name: 'VALUE',
    align: 'left',
    hideOrder: 6,
    flexible: { min: 8 },
    text: (entry) => {
      const value = previewOf(entry);
      return value === undefined ? '' : previewText(value);
    },
  },
];

export function nameOf(entry: KeyEntry): string {
  return entry.type === 'group' ? entry.prefix : entry.key;
}

/** What the user typed: a search that begins with `=` looks in values. */
export function searchOf(text: string): { readonly in: 'names' | 'values'; readonly text: string } {
  return text.startsWith('=') ? { in: 'values', text: text.slice(1) } : { in: 'names', text };
}

function previewOf(entry: KeyEntry): ValuePreview | undefined {
  return entry.type === 'key' ? entry.value : undefined;
}

function changedMs(entry: KeyEntry, nowMs: number): number | undefined {
  if (entry.type === 'group' || entry.changedAtMs === undefined) return undefined;
  return Math.max(nowMs - entry.changedAtMs, 0);
}

function ttlMs(entry: KeyEntry, nowMs: number): number | undefined {
  if (entry.type === 'group' || entry.expiresAtMs === undefined) return undefined;
  return Math.max(entry.expiresAtMs - nowMs, 0);
}
