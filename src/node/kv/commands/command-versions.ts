import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { type ByteString, isText } from '../../../shared/keys/byte-string.ts';
import { operationsOf } from '../transaction.ts';
import type { Command, LoggedCommand, TransactionOperation } from './command.ts';
import { hasEmptyCondition } from './condition.ts';
import { isIncrement } from './increment.ts';

const limits = {
  /** Before the version `etcd`. */
  valueBytesMax: 1024 * 1024,
} as const;

type Value = Uint8Array | ByteString;
type Part = Command | LoggedCommand | TransactionOperation<Value>;

/**
 * What a command has that this cluster version does not know; undefined when it knows all of it. The leader proposes
 * no such command, and the store rejects it as the older programs do.
 */
export function unknownIn(version: number, command: Part): string | undefined {
  if (version >= clusterVersions.wallClock) return undefined;
  if (hasPart(command, hasEmptyCondition)) return 'the condition that a key is empty';
  if (version >= clusterVersions.records) return undefined;
  if (command.type === 'stageRestore' && command.records?.length) return 'a restore of records';
  if (version >= clusterVersions.users) return undefined;
  if (changesSubjects(command)) return 'users and roles';
  if (version >= clusterVersions.authors) return undefined;
  if (hasPart(command, isIncrement)) return 'an increment';
  if (keepsPast(command)) return 'kept versions';
  if (version >= clusterVersions.longRun) return undefined;
  if (command.type === 'setLimits') return 'new limits';
  if (restoresMoreThanValues(command)) return 'a restore of versions and leases';
  if (version >= clusterVersions.etcd) return undefined;
  return isOfEtcd(command) ? "etcd's API" : unknownBytes(command);
}

function changesSubjects(part: Part): boolean {
  return part.type === 'finishRestore' ? Boolean(part.subjects) : part.type === 'setSubject';
}

/** Tests the command, or each operation of a transaction. */
export function hasPart(command: Part, test: (part: Part) => boolean): boolean {
  return command.type === 'txn' ? operationsOf<Value>(command).some(test) : test(command);
}

function keepsPast(part: Part): boolean {
  if (part.type === 'finishRestore') return Boolean(part.kept);
  if (part.type !== 'stageRestore') return part.type === 'setRetention' || part.type === 'purge';
  return Boolean(part.kept?.length) || part.keys.some(({ stamp }) => stamp);
}

function restoresMoreThanValues(part: Part): boolean {
  if (part.type === 'finishRestore') return Boolean(part.leases || part.lastLeaseId);
  if (part.type !== 'stageRestore') return false;
  return Boolean(part.leases?.length) || part.keys.some((key) => key.version || key.leaseId);
}

/** Whether only etcd's API has such commands. They have no request key, so no session remembers their outcomes. */
export function isOfEtcd(part: Part): boolean {
  switch (part.type) {
    case 'set':
      return part.leaseAlias !== undefined || part.keepValue === true || part.mustExist === true;
    case 'deleteRange':
      return part.returnPrevious === true;
    case 'txn':
      return (
        part.compares.some(({ end, lease }) => end || typeof lease === 'string') ||
        operationsOf<Value>(part).some(
          (operation) => operation.type === 'txn' || isOfEtcd(operation),
        )
      );
    case 'grantLease':
      return part.leaseId !== undefined || part.leaseAlias !== undefined;
    default:
      return part.type === 'range' || part.type === 'compact' || part.type === 'firstRevision';
  }
}

function unknownBytes(part: Part): string | undefined {
  switch (part.type) {
    case 'set':
      return unknownItem(part);
    case 'txn':
      return [
        ...part.compares.map(unknownKey),
        ...operationsOf<Value>(part).map(unknownBytes),
      ].find(Boolean);
    case 'stageRestore':
      return part.keys.map(unknownItem).find(Boolean);
    default:
      return 'key' in part ? unknownKey(part) : undefined;
  }
}

/** What the versions before `etcd` do not know of a key with its value. */
export function unknownItem(item: {
  readonly key: ByteString;
  readonly value: Value;
}): string | undefined {
  const { length } = item.value;
  const isLong = length > limits.valueBytesMax;
  return (
    unknownKey(item) ??
    (isLong ? `a value of ${length} bytes, above ${limits.valueBytesMax}` : undefined)
  );
}

function unknownKey({ key }: { readonly key: ByteString }): string | undefined {
  return isText(key) ? undefined : 'a key that is not UTF-8';
}
