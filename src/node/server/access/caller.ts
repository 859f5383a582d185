import { MokvError } from '../../../shared/errors.ts';
import { sh } from '../../../shared/text/hint.ts';
import type { Subjects } from '../../kv/subjects.ts';
import type { Origin } from '../activity/origin.ts';
import type { Actor } from '../actor.ts';
import type { AuditedCaller, Credentials } from '../audit.ts';
import type { LocalNode } from '../local-node.ts';
import type { AuthContext } from './authentication.ts';
import type { Authorization } from './authorization.ts';
import { grantCommand, noKeyAccessError, permissionDenied } from './denials.ts';
import type { Policy } from './policy.ts';
import { type ClusterAction, clusterObject, type KeyAction } from './policy-file.ts';
import type { ClusterUsers } from './users/cluster-users.ts';

/** What a method requires of its caller. */
export type Permission =
  /** One of these permissions on at least one key. The store service then checks each key. */
  | { readonly type: 'someKey'; readonly actions: readonly [KeyAction, ...KeyAction[]] }
  /** One of these cluster permissions. Denial errors mention the first. */
  | { readonly type: 'cluster'; readonly actions: readonly [ClusterAction, ...ClusterAction[]] }
  /** At least one permission of any kind. */
  | { readonly type: 'anyGrant' }
  /** A valid certificate or token, even of a user who is not in the policy. */
  | { readonly type: 'authenticated' }
  /** Depends on the request's keys, and is checked by the store service. */
  | { readonly type: 'checkedByStore' };

/** This node's copy of the users and rules. */
export interface AccessRules {
  readonly node: Pick<LocalNode, 'summary'>;
  readonly authorization: Pick<Authorization, 'policy'>;
  /** The cluster's users and roles. Undefined on a node without TLS. */
  readonly users?: ClusterUsers | undefined;
}

/** An admitted user, with every credential that the call presented. Only admission creates one. */
export class Caller implements Actor, AuditedCaller {
  readonly user: string;
  /** The client's address, even if the call was forwarded. */
  readonly peer: string;
  readonly origin: Origin;
  readonly #rules: AccessRules;
  readonly #auth: AuthContext;
  readonly #permission: Permission;
  /** The state under which the caller was last authorized. */
  #subjects: Subjects;
  #policy: Policy;

  constructor(rules: AccessRules, origin: Origin, auth: AuthContext, permission: Permission) {
    this.user = origin.user;
    this.peer = origin.peer;
    this.origin = origin;
    this.#rules = rules;
    this.#auth = auth;
    this.#permission = permission;
    this.#subjects = rules.node.summary.subjects;
    this.#policy = rules.authorization.policy;
  }

  get program(): string {
    return this.origin.program;
  }

  get auth(): Credentials {
    return this.#auth.forwarded?.auth ?? this.#auth;
  }

  /** Repeats admission's checks of the credentials and the permission, if users or rules have changed. */
  reauthorize(): void {
    const { node, authorization, users } = this.#rules;
    const { subjects } = node.summary;
    const { policy } = authorization;
    if (subjects === this.#subjects && policy === this.#policy) return;
    const revoked = users?.checkRevoked(this.user, this.#auth);
    if (revoked) throw new MokvError('UNAVAILABLE', revoked.message, { hint: revoked.hint });
    checkPermission(policy, this.user, this.#permission);
    this.#subjects = subjects;
    this.#policy = policy;
  }
}

/** @throws PERMISSION_DENIED */
export function checkPermission(policy: Policy, user: string, permission: Permission): void {
  switch (permission.type) {
    case 'someKey':
      if (permission.actions.some((action) => policy.allowsAnyKey(user, action))) return;
      throw noKeyAccessError(policy, user, permission.actions[0]);
    case 'cluster':
      if (permission.actions.some((action) => policy.allowsCluster(user, action))) return;
      throw permissionDenied(policy, user, permission.actions[0], clusterObject);
    case 'anyGrant':
      if (policy.hasGrant(user)) return;
      throw new MokvError(
        'PERMISSION_DENIED',
        `user "${user}" has no permissions on this cluster`,
        {
          hint: `to grant access: ${grantCommand(policy, { user, action: 'consume', object: '' }) ?? sh`mokv user add ${user} --read=PREFIX/`}`,
        },
      );
    case 'authenticated':
    case 'checkedByStore':
      return;
  }
}
