import type { Command, LoggedCommand, TransactionOperation } from './commands/command.ts';
import { rangeOfCompare } from './commands/condition.ts';
import { type KeyRange, rangeOfKey } from './key-range.ts';
import type { Lease } from './leases.ts';
import { operationsOf } from './transaction.ts';

const limits = {
  /**
   * If a lease has more keys than this, they are approximated by a single range that spans them all. The limit must be
   * the same on every node, because the ranges determine which expired keys are deleted when a command is applied.
   */
  leaseKeysMax: 1000,
} as const;

interface LeaseSource {
  lease(id: number): Lease | undefined;
}

type Part = Command | LoggedCommand | TransactionOperation<unknown>;

/** The ranges a command may read or write at the current revision, including both branches of a transaction. */
export function usedRanges(command: Command | LoggedCommand, store: LeaseSource): KeyRange[] {
  if (command.type === 'revokeLease') return rangesOfLease(store.lease(command.leaseId));
  if (command.type !== 'txn') return rangesOf(command);
  return [command, ...operationsOf<unknown>(command)].flatMap(rangesOf);
}

function rangesOf(part: Part): KeyRange[] {
  switch (part.type) {
    case 'txn':
      return part.compares.map(rangeOfCompare);
    case 'range':
      return part.revision === 0 ? [part] : [];
    case 'deleteRange':
    case 'purge':
      return [part];
    default:
      return 'key' in part ? [rangeOfKey(part.key)] : [];
  }
}

/**
 * Returns the ranges that cover a lease's keys. Callers check these ranges for expired keys, because a leased key can
 * also have its own TTL.
 */
function rangesOfLease(lease: Lease | undefined): KeyRange[] {
  const keys = lease?.keys;
  const span = keys?.span;
  if (keys === undefined || span === undefined) return [];
  return keys.size > limits.leaseKeysMax ? [span] : Array.from(keys, rangeOfKey);
}
