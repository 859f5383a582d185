import type { Author } from '../../client/kv-api.ts';
import { formatTime, formatTimeOfDay } from '../../shared/text/quantity.ts';
import type { Tone } from '../../terminal/styled-text.ts';
import { previewText, type ValuePreview } from '../../terminal/value-preview.ts';
import { type Column, numberColumn, textColumn } from './table.ts';

/** Which changes are wanted. */
export interface WatchQuery {
  readonly prefix: string;
  /** Undefined: from the next change on. */
  readonly fromRevision: number | undefined;
  /** The start in words, such as "since 12:03:39". */
  readonly since: string;
}

export interface WatchedChanges {
  /** The last changes, newest first. */
  readonly rows: readonly ChangeRow[];
  /** The number of changes, including those that are no longer among the rows. */
  readonly total: number;
  /** The cluster has forgotten changes up to this revision; undefined when none is missing. */
  readonly forgottenUntil: number | undefined;
}

export interface ChangeRow {
  readonly revision: number;
  readonly key: string;
  readonly type: 'created' | 'changed' | 'deleted' | 'expired';
  /** Older nodes send none. */
  readonly author?: Author | undefined;
  /** Undefined where there is no value. */
  readonly before: ValuePreview | undefined;
  readonly after: ValuePreview | undefined;
}

const dayMs = 86_400_000;

const tones: Readonly<Record<ChangeRow['type'], Tone>> = {
  created: 'good',
  changed: 'normal',
  deleted: 'bad',
  expired: 'warning',
};

export function changeId({ revision, key }: ChangeRow): string {
  return `${revision} ${key}`;
}

/** `timeOf` estimates the time of a change that has no author. */
export function changeColumns(
  timeOf: (revision: number) => number | undefined,
  nowMs: number,
  showsValues: boolean,
): readonly Column<ChangeRow>[] {
  const time = ({ revision, author }: ChangeRow): string => {
    const atMs = author?.timeMs ?? timeOf(revision);
    if (atMs === undefined) return '-';
    return nowMs - atMs < dayMs ? formatTimeOfDay(atMs) : formatTime(atMs);
  };
  const textOf = (value: ValuePreview | undefined): string =>
    value && showsValues ? previewText(value) : '';
  return [
    { name: 'TIME', align: 'left', hideOrder: 5, text: time, sortKey: ({ revision }) => revision },
    numberColumn('REV', 2, ({ revision }) => revision),
    textColumn('USER', 4, ({ author }) => author?.user || '-', { flexible: { min: 9 } }),
    textColumn('CHANGE', 0, ({ type }) => type, { tone: ({ type }) => tones[type] }),
    { name: 'KEY', align: 'left', hideOrder: 0, flexible: { min: 20 }, text: ({ key }) => key },
    textColumn('VALUE', 6, ({ after }) => textOf(after), { flexible: { min: 12 } }),
    textColumn('WAS', 3, ({ before }) => textOf(before), {
      flexible: { min: 8 },
      tone: () => 'dim',
    }),
    textColumn('NOTE', 1, ({ author }) => author?.note ?? '', { flexible: { min: 20 } }),
  ];
}
