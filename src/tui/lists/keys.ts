import { formatAge, formatBytes, formatCount } from '../../shared/text/quantity.ts';
import type { Tone } from '../../terminal/styled-text.ts';
import type { Charset } from '../../terminal/terminal-text.ts';
import { searchPattern } from '../../terminal/text-search.ts';
import { decodedText, previewText, type ValuePreview } from '../../terminal/value-preview.ts';
import type { Column } from './table.ts';
import { textColumn } from './table.ts';

const limits = {
  /** How long a row is marked after a change. */
  litMs: 4000,
  /** A longer value is left to the preview. */
  shortValueBytes: 16,
  /** What a row shows of a value from the text that was found, in characters. */
  fromHit: 60,
} as const;

/** A folder ends at either. One that ends at ":" and has a single key is listed as that key. */
export const delimiters = { delimiter: '/', softDelimiter: ':' } as const;

/** What the keys pane requests. */
export interface KeysQuery {
  readonly prefix: string;
  /** Folders and keys, or every key. */
  readonly layout: 'tree' | 'flat';
  /** A part of the name in any case, in which `*` and `?` stand for anything, or `=` and a part of the value. Empty: all keys. */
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
  /** Number of keys with the prefix, or of hits; undefined until they are counted. */
  readonly total: number | undefined;
}

export type KeyEntry =
  | {
      readonly type: 'group';
      /** The whole prefix, with its delimiter. */
      readonly prefix: string;
      readonly keys: number;
      /** When the dashboard last saw one of its keys change. */
      readonly changedAtMs?: number | undefined;
    }
  | {
      readonly type: 'key';
      readonly key: string;
      readonly revision: number;

      /** When the key expires, by the clock of this machine. */
      readonly expiresAtMs: number | undefined;
      readonly leaseId: number;
      /** Undefined while values are hidden. */
      readonly value: ValuePreview | undefined;
      /** When the dashboard saw the key change. */
      readonly changedAtMs: number | undefined;
    };

/** Keys are shown without the prefix. A narrow pane has one column for a short value, or else its size. */
export function keyColumns(
  { prefix, search }: KeysQuery,
  nowMs: number,
  pane: 'narrow' | 'wide',
  charset: Charset,
): readonly Column<KeyEntry>[] {
  const { in: where, text } = searchOf(search);
  const sought = where === 'values' ? text : '';
  const inValue = searchPattern(sought.replace(/\s+/g, ' '), charset);
  const inName = where === 'names' ? searchPattern(text, charset, 'wildcards') : undefined;
  const isLit = ({ changedAtMs }: KeyEntry) =>
    changedAtMs !== undefined && nowMs - changedAtMs < limits.litMs;
  const toneOf = (entry: KeyEntry, tone: Tone): Tone => (isLit(entry) ? 'warning' : tone);
  const size = textColumn('SIZE', 4, sizeOf, {
    align: 'right',
    tone: (entry) => toneOf(entry, 'dim'),
    sortKey: (entry) => (entry.type === 'group' ? entry.keys : entry.value?.sizeBytes),
  });
  const valueText = (entry: KeyEntry): string =>
    contentOf(entry, sought) ??
    (entry.type === 'key' && entry.value ? previewText(entry.value) : '');
  const value = textColumn('VALUE', 5, valueText, {
    // A search must show its match.
    hideOrder: sought ? 0 : 5,
    flexible: { min: sought ? 20 : 12 },
    sought: inValue,
    tone: (entry) => toneOf(entry, 'normal'),
  });
  return [
    textColumn('KEY', 0, (entry) => nameOf(entry).slice(prefix.length) || nameOf(entry), {
      flexible: { min: sought ? 12 : 16 },
      sought: inName,
      shorten: 'middle',
      tone: (entry) => toneOf(entry, entry.type === 'group' ? 'leader' : 'normal'),
      sortKey: nameOf,
    }),
    // The blank keeps the room of the sign, so that the other columns do not jump.
    textColumn('', 0, (entry) => (isLit(entry) ? '*' : ' '), {
      tone: (entry) => toneOf(entry, 'normal'),
    }),
    pane === 'wide'
      ? size
      : {
          ...size,
          name: 'VALUE',
          align: sought ? 'left' : 'right',
          hideOrder: 0,
          sought: inValue,
          flexible: { min: sought ? 20 : 9 },
          text: (entry) => contentOf(entry, sought) ?? sizeOf(entry),
          tone: (entry) => toneOf(entry, contentOf(entry, sought) ? 'normal' : 'dim'),
        },
    keyColumn('TTL', 3, ({ expiresAtMs }) => expiresAtMs && Math.max(expiresAtMs - nowMs, 0)),
    { ...keyColumn('REV', 2, ({ revision }) => revision, String), wideOnly: true },
    {
      ...keyColumn('CHANGED', 1, ({ changedAtMs: at }) => at && Math.max(nowMs - at, 0)),
      wideOnly: true,
    },
    ...(pane === 'wide' ? [value] : []),
  ];
}

export function nameOf(entry: KeyEntry): string {
  return entry.type === 'group' ? entry.prefix : entry.key;
}

/** What the user typed: a search that begins with `=` looks in values. */
export function searchOf(text: string): { readonly in: 'names' | 'values'; readonly text: string } {
  return text.startsWith('=') ? { in: 'values', text: text.slice(1) } : { in: 'names', text };
}

/** The folders that a name is in, from the outermost. A folder counts as in itself. */
export function foldersOf(name: string): readonly string[] {
  const folders: string[] = [];
  for (let at = 0; at < name.length; at += 1) {
    if (name[at] === delimiters.delimiter || name[at] === delimiters.softDelimiter)
      folders.push(name.slice(0, at + 1));
  }
  return folders;
}

/** Whether an entry has this name, is the folder of it, or is listed in place of the folder with this name. */
export function standsFor(entry: KeyEntry, name: string): boolean {
  const own = nameOf(entry);
  if (entry.type === 'group' && name.startsWith(own)) return true;
  return name.endsWith(delimiters.softDelimiter) ? own.startsWith(name) : own === name;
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

/** A short value, or the part of a longer one that was searched for. */
function contentOf(entry: KeyEntry, sought: string): string | undefined {
  if (entry.type === 'group' || entry.value === undefined) return undefined;
  const short = entry.value.sizeBytes <= limits.shortValueBytes && decodedText(entry.value)?.trim();
  if (short && !/\p{Cc}/u.test(short)) return short;
  if (sought === '') return undefined;
  const text = decodedText(entry.value) ?? '';
  const at = text.toLowerCase().indexOf(sought.toLowerCase());
  const { head, sizeBytes } = entry.value;
  if (at < 0) return head.length < sizeBytes ? `(after ${formatBytes(head.length)})` : undefined;

  const to = at + limits.fromHit;
  // The cut may leave half of a surrogate pair.
  const part = text.slice(at, to).replace(/[\s\p{Cs}]+/gu, ' ');
  return `${at > 0 ? '..' : ''}${part}${to < text.length ? '..' : ''}`;
}

function sizeOf(entry: KeyEntry): string {
  if (entry.type === 'group') return entry.keys === 1 ? '1 key' : `${formatCount(entry.keys)} keys`;
  return entry.value ? formatBytes(entry.value.sizeBytes) : '';
}
