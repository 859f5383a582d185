import { MokvError } from '../../../shared/errors.ts';
import { type ByteString, textOf } from '../../../shared/keys/byte-string.ts';
import type { Command, SetWrite } from '../../kv/commands/command.ts';
import { type Lease, noOwner } from '../../kv/leases.ts';
import { operationsOf } from '../../kv/transaction.ts';
import type { Authorization } from '../access/authorization.ts';
import type { Caller } from '../access/caller.ts';
import type { Policy } from '../access/policy.ts';
import type { LocalNode } from '../local-node.ts';
import { leaseNotFound } from './outcomes.ts';

const limits = {
  /**
   * Attaching a key to a lease that the user does not own requires write permission on the lease's keys. Up to this
   * many are checked individually; for a larger lease, a single policy rule must cover them all.
   */
  keysMax: 100,
} as const;

/**
 * Authorizes lease operations. A lease controls the lifetime of its keys, so revoking or renewing it requires write
 * permission on all of them. Cluster admins may always do both. For a lease without an owner, the key permissions are
 * sufficient.
 */
export class LeasePermissions {
  readonly #node: Pick<LocalNode, 'read' | 'pacer'>;
  readonly #authorization: Pick<Authorization, 'policy'>;

  constructor(
    node: Pick<LocalNode, 'read' | 'pacer'>,
    authorization: Pick<Authorization, 'policy'>,
  ) {
    this.#node = node;
    this.#authorization = authorization;
  }

  /**
   * Whether the user owns the lease or is an admin, or the lease has no owner. Revoking a lease also requires write
   * permission on its keys (see `checkKeys`).
   */
  isOwn(user: string, { owner }: Lease): boolean {
    return owner === noOwner || textOf(owner) === user || this.isAdmin(user);
  }

  isAdmin(user: string): boolean {
    return this.#authorization.policy.allowsCluster(user, 'admin');
  }

  canView(user: string, lease: Lease): boolean {
    return this.isOwn(user, lease) || this.#authorization.policy.allowsCluster(user, 'observe');
  }

  canViewKey(user: string, key: ByteString): boolean {
    return this.#authorization.policy.allowsKey(user, 'consume', textOf(key));
  }

  /** Checks write permission on every key of the lease, yielding to other calls. Rejects with PERMISSION_DENIED. */
  async checkKeys(user: string, lease: Lease): Promise<void> {
    const { id, keys } = lease;
    const { policy } = this.#authorization;
    if (this.isAdmin(user) || canWriteSpan(policy, user, keys)) return;
    const slices = this.#node.pacer.slices('call');
    for (const key of keys) {
      if (!policy.allowsKey(user, 'produce', textOf(key))) throw keysDenied(user, id);
      if (slices.isOver()) await slices.next();
    }
    if (policy !== this.#authorization.policy) await this.checkKeys(user, lease);
  }

  /**
   * Returns an error if the user may not attach the command's keys to their leases. Another user's lease is reported as
   * not found unless the caller may write its keys.
   */
  checkAttach(caller: Caller, command: Command): MokvError | undefined {
    if (command.type === 'set') return this.#checkSet(caller, command);
    if (command.type !== 'txn') return undefined;
    for (const operation of operationsOf(command)) {
      const error = operation.type === 'set' ? this.#checkSet(caller, operation) : undefined;
      if (error !== undefined) return error;
    }
    return undefined;
  }

  #checkSet(caller: Caller, { key, leaseId, leaseAlias }: SetWrite): MokvError | undefined {
    const name = leaseAlias ?? leaseId;
    if (name === undefined) return undefined;
    const { user } = caller;
    const lease = this.#node.read(caller).lease(name);
    // If the lease does not exist, pass the check: the state machine will reject the write.
    if (lease === undefined || textOf(lease.owner) === user) return undefined;
    const { policy } = this.#authorization;
    const isAllowed =
      (lease.owner === noOwner || policy.allowsKey(textOf(lease.owner), 'produce', textOf(key))) &&
      (canWriteSpan(policy, user, lease.keys) || canWriteSmallLease(policy, user, lease.keys));
    return isAllowed ? undefined : leaseNotFound();
  }
}

/** Whether a single policy rule lets the user write the whole range from the lease's first key to its last. */
function canWriteSpan(policy: Policy, user: string, { span }: Lease['keys']): boolean {
  return span === undefined || policy.allowsRange(user, 'produce', span);
}

function canWriteSmallLease(policy: Policy, user: string, keys: Lease['keys']): boolean {
  if (keys.size > limits.keysMax) return false;
  return [...keys].every((key) => policy.allowsKey(user, 'produce', textOf(key)));
}

function keysDenied(user: string, leaseId: number): MokvError {
  return new MokvError(
    'PERMISSION_DENIED',
    `user "${user}" does not have write permission on every key attached to lease ${leaseId}`,
    { hint: 'ask a cluster admin to revoke the lease, or wait for it to expire' },
  );
}
