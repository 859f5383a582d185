import type { mokv } from '../../api/gen/messages.js';
import { endsSoon } from '../../shared/net/certificate-validity.ts';
import { type Agreement, agreementOf } from './agreement.ts';
import {
  type CertificateInForce,
  certificatesInForce,
  formatLeft,
  isAuthority,
  nameOfUse,
  refusedFiles,
  renewalOf,
} from './certificates-in-force.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Finding } from './finding.ts';

/** Finds problems of certificates, revocation lists and audit logs. */
export function trustFindings({ nodes, now }: ClusterView): Finding[] {
  return [
    ...expiryFindings(nodes, now),
    ...[...nodes].flatMap(([id, status]) => [
      ...refusedFileFindings(id, status),
      ...revocationFindings(id, status.revocations ?? {}, now),
      ...auditFindings(id, status.auditFailure),
    ]),
    ...disagreementFindings(nodes),
  ];
}

/** The nodes share their CA, which is one finding for all of them. */
function expiryFindings(nodes: ClusterView['nodes'], now: number): Finding[] {
  const ending = [...nodes]
    .flatMap(([id, status]) => certificatesInForce(status).map((one) => ({ id, ...one })))
    .filter((one) => endsSoon(one, now));
  const groups = Map.groupBy(ending, (one) =>
    isAuthority(one) ? `${one.use} ${one.expiryMs} ${one.subject}` : one,
  );
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map((one) => expiryFinding(one, group.map(({ id }) => id).join(', '), now)),
  );
}

function expiryFinding(certificate: CertificateInForce, ids: string, now: number): Finding {
  const { use, expiryMs } = certificate;
  const has = expiryMs <= now ? 'has ended' : `ends in ${formatLeft(expiryMs - now)}`;
  return {
    severity: expiryMs <= now ? 'critical' : 'warning',
    what: `the ${nameOfUse(use)} of ${ids} ${has}`,
    evidence: `valid until ${dateOf(expiryMs)}`,
    remedy: renewalOf(certificate, ids),
  };
}

function refusedFileFindings(id: string, status: mokv.v1.StatusResponse): Finding[] {
  return refusedFiles(status).map(({ use, reason }) => ({
    severity: 'warning',
    what: `the files of the ${use} certificate of ${id} are refused, and older ones in force`,
    evidence: reason,
    remedy: `fix them on ${id} before it starts again; they are read again by themselves`,
  }));
}

function revocationFindings(
  id: string,
  { dueMs, refusal }: mokv.v1.IRevocationLists,
  now: number,
): Finding[] {
  const severity = 'warning';
  if (refusal) {
    return [
      {
        severity,
        what: `the revocation list of ${id} is refused, and an older one in force`,
        evidence: refusal,
        remedy: `copy the newest crl.pem to ${id}: it is read again at once`,
      },
    ];
  }
  if (!dueMs || dueMs > now) return [];
  return [
    {
      severity,
      what: `the revocation list of ${id} is overdue`,
      evidence: `a newer one was due on ${dateOf(dueMs)}; this one stays in force`,
      remedy: `where the key of the CA is: mokv cert revoke; then copy crl.pem to ${id}`,
    },
  ];
}

/** A node with an older list lets in users whose certificate was revoked. */
function disagreementFindings(nodes: ClusterView['nodes']): Finding[] {
  const digests = new Map([...nodes].map(([id, one]) => [id, one.revocations?.digest ?? 'none']));
  const { groups } = agreementOf(digests);
  if (groups.length < 2) return [];
  const seen = groups.map(({ ids, answer }) => `${ids.join(', ')}: ${answer.slice(0, 12)}`);
  return [
    {
      severity: 'warning',
      what: 'the nodes refuse different certificates',
      evidence: `revocation lists in force: ${seen.join('; ')}`,
      remedy: 'copy the newest crl.pem to every node, and name it as tls-crl-file on each',
    },
  ];
}

function auditFindings(id: string, failure: string): Finding[] {
  if (failure === '') return [];
  return [
    {
      severity: 'warning',
      what: `${id} does not write its audit log`,
      evidence: failure,
      remedy: `make room for it, or set another audit-file on ${id}; it tries again by itself`,
    },
  ];
}

function dateOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10);
}

/** Compares the access rules that are in force on the members that report them. */
export function agreementOnRules(view: ClusterView): Agreement {
  return agreementOf(new Map(rulesOf(view).map(({ id, digest }) => [id, digest ?? ''])));
}

/** The members that use older rules because they refuse their files, by the reason. */
export function refusedRules(view: ClusterView): ReadonlyMap<string, readonly string[]> {
  const refusing = rulesOf(view).filter(({ refusal }) => refusal);
  const groups = Map.groupBy(refusing, ({ refusal }) => refusal ?? '');
  return new Map([...groups].map(([reason, some]) => [reason, some.map(({ id }) => id)]));
}

/** Finds members with different access rules, with refused files, or without an administrator. */
export function accessFindings(view: ClusterView): Finding[] {
  return [...differenceFindings(view), ...refusalFindings(view), ...adminFindings(view)];
}

function differenceFindings(view: ClusterView): Finding[] {
  const { groups, majority } = agreementOnRules(view);
  if (groups.length < 2) return [];
  const all = groups.flatMap(({ ids }) => ids);
  const others = all.filter((id) => !majority?.ids.includes(id)).join(', ');
  const seen = groups.map(({ ids, answer }) => `${ids.join(', ')}: ${answer.slice(0, 12)}`);
  const [source = 'NODE'] = majority?.ids ?? [];
  return [
    {
      severity: 'warning',
      what: majority
        ? `other access rules decide on ${others} than on ${majority.ids.join(', ')}`
        : `different access rules decide on ${others}`,
      evidence: `digests of the rules in force: ${seen.join('; ')}`,
      remedy: `mokv acl policy sync --from ${source}${majority ? '' : ', the one that is right'}`,
    },
  ];
}

function refusalFindings(view: ClusterView): Finding[] {
  const refused = refusedRules(view);
  const refusing = [...refused.values()].flat();
  const source = rulesOf(view).find(({ id }) => !refusing.includes(id))?.id;
  const orSync = source === undefined ? '' : `, or: mokv acl policy sync --from ${source}`;
  return [...refused].map(([reason, ids]) => ({
    severity: 'warning',
    what: `the access control files of ${ids.join(', ')} are refused, and older rules in force`,
    evidence: reason,
    remedy: `fix the file, which is read again at once${orSync}`,
  }));
}

/** Policies of mökv have no administrator. They work, but nobody can administer the cluster. */
function adminFindings(view: ClusterView): Finding[] {
  const ids = rulesOf(view).flatMap(({ id, hasAdmin }) => (hasAdmin ? [] : [id]));
  if (ids.length === 0) return [];
  return [
    {
      severity: 'notice',
      what: `nobody may admin the cluster on ${ids.join(', ')}`,
      evidence: 'members, rules and gossip keys cannot be changed there',
      remedy: `add to the policy file of ${ids.join(', ')}: p, root, cluster, admin`,
    },
  ];
}

function rulesOf({ status, nodes }: ClusterView) {
  const ids = status.servers.map(({ id }) => id ?? '').toSorted();
  return ids.flatMap((id) => {
    const rules = nodes.get(id)?.accessRules;
    return rules ? [{ id, ...rules }] : [];
  });
}
