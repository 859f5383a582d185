import type { SessionInfo } from '../../client/kv-api.ts';
import { formatAge } from '../../shared/text/quantity.ts';
import { previewText, type ValuePreview } from '../../terminal/value-preview.ts';
import { type Column, numberColumn, textColumn } from './table.ts';

/** What clients hold in the cluster: leases, the locks that rest on them, and sessions. */

export interface Leases {
  readonly leases: readonly LeaseRow[];
  /** By name, each holder before those who wait for it. */
  readonly locks: readonly LockRow[];
  /** Whether there may be more leases than these, and whether there are too many to find all locks. */
  readonly hasMoreLeases: boolean;
  readonly hasMoreLocks: boolean;
}

export interface LeaseRow {
  readonly id: number;
  readonly owner: string;
  readonly ttlMs: number;
  /** When the lease expires, by the clock of this machine. */
  readonly expiresAtMs: number;
  readonly keysCount: number;
  /** Empty when they were not looked at. */
  readonly keys: readonly string[];
}

/** A place in the queue of a lock or an election. */
export interface LockRow {
  readonly name: string;
  readonly key: string;
  /** 0 holds the lock. */
  readonly place: number;
  readonly fencingToken: number;
  readonly leaseId: number;
  /** Undefined for a lease that the user may not see. */
  readonly lease: LeaseRow | undefined;
  /** What a candidate of an election says of itself. */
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
    textColumn('STATE', 0, ({ place }) => (place === 0 ? 'holds' : `waits #${place}`), {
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
  numberColumn('LAST WRITE', 2, ({ lastSequence }) => lastSequence),
  numberColumn('ANSWERS KEPT', 1, ({ answers }) => answers),
  numberColumn('IDLE', 3, ({ idleMs }) => idleMs, formatAge),
];

function leftMs({ expiresAtMs }: LeaseRow, nowMs: number): number {
  return Math.max(expiresAtMs - nowMs, 0);
}
