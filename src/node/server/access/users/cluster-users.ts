import { MokvError } from '../../../../shared/errors.ts';
import { sha256Of } from '../../../../shared/sha256.ts';
import { sh } from '../../../../shared/text/hint.ts';
import { unixTimeMs } from '../../../../shared/time/unix-time.ts';
import type { Subjects } from '../../../kv/subjects.ts';
import { noTrust, type Trust } from '../../../kv/trust.ts';
import type { LocalNode } from '../../local-node.ts';
import { type AuthContext, nameInCertificate } from '../authentication.ts';
import type { Authorization } from '../authorization.ts';
import type { Policy } from '../policy.ts';
import { RejectedCredential } from '../rejected-credential.ts';
import { type Credential, CredentialIndex, passwordId } from './credential-index.ts';
import { type PasswordCaller, PasswordQueue } from './passwords.ts';
import { RevokedCertificates } from './revoked-certificates.ts';
import { createLoginToken, verifyLoginToken } from './secrets.ts';

/** Values of `reason` in error metadata, which the etcd API maps to etcd's error strings. */
export const credentialReasons = {
  none: 'no-credential',
  invalid: 'invalid-token',
  password: 'wrong-password',
} as const;

type UsersNode = Pick<LocalNode, 'id' | 'leader' | 'summary' | 'freshness' | 'isDiverged'>;

/**
 * This node's view of cluster users and roles. Merges their rules with the policy file and verifies their credentials.
 */
export class ClusterUsers {
  /** Whether this node's `client-auth` setting allows tokens. Undefined if it has no such setting. */
  readonly tokenSetting: boolean | undefined;
  readonly passwords = new PasswordQueue();
  readonly revoked: RevokedCertificates;
  readonly #node: UsersNode;
  readonly #files: Pick<Authorization, 'policy'>;
  readonly #logged: () => Trust;
  #wasFresh = false;
  #merged:
    | { file: Policy; byName: Subjects['byName']; isWhole: boolean; policy: Policy }
    | undefined;
  readonly #credentials = new CredentialIndex();

  /**
   * `logged` returns the trust changes in a restarted node's Raft log, until the node has caught up. It serves calls
   * while it replays the log, and without a quorum it never learns that the last entries were committed.
   */
  constructor(
    node: UsersNode,
    files: Pick<Authorization, 'policy'>,
    tokenSetting: boolean | undefined,
    logged = (): Trust => noTrust,
  ) {
    this.#node = node;
    this.#files = files;
    this.revoked = new RevokedCertificates(node, files, logged);
    this.#logged = logged;
    this.tokenSetting = tokenSetting;
  }

  get acceptsTokens(): boolean {
    return this.tokenSetting ?? this.#isSwitchedOn;
  }

  get #isSwitchedOn(): boolean {
    return this.#node.summary.subjects.trust.acceptsTokens || this.#logged().acceptsTokens;
  }

  /**
   * The active access policy: the policy file merged with the rules stored in the cluster. On a stale node, the
   * cluster's rules may be outdated, so users and roles listed in the file get only the file's rules. Other users keep
   * their rules for calls in flight, but `check` rejects their new calls so that they fail over to another node.
   */
  get policy(): Policy {
    const file = this.#files.policy;
    const { byName } = this.#node.summary.subjects;
    if (byName.size === 0) return file;
    const isWhole = this.#wasFresh || this.#checkFreshness();
    const last = this.#merged;
    if (last?.file === file && last.byName === byName && last.isWhole === isWhole)
      return last.policy;
    const whole = file.with(byName);
    const policy = isWhole
      ? whole
      : file.with(new Map([...byName].filter(([name]) => !file.isInFile(name))), whole);
    this.#merged = { file, byName, isWhole, policy };
    return policy;
  }

  /** Whether the user has cluster-defined permissions, directly or through a role assigned in the policy file. */
  has(user: string): boolean {
    return this.policy.dependsOnCluster(user);
  }

  /**
   * Runs before every call that requires a permission.
   * @throws UNAVAILABLE if this node's copy of the user's permissions may be stale
   */
  check(user: string): void {
    const { policy: file } = this.#files;
    if (file.isInFile(user)) {
      if (this.#node.summary.subjects.byName.size === 0) return;
      if (this.has(user)) this.#checkFreshness();
      if (!this.policy.mayBeStaleFor(user) || file.hasGrant(user)) return;
    }
    const stalenessError = this.stalenessError();
    if (stalenessError !== undefined) throw stalenessError;
    if (!this.#node.summary.subjects.byName.get(user)?.isRole) return;
    throw new MokvError('PERMISSION_DENIED', `"${user}" is a role, not a user`, {
      hint: `use a user certificate: ${sh`mokv user add NAME --role=${user} --out=FILE`}`,
    });
  }

  /**
   * Returns an error if this node is too stale to trust its copy of cluster users, or has diverged. A normal election
   * is too short to trigger this.
   */
  stalenessError(): MokvError | undefined {
    if (this.#checkFreshness()) return undefined;
    const { id, leader, isDiverged } = this.#node;
    const lag = leader === undefined ? 'has no leader' : 'lags behind the leader';
    const state = isDiverged ? 'has diverged from the majority' : lag;
    return new MokvError('UNAVAILABLE', `${id} ${state} and cannot authenticate cluster users`, {
      hint: "without a quorum, run the command on a member's machine: only policy file users, such as root, can connect",
      metadata: { reason: 'behind' },
    });
  }

  /** Looks up the credential for an authorization header value. Does not check expiry. */
  findCredential(header: string): Credential | undefined {
    const text = header.trim().replace(/^Bearer +/i, '');
    return this.#credentials.find(
      this.#node.summary.subjects,
      verifyLoginToken(this.#node.summary.subjects, text)?.passwordHash ?? sha256Of(text),
    );
  }

  /** Whether any user has a token or password with this hash. */
  hasCredential(hash: string): boolean {
    return this.#credentials.find(this.#node.summary.subjects, hash) !== undefined;
  }

  /** Returns an error if any credential that a call presented, here or to a follower, has been revoked. */
  checkRevoked(user: string, auth: AuthContext): MokvError | undefined {
    const { token, sslPeerCertificate: certificate } = auth.forwarded?.auth ?? auth;
    // With a token, the certificate may name another user, or none.
    const owner = certificate && token ? (nameInCertificate(certificate) ?? '') : user;
    const revoked = certificate && this.revoked.check(owner, certificate);
    if (revoked !== undefined || token === undefined) return revoked;
    // Retryable, because the client may have a new token, and a new leader may not have applied this one's creation.
    if (token.needsSwitch && !this.#isSwitchedOn)
      return new MokvError('UNAVAILABLE', 'tokens are disabled');
    if (this.hasCredential(token.hash)) return undefined;
    const reason = auth.forwarded
      ? 'the leader does not recognize the token'
      : this.#removalOf(user, token.id);
    return new MokvError('UNAVAILABLE', reason, { hint: 'retry with a valid credential' });
  }

  /** Returns why a credential is no longer valid, or undefined if it still is. */
  invalidReason({ user, id, hash, expiresMs }: Credential): string | undefined {
    if (!this.hasCredential(hash)) return this.#removalOf(user, id);
    if (expiresMs === 0 || unixTimeMs() < expiresMs) return undefined;
    return `the token ${id} expired on ${new Date(expiresMs).toISOString()}`;
  }

  #removalOf(user: string, id: string): string {
    if (!this.#node.summary.subjects.byName.has(user)) return `user "${user}" was removed`;
    return id === passwordId
      ? `the password of "${user}" has changed`
      : `the token ${id} was revoked`;
  }

  /**
   * Resolves with a login token, or undefined if the name or password is wrong. Rejects with UNAVAILABLE if this node
   * is stale or has diverged, or if the login queue is full.
   */
  async logIn(
    attempt: { readonly name: string; readonly password: string },
    caller: PasswordCaller,
  ): Promise<string | undefined> {
    const stalenessError = this.stalenessError();
    if (stalenessError !== undefined) throw stalenessError;
    const { subjects } = this.#node.summary;
    const user = subjects.byName.get(attempt.name);
    const isValid = await this.passwords.verify(attempt, user?.passwordHash ?? '', caller);
    return isValid && user ? createLoginToken(subjects, user) : undefined;
  }

  /** The error for a failed `logIn`. An unknown name is not audited, in case it is a misplaced password. */
  loginError(user: string): MokvError {
    const isKnown =
      this.#node.summary.subjects.byName.has(user) || this.#files.policy.isInFile(user);
    return new RejectedCredential(
      'login failed: invalid user name or password',
      isKnown ? { reason: 'wrong-password', user } : { reason: 'unknown-user' },
      { metadata: { reason: credentialReasons.password } },
    );
  }

  #checkFreshness(): boolean {
    const { lagMs, isStale } = this.#node.freshness;
    this.#wasFresh = lagMs !== undefined && !isStale && !this.#node.isDiverged;
    return this.#wasFresh;
  }
}
