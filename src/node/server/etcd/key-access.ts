import { type ByteString, byteStringOf, isText, textOf } from '../../../shared/byte-string.ts';
import type { TransactionOperation, TransactionResult } from '../../kv/command.ts';
import type { Compare } from '../../kv/condition.ts';
import { permissionDenied } from '../access/authorization.ts';
import { boundsOfKey, boundsOfPrefix, isEmpty, type KeyBounds } from '../access/key-bounds.ts';
import type { KeyAction } from '../access/policy-file.ts';
import type { AuditRule } from '../grpc/call-audit.ts';
import type { UserRequirement } from '../grpc/call-context.ts';
import type { ServedCall } from '../grpc/rpc.ts';
import { type Rights, rangeDenied } from '../mokv/check-rights.ts';
import { type KeyAct, keyAuditor, outcomeOf } from '../store/key-audit.ts';
import type { KeyContext } from '../store/store-service.ts';

/** What an operation does to a key or a range. It decides on the rights and on the record in the audit log. */
export interface KeyUse {
  readonly operation: string;
  readonly keys: ByteString | KeyBounds;
  readonly writes: boolean;
  readonly reads: boolean;
}

/** The rules of a method that checks and records each use of keys itself. */
export function usesKeys(operation: string): {
  readonly requires: UserRequirement;
  readonly audit: AuditRule<unknown, unknown>;
} {
  return {
    requires: { type: 'someKey', actions: ['produce', 'consume'] },
    audit: {
      type: 'each',
      refusedOf: (_, outcome) => [{ operation, writes: true, reads: true, outcome }],
    },
  };
}

/** All that the operation may use, or with its result what it did use. */
export function usesOf(operation: TransactionOperation, result?: TransactionResult): KeyUse[] {
  switch (operation.type) {
    case 'txn': {
      const { compares, success, failure } = operation;
      const done = result?.type === 'txn' ? result : undefined;
      const operations = done ? (done.succeeded ? success : failure) : success.concat(failure);
      const uses = compares.map(useOfCompare);
      for (const [at, each] of operations.entries()) uses.push(...usesOf(each, done?.results[at]));
      return uses;
    }
    case 'get':
      return [readOf('get', operation.key)];
    case 'range': {
      const { start: lo, end: hi } = operation;
      return [hi === boundsOfKey(lo).hi ? readOf('get', lo) : readOf('list', { lo, hi })];
    }
    default: {
      const keys = 'key' in operation ? operation.key : { lo: operation.start, hi: operation.end };
      const reads = 'returnPrevious' in operation && operation.returnPrevious;
      return [{ operation: operation.type, keys, writes: true, reads }];
    }
  }
}

export function readOf(operation: string, keys: KeyUse['keys']): KeyUse {
  return { operation, keys, writes: false, reads: true };
}

/**
 * A range needs the right to all of it, as in etcd. Its clients take an answer for complete: a lock whose holder was
 * left out would be taken twice. @throws PERMISSION_DENIED
 */
export function checkUse(
  { authorization }: KeyContext,
  user: string,
  { keys, writes, reads }: KeyUse,
): void {
  const rights = { user, policy: authorization.policy };
  if (writes) checkRight(rights, 'produce', keys);
  if (reads) checkRight(rights, 'consume', keys);
}

/** Checks a use that lasts, and records it when it begins. @throws PERMISSION_DENIED */
export function beginUse(context: KeyContext, call: ServedCall, use: KeyUse): void {
  const record = auditorOf(context, call);
  try {
    checkUse(context, call.user, use);
    record?.([use], { outcome: 'OK' });
  } catch (error) {
    record?.([use], { outcome: outcomeOf(error) });
    throw error;
  }
}

/** Undefined when no keys are audited. */
export function auditorOf(
  { audit }: KeyContext,
  call: ServedCall,
): ((uses: readonly KeyUse[], end: Pick<KeyAct, 'outcome' | 'revision'>) => void) | undefined {
  const record = keyAuditor(audit, call.method, call.caller);
  if (record === undefined) return undefined;
  return (uses, end) =>
    record(
      uses.map(({ keys, ...use }) => ({
        ...use,
        ...(typeof keys === 'string' ? { key: textOf(keys) } : { range: rangeOf(keys) }),
        ...end,
      })),
    );
}

function useOfCompare(compare: Compare): KeyUse {
  return readOf('compare', compare.end ? boundsOfCompare(compare) : compare.key);
}

export function boundsOfCompare({ key, end }: Compare): KeyBounds {
  return end ? { lo: key, hi: byteStringOf(end) || undefined } : boundsOfKey(key);
}

function checkRight({ user, policy }: Rights, action: KeyAction, keys: KeyUse['keys']): void {
  if (typeof keys === 'string') {
    const key = textOf(keys);
    if (!policy.mayKey(user, action, key)) throw permissionDenied(user, action, key);
  } else if (!(isEmpty(keys) || policy.mayRange(user, action, keys))) {
    throw rangeDenied(user, action, rangeOf(keys));
  }
}

/** The range as text. An end that is no text gives way to one that leaves no key out. */
function rangeOf({ lo, hi }: KeyBounds): NonNullable<KeyAct['range']> {
  const [start = ''] = textOf(lo).split('\ufffd');
  if (hi === boundsOfPrefix(lo).hi) return { prefix: start };
  return hi === undefined || !isText(hi) ? { start } : { start, end: textOf(hi) };
}
