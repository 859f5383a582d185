import { meetsLevel } from '../../../shared/cluster/member-state.ts';
import type { MokvError } from '../../../shared/errors.ts';
import { errnoCodeOf } from '../../../shared/files/file-error.ts';
import {
  expiresSoon,
  isValidityError,
  isVerificationError,
} from '../../../shared/net/certificate-validity.ts';
import { sh } from '../../../shared/text/hint.ts';
import { formatDate } from '../../../shared/text/quantity.ts';
import {
  activeCertificates,
  describeCertificateUse,
  formatTimeLeft,
  isCaCertificate,
  rejectedTlsFiles,
  renewalFix,
} from '../active-certificates.ts';
import { computeAgreement, formatGroups } from '../agreement.ts';
import { isLeaderUnreachable, memberStatuses } from '../cluster-view.ts';
import { type Finding, type Findings, type HealthContext, idsOf } from '../finding.ts';
import type { MemberRecord } from '../members.ts';
import { speaksForQuorum } from '../quorum.ts';

const limits = {
  /** A rotation needs new access files for every user, so announce it early. */
  authorityWarningMs: 365 * 86_400_000,
  /** Shortens that period for a CA that is short-lived on purpose. */
  authorityWarningShare: 1 / 5,
} as const;

/** Uses handshake errors to distinguish a member with a bad certificate from one that is down. */
export function* handshakeFindings(facts: HealthContext): Findings {
  for (const member of facts.members) {
    const failure = facts.failures?.get(member.id);
    const details = failure && member.raft !== null && explainHandshake(facts, member, failure);
    if (details)
      yield {
        code: 'certificate-rejected',
        severity: 'critical',
        evidence: failure.message,
        ...details,
      };
  }
}

function explainHandshake(
  facts: HealthContext,
  { id, state }: MemberRecord,
  failure: MokvError,
): Pick<Finding, 'subjects' | 'what' | 'fix'> | undefined {
  const { nodeId, role, managed } = facts.status;
  const isManaged = managed === true;
  const code = errnoCodeOf(failure.cause) ?? '';
  const rejected = { subjects: [id], what: `${id} is running, but its certificate was rejected` };
  if (isValidityError(code))
    return { ...rejected, fix: renewalFix({ use: 'server', isManaged }, id) };
  const isUntrusted = facts.trustsClusterCa && isVerificationError(code);
  const rejectsClient = isManaged && failure.code === 'UNAUTHENTICATED';
  const isAlone = id !== nodeId && role !== 'leader' && !isLeaderUnreachable(facts);
  if (isAlone && (isUntrusted || rejectsClient)) {
    return {
      subjects: [nodeId],
      what: `${nodeId} may have missed a CA rotation: it has no leader, and TLS fails with ${id}, which is running`,
      fix: `run 'mokv doctor' on ${id}; if the cluster works there, ${replacementFix(nodeId, isManaged)}`,
    };
  }
  // A member that the leader reaches has a valid certificate, and the quorum may depend on it.
  const isExcluded = speaksForQuorum(facts) && !meetsLevel('inContact', state);
  if (rejectsClient && isExcluded && facts.status.rotation?.step) {
    return {
      subjects: [id],
      what: `${id} may have missed a CA rotation: it is running, but rejects this client and has no contact with the leader`,
      fix: replacementFix(id, isManaged),
    };
  }
  if (!isUntrusted) return undefined;
  const replace = isExcluded ? `${replacementFix(id, isManaged)}, or ` : '';
  return { ...rejected, fix: `${replace}update this client's ca.pem` };
}

function replacementFix(id: string, isManaged: boolean): string {
  return isManaged
    ? `stop ${id} and add it again with: ${sh`mokv invite --replace=${id}`}`
    : `install certificates from this cluster's CA on ${id}`;
}

export function* certificateFindings(facts: HealthContext): Findings {
  yield* expiryFindings(facts);
  yield* authorityFindings(facts);
  yield* hostFindings(facts);
  yield* caKeyFindings(facts);
  for (const [id, node] of memberStatuses(facts)) {
    for (const { use, reason } of rejectedTlsFiles(node)) {
      yield {
        code: 'certificate-files-rejected',
        severity: 'warning',
        subjects: [id],
        what: `the ${use} certificate files on ${id} were rejected; the previous ones remain active`,
        evidence: reason,
        fix: `fix the files before ${id} restarts; they are reloaded automatically`,
        check: 'certificate',
      };
    }
  }
  yield* revocationFindings(facts);
}

export function memberCertificates(facts: HealthContext) {
  const { now, certWarnMs } = facts;
  return memberStatuses(facts).flatMap(([id, node]) =>
    activeCertificates(node).map((one) => ({
      ...one,
      id,
      isExpiring:
        certWarnMs === undefined ? expiresSoon(one, now) : one.expiryMs - now < certWarnMs,
    })),
  );
}

/** Reports expiring certificates. A CA shared by several nodes produces a single finding. */
function* expiryFindings(facts: HealthContext): Findings {
  const { now } = facts;
  const expiring = memberCertificates(facts).filter(({ isExpiring }) => isExpiring);
  const groups = Map.groupBy(expiring, (one) =>
    isCaCertificate(one) ? `${one.use} ${one.expiryMs} ${one.subject}` : one,
  );
  for (const group of groups.values()) {
    const { use = '', expiryMs = 0, isManaged = false } = group[0] ?? {};
    const subjects = idsOf(group);
    const hasExpired = expiryMs <= now;
    const when = hasExpired ? 'has expired' : `expires in ${formatTimeLeft(expiryMs - now)}`;
    yield {
      code: hasExpired ? 'certificate-expired' : 'certificate-expiring',
      severity: hasExpired ? 'critical' : 'warning',
      subjects,
      what: `the ${describeCertificateUse(use)} of ${subjects.join(', ')} ${when}`,
      evidence: `valid until ${formatDate(expiryMs)}`,
      fix: renewalFix({ use, isManaged }, subjects.join(', ')),
      check: 'certificate',
    };
  }
}

/** Announces a CA's last year. Only a notice for an unmanaged CA, whose operator may already have a schedule. */
function* authorityFindings(facts: HealthContext): Findings {
  const { now } = facts;
  const ending = memberCertificates(facts).filter((one) => {
    const shareMs = (one.expiryMs - one.validFromMs) * limits.authorityWarningShare;
    const isNear = one.expiryMs - now < Math.min(limits.authorityWarningMs, shareMs);
    return isCaCertificate(one) && isNear && !one.isExpiring;
  });
  for (const [expiryMs, group] of Map.groupBy(ending, (one) => one.expiryMs)) {
    const isManaged = group.some((one) => one.isManaged);
    yield {
      code: 'ca-expiring',
      severity: isManaged ? 'warning' : 'notice',
      what: `the CA expires in ${formatTimeLeft(expiryMs - now)}`,
      evidence: `valid until ${formatDate(expiryMs)}; no certificate or access file can outlive it`,
      fix: renewalFix({ use: 'ca', isManaged }, ''),
    };
  }
}

/** Only a notice, because mokv's own clients verify `server.mokv.internal` and are not affected. */
function* hostFindings(facts: HealthContext): Findings {
  for (const [id, { uncoveredHost: host }] of memberStatuses(facts)) {
    if (!host) continue;
    yield {
      code: 'certificate-localhost-only',
      severity: 'notice',
      subjects: [id],
      what: `the server certificate of ${id} is only valid for localhost`,
      evidence: `curl and etcdctl reject it at ${host}`,
      fix: `on ${id}: ${sh`mokv cert server --host=${host} --force`}; if the CA key is on another host, run it there with ${sh`--name=${id}`}, and install the result as server.pem and server-key.pem`,
    };
  }
}

function* caKeyFindings(facts: HealthContext): Findings {
  for (const [id, { caKeyWarning }] of memberStatuses(facts)) {
    if (!caKeyWarning) continue;
    yield {
      code: 'ca-key-exposed',
      severity: 'notice',
      subjects: [id],
      what: `the permissions of the CA key on ${id} are too open`,
      evidence: caKeyWarning,
      fix: `run that command on ${id}; if someone else may have read the key, rotate the CA: mokv cert rotate-ca trust`,
    };
  }
}

function* revocationFindings({ nodes, now }: HealthContext): Findings {
  for (const [id, { revocations }] of nodes) {
    if (revocations?.refusal) {
      yield {
        code: 'crl-rejected',
        severity: 'warning',
        subjects: [id],
        what: `the CRL on ${id} was rejected; the previous one remains active`,
        evidence: revocations.refusal,
        fix: `copy the latest crl.pem to ${id}; it is reloaded immediately`,
      };
    } else if (revocations?.dueMs && revocations.dueMs <= now) {
      yield {
        code: 'crl-overdue',
        severity: 'warning',
        subjects: [id],
        what: `the CRL on ${id} is out of date`,
        evidence: `an update was due on ${formatDate(revocations.dueMs)}; the current CRL remains active`,
        fix: `on the host with the CA key: mokv cert revoke; then copy crl.pem to ${id}`,
      };
    }
  }
  const digests = new Map([...nodes].map(([id, one]) => [id, one.revocations?.digest ?? 'none']));
  const { groups } = computeAgreement(digests);
  if (groups.length < 2) return;
  yield {
    code: 'crls-differ',
    severity: 'warning',
    what: 'the nodes have different CRLs',
    evidence: `active CRLs: ${formatGroups(groups, 12)}`,
    fix: 'copy the latest crl.pem to every node and point tls-crl-file at it',
  };
}
