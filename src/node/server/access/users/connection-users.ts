import { MokvError } from '../../../../shared/errors.ts';
import type { AuthContext } from '../authentication.ts';
import { type ClusterUsers, type Credential, credentialReasons } from './cluster-users.ts';

const limits = {
  /** A connection without a certificate has this long to show a token. */
  strangerMs: 10_000,
} as const;

const noCredential = new MokvError(
  'UNAUTHENTICATED',
  'the call has no client certificate and no token',
  {
    hint: 'set MOKV_TOKEN, or send the header "Authorization: Bearer TOKEN"',
    metadata: { reason: credentialReasons.none },
  },
);
const unknownToken = invalidToken('the token is unknown to this cluster, or was revoked');

/** Who calls on one connection. Behind a proxy, each call may have the token of another user. */
export class ConnectionUsers {
  readonly #users: ClusterUsers;
  readonly #handshake: AuthContext;
  /** The name in the certificate. */
  readonly #name: string | undefined;
  readonly #openedMs = performance.now();
  #nameRestsOnCluster = false;
  /** By their hashes. Most connections have none. */
  #shown: Map<string, Credential> | undefined;
  /** A token that comes again is not hashed again. */
  #last: { header: string; credential: Credential; auth: AuthContext } | undefined;

  constructor(users: ClusterUsers, handshake: AuthContext) {
    this.#users = users;
    this.#handshake = handshake;
    this.#name = handshake.sslPeerCertificate && `${handshake.sslPeerCertificate.subject.CN}`;
  }

  /** Whether it has shown neither a certificate nor a valid token so far. */
  get isStranger(): boolean {
    return this.#name === undefined && this.#shown === undefined;
  }

  /** Who makes a call with this header. */
  authOf(header: string | undefined): AuthContext {
    if (this.#handshake.refusal !== undefined) return this.#handshake;
    if (header && this.#users.takesTokens) return this.#authOfToken(header);
    if (this.#name === undefined) return stranger(noCredential);
    this.#nameRestsOnCluster ||= this.#users.has(this.#name);
    return this.#handshake;
  }

  /** Why the connection must end; undefined while all that it has shown holds. */
  lapse(): string | undefined {
    if (this.isStranger) {
      const isLate = performance.now() - this.#openedMs > limits.strangerMs;
      return isLate ? 'no token has come in time' : undefined;
    }
    if (this.#shown === undefined && !this.#nameRestsOnCluster) return undefined;
    const doubt = this.#users.doubt();
    if (doubt !== undefined) return doubt.message;
    const shown = [...(this.#shown?.values() ?? [])];
    for (const credential of shown) {
      const lapse = this.#users.lapseOf(credential);
      if (lapse === undefined) continue;
      const isShared = shown.some(({ user }) => user !== credential.user);
      return isShared ? 'one of the tokens on this connection has ended' : lapse;
    }
    const isRemoved = this.#nameRestsOnCluster && !this.#users.has(`${this.#name}`);
    return isRemoved ? `user "${this.#name}" was removed` : undefined;
  }

  #authOfToken(header: string): AuthContext {
    const doubt = this.#users.doubt();
    if (doubt !== undefined) return stranger(doubt);
    const known = this.#last?.header === header ? this.#last : undefined;
    const credential = known?.credential ?? this.#users.credentialOf(header);
    if (credential === undefined) return stranger(unknownToken);
    const lapse = this.#users.lapseOf(credential);
    if (lapse !== undefined) return stranger(invalidToken(lapse));
    if (known !== undefined) return known.auth;
    this.#shown = (this.#shown ?? new Map()).set(credential.hash, credential);
    this.#last = { header, credential, auth: { ...this.#handshake, token: credential } };
    return this.#last.auth;
  }
}

function stranger(refusal: MokvError): AuthContext {
  return { refusal, isStranger: true };
}

function invalidToken(reason: string): MokvError {
  return new MokvError('UNAUTHENTICATED', reason, {
    hint: "an administrator makes a new token with 'mokv token create USER'",
    metadata: { reason: credentialReasons.invalid },
  });
}
