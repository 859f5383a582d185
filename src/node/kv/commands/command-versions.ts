import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { type ByteString, isText } from '../../../shared/keys/byte-string.ts';
import { operationsOf } from '../transaction.ts';
import type { Command, LoggedCommand, TransactionOperation } from './command.ts';
import { hasEmptyCondition } from './condition.ts';
import { isIncrement } from './increment.ts';

const limits = {
  /** The value size limit before cluster version 4. */
  valueBytesMax: 1024 * 1024,
} as const;

type Part = Command | LoggedCommand | TransactionOperation;

type Feature = [
  since: keyof typeof clusterVersions,
  name: string,
  isUsedBy: (part: Part) => boolean,
];

/** Newest first. */
const features: readonly Feature[] = [
  ['guards', 'guards', (part) => part.type === 'refuse' || changesGuards(part)],
  ['sharedState', 'shared cluster state', changesSharedState],
  ['trust', 'credential management', changesTrust],
  ['wallClock', 'the empty-key condition', (part) => hasPart(part, hasEmptyCondition)],
  [
    'records',
    'a record-format restore',
    (part) => part.type === 'stageRestore' && Boolean(part.records?.length),
  ],
  ['users', 'users and roles', changesSubjects],
  ['authors', 'an increment', (part) => hasPart(part, isIncrement)],
  ['authors', 'retained versions', usesRetention],
  ['longRun', 'new limits', (part) => part.type === 'setLimits'],
  ['longRun', 'a restore of versions and leases', restoresMoreThanValues],
  ['etcd', 'the etcd API', isEtcdOnly],
];

/**
 * Describes a feature of the command that this cluster version does not support, or returns undefined. The leader never
 * proposes such a command, and the store rejects it just as older versions do.
 */
export function findUnsupportedFeature(version: number, command: Part): string | undefined {
  if (version >= clusterVersions.current) return undefined;
  for (const [since, feature, isUsedBy] of features) {
    if (version >= clusterVersions[since]) return undefined;
    if (isUsedBy(command)) return feature;
  }
  return findUnsupportedData(command);
}

export function changesGuards(part: Part): boolean {
  if (part.type !== 'setSubject' && part.type !== 'finishRestore') return false;
  return Boolean(part.trust?.guards ?? part.trust?.removeGuards);
}

function changesSharedState(part: Part): boolean {
  if (part.type !== 'setSubject' && part.type !== 'finishRestore') return false;
  const { rotation, policy, gossipKeys, backups } = part.trust ?? {};
  return [rotation?.abandoned, policy, gossipKeys, backups].some((field) => field !== undefined);
}

function changesTrust(part: Part): boolean {
  if (part.type !== 'setSubject' && part.type !== 'finishRestore') return false;
  const subjects = part.type === 'setSubject' ? [part.subject] : (part.subjects?.subjects ?? []);
  return (
    part.trust !== undefined ||
    subjects.some((one) => one?.certificates.some(({ issuedMs, issuer }) => issuedMs || issuer))
  );
}

function changesSubjects(part: Part): boolean {
  return part.type === 'finishRestore' ? Boolean(part.subjects) : part.type === 'setSubject';
}

/** Applies `test` to the command, or to each operation of a transaction. */
export function hasPart(command: Part, test: (part: Part) => boolean): boolean {
  return command.type === 'txn' ? operationsOf(command).some(test) : test(command);
}

export function hasValueTypes(command: Part): boolean {
  return hasPart(command, isTyped);
}

function isTyped(part: Part): boolean {
  return part.type === 'set' && part.valueType !== undefined;
}

/** Returns the command as releases before cluster version 15 read it. */
export function withoutValueTypes<Each extends Part>(command: Each): Each {
  if (!hasValueTypes(command)) return command;
  if (command.type !== 'txn') return { ...command, valueType: undefined };
  const [success, failure] = [command.success, command.failure].map((list) =>
    list.map(withoutValueTypes),
  );
  return { ...command, success, failure };
}

function usesRetention(part: Part): boolean {
  if (part.type === 'finishRestore') return Boolean(part.kept);
  if (part.type !== 'stageRestore') return part.type === 'setRetention' || part.type === 'purge';
  return Boolean(part.kept?.length) || part.keys.some(({ stamp }) => stamp);
}

function restoresMoreThanValues(part: Part): boolean {
  if (part.type === 'finishRestore') return Boolean(part.leases || part.lastLeaseId);
  if (part.type !== 'stageRestore') return false;
  return Boolean(part.leases?.length) || part.keys.some((key) => key.version || key.leaseId);
}

/**
 * Whether the command is specific to the etcd API. These commands have no request ID, so their outcomes are never
 * cached.
 */
export function isEtcdOnly(part: Part): boolean {
  switch (part.type) {
    case 'set':
      return part.leaseAlias !== undefined || part.keepValue === true || part.mustExist === true;
    case 'deleteRange':
      return part.returnPrevious === true;
    case 'txn':
      return (
        part.compares.some(({ end, lease }) => end || typeof lease === 'string') ||
        operationsOf(part).some((operation) => operation.type === 'txn' || isEtcdOnly(operation))
      );
    case 'grantLease':
      return part.leaseId !== undefined || part.leaseAlias !== undefined;
    default:
      return part.type === 'range' || part.type === 'compact' || part.type === 'firstRevision';
  }
}

function findUnsupportedData(part: Part): string | undefined {
  switch (part.type) {
    case 'set':
      return describeUnsupportedItem(part);
    case 'txn':
      return [
        ...part.compares.map(describeUnsupportedKey),
        ...operationsOf(part).map(findUnsupportedData),
      ].find(Boolean);
    case 'stageRestore':
      return part.keys.map(describeUnsupportedItem).find(Boolean);
    default:
      return 'key' in part ? describeUnsupportedKey(part) : undefined;
  }
}

/** Describes why cluster versions before 4 cannot store this key and value, or returns undefined if they can. */
export function describeUnsupportedItem(item: {
  readonly key: ByteString;
  readonly value: Uint8Array;
}): string | undefined {
  const { length } = item.value;
  const isLong = length > limits.valueBytesMax;
  return (
    describeUnsupportedKey(item) ??
    (isLong ? `a value of ${length} bytes (limit: ${limits.valueBytesMax})` : undefined)
  );
}

function describeUnsupportedKey({ key }: { readonly key: ByteString }): string | undefined {
  return isText(key) ? undefined : 'a key that is not UTF-8';
}
