import { MokvError } from '../../../../shared/errors.ts';
import { sha256Of } from '../../../../shared/sha256.ts';
import { noSubjects, type Subjects } from '../../../kv/subjects.ts';
import type { LocalNode } from '../../local-node.ts';
import type { Authorization } from '../authorization.ts';
import type { Policy } from '../policy.ts';
import { type PasswordCaller, Passwords } from './passwords.ts';
import { logInOf, userOfLogIn } from './secrets.ts';

/** The `reason` in the metadata of an error, by which etcd's API finds its own words. */
export const credentialReasons = {
  none: 'no-credential',
  invalid: 'invalid-token',
  password: 'wrong-password',
} as const;

/** What stands in the place of a token's id after a log-in. */
const passwordId = 'password';

/** A token or a password. */
export interface Credential {
  readonly user: string;
  readonly id: string;
  readonly hash: string;
  /** Unix milliseconds; 0: never. */
  readonly expiresMs: number;
}

type UsersNode = Pick<LocalNode, 'id' | 'leader' | 'subjects' | 'currency' | 'isOutvoted'>;

/** The users and roles of the cluster as this node honours them: their rules beside those of the file, and their secrets. */
export class ClusterUsers {
  readonly takesTokens: boolean;
  readonly passwords = new Passwords();
  readonly #node: UsersNode;
  readonly #files: Pick<Authorization, 'policy'>;
  #wasInTouch = false;
  #merged: { file: Policy; subjects: Subjects; isWhole: boolean; policy: Policy } | undefined;
  #index = { subjects: noSubjects, byHash: new Map<string, Credential>() };

  constructor(node: UsersNode, files: Pick<Authorization, 'policy'>, takesTokens: boolean) {
    this.#node = node;
    this.#files = files;
    this.takesTokens = takesTokens;
  }

  /**
   * The policy in force. On a node that is out of touch, the names of the file have only the rules of the file. Other
   * users keep theirs for the calls under way, and `check` sends their new ones to another node.
   */
  get policy(): Policy {
    const file = this.#files.policy;
    const { subjects } = this.#node;
    if (subjects.byName.size === 0) return file;
    const isWhole = this.#wasInTouch || this.#noteIfInTouch();
    const last = this.#merged;
    if (last?.file === file && last.subjects === subjects && last.isWhole === isWhole)
      return last.policy;
    const honoured = [...subjects.byName].filter(([name]) => isWhole || !file.isInFile(name));
    const policy = file.with(new Map(honoured), isWhole ? undefined : file.with(subjects.byName));
    this.#merged = { file, subjects, isWhole, policy };
    return policy;
  }

  /** Whether the user has rights by the cluster, also through a role that the file gives. */
  has(user: string): boolean {
    return this.policy.restsOnCluster(user);
  }

  /** Comes before each call that needs a right. @throws UNAVAILABLE if this node cannot know those of the user */
  check(user: string): void {
    const { policy: file } = this.#files;
    if (file.isInFile(user)) {
      if (this.has(user)) this.#noteIfInTouch();
      if (!this.policy.isInDoubt(user) || file.hasGrant(user)) return;
    }
    const doubt = this.doubt();
    if (doubt !== undefined) throw doubt;
    if (!this.#node.subjects.byName.get(user)?.isRole) return;
    throw new MokvError('PERMISSION_DENIED', `"${user}" is a role, and no user`, {
      hint: `use the certificate of a user: mokv user add NAME --role ${user} --out FILE`,
    });
  }

  /** Why this node honours nothing of the cluster now; undefined if it does. An election is too short for that. */
  doubt(): MokvError | undefined {
    if (this.#noteIfInTouch()) return undefined;
    const { id, leader, isOutvoted } = this.#node;
    const lag = leader === undefined ? 'knows no leader' : 'lags behind the leader';
    const state = isOutvoted ? 'differs from the majority' : lag;
    return new MokvError('UNAVAILABLE', `${id} ${state}, and cannot tell who may come in`, {
      hint: 'ask another server; without a quorum only the users of the policy file get in, with their certificates',
      metadata: { reason: 'behind' },
    });
  }

  /** The credential that the value of a header stands for. It may have expired. */
  credentialOf(header: string): Credential | undefined {
    const text = header.trim().replace(/^Bearer +/i, '');
    return this.#byHash.get(userOfLogIn(this.#node.subjects, text)?.passwordHash ?? sha256Of(text));
  }

  /** Whether a user has the token or password with this hash. */
  knows(hash: string): boolean {
    return this.#byHash.has(hash);
  }

  /** Why a credential holds no longer; undefined while it does. */
  lapseOf({ user, id, hash, expiresMs }: Credential): string | undefined {
    if (this.knows(hash)) {
      if (expiresMs === 0 || Date.now() < expiresMs) return undefined;
      return `the token ${id} expired on ${new Date(expiresMs).toISOString()}`;
    }
    if (!this.#node.subjects.byName.has(user)) return `user "${user}" was removed`;
    return id === passwordId
      ? `the password of "${user}" has changed`
      : `the token ${id} was revoked`;
  }

  /** Resolves with what the caller shows from now on; undefined for a wrong name or password. Rejects with UNAVAILABLE. */
  async logIn(
    attempt: { readonly name: string; readonly password: string },
    caller: PasswordCaller,
  ): Promise<string | undefined> {
    const doubt = this.doubt();
    if (doubt !== undefined) throw doubt;
    const { subjects } = this.#node;
    const user = subjects.byName.get(attempt.name);
    const isRight = await this.passwords.isRight(attempt, user?.passwordHash ?? '', caller);
    return isRight && user ? logInOf(subjects, user) : undefined;
  }

  #noteIfInTouch(): boolean {
    const { lagMs, isOutOfTouch } = this.#node.currency;
    this.#wasInTouch = lagMs !== undefined && !isOutOfTouch && !this.#node.isOutvoted;
    return this.#wasInTouch;
  }

  get #byHash(): ReadonlyMap<string, Credential> {
    const { subjects } = this.#node;
    if (this.#index.subjects !== subjects)
      this.#index = { subjects, byHash: credentialsOf(subjects) };
    return this.#index.byHash;
  }
}

function credentialsOf({ byName }: Subjects): Map<string, Credential> {
  const byHash = new Map<string, Credential>();
  for (const { name: user, tokens, passwordHash } of byName.values()) {
    const password = passwordHash ? [{ id: passwordId, hash: passwordHash, expiresMs: 0 }] : [];
    for (const { id, hash, expiresMs } of [...tokens, ...password]) {
      byHash.set(hash, { user, id, hash, expiresMs });
    }
  }
  return byHash;
}
