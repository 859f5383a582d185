import { commonPrefixLength } from '../../../shared/text/common-prefix.ts';
import { intersection } from '../../kv/key-range.ts';
import { type Policy, rangeOfRule } from './policy.ts';
import { type Action, clusterActions, type KeyAction, type Rule } from './policy-file.ts';

/** An access check: may this user perform this action on a key or the cluster? */
export interface AccessQuery {
  readonly user: string;
  readonly action: Action;
  readonly object: string;
}

type Origin = 'file' | 'cluster';

export interface Explanation {
  readonly allowed: boolean;
  /** The user's roles, including inherited ones. */
  readonly roles: string[];
  /** The policy lines that match. */
  readonly rules: string[];
  readonly origins: Origin[];
  /** The most similar policy line if none matches. */
  readonly nearest: string | undefined;
  /** The policy lines that give the user only part of a prefix. */
  readonly partialRules: string[];
}

/** A user's access to part of a prefix. See PartialAccess in access.proto. */
interface PartialAccess {
  readonly user: string;
  readonly origin: Origin | 'both';
  readonly allowed: string[];
  readonly denied: string[];
}

export function explain(policy: Policy, query: AccessQuery): Explanation {
  const own = orderedRulesFor(policy, query.user);
  const matching = own.filter((rule) => matchesQuery(rule, query));
  return {
    allowed: isAllowed(policy, query),
    roles: policy.rolesOf(query.user),
    rules: matching.map(formatRule),
    origins: matching.map(originOf),
    nearest: matching.length > 0 ? undefined : nearestLine(own, query),
    partialRules: partialRulesFor(policy, query).map(formatRule),
  };
}

/** Returns all users, from the policy file or the cluster, who have the permission. */
export function whoCan(policy: Policy, { action, object }: Omit<AccessQuery, 'user'>): string[] {
  return allUsers(policy).filter((user) => isAllowed(policy, { user, action, object }));
}

/** Returns the users who have the permission on some, but not all, keys with a prefix. */
export function whoCanPartly(policy: Policy, query: Omit<AccessQuery, 'user'>): PartialAccess[] {
  return allUsers(policy).flatMap((user) => {
    const rules = partialRulesFor(policy, { ...query, user });
    if (rules.length === 0) return [];
    const objects = (effect: Rule['effect']): string[] => [
      ...new Set(rules.filter((rule) => rule.effect === effect).map(({ object }) => object)),
    ];
    return {
      user,
      origin: combinedOrigin(rules),
      allowed: objects('allow'),
      denied: objects('deny'),
    };
  });
}

/** Returns the rule object for a query about a prefix (`hr/` or `hr*`), or undefined for any other query. */
export function prefixPatternOf(object: string): string | undefined {
  if (object.endsWith('*')) return object;
  return object.endsWith('/') ? `${object}*` : undefined;
}

/** Returns the user's rules that overlap the queried prefix, or none if they allow all or none of its keys. */
function partialRulesFor(policy: Policy, { user, action, object }: AccessQuery): Rule[] {
  const pattern = prefixPatternOf(object);
  if (pattern === undefined || (action !== 'consume' && action !== 'produce')) return [];
  const range = rangeOfRule({ object: pattern });
  if (policy.allowsRange(user, action, range) || !policy.allowsAnyInRange(user, action, range))
    return [];
  return policy
    .rulesOf(user)
    .filter((rule) => rule.action === action && intersection(rangeOfRule(rule), range));
}

function allUsers(policy: Policy): string[] {
  const { file, subjects } = policy;
  const roleNames = new Set(assignedRoles(policy));
  const isRole = (name: string): boolean => subjects.get(name)?.isRole ?? roleNames.has(name);
  const names = [
    ...file.rules.map(({ subject }) => subject),
    ...file.roles.keys(),
    ...subjects.keys(),
  ];
  return [...new Set(names)].filter((user) => !isRole(user)).sort();
}

/** Returns where the rules that grant the permission are defined. */
export function permissionOrigin(policy: Policy, query: AccessQuery): Origin | 'both' {
  return combinedOrigin(policy.rulesOf(query.user).filter((rule) => matchesQuery(rule, query)));
}

function combinedOrigin(rules: readonly Rule[]): Origin | 'both' {
  const [origin = 'file', other] = new Set(rules.map(originOf));
  return other === undefined ? origin : 'both';
}

/**
 * Whether at least one user has the admin permission. Policy files do not distinguish users from roles, so a name
 * assigned as a role in `policy` or in the previous policy (`before`) is ignored unless it is listed in `users`.
 */
export function hasAdmin(policy: Policy, users: ReadonlySet<string>, before = policy): boolean {
  const { rules, roles } = policy.file;
  const roleNames = new Set([...assignedRoles(policy), ...assignedRoles(before)]);
  const named = rules.filter(({ action }) => action === 'admin').map(({ subject }) => subject);
  return [...new Set([...named, ...roles.keys()])].some(
    (name) => (users.has(name) || !roleNames.has(name)) && policy.allowsCluster(name, 'admin'),
  );
}

/** Returns the policy lines that apply to the user, directly or through a role. */
export function policyLinesFor(policy: Policy, user: string): string[] {
  return orderedRulesFor(policy, user).map(formatRule);
}

/** Returns the policy file lines that mention the user or role. */
export function fileLinesOf(policy: Policy, name: string): string[] {
  if (!policy.isInFile(name)) return [];
  const { rules, roles } = policy.file;
  const links = [...roles].flatMap(([member, of]) => of.map((role) => [member, role]));
  return [
    ...rules.filter(({ subject }) => subject === name).map(formatRule),
    ...links.filter((link) => link.includes(name)).map((link) => `g, ${link.join(', ')}`),
  ];
}

/** Returns the user's rules: policy file rules first, in file order, then cluster rules. */
function orderedRulesFor(policy: Policy, user: string): Rule[] {
  const own = new Set(policy.rulesOf(user));
  return [...new Set([...policy.file.rules.filter((rule) => own.has(rule)), ...own])];
}

function originOf({ isClusterRule }: Rule): Origin {
  return isClusterRule ? 'cluster' : 'file';
}

function assignedRoles({ file }: Policy): string[] {
  return [...file.roles.values()].flat();
}

function isAllowed(policy: Policy, { user, action, object }: AccessQuery): boolean {
  const cluster = clusterActions.find((candidate) => candidate === action);
  return cluster === undefined
    ? policy.allowsKey(user, action as KeyAction, object)
    : policy.allowsCluster(user, cluster);
}

function matchesQuery(rule: Rule, { action, object }: AccessQuery): boolean {
  if (rule.action !== action) return false;
  return rule.object.endsWith('*')
    ? object.startsWith(rule.object.slice(0, -1))
    : rule.object === object;
}

/** Returns the user's closest rule to the query. A similar object outweighs a matching action. */
function nearestLine(rules: readonly Rule[], { action, object }: AccessQuery): string | undefined {
  const closeness = (rule: Rule): number =>
    2 * commonPrefixLength(rule.object, object) + (rule.action === action ? 1 : 0);
  const [nearest] = rules.toSorted((a, b) => closeness(b) - closeness(a));
  return nearest === undefined ? undefined : formatRule(nearest);
}

export function formatRule({ subject, object, action, effect }: Rule): string {
  const fields = ['p', subject, object, action, ...(effect === 'deny' ? ['deny'] : [])];
  return fields.map((field) => (/[",]/.test(field) ? quotedField(field) : field)).join(', ');
}

function quotedField(field: string): string {
  return `"${field.replaceAll('"', '""')}"`;
}
