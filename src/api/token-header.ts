import type { Validity } from '../shared/net/certificate-validity.ts';

/**
 * A token doesn't reveal its owner or expiry. A client that wants to know them adds this header to any call, and the
 * server answers in a response header of the same name, even for an expired token.
 */
export const tokenInfoHeader = 'mokv-token-info';

/** `expiryMs` is Infinity for a token that never expires. */
export interface CredentialInfo extends Validity {
  readonly user: string;
}

export function formatTokenInfo(token: {
  readonly user: string;
  readonly createdMs: number;
  readonly expiresMs: number;
}): string {
  return `${token.user} ${token.createdMs} ${token.expiresMs}`;
}

export function parseTokenInfo(text: string): CredentialInfo | undefined {
  const [, user, created, expires] = /^(\S+) (\d{1,15}) (\d{1,15})\b/.exec(text) ?? [];
  if (user === undefined) return undefined;
  const expiryMs = Number(expires) || Number.POSITIVE_INFINITY;
  return { user, validFromMs: Number(created), expiryMs };
}
