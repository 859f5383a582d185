import { errnoCodeOf } from '../../../shared/files/file-error.ts';
import {
  endsSoon,
  isOfWrongTime,
  isVerificationError,
} from '../../../shared/net/certificate-validity.ts';
import { formatDate } from '../../../shared/text/quantity.ts';
import { agreementOf, formatGroups } from '../agreement.ts';
import {
  certificatesInForce,
  formatLeft,
  isAuthority,
  nameOfUse,
  refusedFiles,
  renewalOf,
} from '../certificates-in-force.ts';
import { memberStatuses } from '../cluster-view.ts';
import { type Facts, type Findings, idsOf } from '../finding.ts';

/** A member with a bad certificate looks like one that is down, except for the handshake error. */
export function* handshakeFindings({ status, failures, trustsClusterCa }: Facts): Findings {
  for (const [id, failure] of failures ?? []) {
    const code = errnoCodeOf(failure.cause) ?? '';
    const isRejected = isOfWrongTime(code) || (trustsClusterCa && isVerificationError(code));
    if (!isRejected || !status.servers.some((server) => server.id === id)) continue;
    yield {
      code: 'certificate-rejected',
      severity: 'critical',
      subjects: [id],
      what: `${id} runs, but its certificate is refused`,
      evidence: failure.message,
      fix: isOfWrongTime(code)
        ? renewalOf({ use: 'server' }, id)
        : `give ${id} the files of this cluster's CA, or this client the newest ca.pem`,
    };
  }
}

export function* certificateFindings(facts: Facts): Findings {
  yield* expiryFindings(facts);
  for (const [id, node] of memberStatuses(facts)) {
    for (const { use, reason } of refusedFiles(node)) {
      yield {
        code: 'certificate-files-rejected',
        severity: 'warning',
        subjects: [id],
        what: `the files of the ${use} certificate of ${id} are refused, and older ones in force`,
        evidence: reason,
        fix: `fix them on ${id} before it starts again; they are read again by themselves`,
        check: 'certificate',
      };
    }
  }
  yield* revocationFindings(facts);
}

export function memberCertificates(facts: Facts) {
  const { now, certWarnMs } = facts;
  return memberStatuses(facts).flatMap(([id, node]) =>
    certificatesInForce(node).map((one) => ({
      ...one,
      id,
      isExpiring: certWarnMs === undefined ? endsSoon(one, now) : one.expiryMs - now < certWarnMs,
    })),
  );
}

/** The nodes share their CA, which is one finding for all of them. */
function* expiryFindings(facts: Facts): Findings {
  const { now } = facts;
  const expiring = memberCertificates(facts).filter(({ isExpiring }) => isExpiring);
  const groups = Map.groupBy(expiring, (one) =>
    isAuthority(one) ? `${one.use} ${one.expiryMs} ${one.subject}` : one,
  );
  for (const group of groups.values()) {
    const { use = '', expiryMs = 0 } = group[0] ?? {};
    const subjects = idsOf(group);
    const hasExpired = expiryMs <= now;
    const when = hasExpired ? 'has ended' : `ends in ${formatLeft(expiryMs - now)}`;
    yield {
      code: hasExpired ? 'certificate-expired' : 'certificate-expiring',
      severity: hasExpired ? 'critical' : 'warning',
      subjects,
      what: `the ${nameOfUse(use)} of ${subjects.join(', ')} ${when}`,
      evidence: `valid until ${formatDate(expiryMs)}`,
      fix: renewalOf({ use }, subjects.join(', ')),
      check: 'certificate',
    };
  }
}

function* revocationFindings({ nodes, now }: Facts): Findings {
  for (const [id, { revocations }] of nodes) {
    if (revocations?.refusal) {
      yield {
        code: 'crl-rejected',
        severity: 'warning',
        subjects: [id],
        what: `the revocation list of ${id} is refused, and an older one in force`,
        evidence: revocations.refusal,
        fix: `copy the newest crl.pem to ${id}: it is read again at once`,
      };
    } else if (revocations?.dueMs && revocations.dueMs <= now) {
      yield {
        code: 'crl-overdue',
        severity: 'warning',
        subjects: [id],
        what: `the revocation list of ${id} is overdue`,
        evidence: `a newer one was due on ${formatDate(revocations.dueMs)}; this one stays in force`,
        fix: `where the key of the CA is: mokv cert revoke; then copy crl.pem to ${id}`,
      };
    }
  }
  const digests = new Map([...nodes].map(([id, one]) => [id, one.revocations?.digest ?? 'none']));
  const { groups } = agreementOf(digests);
  if (groups.length < 2) return;
  yield {
    code: 'crls-differ',
    severity: 'warning',
    what: 'the nodes refuse different certificates',
    evidence: `revocation lists in force: ${formatGroups(groups, 12)}`,
    fix: 'copy the newest crl.pem to every node, and name it as tls-crl-file on each',
  };
}
