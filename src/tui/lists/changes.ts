import type { Author, WatchEvent } from '../../client/kv-api.ts';
import { formatTime, formatTimeOfDay } from '../../shared/text/quantity.ts';
import type { Tone } from '../../terminal/styled-text.ts';
import { previewText } from '../../terminal/value-preview.ts';
import type { Masking, SealedValue } from './sealed.ts';
import { type Column, nameColumn, numberColumn, textColumn } from './table.ts';

/** Selects the changes to watch. */
export interface WatchQuery {
  readonly prefix: string;
  /** If undefined, the watch starts with the next change. */
  readonly fromRevision: number | undefined;
  /** A label for the starting point, such as "since 12:03:39". */
  readonly since: string;
}

export interface WatchedChanges {
  /** The most recent changes, newest first. */
  readonly rows: readonly ChangeRow[];
  /** The total number of changes, including those dropped from `rows`. */
  readonly total: number;
  /** Changes up to this revision are missing because of compaction. Undefined if none are missing. */
  readonly compactedUntil: number | undefined;
}

export interface ChangeRow {
  readonly revision: number;
  readonly key: string;
  readonly type: 'created' | 'changed' | 'deleted' | 'expired';
  /** Changes before cluster version 7 have no author. */
  readonly author?: Author | undefined;
  /** The value before the change, from where it differs, or undefined if there was none. */
  readonly before: SealedValue | undefined;
  /** The value after the change, from where it differs, or undefined if there is none. */
  readonly after: SealedValue | undefined;
}

const dayMs = 86_400_000;

const tones: Readonly<Record<ChangeRow['type'], Tone>> = {
  created: 'added',
  changed: 'normal',
  deleted: 'removed',
  expired: 'removed',
};

/** A key whose lease was revoked, as when a lock is released, has an author and counts as deleted. */
export function deletionType({
  expired,
  author,
}: Extract<WatchEvent, { type: 'delete' }>): 'deleted' | 'expired' {
  return expired && !author?.user ? 'expired' : 'deleted';
}

export function changeId({ revision, key }: ChangeRow): string {
  return `${revision} ${key}`;
}

/**
 * Returns the columns for the Changes view. `timeOf` estimates a change's time from its revision when there is no
 * author metadata.
 */
export function changeColumns(
  timeOf: (revision: number) => number | undefined,
  nowMs: number,
  masking: Masking | undefined,
): readonly Column<ChangeRow>[] {
  const time = ({ revision, author }: ChangeRow): string => {
    const atMs = author?.timeMs ?? timeOf(revision);
    if (atMs === undefined) return '-';
    return nowMs - atMs < dayMs ? formatTimeOfDay(atMs) : formatTime(atMs);
  };
  const textOf = (value: SealedValue | undefined): string =>
    value && masking ? previewText(value.show(masking)) : '';
  return [
    { name: 'TIME', align: 'left', hideOrder: 5, text: time, sortKey: ({ revision }) => revision },
    numberColumn('REV', 2, ({ revision }) => revision),
    nameColumn('USER', 0, ({ author }) => author?.user || '-'),
    textColumn('CHANGE', 0, ({ type }) => type, { tone: ({ type }) => tones[type] }),
    nameColumn('KEY', 0, ({ key }) => key, { shorten: 'middle' }),
    textColumn('VALUE', 4, ({ after }) => textOf(after), { flexible: { min: 8 } }),
    textColumn('OLD', 3, ({ before }) => textOf(before), {
      flexible: { min: 22 },
      tone: () => 'dim',
    }),
    textColumn('NOTE', 1, ({ author }) => author?.note ?? '', { flexible: { min: 20 } }),
  ];
}
