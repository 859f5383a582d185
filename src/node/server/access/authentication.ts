import type { PeerCertificate } from 'node:tls';
import { isUserName, userNameRule } from '../../../shared/cluster/names.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { AuditedCaller } from '../audit.ts';

/** The fields of a certificate that decide who its owner is. TLS has already verified its chain. */
export type CallerCertificate = Pick<PeerCertificate, 'ca' | 'subject' | 'valid_from' | 'valid_to'>;

/** Who is at the other end of a call. */
export interface AuthContext {
  /** The certificate that the client has shown in its TLS handshake. */
  readonly sslPeerCertificate?: PeerCertificate;
  /** The valid token or log-in of the call. It names the user in place of the certificate. */
  readonly token?: { readonly user: string; readonly id: string; readonly hash: string };
  /** The refusal is for a missing or invalid token, and does not apply to the methods that anybody may call. */
  readonly isUnauthenticated?: true;
  /** The error for the call, whatever its certificate contains. */
  readonly refusal?: MokvError | undefined;
  /** The caller whom another node of the cluster has authenticated. No connection of a client has it. */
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
 * Finds the user of a call from its token or the certificate of its connection. A token never makes up for a bad
 * certificate. A certificate is read once per connection. Its expiry is checked for every call, because a connection may
 * outlive its certificate.
 */
export class Authentication {
  readonly #now: () => number;
  readonly #known = new WeakMap<PeerCertificate, Identity>();

  /** @param now Unix milliseconds. */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** @throws UNAUTHENTICATED */
  userOf(call: AuthenticatedCall): string {
    const { sslPeerCertificate: certificate, refusal, token } = call.getAuthContext();
    if (refusal !== undefined) throw refusal;
    const owner = certificate && this.#ownerOf(certificate);
    const user = token?.user ?? owner;
    if (user === undefined) throw unauthenticated('the connection has no client certificate');
    return user;
  }

  #ownerOf(certificate: PeerCertificate): string {
    let identity = this.#known.get(certificate);
    if (identity === undefined) {
      identity = identityOf(certificate);
      this.#known.set(certificate, identity);
    }
    return checkedUser(identity, this.#now());
  }
}

/** The user that a verified certificate names. @throws UNAUTHENTICATED */
export function userOfCertificate(certificate: CallerCertificate, nowMs: number): string {
  return checkedUser(identityOf(certificate), nowMs);
}

function checkedUser(identity: Identity, nowMs: number): string {
  if (identity.type === 'refused') throw identity.error;
  if (nowMs > identity.validToMs) {
    throw unauthenticated(`the certificate of "${identity.user}" has expired`);
  }
  if (nowMs < identity.validFromMs) {
    throw unauthenticated(`the certificate of "${identity.user}" is not valid yet`);
  }
  return identity.user;
}

function identityOf(certificate: CallerCertificate): Identity {
  const name: unknown = certificate.subject.CN;
  if (certificate.ca) return refused('the certificate is one of a certificate authority');
  if (Array.isArray(name)) return refused('the certificate has more than one CN');
  if (typeof name !== 'string') return refused('the certificate has no CN');
  if (!isUserName(name)) return refused(`the CN ${quoted(name)} is no user name`);
  return {
    type: 'user',
    user: name,
    validFromMs: Date.parse(certificate.valid_from),
    validToMs: Date.parse(certificate.valid_to),
  };
}

function refused(reason: string): Identity {
  return { type: 'refused', error: unauthenticated(reason) };
}

function unauthenticated(reason: string): MokvError {
  return new MokvError('UNAUTHENTICATED', reason, {
    hint: `use a client certificate whose one CN is the user: ${userNameRule}`,
  });
}
