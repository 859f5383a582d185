import type { PeerCertificate } from 'node:tls';
import { isUserName, userNameRule } from '../../../shared/cluster/names.ts';
import { MokvError } from '../../../shared/errors.ts';
import { sh } from '../../../shared/text/hint.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { AuditedCaller, CertificateName, PresentedToken } from '../audit.ts';
import { describeCertificateOf, RejectedCredential } from './rejected-credential.ts';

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

interface Identity {
  /** The user, or the error for a certificate that names none. */
  readonly user: string | MokvError;
  readonly validFromMs: number;
  readonly validToMs: number;
}

/**
 * Identifies the caller by token or client certificate. A token takes precedence, so the certificate then need not name
 * a user, but it must still be valid. Certificates are parsed once per connection, but expiry is checked on every call
 * because a connection can outlive its certificate.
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
    return requireUser(user);
  }

  #ownerOf(certificate: PeerCertificate): Identity['user'] {
    const identity = this.#identityCache.getOrInsertComputed(certificate, () =>
      parseIdentity(certificate),
    );
    return validOwnerOf(identity, this.#now());
  }
}

/**
 * Returns the user name in a verified certificate.
 * @throws UNAUTHENTICATED
 */
export function userOfCertificate(certificate: CallerCertificate, nowMs: number): string {
  return requireUser(validOwnerOf(parseIdentity(certificate), nowMs));
}

/** Returns the user that a certificate names, if any. Does not check whether it is valid. */
export function nameInCertificate({ ca, subject }: CertificateName): string | undefined {
  const name: unknown = subject?.CN;
  return !ca && typeof name === 'string' && isUserName(name) ? name : undefined;
}

/** Says why a client certificate names no user. */
export function describeNameless({ subject }: CallerCertificate): string {
  const name: unknown = subject?.CN;
  if (Array.isArray(name)) return 'the certificate has more than one CN';
  if (typeof name !== 'string') return 'the certificate has no CN';
  return `the CN ${quoted(name)} is not a valid user name`;
}

function requireUser(user: Identity['user']): string {
  if (typeof user !== 'string') throw user;
  return user;
}

function validOwnerOf({ user, validFromMs, validToMs }: Identity, nowMs: number): Identity['user'] {
  if (nowMs >= validFromMs && nowMs <= validToMs) return user;
  const name = typeof user === 'string' ? user : undefined;
  const certificate = describeCertificateOf(name);
  if (nowMs < validFromMs) throw unauthenticatedError(`${certificate} is not valid yet`);
  throw new RejectedCredential(
    `${certificate} has expired`,
    { reason: 'expired-certificate', ...(name && { user: name }) },
    {
      hint: name
        ? `get a new access file ('${sh`mokv user issue ${name} --out=FILE`}'), or renew the certificate ('mokv cert renew')`
        : 'get a new certificate from its CA',
    },
  );
}

function parseIdentity(certificate: CallerCertificate): Identity {
  if (certificate.ca)
    throw unauthenticatedError('a CA certificate cannot be used as a client certificate');
  return {
    user:
      nameInCertificate(certificate) ??
      unauthenticatedError(
        describeNameless(certificate),
        "to use a password, run 'mokv token enable'; or ",
      ),
    validFromMs: Date.parse(certificate.valid_from),
    validToMs: Date.parse(certificate.valid_to),
  };
}

function unauthenticatedError(reason: string, otherFix = ''): MokvError {
  return new MokvError('UNAUTHENTICATED', reason, {
    hint: `${otherFix}use a client certificate with the user name as its only CN: ${userNameRule}`,
  });
}
