import type { LeaseInfo, SessionInfo } from '../../client/kv-api.ts';
import { formatAge } from '../../shared/text/quantity.ts';
import { previewText, type ValuePreview } from '../../terminal/value-preview.ts';
import { type Column, numberColumn, textColumn } from './table.ts';

/** Rows and columns for client-held resources: leases, lease-backed locks, and sessions. */

export interface Leases {
  readonly leases: readonly LeaseRow[];
  /** Sorted by name, with each lock's holder before its waiters. */
  readonly locks: readonly LockRow[];
  /** Whether the lease list is truncated. */
  readonly hasMoreLeases: boolean;
  /** Whether locks may be missing because there are too many leases to scan. */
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
  readonly value: ValuePreview;
}

export function leaseColumns(nowMs: number): readonly Column<LeaseRow>[] {
  return [
    numberColumn('LEASE', 0, ({ id }) => id),
    textColumn('OWNER', 3, ({ owner }) => owner),
    numberColumn('TTL', 2, ({ ttlMs }) => ttlMs, formatAge),
    numberColumn('LEFT', 0, (lease) => leftMs(lease, nowMs), formatAge),
    numberColumn('KEYS', 4, ({ keysCount }) => keysCount),
    textColumn('NAMES', 1, ({ keys }) => keys.join(' '), { flexible: { min: 16 } }),
  ];
}

export function lockColumns(nowMs: number, showsValues: boolean): readonly Column<LockRow>[] {
  return [
    { name: 'LOCK', align: 'left', hideOrder: 0, flexible: { min: 16 }, text: ({ name }) => name },
    textColumn('STATE', 0, ({ place }) => (place === 0 ? 'held' : `queue #${place}`), {
      tone: ({ place }) => (place === 0 ? 'good' : 'dim'),
      sortKey: ({ place }) => place,
    }),
    textColumn('OWNER', 5, ({ lease }) => lease?.owner ?? '-'),
    numberColumn('TOKEN', 2, ({ fencingToken }) => fencingToken),
    numberColumn('LEASE', 3, ({ leaseId }) => leaseId),
    numberColumn('LEFT', 4, ({ lease }) => lease && leftMs(lease, nowMs), formatAge),
    textColumn('VALUE', 1, ({ value }) => (showsValues ? previewText(value) : ''), {
      flexible: { min: 8 },
    }),
  ];
}

export const sessionColumns: readonly Column<SessionInfo>[] = [
  textColumn('USER', 0, ({ user }) => user),
  textColumn('CLIENT', 0, ({ client }) => client, { flexible: { min: 16 } }),
  numberColumn('LAST SEQ', 2, ({ lastSequence }) => lastSequence),
  numberColumn('RESPONSES', 1, ({ answers }) => answers),
  numberColumn('IDLE', 3, ({ idleMs }) => idleMs, formatAge),
];

function leftMs({ expiresAtMs }: LeaseRow, nowMs: number): number {
  return Math.max(expiresAtMs - nowMs, 0);
}
