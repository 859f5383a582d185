import { mokv } from '../../api/gen/messages.js';
import { type Guard, hasRules, readGuard, withBuiltIn } from '../../shared/guards/guard.ts';

const limits = {
  /** Each recovery adds an ID. An access file that is older than this many recoveries must be reissued. */
  formerClusterIdsMax: 8,
} as const;

/**
 * Replicated state about which credentials, nodes and writes the cluster accepts. It is kept apart from the users,
 * because it outlives them. Immutable: a change replaces only the parts that it affects. See StoredTrust in log.proto.
 */
export interface Trust {
  /** Keyed by `revocationKey`. */
  readonly revocations: ReadonlyMap<string, RevokedCertificate>;
  /** Keyed by serial number. */
  readonly invitations: ReadonlyMap<string, Invitation>;
  readonly acceptsTokens: boolean;
  readonly pendingVoters: readonly string[];
  readonly formerClusterIds: readonly string[];
  readonly rotation?: ClusterRotation | undefined;
  readonly backups?: BackupCoverage | undefined;
  readonly policy?: ClusterPolicy | undefined;
  readonly gossipKeys?: ClusterGossipKeys | undefined;
  /** Keyed by name. The leader enforces them (server/store/gate/), and the state machine doesn't. */
  readonly guards: ReadonlyMap<string, Guard>;
}

/**
 * The revocations, token switch and last policy in a node's Raft log at startup, which may not be committed. The node
 * starts with that policy, because it may have enforced it without being able to save it.
 */
export interface LoggedTrust extends Trust {
  /** The `Subjects.version` before the policy's entry. Once it is exceeded, that entry has been applied or replaced. */
  readonly policyBase: number;
}

export interface ClusterPolicy {
  readonly version: number;
  readonly digest: string;
  readonly policy: string;
  readonly model: string;
  readonly author: string;
}

export interface ClusterGossipKeys {
  readonly version: number;
  readonly fingerprints: string[];
}

/** The latest CA rotation. It stays on record after its last step, for members that missed that step. */
export interface ClusterRotation {
  readonly step: string;
  readonly certificate: string;
  readonly trustedMs: number;
  readonly oldFingerprint: string;
  /** The fingerprints of the CAs of canceled and replaced attempts, which members must stop trusting. */
  readonly abandoned?: string[];
}

/** See BackupCoverage in cluster.proto. */
export interface BackupCoverage {
  readonly members: { readonly id: string; readonly settings: string[] }[];
  readonly dismissed: boolean;
}

/** See Revocation in access.proto. */
export interface RevokedCertificate {
  readonly serial: string;
  readonly user: string;
  readonly revokedMs: number;
  readonly expiresMs: number;
}

export interface Invitation {
  readonly serial: string;
  readonly creator: string;
  readonly createdMs: number;
  readonly expiresMs: number;
  readonly replaces: string;
  readonly usedBy: string;
  readonly usedMs: number;
  readonly attemptHash: string;
}

/**
 * A change to the trust state. Removals are applied before additions, and an addition replaces any record with the same
 * key. Nothing expires by itself: the leader decides what to remove.
 */
export interface TrustChange {
  readonly revocations?: RevokedCertificate[];
  readonly invitations?: Invitation[];
  readonly acceptsTokens?: boolean;
  readonly pendingVoters?: string[];
  readonly formerClusterIds?: string[];
  readonly rotation?: ClusterRotation;
  readonly backups?: BackupCoverage;
  readonly policy?: ClusterPolicy;
  readonly gossipKeys?: ClusterGossipKeys;
  readonly guards?: Guard[];
  readonly removeGuards?: string[];
  readonly removeRevocations?: string[];
  readonly removeInvitations?: string[];
  readonly removePendingVoters?: string[];
}

export const noTrust: Trust = {
  revocations: new Map(),
  invitations: new Map(),
  acceptsTokens: false,
  pendingVoters: [],
  formerClusterIds: [],
  guards: new Map(),
};

export function revocationKey({
  serial,
  user,
}: Pick<RevokedCertificate, 'serial' | 'user'>): string {
  return `${serial} ${user}`;
}

export function withTrustChange(before: Trust, change: TrustChange | undefined): Trust {
  if (change === undefined) return before;
  const formerIds = updateList(before.formerClusterIds, change.formerClusterIds);
  const excessIds = formerIds.length - limits.formerClusterIdsMax;
  return {
    revocations: updateMap(
      before.revocations,
      change.revocations?.map((one) => [revocationKey(one), one]),
      change.removeRevocations,
    ),
    invitations: updateMap(
      before.invitations,
      change.invitations?.map((one) => [one.serial, one]),
      change.removeInvitations,
    ),
    acceptsTokens: change.acceptsTokens ?? before.acceptsTokens,
    pendingVoters: updateList(
      before.pendingVoters,
      change.pendingVoters,
      change.removePendingVoters,
    ),
    formerClusterIds: excessIds > 0 ? formerIds.slice(excessIds) : formerIds,
    rotation: change.rotation ?? before.rotation,
    backups: change.backups ?? before.backups,
    policy: change.policy ?? before.policy,
    gossipKeys: change.gossipKeys ?? before.gossipKeys,
    guards: updateMap(
      before.guards,
      change.guards?.map((one) => [one.name, one]),
      change.removeGuards,
    ),
  };
}

function updateMap<Value>(
  before: ReadonlyMap<string, Value>,
  added: readonly (readonly [string, Value])[] = [],
  removed: readonly string[] = [],
): ReadonlyMap<string, Value> {
  if (added.length + removed.length === 0) return before;
  const after = new Map(before);
  for (const key of removed) after.delete(key);
  for (const [key, value] of added) after.set(key, value);
  return after;
}

/** An added item moves to the end if it is already listed. */
function updateList(
  before: readonly string[],
  added: readonly string[] = [],
  removed: readonly string[] = [],
): readonly string[] {
  if (added.length + removed.length === 0) return before;
  const affected = new Set([...added, ...removed]);
  return [...before.filter((item) => !affected.has(item)), ...new Set(added)];
}

/** Drops the parts that concern the current members. They are left out of backups. */
export function withoutMembership(trust: Trust): Trust {
  const backups =
    trust.backups?.dismissed === false ? { members: [], dismissed: false } : undefined;
  return {
    ...trust,
    invitations: noTrust.invitations,
    pendingVoters: [],
    rotation: undefined,
    policy: undefined,
    gossipKeys: undefined,
    backups,
  };
}

/**
 * What a restore or recovery takes over from the cluster with the given ID. Revocations always carry over, because they
 * also cover policy file users, and so do the guards and the fact that the data had scheduled backups. The rest lets the
 * users keep their credentials, so it comes only with the users.
 */
export function inheritTrust(
  { trust, clusterId }: { readonly trust: Trust; readonly clusterId: string },
  withUsers: boolean,
): TrustChange | undefined {
  const { revocations, backups, guards } = withoutMembership(trust);
  if (!withUsers) return toTrustMessage({ ...noTrust, revocations, backups, guards });
  const formerClusterIds = [...trust.formerClusterIds, clusterId].filter(Boolean);
  // A recovered node keeps its files, so it must be able to bring them up to date.
  const { rotation, policy, gossipKeys } = trust;
  const files = { rotation, policy, gossipKeys };
  return toTrustMessage({ ...withoutMembership(trust), ...files, formerClusterIds });
}

/** A restore into a running cluster adds every guard that is in effect in the backup, and removes none. */
export function guardsToRestore(backup: Trust, cluster: Trust): Trust['guards'] {
  const isRemoved = (builtIn: Guard): boolean =>
    !hasRules(cluster.guards.get(builtIn.name) ?? builtIn);
  const guards = withBuiltIn(backup.guards.values()).filter(
    (one) => backup.guards.has(one.name) || isRemoved(one),
  );
  return new Map(guards.map((one) => [one.name, one]));
}

/**
 * Returns the change that recreates the state from `noTrust`. It is undefined for an empty state, so that snapshots and
 * content hashes have the same layout as before cluster version 12. Peers compare the hashes.
 */
export function toTrustMessage(trust: Trust): TrustChange | undefined {
  const message = readTrustChange({
    revocations: [...trust.revocations.values()],
    invitations: [...trust.invitations.values()],
    acceptsTokens: trust.acceptsTokens || null,
    pendingVoters: [...trust.pendingVoters],
    formerClusterIds: [...trust.formerClusterIds],
    rotation: trust.rotation ?? null,
    backups: trust.backups ?? null,
    policy: trust.policy ?? null,
    gossipKeys: trust.gossipKeys ?? null,
    guards: [...trust.guards.values()],
  });
  return Object.keys(message).length === 0 ? undefined : message;
}

export function encodedTrustBytes(change: TrustChange | undefined): number {
  return mokv.v1.StoredTrust.encode(change ?? {}).finish().length;
}

export function readTrust(message: mokv.v1.IStoredTrust | null | undefined): Trust {
  return message ? withTrustChange(noTrust, readTrustChange(message)) : noTrust;
}

export function readTrustChange(message: mokv.v1.IStoredTrust): TrustChange {
  const { revocations, invitations, acceptsTokens, pendingVoters, formerClusterIds } = message;
  const { removeRevocations, removeInvitations, removePendingVoters } = message;
  return {
    ...(revocations?.length && { revocations: revocations.map(readRevocation) }),
    ...(invitations?.length && { invitations: invitations.map(readInvitation) }),
    ...(typeof acceptsTokens === 'boolean' && { acceptsTokens }),
    ...(pendingVoters?.length && { pendingVoters }),
    ...(formerClusterIds?.length && { formerClusterIds }),
    ...(message.rotation && { rotation: readRotation(message.rotation) }),
    ...(message.backups && { backups: readBackups(message.backups) }),
    ...(message.policy && { policy: readPolicy(message.policy) }),
    ...(message.gossipKeys && { gossipKeys: readGossipKeys(message.gossipKeys) }),
    ...(message.guards?.length && { guards: message.guards.map(readGuard) }),
    ...(message.removeGuards?.length && { removeGuards: message.removeGuards }),
    ...(removeRevocations?.length && { removeRevocations }),
    ...(removeInvitations?.length && { removeInvitations }),
    ...(removePendingVoters?.length && { removePendingVoters }),
  };
}

function readRevocation(message: mokv.v1.StoredTrust.IRevocation): RevokedCertificate {
  return {
    serial: message.serial ?? '',
    user: message.user ?? '',
    revokedMs: message.revokedMs ?? 0,
    expiresMs: message.expiresMs ?? 0,
  };
}

function readRotation(message: mokv.v1.StoredTrust.IRotation): ClusterRotation {
  return {
    step: message.step ?? '',
    certificate: message.certificate ?? '',
    trustedMs: message.trustedMs ?? 0,
    oldFingerprint: message.oldFingerprint ?? '',
    ...(message.abandoned?.length && { abandoned: message.abandoned }),
  };
}

function readBackups({ members, dismissed }: mokv.v1.StoredTrust.IBackups): BackupCoverage {
  return {
    members: (members ?? []).map(({ id, settings }) => ({
      id: id ?? '',
      settings: settings ?? [],
    })),
    dismissed: dismissed ?? false,
  };
}

function readPolicy(message: mokv.v1.StoredTrust.IPolicy): ClusterPolicy {
  return {
    version: message.version ?? 0,
    digest: message.digest ?? '',
    policy: message.policy ?? '',
    model: message.model ?? '',
    author: message.author ?? '',
  };
}

function readGossipKeys(message: mokv.v1.StoredTrust.IGossipKeys): ClusterGossipKeys {
  return { version: message.version ?? 0, fingerprints: message.fingerprints ?? [] };
}

function readInvitation(message: mokv.v1.StoredTrust.IInvitation): Invitation {
  return {
    serial: message.serial ?? '',
    creator: message.creator ?? '',
    createdMs: message.createdMs ?? 0,
    expiresMs: message.expiresMs ?? 0,
    replaces: message.replaces ?? '',
    usedBy: message.usedBy ?? '',
    usedMs: message.usedMs ?? 0,
    attemptHash: message.attemptHash ?? '',
  };
}
