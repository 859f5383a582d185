import { mokv } from '../../api/gen/messages.js';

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
  readonly certificates: { readonly serial: string; readonly expiresMs: number }[];
  readonly createdMs: number;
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
}

export const noSubjects: Subjects = { version: 0, loginKey: '', byName: new Map() };

/** The fields of the `setSubject` command. */
export interface SubjectChange {
  /**
   * The `Subjects.version` that the leader validated this change against. The change is rejected if any user or role
   * has changed since then.
   */
  readonly version: number;
  readonly name: string;
  /** The new definition of the user or role, or undefined to delete it. */
  readonly subject: Subject | undefined;
  /** A key for signing login tokens. Stored only if the cluster does not have one yet. */
  readonly loginKey: string;
}

export function withSubjectChange(before: Subjects, change: SubjectChange): Subjects {
  const byName = new Map(before.byName);
  if (change.subject === undefined) byName.delete(change.name);
  else byName.set(change.name, change.subject);
  return { version: before.version + 1, loginKey: before.loginKey || change.loginKey, byName };
}

/** The users and roles that replace the existing ones in a restore. */
export interface RestoredSubjects {
  readonly subjects: Subject[];
  /** A new token signing key, so that the restore invalidates all existing login tokens. */
  readonly loginKey: string;
}

export function subjectsAt(version: number, { subjects, loginKey }: RestoredSubjects): Subjects {
  return { version, loginKey, byName: new Map(subjects.map((one) => [one.name, one])) };
}

/**
 * Converts the users and roles to a protobuf message. The message includes the secret key that signs login tokens, so
 * it must not be written to backups.
 */
export function toSubjectsMessage({ byName, ...rest }: Subjects): mokv.v1.IStoredSubjects {
  return { ...rest, subjects: [...byName.values()] };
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
    })),
    createdMs: message.createdMs ?? 0,
  };
}

/** Encoded size of the users and roles in a backup. */
export function encodedSubjectsBytes({ byName }: Pick<Subjects, 'byName'>): number {
  return mokv.v1.StoredSubjects.encode({ subjects: [...byName.values()] }).finish().length;
}
