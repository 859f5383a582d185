import { type Agreement, agreementOf, formatGroups } from '../agreement.ts';
import { formatLeft } from '../certificates-in-force.ts';
import { memberStatuses } from '../cluster-view.ts';
import { type Facts, type Findings, idsOf } from '../finding.ts';

const limits = {
  /** A token is about to expire in its last week, or in the last quarter of a shorter lifetime. */
  soonMs: 7 * 86_400_000,
} as const;

export function* accessFindings(facts: Facts): Findings {
  yield* differenceFindings(facts);
  yield* policyFindings(facts);
  yield* tokenFindings(facts);
  for (const [id, { auditFailure }] of facts.nodes) {
    if (auditFailure === '') continue;
    yield {
      code: 'audit-failing',
      severity: 'warning',
      subjects: [id],
      what: `${id} does not write its audit log`,
      evidence: auditFailure,
      fix: `make room for it, or set another audit-file on ${id}; it tries again by itself`,
      check: 'audit',
    };
  }
}

/** Compares the active access rules of the members that report them. */
export function agreementOnRules(facts: Facts): Agreement {
  return agreementOf(new Map(rulesOf(facts).map(({ id, digest }) => [id, digest ?? ''])));
}

function rulesOf(facts: Facts) {
  return memberStatuses(facts).flatMap(([id, { accessRules }]) =>
    accessRules ? { id, ...accessRules } : [],
  );
}

function* differenceFindings(facts: Facts): Findings {
  const { groups, majority } = agreementOnRules(facts);
  if (groups.length < 2) return;
  const subjects = groups.flatMap((group) => (group === majority ? [] : group.ids));
  yield {
    code: 'policies-differ',
    severity: 'warning',
    subjects,
    what: majority
      ? `other access rules decide on ${subjects.join(', ')} than on ${majority.ids.join(', ')}`
      : `different access rules decide on ${subjects.join(', ')}`,
    evidence: `digests of the rules in force: ${formatGroups(groups, 12)}`,
    fix: `mokv acl policy sync --from ${majority?.ids[0] ?? 'NODE, the one that is right'}`,
    check: 'access',
  };
}

function* policyFindings(facts: Facts): Findings {
  const rules = rulesOf(facts);
  const source = rules.find(({ refusal }) => !refusal);
  const orSync = source ? `, or: mokv acl policy sync --from ${source.id}` : '';
  for (const [reason, some] of Map.groupBy(rules, ({ refusal }) => refusal)) {
    if (!reason) continue;
    yield {
      code: 'policy-rejected',
      severity: 'warning',
      subjects: idsOf(some),
      what: `the access control files of ${idsOf(some).join(', ')} are refused, and older rules in force`,
      evidence: reason,
      fix: `fix the file, which is read again at once${orSync}`,
      check: 'access',
    };
  }
  // mökv's policies work, but have no administrator.
  const subjects = idsOf(rules.filter(({ hasAdmin }) => !hasAdmin));
  if (subjects.length === 0) return;
  yield {
    code: 'no-admin',
    severity: 'notice',
    subjects,
    what: `nobody may admin the cluster on ${subjects.join(', ')}`,
    evidence: 'members, rules and gossip keys cannot be changed there',
    fix: `add to the policy file of ${subjects.join(', ')}: p, root, cluster, admin`,
  };
}

function* tokenFindings({ tokenAuth, tokens = [], now }: Facts): Findings {
  const bySetting = Map.groupBy(tokenAuth?.keys() ?? [], (id) => tokenAuth?.get(id));
  const [on, off] = [bySetting.get(true), bySetting.get(false)];
  if (on && off) {
    yield {
      code: 'token-auth-differs',
      severity: 'warning',
      what: 'only some nodes take tokens and passwords',
      evidence: `on at ${on.join(', ')}; off at ${off.join(', ')}`,
      fix: 'give all nodes the same client-auth, and restart those that change',
    };
  }
  for (const { id, user, createdMs, expiresMs } of tokens) {
    if (!expiresMs || expiresMs <= now) continue;
    if (expiresMs - now > Math.min(limits.soonMs, (expiresMs - (createdMs ?? 0)) / 4)) continue;
    yield {
      code: 'token-expiring',
      severity: 'notice',
      what: `a token of ${user} expires soon`,
      evidence: `${id} has ${formatLeft(expiresMs - now)} left`,
      fix: `mokv token create ${user}; when the new one is in use: mokv token revoke ${id}`,
    };
  }
}
