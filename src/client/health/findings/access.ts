import type { mokv } from '../../../api/gen/messages.js';
import {
  findDueCredentials,
  isShortLived,
  type UserCredential,
} from '../../../shared/cluster/credential-expiry.ts';
import { sh } from '../../../shared/text/hint.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { formatTimeLeft } from '../active-certificates.ts';
import { type Agreement, computeAgreement, formatGroups } from '../agreement.ts';
import { memberStatuses } from '../cluster-view.ts';
import { type Findings, type HealthContext, idsOf } from '../finding.ts';
import { sharedCopies } from '../shared-copies.ts';
import { copyFindings } from './shared-copies.ts';

export function* accessFindings(facts: HealthContext): Findings {
  yield* differenceFindings(facts);
  yield* policyFindings(facts);
  yield* tokenFindings(facts);
  const acceptsTokens = [...(facts.tokenAuth?.values() ?? [])].includes(true);
  yield* expiryFindings(facts.users ?? [], { nowMs: facts.now, acceptsTokens });
  for (const [id, { auditFailure }] of facts.nodes) {
    if (auditFailure === '') continue;
    yield {
      code: 'audit-failing',
      severity: 'warning',
      subjects: [id],
      what: `${id} cannot write its audit log`,
      evidence: auditFailure,
      fix: `free up disk space or set a different audit-file on ${id}; the node retries automatically`,
      check: 'audit',
    };
  }
}

/** Compares the active access rules of the members that report them. */
export function agreementOnRules(facts: HealthContext): Agreement {
  return computeAgreement(digestsOf(facts));
}

function digestsOf(facts: HealthContext): Map<string, string> {
  return new Map(rulesOf(facts).map(({ id, digest }) => [id, digest ?? '']));
}

function rulesOf(facts: HealthContext) {
  return memberStatuses(facts).flatMap(([id, { accessRules }]) =>
    accessRules ? { id, ...accessRules } : [],
  );
}

function* differenceFindings(facts: HealthContext): Findings {
  const kind = { code: 'policies-differ', severity: 'warning', check: 'access' } as const;
  const copies = sharedCopies(facts, 'policy');
  // Before cluster version 14, a managed cluster has no version, and the majority may be out of date.
  if (copies !== undefined || facts.status.managed) {
    return yield* copyFindings(copies ?? { behind: [], current: [], edited: [] }, {
      ...kind,
      noun: 'access rules',
      digests: digestsOf(facts),
      chooseFix: (id) =>
        `compare them with '${sh`mokv acl policy get --node=${id}`} | mokv acl policy diff -', then apply the correct rules with 'mokv acl policy set FILE'`,
    });
  }
  const { groups, majority } = agreementOnRules(facts);
  if (groups.length < 2) return;
  const subjects = groups.flatMap((group) => (group === majority ? [] : group.ids));
  yield {
    ...kind,
    subjects,
    what: majority
      ? `access rules on ${subjects.join(', ')} differ from those on ${majority.ids.join(', ')}`
      : `access rules differ between ${subjects.join(', ')}`,
    evidence: `digests of the active rules: ${formatGroups(groups, 12)}`,
    fix: `${sh`mokv acl policy sync --from=${majority?.ids[0] ?? 'NODE'}`}${majority ? '' : ' (the node with the correct rules)'}`,
  };
}

function* policyFindings(facts: HealthContext): Findings {
  const rules = rulesOf(facts);
  const copies = sharedCopies(facts, 'policy');
  // With edits elsewhere, there is no telling which rules are the newest.
  const isSource = (id: string): boolean =>
    copies === undefined || (copies.current.includes(id) && copies.edited.length === 0);
  const source = rules.find(({ id, refusal }) => !refusal && isSource(id));
  const orSync = source ? `, or: ${sh`mokv acl policy sync --from=${source.id}`}` : '';
  for (const [reason, affected] of Map.groupBy(rules, ({ refusal }) => refusal)) {
    if (!reason) continue;
    yield {
      code: 'policy-rejected',
      severity: 'warning',
      subjects: idsOf(affected),
      what: `the access control files on ${idsOf(affected).join(', ')} were rejected; the previous rules remain active`,
      evidence: reason,
      fix: `fix the file (it is reloaded immediately)${orSync}`,
      check: 'access',
    };
  }
  // Report a policy without an administrator as a notice only. Policies written for Go mökv never define an
  // administrator, but are otherwise usable.
  const subjects = idsOf(rules.filter(({ hasAdmin }) => !hasAdmin));
  if (subjects.length === 0) return;
  yield {
    code: 'no-admin',
    severity: 'notice',
    subjects,
    what: `no user has cluster admin permission on ${subjects.join(', ')}`,
    evidence: 'members, rules and gossip keys cannot be changed through these nodes',
    fix: `add this line to the policy file on ${subjects.join(', ')}: p, root, cluster, admin`,
  };
}

function* tokenFindings({ tokenAuth }: HealthContext): Findings {
  const bySetting = Map.groupBy(tokenAuth?.keys() ?? [], (id) => tokenAuth?.get(id));
  const [on, off] = [bySetting.get(true), bySetting.get(false)];
  if (on && off) {
    yield {
      code: 'token-auth-differs',
      severity: 'warning',
      what: 'only some nodes accept tokens and passwords',
      evidence: `enabled on ${on.join(', ')}; disabled on ${off.join(', ')}`,
      fix: "run 'mokv token enable' or 'mokv token disable', which lists the nodes whose client-auth setting differs",
    };
  }
}

export function* expiryFindings(
  users: readonly mokv.v1.ISubject[],
  { nowMs, acceptsTokens }: { readonly nowMs: number; readonly acceptsTokens: boolean },
): Findings {
  for (const due of findDueCredentials(users, { nowMs, acceptsTokens })) {
    const { user, kind, id, note, state, expiryMs } = due;
    const [code, noun] =
      kind === 'token' ? ['token', 'a token'] : ['access-file', 'an access file'];
    const time = formatTimeLeft(Math.abs(expiryMs - nowMs) || 1);
    const name = note ? `${id} (${quoted(note)})` : id;
    const when = state === 'expired' ? `expired ${time} ago` : `has ${time} left`;
    const caveat = due.isUndated && !isShortLived(due) ? '; its issue time was not recorded' : '';
    yield {
      code: `${code}-${state}`,
      severity: isShortLived(due) ? 'notice' : 'warning',
      what: `${noun} for ${user} ${state === 'expired' ? 'has expired' : 'expires soon'}`,
      evidence: `${name} ${when}${caveat}`,
      fix: replacementFix(due),
    };
  }
}

function replacementFix({ user, kind, id, note }: UserCredential): string {
  return kind === 'token'
    ? `${sh`mokv token create ${user} -m=${note || undefined}`} (add --out FILE for an access file); if it is no longer needed: mokv token revoke ${id}`
    : `${sh`mokv user issue ${user} --out=FILE`}, and have ${user} run: mokv context import FILE --force; if it is no longer needed: mokv cert revoke ${id}`;
}
