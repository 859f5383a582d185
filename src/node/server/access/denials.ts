import { MokvError } from '../../../shared/errors.ts';
import { sh } from '../../../shared/text/hint.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Policy } from './policy.ts';
import type { AccessQuery } from './policy-explanation.ts';
import { type Action, formatAction } from './policy-file.ts';

type Subjects = Pick<Policy, 'subjects' | 'mayBeStaleFor'>;

/** Builds an error with the user, action and object, and a hint on how to grant the permission. */
export function permissionDenied(
  policy: Subjects,
  user: string,
  action: Action,
  object: string,
): MokvError {
  const isKey = action === 'produce' || action === 'consume';
  const what = isKey ? `key ${quoted(object)}` : `the ${object}`;
  return denialError(policy, { user, action, object }, what);
}

/** Like `permissionDenied`, for a method that requires the permission on at least one key. */
export function noKeyAccessError(policy: Subjects, user: string, action: Action): MokvError {
  const hint = `to grant access to all keys, add to the policy file: p, ${user}, *, ${action}`;
  return denialError(policy, { user, action, object: '' }, 'any key', hint);
}

/**
 * Builds a denial error. Uses `mokv user` terms (read, write) for cluster users and policy file terms (consume,
 * produce) for all others.
 */
export function denialError(
  policy: Subjects,
  question: AccessQuery,
  what: string,
  policyFileHint?: string,
): MokvError {
  const { user, action, object } = question;
  if (policy.mayBeStaleFor(user)) {
    const message = `this node is stale and cannot determine whether "${user}" may ${formatAction(action)} ${what}`;
    return new MokvError('UNAVAILABLE', message, {
      hint: 'try another server',
      metadata: { reason: 'behind' },
    });
  }
  const command = grantCommand(policy, question);
  const hint = command
    ? `to grant it: ${command}`
    : (policyFileHint ??
      `to grant it, add to the policy file: ${policyLine(user, action, object)}`);
  return new MokvError(
    'PERMISSION_DENIED',
    `user "${user}" may not ${command ? formatAction(action) : action} ${what}`,
    { hint },
  );
}

/**
 * Returns the command that grants the permission, or undefined if the user is not a cluster user. The key is included
 * only if it is short and plain.
 */
export function grantCommand(
  { subjects }: Subjects,
  { user, action, object }: AccessQuery,
): string | undefined {
  const subject = subjects.get(user);
  if (subject === undefined || action === 'peer') return undefined;
  const [kind, flag] = [subject.isRole ? 'role' : 'user', formatAction(action)];
  if (action === 'admin' || action === 'observe')
    return String(sh`mokv ${kind} grant ${user} --${flag}`);
  const key = /^(?:[\w/][\w./:@=+-]{0,127})?[\w*]$/.test(object) ? object : 'PREFIX/';
  return String(sh`mokv ${kind} grant ${user} --${flag}=${key}`);
}

export function policyLine(user: string, action: Action, object: string): string {
  const plain = /^[^\s",*\p{C}]{1,128}$/u.test(object);
  return `p, ${user}, ${plain ? object : '<key or prefix*>'}, ${action}`;
}
