import { percentUsed, type Quota, type Quotas } from '../../client/keys/guard-client.ts';
import { quotaWarningShare } from '../../shared/guards/guard.ts';
import { formatAge, formatBytes, formatCount, formatSize } from '../../shared/text/quantity.ts';
import type { Tone } from '../../terminal/styled-text.ts';
import { searchPattern } from '../../terminal/text-search.ts';
import { decodedText, previewText, type ValuePreview } from '../../terminal/value-preview.ts';
import type { Masking, SealedValue } from './sealed.ts';
import type { Column } from './table.ts';
import { nameColumn, textColumn } from './table.ts';

const limits = {
  /** How long a row stays highlighted after a change. */
  highlightMs: 4000,
  /** In a narrow pane, values longer than this appear only in the preview. */
  shortValueBytes: 16,
  /** Number of value characters that a row shows, starting at the search match. */
  excerptChars: 60,
} as const;

/**
 * Both "/" and ":" separate key names into folders. ":" is a soft delimiter: it creates a folder only if several keys
 * share the prefix.
 */
export const delimiters = { delimiter: '/', softDelimiter: ':' } as const;

/** The query for the keys pane. */
export interface KeysQuery {
  readonly prefix: string;
  /** `tree` groups keys into folders, and `flat` lists every key. */
  readonly layout: 'tree' | 'flat';
  /**
   * A case-insensitive name substring with `*` and `?` wildcards, or `=` followed by a value substring. Empty matches
   * all keys.
   */
  readonly search: string;
  readonly anchor: KeysAnchor;
  /** Number of visible rows. Twice as many entries are fetched per page. */
  readonly rows: number;
  /** Whether values are displayed. Hidden values are not requested from the server. */
  readonly values: 'hidden' | 'shown';
}

/**
 * Selects which page of keys to fetch. The page starts at the anchor for `first` and `from`, ends at it for `before`
 * and `last`, and is centered on it for `around`.
 */
export type KeysAnchor =
  | { readonly type: 'first' }
  | { readonly type: 'from'; readonly key: string }
  | { readonly type: 'before'; readonly key: string }
  | { readonly type: 'around'; readonly key: string }
  | { readonly type: 'last' };

export interface KeysPage {
  /** The query that produced this page. */
  readonly query: KeysQuery;
  readonly entries: readonly KeyEntry[];
  /** Whether there are more keys after this page. */
  readonly more: boolean;
  /** Whether there are more keys before this page. */
  readonly earlier: boolean;
  /** Number of keys under the prefix, or of search matches. Undefined until counted. */
  readonly total: number | undefined;
}

export type KeyEntry =
  | {
      readonly type: 'group';
      /** The whole prefix, with its delimiter. */
      readonly prefix: string;
      readonly keys: number;
      /** The size of those keys and their values. Undefined if the node is too old to report it. */
      readonly bytes?: number | undefined;
      /** When the dashboard last saw a key in this folder change. */
      readonly changedAtMs?: number | undefined;
    }
  | {
      readonly type: 'key';
      readonly key: string;
      readonly revision: number;

      /** When the key expires, according to the local clock. */
      readonly expiresAtMs: number | undefined;
      readonly leaseId: number;
      /** Undefined while values are hidden. */
      readonly value: SealedValue | undefined;
      /** When the dashboard saw the key change. */
      readonly changedAtMs: number | undefined;
    };

/**
 * Returns the columns for the keys pane. Names omit the prefix. A narrow pane uses one column that shows short values,
 * or the size of longer values. A folder's quota takes the place of a value, or gets its own column in a narrow pane.
 */
export function keyColumns(
  { prefix, search, quotas }: KeysQuery & { readonly quotas?: Quotas | undefined },
  nowMs: number,
  pane: 'narrow' | 'wide',
  masking: Masking,
): readonly Column<KeyEntry>[] {
  const { charset } = masking;
  const { in: where, text } = parseSearch(search);
  const valueSearch = where === 'values' ? text : '';
  const inValue = searchPattern(valueSearch.replace(/\s+/g, ' '), charset);
  const inName = where === 'names' ? searchPattern(text, charset, 'wildcards') : undefined;
  const isHighlighted = ({ changedAtMs }: KeyEntry) =>
    changedAtMs !== undefined && nowMs - changedAtMs < limits.highlightMs;
  const toneOf = (entry: KeyEntry, tone: Tone): Tone => (isHighlighted(entry) ? 'strong' : tone);
  const size = textColumn('SIZE', 4, sizeOf, {
    align: 'right',
    tone: (entry) => toneOf(entry, 'dim'),
    sortKey: (entry) =>
      entry.type === 'group' ? (entry.bytes ?? entry.keys) : entry.value?.sizeBytes,
  });
  const quotaOf = (entry: KeyEntry) =>
    entry.type === 'group' ? quotas?.get(entry.prefix) : undefined;
  const used = textColumn<KeyEntry>('USED', 4, (entry) => quotaText(quotaOf(entry), pane), {
    align: 'right',
    tone: (entry) => quotaTone(quotaOf(entry)),
  });
  const shown = (entry: KeyEntry) =>
    entry.type === 'key' ? entry.value?.show(masking) : undefined;
  const excerpt = (entry: KeyEntry) => valueExcerpt(shown(entry), valueSearch);
  const valueText = (entry: KeyEntry): string => {
    const preview = shown(entry);
    return excerpt(entry) ?? (preview ? previewText(preview) : used.text(entry));
  };
  const value = textColumn('VALUE', 5, valueText, {
    // Never hide this column during a value search, because it shows the match.
    hideOrder: valueSearch ? 0 : 5,
    flexible: { min: valueSearch ? 20 : 12 },
    highlightPattern: inValue,
    tone: (entry) => (entry.type === 'group' ? quotaTone(quotaOf(entry)) : toneOf(entry, 'normal')),
  });
  return [
    nameColumn('KEY', 0, (entry) => nameOf(entry).slice(prefix.length) || nameOf(entry), {
      flexible: { min: valueSearch ? 12 : 16 },
      highlightPattern: inName,
      shorten: 'middle',
      tone: (entry) => toneOf(entry, entry.type === 'group' ? 'name' : 'normal'),
      sortKey: nameOf,
    }),
    // Reserve a space for the change marker so that the other columns do not shift.
    textColumn('', 0, (entry) => (isHighlighted(entry) ? '*' : ' '), {
      tone: (entry) => toneOf(entry, 'normal'),
    }),
    pane === 'wide'
      ? size
      : {
          ...size,
          name: 'VALUE',
          align: valueSearch ? 'left' : 'right',
          hideOrder: value.hideOrder,
          highlightPattern: inValue,
          flexible: { min: valueSearch ? 20 : 9 },
          nameIn: (entry) => (entry.type === 'group' ? sizeOf(entry) : ''),
          text: (entry) => excerpt(entry) ?? sizeOf(entry),
          tone: (entry) => toneOf(entry, excerpt(entry) ? 'normal' : 'dim'),
        },
    keyColumn('TTL', 3, ({ expiresAtMs }) => expiresAtMs && Math.max(expiresAtMs - nowMs, 0)),
    { ...keyColumn('REV', 2, ({ revision }) => revision, String), wideOnly: true },
    {
      ...keyColumn('CHANGED', 1, ({ changedAtMs: at }) => at && Math.max(nowMs - at, 0)),
      wideOnly: true,
    },
    pane === 'wide' ? value : used,
  ];
}

export function nameOf(entry: KeyEntry): string {
  return entry.type === 'group' ? entry.prefix : entry.key;
}

/** Parses search input. A leading `=` searches values instead of names. */
export function parseSearch(text: string): {
  readonly in: 'names' | 'values';
  readonly text: string;
} {
  return text.startsWith('=') ? { in: 'values', text: text.slice(1) } : { in: 'names', text };
}

/** Returns the folders that contain `name`, outermost first, including `name` itself if it is a folder. */
export function foldersOf(name: string): readonly string[] {
  const folders: string[] = [];
  for (let at = 0; at < name.length; at += 1) {
    if (name[at] === delimiters.delimiter || name[at] === delimiters.softDelimiter)
      folders.push(name.slice(0, at + 1));
  }
  return folders;
}

/**
 * Whether a list entry represents `name`: it is an exact match or a folder that contains `name`. A ":" folder with only
 * one key is listed as that key, so the entry `a:b` also represents the folder `a:`.
 */
export function coversKey(entry: KeyEntry, name: string): boolean {
  const own = nameOf(entry);
  if (entry.type === 'group' && name.startsWith(own)) return true;
  return name.endsWith(delimiters.softDelimiter) ? own.startsWith(name) : own === name;
}

export function quotaText(quota: Quota | undefined, pane: 'narrow' | 'wide'): string {
  if (quota === undefined) return '';
  const percent = percentUsed(quota);
  return pane === 'wide' ? `${percent} of ${formatBytes(quota.quotaBytes)}` : percent;
}

export function quotaTone(quota: Quota | undefined): Tone {
  return quota && quota.usedBytes / quota.quotaBytes >= quotaWarningShare ? 'warning' : 'dim';
}

function keyColumn(
  name: string,
  hideOrder: number,
  numberOf: (entry: KeyEntry & { type: 'key' }) => number | undefined,
  format: (number: number) => string = formatAge,
): Column<KeyEntry> {
  const sortKey = (entry: KeyEntry) => (entry.type === 'key' ? numberOf(entry) : undefined);
  const text = (entry: KeyEntry): string => {
    const number = sortKey(entry);
    return number === undefined ? '' : format(number);
  };
  return { name, align: 'right', hideOrder, text, tone: () => 'dim', sortKey };
}

/** Returns a short value in full, or the matching excerpt of a longer value. */
function valueExcerpt(value: ValuePreview | undefined, valueSearch: string): string | undefined {
  if (value === undefined) return undefined;
  const short = value.sizeBytes <= limits.shortValueBytes && decodedText(value)?.trim();
  if (short && !/\p{Cc}/u.test(short)) return short;
  if (valueSearch === '') return undefined;
  const text = decodedText(value) ?? '';
  const at = text.toLowerCase().indexOf(valueSearch.toLowerCase());
  const { head, sizeBytes } = value;
  if (at < 0) return head.length < sizeBytes ? `(after ${formatBytes(head.length)})` : undefined;

  const to = at + limits.excerptChars;
  // Collapse whitespace, and replace any unpaired surrogate left by slicing.
  const part = text.slice(at, to).replace(/[\s\p{Cs}]+/gu, ' ');
  return `${at > 0 ? '..' : ''}${part}${to < text.length ? '..' : ''}`;
}

function sizeOf(entry: KeyEntry): string {
  if (entry.type === 'key') return entry.value ? formatBytes(entry.value.sizeBytes) : '';
  const { keys, bytes } = entry;
  const count = keys === 1 ? '1 key' : `${formatCount(keys)} keys`;
  if (bytes === undefined) return count;
  return `${count} ${formatSize(bytes).replace(/\d$/, '$&B').padStart(4)}`;
}
