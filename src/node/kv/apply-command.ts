import type { CommandOutcome, FailedOutcome, LoggedCommand, LoggedOf } from './commands/command.ts';
import type { Keyspace } from './keyspace.ts';
import type { Lease } from './leases.ts';
import { type PastReader, transact } from './transaction.ts';
import { usedRanges } from './used-ranges.ts';

/** A command that operates on keys and leases. */
type KeyspaceCommand = Exclude<
  LoggedCommand,
  {
    type:
      | 'rejected'
      | 'stageRestore'
      | 'finishRestore'
      | 'compact'
      | 'setLimits'
      | 'setRetention'
      | 'setSubject'
      | 'purge';
  }
>;

/** Executes the command. The caller must commit the changes. */
export function applyCommand(
  keys: Keyspace,
  past: PastReader,
  command: KeyspaceCommand,
): CommandOutcome {
  switch (command.type) {
    case 'set':
    case 'delete':
    case 'deleteRange':
    case 'touch':
      return keys.write(command);
    case 'txn':
      return transact(keys, past, command);
    case 'grantLease':
      return grantLease(keys, command);
    case 'keepLease':
      return keepLease(keys, command.leaseId);
    case 'revokeLease':
      return revokeLease(keys, command.leaseId);
    case 'expire':
      return expire(keys, command.keysMax);
    case 'refuse':
      return { type: 'refused' };
    case 'firstRevision':
      if (keys.revision === 0) keys.forceRevision();
      return { type: 'done', revision: keys.revision };
  }
}

/**
 * Deletes the expired keys that a command accesses and returns whether there were any. The caller commits the deletions
 * first. The leader bounds this work by delaying commands whose ranges contain many expired keys (replica/expiry.ts).
 */
export function expireUsedKeys(keys: Keyspace, command: LoggedCommand): boolean {
  if (keys.firstExpiryMs > keys.timeMs) return false;
  const { size } = keys;
  for (const range of usedRanges(command, { lease: (id) => keys.leases.get(id) }))
    keys.expireIn(range);
  return keys.size < size;
}

function grantLease(keys: Keyspace, command: LoggedOf<'grantLease'>): CommandOutcome {
  const { leases } = keys;
  const { ttlMs, owner, leaseId: chosen, leaseAlias: alias } = command;
  if ([chosen, alias].some((name) => name && leases.term(name))) return { type: 'leaseExists' };
  const id = chosen ?? leases.nextId();
  leases.grant({
    id,
    owner,
    ttlMs,
    expiresAtMs: keys.leaseExpiryAfter(ttlMs),
    ...(alias && { alias }),
  });
  return { type: 'lease', revision: keys.revision, leaseId: id, ttlMs };
}

function keepLease(keys: Keyspace, leaseId: number): CommandOutcome {
  const lease = keys.leases.get(leaseId);
  if (lease === undefined) return noLease;
  const { ttlMs } = lease;
  keys.leases.renew(lease, keys.leaseExpiryAfter(ttlMs));
  return { type: 'lease', revision: keys.revision, leaseId, ttlMs };
}

function revokeLease(keys: Keyspace, leaseId: number): CommandOutcome {
  const lease = keys.leases.get(leaseId);
  if (lease === undefined) return noLease;
  const deleted = keys.deleteLease(lease);
  return { type: 'revoked', revision: keys.revision, deleted };
}

/**
 * Deletes expired keys and leases in expiry order. A lease's keys are deleted atomically, so `keysMax` is exceeded only
 * when a single lease has more keys than that. `keysMax` also caps the number of empty leases removed.
 */
function expire(keys: Keyspace, keysMax: number): CommandOutcome {
  let deleted = 0;
  for (let steps = 0; steps < keysMax; steps += 1) {
    const next = firstExpired(keys);
    if (next === undefined) break;
    const isLease = next !== 'key';
    if (steps > 0 && deleted + (isLease ? next.keys.size : 1) > keysMax) break;
    if (isLease) deleted += keys.deleteLease(next);
    else {
      keys.expireFirst();
      deleted += 1;
    }
  }
  return { type: 'expired', revision: keys.revision, deleted };
}

/** Returns the key or lease that expired first. Keys win ties. */
function firstExpired(keys: Keyspace): 'key' | Lease | undefined {
  const keyMs = keys.firstExpiryMs - keys.timeMs;
  const leaseMs = keys.leases.firstExpiryMs - keys.leaseClockMs;
  if (Math.min(keyMs, leaseMs) > 0) return undefined;
  return keyMs <= leaseMs ? 'key' : keys.leases.firstExpiring;
}

const noLease: FailedOutcome = { type: 'notFound', what: 'lease' };
