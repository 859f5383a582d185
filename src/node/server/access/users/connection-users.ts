import { invitationName } from '../../../../shared/cluster/names.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { type AuthContext, describeNameless, nameInCertificate } from '../authentication.ts';
import { type FailedAttempt, RejectedCredential } from '../rejected-credential.ts';
import { type ClusterUsers, credentialReasons } from './cluster-users.ts';
import type { Credential } from './credential-index.ts';
import { identifyToken } from './secrets.ts';

const noCredential = new MokvError('UNAUTHENTICATED', 'no client certificate or token provided', {
  hint: 'send the header "Authorization: Bearer TOKEN", or present a client certificate (curl --cert FILE --key FILE)',
  metadata: { reason: credentialReasons.none },
});
const tokensDisabled = new MokvError('UNAUTHENTICATED', 'tokens are disabled', {
  hint: "ask an administrator to run 'mokv token enable', or use a certificate",
  metadata: { reason: credentialReasons.invalid },
});
const basicScheme = new MokvError('UNAUTHENTICATED', 'HTTP Basic authentication is not supported', {
  hint: 'send "Authorization: Bearer TOKEN"; POST /v3/auth/authenticate exchanges a password for a token',
  metadata: { reason: credentialReasons.invalid },
});
const invitationOnly = new MokvError(
  'UNAUTHENTICATED',
  'an invitation can only be used to join a node',
  {
    hint: "run 'MOKV_JOIN=TOKEN mokv serve' on the new machine",
  },
);

/** Tracks the users on one connection. Behind a proxy, each call may carry a different user's token. */
export class ConnectionUsers {
  readonly #users: ClusterUsers;
  readonly #handshake: AuthContext;
  /** The user that the client certificate names, if any. */
  readonly #name: string | undefined;
  #isClusterUser = false;
  /** Set once the certificate is revoked, if that happens after the handshake. */
  #revoked: AuthContext | undefined;
  #checkedVersion: object | undefined;
  /** Valid tokens presented on this connection, by hash. Allocated lazily because most connections have none. */
  #tokens: Map<string, Credential> | undefined;
  /** Caches the last token to avoid hashing it on every call. */
  #last: { header: string; credential: Credential; auth: AuthContext } | undefined;

  constructor(users: ClusterUsers, handshake: AuthContext) {
    this.#users = users;
    const { sslPeerCertificate: certificate, refusal } = handshake;
    const isInvitation = certificate?.subject?.CN === invitationName && refusal === undefined;
    this.#handshake = isInvitation
      ? { ...handshake, refusal: invitationOnly, isInvitation }
      : handshake;
    this.#name = certificate && nameInCertificate(certificate);
  }

  /**
   * Whether the client presented a user's certificate, or a token that was still valid at the last `takeInvalidTokens`.
   * Other connections have the limits of an unauthenticated client, even with a trusted certificate.
   */
  get isAuthenticated(): boolean {
    return this.#name !== undefined || this.#tokens !== undefined;
  }

  /** Authenticates a call with the given authorization header. */
  authenticate(header: string | undefined): AuthContext {
    if (this.#handshake.refusal !== undefined) return this.#handshake;
    const revoked = this.#checkRevoked();
    if (revoked !== undefined) return revoked;
    if (header && this.#users.acceptsTokens) return this.#authenticateToken(header);
    if (this.#isLockedOut) return unauthenticated(tokensDisabled);
    if (this.#name === undefined) return this.#withoutUser();
    this.#isClusterUser ||= this.#users.has(this.#name);
    return this.#handshake;
  }

  /** Returns why the whole connection must be closed, e.g. because the node is stale or the user was removed. */
  reasonToClose(): string | undefined {
    if (this.#isLockedOut) return tokensDisabled.message;
    const revoked = this.#checkRevoked()?.refusal;
    if (revoked !== undefined) return revoked.message;
    if (this.#tokens === undefined && !this.#isClusterUser) return undefined;
    const staleError = this.#users.stalenessError();
    if (staleError !== undefined) return staleError.message;
    const isRemoved = this.#isClusterUser && !this.#users.has(`${this.#name}`);
    return isRemoved ? `user "${this.#name}" was removed` : undefined;
  }

  /** Removes expired and revoked tokens. Returns the reasons by token hash, or undefined if none were removed. */
  takeInvalidTokens(): ReadonlyMap<string, string> | undefined {
    if (this.#tokens === undefined) return undefined;
    let reasons: Map<string, string> | undefined;
    for (const [hash, credential] of this.#tokens) {
      const reason = this.#users.invalidReason(credential);
      if (reason === undefined) continue;
      reasons = (reasons ?? new Map()).set(hash, reason);
      this.#tokens.delete(hash);
      this.#last = undefined;
    }
    if (this.#tokens.size === 0) this.#tokens = undefined;
    return reasons;
  }

  /** Authenticates a call that has neither a token nor a user's certificate. It may log in, if logins are possible. */
  #withoutUser(): AuthContext {
    const { sslPeerCertificate: certificate } = this.#handshake;
    if (certificate === undefined) return unauthenticated(noCredential);
    // `Authentication` rejects these later, so that the audit record has the request's key.
    if (certificate.ca || !this.#users.acceptsTokens) return this.#handshake;
    const refusal = new MokvError('UNAUTHENTICATED', describeNameless(certificate), {
      hint: "log in, send a token, or use a certificate with a user's name as its only CN",
      // As in etcd, only an absent CN is reported as "user name is empty", which makes etcd clients log in.
      metadata: certificate.subject?.CN ? {} : { reason: credentialReasons.none },
    });
    return { ...this.#handshake, ...unauthenticated(refusal) };
  }

  /** Whether the connection relies on tokens, which have been disabled since its handshake. */
  get #isLockedOut(): boolean {
    const hasCertificate = this.#handshake.sslPeerCertificate !== undefined;
    return (!hasCertificate || this.#tokens !== undefined) && !this.#users.acceptsTokens;
  }

  #checkRevoked(): AuthContext | undefined {
    const { revoked } = this.#users;
    const { version } = revoked;
    if (version === this.#checkedVersion) return this.#revoked;
    this.#checkedVersion = version;
    const { sslPeerCertificate: certificate, refusal: earlier } = this.#handshake;
    const refusal = certificate && !earlier && revoked.check(this.#name ?? '', certificate);
    if (refusal) this.#revoked = { ...this.#handshake, refusal };
    return this.#revoked;
  }

  #authenticateToken(header: string): AuthContext {
    const staleError = this.#users.stalenessError();
    if (staleError !== undefined) return unauthenticated(staleError);
    const known = this.#last?.header === header ? this.#last : undefined;
    const credential = known?.credential ?? this.#users.findCredential(header);
    if (credential === undefined)
      return unauthenticated(/^basic /i.test(header) ? basicScheme : unknownToken(header));
    const invalidReason = this.#users.invalidReason(credential);
    if (invalidReason !== undefined) {
      const { user, id: token, hash } = credential;
      const reason = this.#users.hasCredential(hash) ? 'expired-token' : 'invalid-token';
      return unauthenticated(invalidToken(invalidReason, { reason, user, token }));
    }
    if (known !== undefined) return known.auth;
    this.#tokens = (this.#tokens ?? new Map()).set(credential.hash, credential);
    const token = { ...credential, needsSwitch: this.#users.tokenSetting === undefined };
    this.#last = { header, credential, auth: { ...this.#handshake, token } };
    return this.#last.auth;
  }
}

function unauthenticated(refusal: MokvError): AuthContext {
  return { refusal, isUnauthenticated: true };
}

function unknownToken(header: string): MokvError {
  return invalidToken('unknown or revoked token', {
    reason: 'invalid-token',
    ...identifyToken(header),
  });
}

function invalidToken(message: string, attempt: FailedAttempt): MokvError {
  return new RejectedCredential(message, attempt, {
    hint: "ask an administrator to create a new token with 'mokv token create USER'",
    metadata: { reason: credentialReasons.invalid },
  });
}
