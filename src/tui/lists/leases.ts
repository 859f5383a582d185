import type { LeaseInfo } from '../../client/kv-api.ts';
import type { LockTime } from '../../client/locks/lock-times.ts';
import { formatAge } from '../../shared/text/quantity.ts';
import { previewText } from '../../terminal/value-preview.ts';
import type { Masking, SealedValue } from './sealed.ts';
import { type Column, nameColumn, numberColumn, textColumn } from './table.ts';

/** Rows and columns for client-held resources: leases and lease-backed locks. */

export interface Leases {
  readonly leases: readonly LeaseRow[];
  /** Sorted by name, with each lock's holder before its waiters. */
  readonly locks: readonly LockRow[];
  /** Whether the lease list is truncated. */
  readonly hasMoreLeases: boolean;
  /** Whether rows may be missing because there are too many leases to scan, or a queue is too long. */
  readonly hasMoreLocks: boolean;
}

/** `expiresAtMs` is on the local clock, and `keys` is empty if the lease's keys were not fetched. */
export type LeaseRow = Omit<LeaseInfo, 'remainingMs'>;

/** An entry in a lock or election queue. */
export interface LockRow {
  readonly name: string;
  readonly key: string;
  /** Position in the queue. Position 0 holds the lock. */
  readonly place: number;
  readonly fencingToken: number;
  readonly leaseId: number;
  /** Undefined if the user is not allowed to see the lease. */
  readonly lease: LeaseRow | undefined;
  /** The value published by an election candidate. */
  readonly value: SealedValue;
  /** When the holder acquired the lock, or when a waiter joined the queue. Undefined if that is unknown. */
  readonly since: LockTime | undefined;
}

export function leaseColumns(nowMs: number): readonly Column<LeaseRow>[] {
  return [
    numberColumn('LEASE', 0, ({ id }) => id),
    textColumn('OWNER', 5, ({ owner }) => owner),
    textColumn('ADDRESS', 2, ({ holder }) => holder?.address ?? ''),
    numberColumn('TTL', 3, ({ ttlMs }) => ttlMs, formatAge),
    numberColumn('LEFT', 0, (lease) => leftMs(lease, nowMs), formatAge),
    numberColumn('KEYS', 4, ({ keysCount }) => keysCount),
    nameColumn('NAMES', 6, ({ keys }) => keys.join(' '), { nameIn: ({ keys }) => keys[0] ?? '' }),
  ];
}

export function lockColumns(
  nowMs: number,
  stepMs: number,
  masking: Masking | undefined,
): readonly Column<LockRow>[] {
  const ageMs = ({ atMs }: LockTime): number => Math.max(nowMs + stepMs - atMs, 0);
  return [
    nameColumn('LOCK', 0, ({ name }) => name, { shorten: 'middle' }),
    textColumn('STATE', 0, ({ place }) => (place === 0 ? 'held' : `queue #${place}`), {
      tone: ({ place }) => (place === 0 ? 'normal' : 'dim'),
      sortKey: ({ place }) => place,
    }),
    {
      ...numberColumn('FOR', 0, ({ since }) => since && ageMs(since)),
      text: ({ since }) => (since ? `${since.isExact ? '' : '<'}${formatAge(ageMs(since))}` : '-'),
    },
    textColumn('OWNER', 7, ({ lease }) => lease?.owner ?? '-'),
    textColumn('ADDRESS', 6, ({ lease }) => lease?.holder?.address ?? ''),
    textColumn('PROGRAM', 5, ({ lease }) => lease?.holder?.program ?? '', {
      flexible: { min: 10 },
    }),
    numberColumn('TOKEN', 2, ({ fencingToken }) => fencingToken),
    numberColumn('LEASE', 3, ({ leaseId }) => leaseId),
    numberColumn('LEFT', 4, ({ lease }) => lease && leftMs(lease, nowMs), formatAge),
    textColumn('VALUE', 1, ({ value }) => (masking ? previewText(value.show(masking)) : ''), {
      flexible: { min: 8 },
    }),
  ];
}

function leftMs({ expiresAtMs }: LeaseRow, nowMs: number): number {
  return Math.max(expiresAtMs - nowMs, 0);
}
