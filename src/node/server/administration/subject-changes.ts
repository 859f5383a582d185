import type { mokv } from '../../../api/gen/messages.js';
import { findDueCredentials, isShortLived } from '../../../shared/cluster/credential-expiry.ts';
import { isUserName, userNameRule } from '../../../shared/cluster/names.ts';
import { MokvError } from '../../../shared/errors.ts';
import { limits as sharedLimits } from '../../../shared/keys/size-limits.ts';
import { sh } from '../../../shared/text/hint.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Subject, Subjects } from '../../kv/subjects.ts';
import { anonymousUser } from '../access/insecure-access.ts';
import type { Policy } from '../access/policy.ts';
import { formatAction, parseAction, validateRuleObject } from '../access/policy-file.ts';
import { invalid } from '../errors.ts';

const limits = {
  /** Maximum number of rule and role changes per request. */
  changesMax: 1000,
} as const;

type SubjectRule = Subject['rules'][number];
type Named = Pick<Subject, 'name' | 'isRole'>;

/** The current state against which a change is validated. */
export interface AccessState {
  readonly subjects: Subjects;
  readonly policy: Pick<Policy, 'isInFile' | 'allowsCluster'>;
  /** The current time in Unix milliseconds. */
  readonly timeMs: number;
}

/**
 * Returns the user or role with the requested changes applied, except for any password change.
 * @throws INVALID_ARGUMENT, NOT_FOUND or CONDITION_FAILED
 */
export function applySubjectChange(
  state: AccessState,
  request: mokv.v1.ChangeSubjectRequest,
): Subject {
  const { grant, revoke, grantRoles, revokeRoles, password, certificate } = request;
  if (grant.length + revoke.length + grantRoles.length + revokeRoles.length > limits.changesMax) {
    throw invalid(`cannot change more than ${limits.changesMax} rules and roles in one request`);
  }
  const before = request.add ? newSubject(state, request) : requireSubject(state, request);
  if (before.isRole && (grantRoles.length > 0 || password || certificate)) {
    throw invalid('a role cannot have roles, a password or a certificate');
  }
  for (const name of grantRoles) {
    if (!state.policy.isInFile(name)) requireSubject(state, { name, isRole: true });
  }
  const certificates = [
    ...before.certificates,
    ...(certificate ? [parseIssuedCertificate(certificate, state.timeMs)] : []),
  ];
  const after = {
    ...before,
    rules: applyGrants(
      before,
      before.rules,
      [grant.map(parseRule), revoke.map(parseRule)],
      ruleText,
    ),
    roles: applyGrants(before, before.roles, [grantRoles, revokeRoles], (role) => `role ${role}`),
    certificates,
  };
  return { ...after, certificates: pruneCredentials(after, state.timeMs).certificates };
}

/** Drops a user's expired credentials, except for long-lived ones that are still reported to operators. */
export function pruneCredentials(user: Subject, nowMs: number): Subject {
  const due = findDueCredentials([user], { nowMs, acceptsTokens: true });
  const reported = new Set(due.flatMap((one) => (isShortLived(one) ? [] : one.id)));
  const isKept = (id: string, expiresMs: number): boolean =>
    expiresMs === 0 || expiresMs > nowMs || reported.has(id);
  return {
    ...user,
    tokens: user.tokens.filter(({ id, expiresMs }) => isKept(id, expiresMs)),
    certificates: user.certificates.filter(({ serial, expiresMs }) => isKept(serial, expiresMs)),
  };
}

/** Looks up a cluster user or role. @throws NOT_FOUND */
export function requireSubject({ subjects, policy }: AccessState, named: Named): Subject {
  checkName(named);
  const subject = subjects.byName.get(named.name);
  if (subject?.isRole === named.isRole) return subject;
  const kind = kindOf(named);
  throw new MokvError('NOT_FOUND', `${describeSubject(named)} not found`, {
    hint: policy.isInFile(named.name)
      ? `this name is defined in the policy file; edit it with 'mokv acl policy', or use 'mokv ${kind} add' with a different name`
      : `list ${kind}s with 'mokv ${kind} list', or create one with 'mokv ${kind} add'`,
  });
}

/**
 * Checks that `name` is not assigned as a role to any other user. That user would otherwise inherit the permissions of
 * any user or role created later with the same name.
 * @throws CONDITION_FAILED
 */
export function checkUnused({ subjects }: AccessState, name: string): void {
  const holder = [...subjects.byName.values()].find(
    (one) => one.name !== name && one.roles.includes(name),
  );
  if (holder === undefined) return;
  throw new MokvError(
    'CONDITION_FAILED',
    `role "${name}" is still assigned to ${describeSubject(holder)}`,
    {
      hint: `revoke the role first: ${sh`mokv user revoke ${holder.name} --role=${name}`}`,
    },
  );
}

function newSubject(state: AccessState, { name, isRole }: Named): Subject {
  checkName({ name, isRole });
  if (name === anonymousUser) {
    throw invalid(`"${name}" is reserved for clients of nodes without TLS: choose another name`);
  }
  const existing = state.subjects.byName.get(name);
  if (existing !== undefined) {
    throw new MokvError('CONDITION_FAILED', `${describeSubject(existing)} already exists`, {
      hint: `choose another name, or add permissions with '${sh`mokv ${kindOf(existing)} grant ${name}`}'`,
    });
  }
  if (state.policy.isInFile(name)) {
    throw new MokvError('CONDITION_FAILED', `"${name}" is already defined in the policy file`, {
      hint: "choose another name, or remove its policy lines first with 'mokv acl policy set'",
    });
  }
  if (!isRole) checkUnused(state, name);
  const empty = { rules: [], roles: [], passwordHash: '', tokens: [], certificates: [] };
  return { name, isRole, ...empty, createdMs: state.timeMs };
}

/** Validates a user or role name. The error omits the name, in case it is a token pasted by mistake. */
export function checkName(named: Named): void {
  if (!isUserName(named.name))
    throw invalid(`invalid ${kindOf(named)} name: expected ${userNameRule}`);
}

function applyGrants<Item>(
  owner: Named,
  before: readonly Item[],
  [granted, revoked]: readonly [readonly Item[], readonly Item[]],
  nameOf: (item: Item) => string,
): Item[] {
  const items = new Map(before.map((item) => [nameOf(item), item]));
  for (const name of new Set(revoked.map(nameOf))) {
    if (items.delete(name)) continue;
    throw new MokvError('NOT_FOUND', `${describeSubject(owner)} was not granted ${quoted(name)}`, {
      hint: `list current grants with '${sh`mokv ${kindOf(owner)} show ${owner.name}`}'`,
    });
  }
  for (const item of granted) items.set(nameOf(item), item);
  return [...items.values()];
}

function parseRule(rule: mokv.v1.IAccessRule): SubjectRule {
  const [action, object] = [parseAction(rule.action ?? ''), rule.object ?? ''];
  if (action === undefined || action === 'peer') {
    throw invalid(
      `invalid permission ${quoted(rule.action ?? '')}: expected read, write, admin or observe`,
    );
  }
  if (object === '' || Buffer.byteLength(object) > sharedLimits.keyBytesMax) {
    throw invalid(
      `a rule requires a key or prefix of 1 to ${sharedLimits.keyBytesMax} bytes, or * for all keys`,
    );
  }
  const problem = /\p{Cc}/u.test(object)
    ? 'a rule must not contain control characters'
    : validateRuleObject(object, action);
  if (problem !== undefined) throw invalid(`${problem}: ${quoted(object)}`);
  return { action: formatAction(action), object };
}

function parseIssuedCertificate(
  { serial, expiresMs, issuedMs, issuer }: mokv.v1.IIssuedCertificate,
  nowMs: number,
): Subject['certificates'][number] {
  if (issuer && !/^[0-9A-F]{16}$/.test(issuer))
    throw invalid('a certificate issuer must be 16 uppercase hexadecimal digits');
  if (
    serial &&
    /^[0-9a-f]{1,40}$/i.test(serial) &&
    expiresMs &&
    !Number.isNaN(new Date(expiresMs).getTime())
  ) {
    return {
      serial,
      expiresMs,
      issuedMs: Math.min(issuedMs || nowMs, expiresMs),
      ...(issuer && { issuer }),
    };
  }
  throw invalid(
    'a certificate requires a serial number of up to 40 hexadecimal digits and an expiry date',
  );
}

export function ruleText({ action, object }: mokv.v1.IAccessRule): string {
  return `${action} ${object}`;
}

export function kindOf({ isRole }: Named): 'role' | 'user' {
  return isRole ? 'role' : 'user';
}

function describeSubject(named: Named): string {
  return `${kindOf(named)} "${named.name}"`;
}
