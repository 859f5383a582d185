import type { PeerCertificate } from 'node:tls';
import { isUserName, userNameRule } from '../../../shared/cluster/names.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { AuditedCaller, PresentedToken } from '../audit.ts';
import { RejectedCredential } from './rejected-credential.ts';

/** The certificate fields that identify the caller. TLS has already verified the chain. */
export type CallerCertificate = Pick<PeerCertificate, 'ca' | 'subject' | 'valid_from' | 'valid_to'>;

/** The caller's credentials. */
export interface AuthContext {
  /** The certificate that the client presented in the TLS handshake. */
  readonly sslPeerCertificate?: PeerCertificate;
  /** The call's validated API or login token. Its user takes precedence over the certificate's. */
  readonly token?: PresentedToken & { readonly user: string };
  /**
   * Set if the error in `refusal` is due to a missing or invalid token. The caller may then still use methods that need
   * no authentication.
   */
  readonly isUnauthenticated?: true;
  /** Set if the error in `refusal` is due to an invitation's certificate, which can only be redeemed. */
  readonly isInvitation?: true;
  /** If set, the call fails with this error regardless of its certificate. */
  readonly refusal?: MokvError | undefined;
  /** The caller as authenticated by the node that forwarded the call. Never set on client connections. */
  readonly forwarded?: AuditedCaller;
}

export interface AuthenticatedCall {
  getAuthContext(): AuthContext;
}

type Identity =
  | {
      readonly type: 'user';
      readonly user: string;
      readonly validFromMs: number;
      readonly validToMs: number;
    }
  | { readonly type: 'refused'; readonly error: MokvError };

/**
 * Identifies the caller by token or client certificate. An invalid certificate is rejected even with a valid token.
 * Certificates are parsed once per connection, but expiry is checked on every call because a connection can outlive its
 * certificate.
 */
export class Authentication {
  readonly #now: () => number;
  readonly #identityCache = new WeakMap<PeerCertificate, Identity>();

  /** @param now Unix milliseconds. */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** Returns the caller's user name. @throws UNAUTHENTICATED if the credentials are missing or invalid */
  userOf(call: AuthenticatedCall): string {
    const { sslPeerCertificate: certificate, refusal, token } = call.getAuthContext();
    if (refusal !== undefined) throw refusal;
    const owner = certificate && this.#ownerOf(certificate);
    const user = token?.user ?? owner;
    if (user === undefined) throw unauthenticatedError('the connection has no client certificate');
    return user;
  }

  #ownerOf(certificate: PeerCertificate): string {
    let identity = this.#identityCache.get(certificate);
    if (identity === undefined) {
      identity = parseIdentity(certificate);
      this.#identityCache.set(certificate, identity);
    }
    return requireUser(identity, this.#now());
  }
}

/**
 * Returns the user name in a verified certificate.
 * @throws UNAUTHENTICATED
 */
export function userOfCertificate(certificate: CallerCertificate, nowMs: number): string {
  return requireUser(parseIdentity(certificate), nowMs);
}

function requireUser(identity: Identity, nowMs: number): string {
  if (identity.type === 'refused') throw identity.error;
  if (nowMs > identity.validToMs) {
    const { user } = identity;
    throw new RejectedCredential(
      `the certificate of "${user}" has expired`,
      { reason: 'expired-certificate', user },
      {
        hint: `get a new access file ('mokv user issue ${user} --out FILE'), or renew the certificate ('mokv cert renew')`,
      },
    );
  }
  if (nowMs < identity.validFromMs) {
    throw unauthenticatedError(`the certificate of "${identity.user}" is not valid yet`);
  }
  return identity.user;
}

function parseIdentity(certificate: CallerCertificate): Identity {
  const name: unknown = certificate.subject.CN;
  if (certificate.ca)
    return invalidIdentity('a CA certificate cannot be used as a client certificate');
  if (Array.isArray(name)) return invalidIdentity('the certificate has more than one CN');
  if (typeof name !== 'string') return invalidIdentity('the certificate has no CN');
  if (!isUserName(name)) return invalidIdentity(`the CN ${quoted(name)} is not a valid user name`);
  return {
    type: 'user',
    user: name,
    validFromMs: Date.parse(certificate.valid_from),
    validToMs: Date.parse(certificate.valid_to),
  };
}

function invalidIdentity(reason: string): Identity {
  return { type: 'refused', error: unauthenticatedError(reason) };
}

function unauthenticatedError(reason: string): MokvError {
  return new MokvError('UNAUTHENTICATED', reason, {
    hint: `use a client certificate with the user name as its only CN: ${userNameRule}`,
  });
}
