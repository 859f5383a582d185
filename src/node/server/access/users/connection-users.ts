import { MokvError } from '../../../../shared/errors.ts';
import type { AuthContext } from '../authentication.ts';
import { type ClusterUsers, type Credential, credentialReasons } from './cluster-users.ts';

const noCredential = new MokvError('UNAUTHENTICATED', 'no client certificate or token provided', {
  hint: 'set MOKV_TOKEN, or send the header "Authorization: Bearer TOKEN"',
  metadata: { reason: credentialReasons.none },
});
const unknownToken = invalidToken('unknown or revoked token');
const basicScheme = new MokvError('UNAUTHENTICATED', 'HTTP Basic authentication is not supported', {
  hint: 'send "Authorization: Bearer TOKEN"; POST /v3/auth/authenticate exchanges a password for a token',
  metadata: { reason: credentialReasons.invalid },
});

/** Tracks the users on one connection. Behind a proxy, each call may carry a different user's token. */
export class ConnectionUsers {
  readonly #users: ClusterUsers;
  readonly #handshake: AuthContext;
  /** The client certificate's CN. */
  readonly #name: string | undefined;
  #nameRestsOnCluster = false;
  /** Valid tokens presented on this connection, by hash. Allocated lazily because most connections have none. */
  #tokens: Map<string, Credential> | undefined;
  /** Caches the last token to avoid hashing it on every call. */
  #last: { header: string; credential: Credential; auth: AuthContext } | undefined;

  constructor(users: ClusterUsers, handshake: AuthContext) {
    this.#users = users;
    this.#handshake = handshake;
    this.#name = handshake.sslPeerCertificate && `${handshake.sslPeerCertificate.subject.CN}`;
  }

  /** Whether the client presented a certificate, or a token that was still valid at the last `takeInvalidTokens`. */
  get isAuthenticated(): boolean {
    return this.#name !== undefined || this.#tokens !== undefined;
  }

  /** Authenticates a call with the given authorization header. */
  authOf(header: string | undefined): AuthContext {
    if (this.#handshake.refusal !== undefined) return this.#handshake;
    if (header && this.#users.takesTokens) return this.#authOfToken(header);
    if (this.#name === undefined) return unauthenticated(noCredential);
    this.#nameRestsOnCluster ||= this.#users.has(this.#name);
    return this.#handshake;
  }

  /** Returns why the whole connection must be closed: the node is stale, or the certificate's user was removed. */
  reasonToClose(): string | undefined {
    if (this.#tokens === undefined && !this.#nameRestsOnCluster) return undefined;
    const doubt = this.#users.doubt();
    if (doubt !== undefined) return doubt.message;
    const isRemoved = this.#nameRestsOnCluster && !this.#users.has(`${this.#name}`);
    return isRemoved ? `user "${this.#name}" was removed` : undefined;
  }

  /** Removes expired and revoked tokens. Returns the reasons by token hash, or undefined if none were removed. */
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
    hint: "ask an administrator to create a new token with 'mokv token create USER'",
    metadata: { reason: credentialReasons.invalid },
  });
}
