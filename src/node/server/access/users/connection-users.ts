import { MokvError } from '../../../../shared/errors.ts';
import type { AuthContext } from '../authentication.ts';
import { type ClusterUsers, type Credential, credentialReasons } from './cluster-users.ts';

const noCredential = new MokvError(
  'UNAUTHENTICATED',
  'the call has no client certificate and no token',
  {
    hint: 'set MOKV_TOKEN, or send the header "Authorization: Bearer TOKEN"',
    metadata: { reason: credentialReasons.none },
  },
);
const unknownToken = invalidToken('the token is unknown to this cluster, or was revoked');
const basicScheme = new MokvError('UNAUTHENTICATED', 'HTTP Basic authentication is not supported', {
  hint: 'send "Authorization: Bearer TOKEN"; POST /v3/auth/authenticate exchanges a password for a token',
  metadata: { reason: credentialReasons.invalid },
});

/** Who calls on one connection. Behind a proxy, each call may have the token of another user. */
export class ConnectionUsers {
  readonly #users: ClusterUsers;
  readonly #handshake: AuthContext;
  /** The name in the certificate. */
  readonly #name: string | undefined;
  #nameRestsOnCluster = false;
  /** The valid tokens that it has presented, by their hashes. Most connections have none. */
  #tokens: Map<string, Credential> | undefined;
  /** A token that comes again is not hashed again. */
  #last: { header: string; credential: Credential; auth: AuthContext } | undefined;

  constructor(users: ClusterUsers, handshake: AuthContext) {
    this.#users = users;
    this.#handshake = handshake;
    this.#name = handshake.sslPeerCertificate && `${handshake.sslPeerCertificate.subject.CN}`;
  }

  /** Whether it has presented a certificate, or a token that was still valid at the last `takeInvalidTokens`. */
  get isAuthenticated(): boolean {
    return this.#name !== undefined || this.#tokens !== undefined;
  }

  /** Who makes a call with this header. */
  authOf(header: string | undefined): AuthContext {
    if (this.#handshake.refusal !== undefined) return this.#handshake;
    if (header && this.#users.takesTokens) return this.#authOfToken(header);
    if (this.#name === undefined) return unauthenticated(noCredential);
    this.#nameRestsOnCluster ||= this.#users.has(this.#name);
    return this.#handshake;
  }

  /** A reason that concerns all users of the connection: the node is out of touch, or the certificate's user is gone. */
  reasonToClose(): string | undefined {
    if (this.#tokens === undefined && !this.#nameRestsOnCluster) return undefined;
    const doubt = this.#users.doubt();
    if (doubt !== undefined) return doubt.message;
    const isRemoved = this.#nameRestsOnCluster && !this.#users.has(`${this.#name}`);
    return isRemoved ? `user "${this.#name}" was removed` : undefined;
  }

  /** Forgets the tokens that have expired or were revoked. Returns the reason for each hash, or undefined for none. */
  takeInvalidTokens(): ReadonlyMap<string, string> | undefined {
    if (this.#tokens === undefined) return undefined;
    let reasons: Map<string, string> | undefined;
    for (const [hash, credential] of this.#tokens) {
      const reason = this.#users.lapseOf(credential);
      if (reason === undefined) continue;
      reasons = (reasons ?? new Map()).set(hash, reason);
      this.#tokens.delete(hash);
      this.#last = undefined;
    }
    if (this.#tokens.size === 0) this.#tokens = undefined;
    return reasons;
  }

  #authOfToken(header: string): AuthContext {
    const doubt = this.#users.doubt();
    if (doubt !== undefined) return unauthenticated(doubt);
    const known = this.#last?.header === header ? this.#last : undefined;
    const credential = known?.credential ?? this.#users.credentialOf(header);
    if (credential === undefined)
      return unauthenticated(/^basic /i.test(header) ? basicScheme : unknownToken);
    const lapse = this.#users.lapseOf(credential);
    if (lapse !== undefined) return unauthenticated(invalidToken(lapse));
    if (known !== undefined) return known.auth;
    this.#tokens = (this.#tokens ?? new Map()).set(credential.hash, credential);
    this.#last = { header, credential, auth: { ...this.#handshake, token: credential } };
    return this.#last.auth;
  }
}

function unauthenticated(refusal: MokvError): AuthContext {
  return { refusal, isUnauthenticated: true };
}

function invalidToken(reason: string): MokvError {
  return new MokvError('UNAUTHENTICATED', reason, {
    hint: "an administrator makes a new token with 'mokv token create USER'",
    metadata: { reason: credentialReasons.invalid },
  });
}
