import { mokv } from '../../api/gen/messages.js';

const limits = {
  /** All subjects fit into one command, so a restore replaces them in one step. */
  bytesMax: 1024 * 1024,
} as const;

export const subjectsBytesMax = limits.bytesMax;

/** A user or a role, as StoredSubject of log.proto describes it. */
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

/** The users and roles of the cluster. A change makes another object. The store keeps them, and decides nothing by them. */
export interface Subjects {
  /** Counts the changes. */
  readonly version: number;
  /** Signs log-ins. It is empty before the first change, and in no backup. */
  readonly loginKey: string;
  readonly byName: ReadonlyMap<string, Subject>;
}

export const noSubjects: Subjects = { version: 0, loginKey: '', byName: new Map() };

/** The fields of the command `setSubject`. */
export interface SubjectChange {
  /** The version for which the leader has checked the change. At any other it is rejected. */
  readonly version: number;
  readonly name: string;
  /** Undefined removes it. */
  readonly subject: Subject | undefined;
  /** Taken if there is none yet. */
  readonly loginKey: string;
}

export function subjectsAfter(before: Subjects, change: SubjectChange): Subjects {
  const byName = new Map(before.byName);
  if (change.subject === undefined) byName.delete(change.name);
  else byName.set(change.name, change.subject);
  return { version: before.version + 1, loginKey: before.loginKey || change.loginKey, byName };
}

/** What a restore puts in the place of all users and roles. */
export interface RestoredSubjects {
  readonly subjects: Subject[];
  /** A new one, so that no log-in outlasts the restore. */
  readonly loginKey: string;
}

export function subjectsAt(version: number, { subjects, loginKey }: RestoredSubjects): Subjects {
  return { version, loginKey, byName: new Map(subjects.map((one) => [one.name, one])) };
}

/** It has the login key, so it is not for a backup. */
export function messageOfSubjects({ byName, ...rest }: Subjects): mokv.v1.IStoredSubjects {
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

/** What they take in a backup. */
export function bytesOfSubjects({ byName }: Pick<Subjects, 'byName'>): number {
  return mokv.v1.StoredSubjects.encode({ subjects: [...byName.values()] }).finish().length;
}
