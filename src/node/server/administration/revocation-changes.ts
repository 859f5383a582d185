import { invitationIdOf } from '../../../api/invitation-token.ts';
import { methodName } from '../../../shared/events/cluster-event.ts';
import { decodeEvent } from '../../../shared/events/event-codec.ts';
import { normalizeSerial } from '../../../shared/formats/serial-number.ts';
import { count } from '../../../shared/text/quantity.ts';
import {
  encodedSubjectsBytes,
  indexByName,
  type RestoredAccess,
  type Subjects,
  subjectsBytesMax,
  withRestoredAccess,
} from '../../kv/subjects.ts';
import {
  type Invitation,
  noTrust,
  type RevokedCertificate,
  revocationKey,
  type TrustChange,
  withTrustChange,
} from '../../kv/trust.ts';
import type { Journal } from '../../observability/journal.ts';
import { findRevocation } from '../access/users/revoked-certificates.ts';
import type { AuditedCaller, AuditObject } from '../audit.ts';
import type { AccessState } from './subject-changes.ts';

export const limits = {
  /** A restore sends all revocations in one command, at up to 130 bytes each. */
  revocationsMax: 20_000,
  /** Shorter lists keep their expired entries, because pruning by a clock that is ahead would lift revocations. */
  pruneAbove: 1000,
} as const;

/** The entries that revoke every certificate issued to a user so far. */
export function userRevocations(
  { subjects, timeMs }: AccessState,
  user: string,
): RevokedCertificate[] {
  const recorded = (subjects.byName.get(user)?.certificates ?? []).map(({ serial, expiresMs }) => ({
    serial: normalizeSerial(serial),
    user,
    revokedMs: timeMs,
    expiresMs,
  }));
  return [...recorded, unrecordedOf(user, timeMs)];
}

function unrecordedOf(user: string, revokedMs: number): RevokedCertificate {
  return { serial: '', user, revokedMs, expiresMs: 0 };
}

export function hasExpired({ expiresMs }: RevokedCertificate, nowMs: number): boolean {
  return expiresMs > 0 && expiresMs < nowMs;
}

interface RevocationPlan {
  readonly trust: TrustChange;
  /** Warnings for the caller. */
  readonly notes: string[];
  readonly isOverLimit: boolean;
}

/** Plans adding revocations. Makes room by pruning expired entries, and then the oldest ones of names not in use. */
export function planRevocations(
  { subjects, policy, timeMs }: AccessState,
  revocations: RevokedCertificate[],
): RevocationPlan {
  const present = [...subjects.trust.revocations.values()];
  const total = present.length + revocations.length;
  const expired = total > limits.pruneAbove ? present.filter((one) => hasExpired(one, timeMs)) : [];
  const excess = Math.max(total - expired.length - limits.revocationsMax, 0);
  const isUnused = (user: string): boolean =>
    user !== '' && !subjects.byName.has(user) && !policy.isInFile(user);
  const dropped = (excess > 0 ? present : [])
    .filter((one) => !hasExpired(one, timeMs) && isUnused(one.user))
    .sort((a, b) => a.revokedMs - b.revokedMs)
    .slice(0, excess);
  const names = [...new Set(dropped.map(({ user }) => user))].join(', ');
  const note = `dropped ${count(dropped.length, 'old revocation')} to stay within the limit of ${limits.revocationsMax}; before reusing a name (${names}), run 'mokv cert revoke --user NAME --force'`;
  const invitations = openInvitations(subjects, revocations, timeMs);
  return {
    trust: {
      revocations,
      removeRevocations: [...expired, ...dropped].map(revocationKey),
      removeInvitations: invitations.map(({ serial }) => serial),
    },
    notes: [...(dropped.length > 0 ? [note] : []), ...invitations.map(describeRevokedInvitation)],
    isOverLimit: dropped.length < excess,
  };
}

/** Plans revoking a user's unused invitations. */
export function planInvitationRemoval(
  { subjects, timeMs }: AccessState,
  user: string,
): { readonly trust: TrustChange | undefined; readonly notes: string[] } {
  const invitations = openInvitations(subjects, [{ user }], timeMs);
  const removeInvitations = invitations.map(({ serial }) => serial);
  return {
    trust: invitations.length > 0 ? { removeInvitations } : undefined,
    notes: invitations.map(describeRevokedInvitation),
  };
}

function describeRevokedInvitation({ serial, creator }: Invitation): string {
  return `also revoked the unused invitation ${invitationIdOf(serial)} created by ${creator}; 'mokv invite' creates a new one`;
}

/** The unused invitations that the credentials' holders may have created, each of which would yield the CA key. */
function openInvitations(
  { trust }: Subjects,
  revocations: readonly { readonly user: string }[],
  timeMs: number,
): Invitation[] {
  const users = new Set(revocations.map(({ user }) => user));
  return [...trust.invitations.values()].filter(
    ({ creator, usedBy, expiresMs }) =>
      usedBy === '' && expiresMs > timeMs && (users.has(creator) || users.has('')),
  );
}

/** Whether the entries would revoke the certificate that the caller is using. */
export function revokesCaller(
  { byName }: Subjects,
  revocations: RevokedCertificate[],
  { user = '', auth: { sslPeerCertificate } }: AuditedCaller,
): boolean {
  const trust = withTrustChange(noTrust, { revocations });
  return Boolean(sslPeerCertificate && findRevocation({ byName, trust }, user, sslPeerCertificate));
}

export function auditedRevocations(revocations: readonly RevokedCertificate[]): AuditObject {
  const serials = revocations.flatMap(({ serial }) => serial || []);
  return serials.length > 0 ? { serials } : {};
}

/**
 * Revokes the certificates of a new user's namesake who was removed before the cluster supported revocation. The only
 * trace of that removal is in the journal of the node that was the leader.
 */
export function revokeNamesake(
  { trust }: Subjects,
  user: string,
  journal: Journal,
): TrustChange | undefined {
  if (trust.revocations.has(revocationKey({ serial: '', user }))) return undefined;
  const removal = journal.after(0).findLast((wire) => {
    const event = wire.text.includes('RemoveSubject') ? decodeEvent(wire) : undefined;
    if (event?.code !== 'admin' || event.outcome !== 'OK') return false;
    return methodName(event).startsWith('RemoveSubject') && event.object.user === user;
  });
  if (removal === undefined || removal.text.includes('RemoveSubjectKeepingCertificates'))
    return undefined;
  return { revocations: [unrecordedOf(user, removal.timeMs)] };
}

/**
 * Extends a restore to revoke the certificates of the users that it drops, or replaces with a removed namesake. No serial
 * numbers are listed, so restoring a newer backup makes their access files work again.
 */
export function revokeDroppedUsers(
  before: Subjects,
  access: RestoredAccess,
  timeMs: number,
): RestoredAccess {
  if (access.subjects === undefined) return access;
  const { byName, trust } = withRestoredAccess(before, access);
  const dropped = [...before.byName.values()].filter(({ name: user, isRole, createdMs }) => {
    const restored = byName.get(user);
    if (isRole || restored?.createdMs === createdMs) return false;
    return (
      restored === undefined ||
      restored.isRole ||
      trust.revocations.has(revocationKey({ serial: '', user }))
    );
  });
  if (dropped.length === 0) return access;
  const added = dropped.map(({ name }) => unrecordedOf(name, timeMs));
  const revocations = [...(access.trust?.revocations ?? []), ...added];
  const removeInvitations = openInvitations(before, added, timeMs).map(({ serial }) => serial);
  return { ...access, trust: { ...access.trust, revocations, removeInvitations } };
}

/**
 * Extends a restore to keep the records of certificates that are not in the backup and still work afterward, so that
 * they are listed and their expiry is reported. Apply `revokeDroppedUsers` first.
 */
export function keepCertificateRecords(before: Subjects, access: RestoredAccess): RestoredAccess {
  if (access.subjects === undefined) return access;
  const { revocations } = withRestoredAccess(before, access).trust;
  const subjects = access.subjects.subjects.map((user) => {
    const known = new Set(user.certificates.map(({ serial }) => serial));
    // A record would exempt its certificate from the revocation of all that the user had at that time.
    const revokedMs = revocations.get(revocationKey({ serial: '', user: user.name }))?.revokedMs;
    const newer = (before.byName.get(user.name)?.certificates ?? []).filter(
      ({ serial, issuedMs = 0 }) => !known.has(serial) && issuedMs > (revokedMs ?? -1),
    );
    return user.isRole ? user : { ...user, certificates: [...user.certificates, ...newer] };
  });
  const fits = encodedSubjectsBytes({ byName: indexByName(subjects) }) <= subjectsBytesMax;
  return fits ? { ...access, subjects: { ...access.subjects, subjects } } : access;
}
