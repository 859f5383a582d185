import { expiresSoon, type Validity } from '../net/certificate-validity.ts';

const limits = {
  /** How long an expired credential is still reported. */
  recentMs: 7 * 86_400_000,
  /** A credential that was issued for at most this long is meant to expire, so it never raises an alert. */
  shortLivedMs: 7 * 86_400_000,
} as const;

type Message<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | null };

/** A user, either as stored or as listed by the API. */
type User = Message<{
  name: string;
  createdMs: number;
  tokens: readonly Message<{ id: string; note: string; createdMs: number; expiresMs: number }>[];
  certificates: readonly Message<{ serial: string; issuedMs: number; expiresMs: number }>[];
}>;

export interface UserCredential extends Validity {
  readonly user: string;
  readonly kind: 'certificate' | 'token';
  /** The serial number or token ID. */
  readonly id: string;
  readonly note: string;
  /** Set if `validFromMs` is only a lower bound, so that a short-lived credential may look long-lived. */
  readonly isUndated?: true;
}

export interface DueCredential extends UserCredential {
  readonly state: 'expiring' | 'expired';
}

/**
 * Finds the credentials that expire soon or expired recently, and have not been replaced. Sorted by expiry. Tokens
 * count only while the cluster accepts them.
 */
export function findDueCredentials(
  users: Iterable<User>,
  { nowMs, acceptsTokens }: { readonly nowMs: number; readonly acceptsTokens: boolean },
): DueCredential[] {
  const due: DueCredential[] = [];
  for (const user of users) {
    const all = [...certificatesOf(user), ...(acceptsTokens ? tokensOf(user) : [])];
    for (const one of all) {
      if (!expiresSoon(one, nowMs) || nowMs - one.expiryMs > limits.recentMs) continue;
      if (all.findLast((next) => replaces(next, one))) continue;
      due.push({ ...one, state: one.expiryMs > nowMs ? 'expiring' : 'expired' });
    }
  }
  return due.sort((a, b) => a.expiryMs - b.expiryMs);
}

/** False for an undated certificate that may be long-lived, because an expiry without an alert can lock a user out. */
export function isShortLived({ validFromMs, expiryMs }: Validity): boolean {
  return expiryMs - validFromMs <= limits.shortLivedMs;
}

/**
 * Whether `next` was presumably issued to take over from `old`. Different notes indicate different purposes, and a
 * short-lived credential is only a stopgap for a long-lived one.
 */
function replaces(next: UserCredential, old: UserCredential): boolean {
  if (next.validFromMs < old.validFromMs || next.expiryMs <= old.expiryMs) return false;
  if (isShortLived(next) && !isShortLived(old) && !old.isUndated) return false;
  return next.note === old.note || (next.kind === old.kind && !(next.note && old.note));
}

function certificatesOf({ name, createdMs, certificates }: User): UserCredential[] {
  return (certificates ?? []).map(({ serial, issuedMs, expiresMs }) => ({
    user: name ?? '',
    kind: 'certificate',
    id: serial ?? '',
    note: '',
    // A record from before cluster version 12 has no issue time, but cannot be older than its user.
    validFromMs: issuedMs || createdMs || 0,
    expiryMs: expiresMs ?? 0,
    ...(!issuedMs && { isUndated: true }),
  }));
}

function tokensOf({ name, tokens }: User): UserCredential[] {
  return (tokens ?? []).map(({ id, note, createdMs, expiresMs }) => ({
    user: name ?? '',
    kind: 'token',
    id: id ?? '',
    note: note ?? '',
    validFromMs: createdMs ?? 0,
    expiryMs: expiresMs || Number.POSITIVE_INFINITY,
  }));
}
