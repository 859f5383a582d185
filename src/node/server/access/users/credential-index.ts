import { noSubjects, type Subject, type Subjects } from '../../../kv/subjects.ts';

/** Used as the token ID for password logins. */
export const passwordId = 'password';

/** A token or a password. */
export interface Credential {
  readonly user: string;
  readonly id: string;
  readonly hash: string;
  readonly createdMs: number;
  /** Unix milliseconds, or 0 for no expiry. */
  readonly expiresMs: number;
}

/** Finds credentials by hash. Only the users that changed since the last lookup are indexed again. */
export class CredentialIndex {
  readonly #byHash = new Map<string, Credential>();
  #indexed = noSubjects.byName;

  find({ byName }: Subjects, hash: string): Credential | undefined {
    if (byName !== this.#indexed) {
      for (const old of changedCredentials(this.#indexed, byName)) this.#byHash.delete(old.hash);
      for (const added of changedCredentials(byName, this.#indexed))
        this.#byHash.set(added.hash, added);
      this.#indexed = byName;
    }
    return this.#byHash.get(hash);
  }
}

/** Returns the credentials of the users that are missing from `other`, or differ there. */
function changedCredentials(users: Subjects['byName'], other: Subjects['byName']): Credential[] {
  return [...users.values()].filter((user) => other.get(user.name) !== user).flatMap(credentialsOf);
}

function credentialsOf({ name: user, tokens, passwordHash }: Subject): Credential[] {
  const password = passwordHash
    ? [{ id: passwordId, hash: passwordHash, createdMs: 0, expiresMs: 0 }]
    : [];
  return [...tokens, ...password].map(({ id, hash, createdMs, expiresMs }) => ({
    user,
    id,
    hash,
    createdMs,
    expiresMs,
  }));
}
