import type { MokvError } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';
import { type ByteString, textOf } from '../../../shared/keys/byte-string.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { TransactionOperation } from '../../kv/commands/command.ts';
import { isEmpty, isOneKey, type KeyRange } from '../../kv/key-range.ts';
import type { Authorization } from '../access/authorization.ts';
import type { Caller } from '../access/caller.ts';
import { denialError, permissionDenied } from '../access/denials.ts';
import type { Policy } from '../access/policy.ts';
import type { KeyAction } from '../access/policy-file.ts';
import type { Actor } from '../actor.ts';
import {
  type KeyAccess,
  keyAccessesOf,
  type NamedRange,
  nameOfRange,
  type StoreCall,
} from './key-access.ts';

/**
 * How a range read handles keys that the user may not read. mokv's API omits them. The etcd API rejects the whole
 * range, because its clients assume complete results: omitting a lock's holder would let the lock be acquired twice.
 */
export type ForbiddenKeys = 'omit' | 'refuse';

/** @throws PERMISSION_DENIED unless the policy allows every key access in `uses` */
export function checkAccesses(policy: Policy, user: string, uses: readonly KeyAccess[]): void {
  for (const { keys, writes, reads } of uses) {
    invariant(keys !== undefined, 'an operation must specify its keys');
    if (writes) checkPermission(policy, user, 'produce', keys);
    if (reads) checkPermission(policy, user, 'consume', keys);
  }
}

function checkPermission(
  policy: Policy,
  user: string,
  action: KeyAction,
  keys: ByteString | NamedRange,
): void {
  if (typeof keys === 'string') {
    const key = textOf(keys);
    if (!policy.allowsKey(user, action, key)) throw permissionDenied(policy, user, action, key);
  } else if (!allowsAllKeys(policy, user, action, keys))
    throw rangeDenied(policy, user, action, keys);
}

/** Whether the user may access the whole range. For an empty range, having the permission on any key is enough. */
function allowsAllKeys(policy: Policy, user: string, action: KeyAction, range: KeyRange): boolean {
  if (!isEmpty(range)) return policy.allowsRange(user, action, range);
  return policy.allowsAnyKey(user, 'consume') || policy.allowsAnyKey(user, 'produce');
}

/** Stands in for the caller of an operation that has just been authorized, and also reauthorizes its keys. */
export class AdmittedOperation implements Actor {
  readonly peer: string;
  readonly memory: StoreCall['memory'];
  readonly #caller: Caller;
  readonly #operation: TransactionOperation;
  readonly #authorization: Pick<Authorization, 'policy'>;
  readonly #checked: Policy;

  constructor(
    { caller, memory }: StoreCall,
    operation: TransactionOperation,
    authorization: Pick<Authorization, 'policy'>,
  ) {
    this.peer = caller.peer;
    this.memory = memory;
    this.#caller = caller;
    this.#operation = operation;
    this.#authorization = authorization;
    this.#checked = authorization.policy;
  }

  reauthorize(): void {
    this.#caller.reauthorize();
    const { policy } = this.#authorization;
    if (policy !== this.#checked)
      checkAccesses(policy, this.#caller.user, keyAccessesOf(this.#operation));
  }
}

/** Read permission on a range for the duration of a list or watch. Policy changes take effect immediately. */
export class ReadPermission implements Actor {
  readonly range: NamedRange;
  readonly #authorization: Pick<Authorization, 'policy'>;
  readonly #caller: Actor;
  readonly #user: string;
  readonly #forbidden: ForbiddenKeys;
  /** The policy at the last `reauthorize`, for which `#allowsAll` was computed. */
  #checked: Policy | undefined;
  #allowsAll = false;

  constructor(
    authorization: Pick<Authorization, 'policy'>,
    caller: Pick<Caller, 'user' | 'reauthorize'>,
    range: NamedRange,
    forbidden: ForbiddenKeys,
  ) {
    this.range = range;
    this.#authorization = authorization;
    this.#caller = caller;
    this.#user = caller.user;
    this.#forbidden = forbidden;
  }

  /** @throws PERMISSION_DENIED if the read is not allowed under the current policy, or like its caller */
  reauthorize(): void {
    this.#caller.reauthorize();
    const { policy } = this.#authorization;
    if (policy === this.#checked) return;
    const allowsAll = allowsAllKeys(policy, this.#user, 'consume', this.range);
    const isAllowed =
      this.#forbidden === 'refuse'
        ? allowsAll
        : policy.allowsAnyInRange(this.#user, 'consume', this.range);
    if (!isAllowed) throw rangeDenied(policy, this.#user, 'consume', this.range);
    this.#checked = policy;
    this.#allowsAll = allowsAll;
  }

  /** Whether the whole range is readable. False after a policy change until the next `reauthorize`. */
  get allowsAll(): boolean {
    return this.#allowsAll && this.#authorization.policy === this.#checked;
  }

  /** Whether the user may read every key in the subrange `part`. */
  covers(part: KeyRange): boolean {
    return this.allowsAll || this.#authorization.policy.allowsRange(this.#user, 'consume', part);
  }

  allows(key: ByteString): boolean {
    return (
      this.allowsAll || this.#authorization.policy.allowsKey(this.#user, 'consume', textOf(key))
    );
  }
}

function rangeDenied(
  policy: Policy,
  user: string,
  action: KeyAction,
  range: NamedRange,
): MokvError {
  if (isOneKey(range)) return permissionDenied(policy, user, action, textOf(range.start));
  const { prefix, start, end } = nameOfRange(range);
  const pattern = `${prefix ?? ''}*`;
  const keys = start || end ? 'this range of keys' : `the keys ${quoted(pattern)}`;
  return denialError(policy, { user, action, object: start || end ? '' : pattern }, keys);
}
