import { mokv } from '../../api/gen/messages.js';
import { normalizeSerial } from '../../shared/formats/serial-number.ts';
import {
  noTrust,
  readTrust,
  revocationKey,
  type Trust,
  type TrustChange,
  toTrustMessage,
  withoutMembership,
  withTrustChange,
} from './trust.ts';

const limits = {
  /**
   * Maximum encoded size of all users and roles. They must fit in one command, so that a restore can replace them
   * atomically.
   */
  bytesMax: 1024 * 1024,
} as const;

export const subjectsBytesMax = limits.bytesMax;

/** A user or role. See StoredSubject in log.proto. */
export interface Subject {
  readonly name: string;
  readonly isRole: boolean;
  readonly rules: { readonly action: string; readonly object: string }[];
  readonly roles: string[];
  readonly passwordHash: string;
  readonly tokens: Token[];
  readonly certificates: CertificateRecord[];
  readonly createdMs: number;
}

/** A certificate issued to a user. Records from before cluster version 12 lack the optional fields. */
export interface CertificateRecord {
  readonly serial: string;
  readonly expiresMs: number;
  readonly issuedMs?: number;
  readonly issuer?: string;
}

export interface Token {
  readonly id: string;
  readonly hash: string;
  readonly createdMs: number;
  readonly expiresMs: number;
  readonly note: string;
}

/** The cluster's users and roles. Immutable. The store holds them but does not enforce permissions. */
export interface Subjects {
  /** Incremented on every change. */
  readonly version: number;
  /** Signs login tokens. Empty until the first change, and never included in backups. */
  readonly loginKey: string;
  readonly byName: ReadonlyMap<string, Subject>;
  readonly trust: Trust;
}

export const noSubjects: Subjects = { version: 0, loginKey: '', byName: new Map(), trust: noTrust };

/** The fields of the `setSubject` command. */
export interface SubjectChange {
  /**
   * The `Subjects.version` that the leader validated this change against. The change is rejected if any user or role
   * has changed since then.
   */
  readonly version: number;
  /** Empty if only the trust state changes. */
  readonly name: string;
  /** The new definition of the user or role, or undefined to delete it. */
  readonly subject: Subject | undefined;
  /** A key for signing login tokens. Stored only if the cluster does not have one yet. */
  readonly loginKey: string;
  readonly trust?: TrustChange;
}

export function withSubjectChange(before: Subjects, change: SubjectChange): Subjects {
  const after = {
    version: before.version + 1,
    loginKey: before.loginKey || change.loginKey,
    byName: change.name === '' ? before.byName : withSubject(before, change),
    trust: withTrustChange(before.trust, change.trust),
  };
  return change.trust?.revocations?.length ? withoutRevokedRecords(after) : after;
}

/** Drops the records of revoked certificates, so that they are not listed or reported as expiring. */
function withoutRevokedRecords(state: Subjects): Subjects {
  const { revocations } = state.trust;
  let byName: Map<string, Subject> | undefined;
  for (const [name, subject] of state.byName) {
    const certificates = subject.certificates.filter(({ serial }) =>
      [name, ''].every(
        (user) => !revocations.has(revocationKey({ serial: normalizeSerial(serial), user })),
      ),
    );
    if (certificates.length === subject.certificates.length) continue;
    byName = (byName ?? new Map(state.byName)).set(name, { ...subject, certificates });
  }
  return byName ? { ...state, byName } : state;
}

function withSubject(before: Subjects, { name, subject }: SubjectChange): Subjects['byName'] {
  const byName = new Map(before.byName);
  if (subject === undefined) byName.delete(name);
  else byName.set(name, subject);
  return byName;
}

/** The users and roles that replace the existing ones in a restore. */
export interface RestoredSubjects {
  readonly subjects: Subject[];
  /** A new token signing key, so that the restore invalidates all existing login tokens. */
  readonly loginKey: string;
}

/** What a restore changes besides the keys. */
export interface RestoredAccess {
  readonly subjects?: RestoredSubjects;
  readonly trust?: TrustChange;
}

export function withRestoredAccess(
  before: Subjects,
  { subjects, trust }: RestoredAccess,
): Subjects {
  if (subjects === undefined && trust === undefined) return before;
  // A user's entry covers what was issued before it, so an older one from the backup must not replace it.
  const revocations = (trust?.revocations ?? []).filter(
    (one) => one.revokedMs >= (before.trust.revocations.get(revocationKey(one))?.revokedMs ?? 0),
  );
  // A restore must not undo a dismissal, or forget the members that save backups.
  const { backups } = before.trust;
  return withoutRevokedRecords({
    version: before.version + 1,
    loginKey: (subjects ?? before).loginKey,
    byName: subjects ? indexByName(subjects.subjects) : before.byName,
    trust: withTrustChange(
      before.trust,
      trust && { ...trust, revocations, ...(backups && { backups }) },
    ),
  });
}

export function indexByName(subjects: readonly Subject[]): Subjects['byName'] {
  return new Map(subjects.map((one) => [one.name, one]));
}

/** Drops the fields that cannot be stored before cluster version 12. */
export function withoutCertificateDetails(subject: Subject): Subject {
  const certificates = subject.certificates.map(({ serial, expiresMs }) => ({ serial, expiresMs }));
  return { ...subject, certificates };
}

/**
 * Converts the users and roles to a protobuf message. The message includes the secret key that signs login tokens, so
 * it must not be written to backups.
 */
export function toSubjectsMessage(state: Subjects): mokv.v1.IStoredSubjects {
  const { version, loginKey, byName } = state;
  const trust = toTrustMessage(state.trust);
  // Nodes compare hashes of this object's JSON, so the order of its fields must not change.
  return { version, loginKey, subjects: [...byName.values()], ...(trust && { trust }) };
}

/** Like `toSubjectsMessage`, but only with the parts that belong in a backup. Null if there are none. */
export function toBackupSubjects(state: Subjects): mokv.v1.IStoredSubjects | null {
  const trust = toTrustMessage(withoutMembership(state.trust)) ?? null;
  return state.byName.size > 0 || trust ? { subjects: [...state.byName.values()], trust } : null;
}

export function fromSubjectsMessage(message: mokv.v1.IStoredSubjects): Subjects {
  const { subjects, loginKey } = readSubjects(message);
  const version = message.version ?? 0;
  return { version, loginKey, byName: indexByName(subjects), trust: readTrust(message.trust) };
}

export function readSubjects({ subjects, loginKey }: mokv.v1.IStoredSubjects): RestoredSubjects {
  return { subjects: (subjects ?? []).map(readSubject), loginKey: loginKey ?? '' };
}

export function readSubject(message: mokv.v1.IStoredSubject): Subject {
  return {
    name: message.name ?? '',
    isRole: message.isRole ?? false,
    rules: (message.rules ?? []).map((rule) => ({
      action: rule.action ?? '',
      object: rule.object ?? '',
    })),
    roles: message.roles ?? [],
    passwordHash: message.passwordHash ?? '',
    tokens: (message.tokens ?? []).map((token) => ({
      id: token.id ?? '',
      hash: token.hash ?? '',
      createdMs: token.createdMs ?? 0,
      expiresMs: token.expiresMs ?? 0,
      note: token.note ?? '',
    })),
    certificates: (message.certificates ?? []).map((certificate) => ({
      serial: certificate.serial ?? '',
      expiresMs: certificate.expiresMs ?? 0,
      ...(certificate.issuedMs && { issuedMs: certificate.issuedMs }),
      ...(certificate.issuer && { issuer: certificate.issuer }),
    })),
    createdMs: message.createdMs ?? 0,
  };
}

/** Encoded size of the users and roles in a backup. */
export function encodedSubjectsBytes({ byName }: Pick<Subjects, 'byName'>): number {
  let total = 0;
  for (const subject of byName.values()) total += encodedSizes.get(subject) ?? measure(subject);
  return total;
}

/** Every user change checks the total size, and encoding all users again would dominate its cost. */
const encodedSizes = new WeakMap<Subject, number>();

function measure(subject: Subject): number {
  const { length } = mokv.v1.StoredSubjects.encode({ subjects: [subject] }).finish();
  encodedSizes.set(subject, length);
  return length;
}
