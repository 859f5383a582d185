import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { isUserName } from '../../../../shared/cluster/names.ts';
import { sha256Of } from '../../../../shared/sha256.ts';
import { loginPrefix } from '../../../../shared/text/secret-text.ts';
import type { Subject, Subjects } from '../../../kv/subjects.ts';
import { scrypt } from './scrypt-thread.ts';

/**
 * Generates a token with 224 random bits, so a fast hash is sufficient. The token fits in 80 columns but is too long to
 * be a valid user name. The prefix lets secret scanners detect leaks.
 */
export function newToken(): {
  readonly id: string;
  readonly secret: string;
  readonly hash: string;
} {
  const id = randomBytes(6).toString('hex');
  const secret = `mokv_${id}_${randomBytes(28).toString('hex')}`;
  return { id, secret, hash: sha256Of(secret) };
}

export function isTokenId(text: string): boolean {
  return /^[0-9a-f]{12}$/.test(text);
}

/** Extracts the public part of an unverified token: its ID or, for a login token, its user. */
export function identifyToken(text: string): { readonly token?: string; readonly user?: string } {
  const user = nameInLoginToken(text);
  if (isUserName(user)) return { user };
  const [, token] = /mokv_([0-9a-f]{12})_/.exec(text) ?? [];
  return token ? { token } : {};
}

/** Hashes a password with the salt from `stored`, for comparison, or with a new salt if `stored` is empty. */
export async function hashPassword(password: string, stored = ''): Promise<string> {
  const [, salt = randomBytes(16).toString('base64url')] = stored.split('$');
  const hash = await scrypt(password, Buffer.from(salt, 'base64url'));
  return `scrypt$${salt}$${hash.toString('base64url')}`;
}

export function newLoginKey(): string {
  return randomBytes(32).toString('base64url');
}

/**
 * Creates a stateless login token. The signature covers the password hash, so a password change invalidates the token.
 * etcd clients log in often, the Go client for every stream, so a login needs no log entry. Backups omit the signing
 * key, which could impersonate any user.
 *
 * The token does not expire, because python-etcd3 never logs in again, and jetcd and Node's etcd3 do not refresh it for
 * watches or leases.
 */
export function createLoginToken({ loginKey }: Subjects, { name, passwordHash }: Subject): string {
  return `${loginPrefix}${name}:${hmacSign(loginKey, `${name}:${passwordHash}`)}`;
}

/** Returns the login token's user, or undefined if the signature is not valid for the current password. */
export function verifyLoginToken(subjects: Subjects, text: string): Subject | undefined {
  const user = subjects.byName.get(nameInLoginToken(text));
  if (!user?.passwordHash || !subjects.loginKey) return undefined;
  return isSameSecret(text, createLoginToken(subjects, user)) ? user : undefined;
}

/** The name may contain colons, but the signature after it cannot. */
function nameInLoginToken(text: string): string {
  return /mokv-login:(\S{1,64}):/.exec(text)?.[1] ?? '';
}

export function hmacSign(key: string | Buffer, text: string): string {
  return createHmac('sha256', key).update(text).digest('base64url');
}

export function isSameSecret(one: string, other: string): boolean {
  const [a, b] = [Buffer.from(one), Buffer.from(other)];
  return a.length === b.length && timingSafeEqual(a, b);
}
