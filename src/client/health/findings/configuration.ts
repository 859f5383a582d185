import { oldestReleaseFor } from '../../../shared/cluster/version-hold.ts';
import { sh } from '../../../shared/text/hint.ts';
import { buildText } from '../../../shared/version.ts';
import { computeAgreement, formatGroups } from '../agreement.ts';
import { memberStatuses } from '../cluster-view.ts';
import type { Findings, HealthContext } from '../finding.ts';
import { isVoter } from '../members.ts';

export function* configurationFindings(facts: HealthContext): Findings {
  yield* versionFindings(facts);
  yield* timeoutFindings(facts);
  yield* auditFindings(facts);
  const { voters, needed } = facts.quorum;
  if (voters % 2 === 1 || voters === 0) return;
  yield {
    code: 'even-voters',
    severity: 'notice',
    what: `${voters} voters tolerate no more failures than ${voters - 1}`,
    evidence: `quorum is ${needed}, so ${voters - needed} can fail`,
    fix: evenVotersFix(facts),
  };
}

function evenVotersFix({ members, status }: HealthContext): string {
  // Demoting a live voter instead of the dead one would leave no failure tolerance.
  const dead = members.find((one) => isVoter(one) && one.state === 'unreachable');
  if (dead && status.role === 'leader')
    return `if ${dead.id} has been replaced: ${sh`mokv member remove ${dead.id}`}`;
  return `${status.managed ? 'mokv invite' : 'mokv member add NAME ADDR'}, or mokv member demote NAME`;
}

function* versionFindings({ members }: HealthContext): Findings {
  const known = members.flatMap(({ id, version, commit }) =>
    version ? { id, version, commit } : [],
  );
  const { groups } = computeAgreement(new Map(known.map((one) => [one.id, buildText(one)])));
  if (groups.length < 2) return;
  const isOld = (version: string): boolean => known.some((one) => isNewer(one.version, version));
  const oldest = oldestReleaseFor();
  const isUnsupported = isOld(oldest) && known.some(({ version }) => isNewer(oldest, version));
  yield {
    code: 'mixed-versions',
    severity: isUnsupported ? 'warning' : 'notice',
    subjects: known.flatMap(({ id, version }) => (isOld(version) ? id : [])),
    what: 'the nodes run different versions',
    evidence: formatGroups(groups),
    fix: isUnsupported
      ? `a rolling upgrade from before ${oldest} is not supported: stop every node, upgrade the rest, and start them all`
      : 'finish the upgrade one node at a time, with the leader last',
  };
}

function isNewer(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) > 0;
}

/**
 * Reports nodes configured with different election timeouts. This is only a notice, because nodes adopt the longest
 * configured timeout.
 */
function* timeoutFindings(facts: HealthContext): Findings {
  const inSeconds = (ms: number): string => `${ms / 1000}s`;
  const effective = inSeconds(facts.status.electionTimeoutMs);
  const { groups } = computeAgreement(
    new Map(memberStatuses(facts).map(([id, node]) => [id, inSeconds(node.ownElectionTimeoutMs)])),
  );
  if (groups.every(({ answer }) => answer === effective)) return;
  yield {
    code: 'mixed-timeouts',
    severity: 'notice',
    what: 'the nodes have different election timeouts',
    evidence: `${formatGroups(groups)}; ${facts.status.nodeId} uses ${effective}`,
    fix: 'restart the nodes one at a time with the same --election-timeout',
  };
}

/** Only the node that receives a request audits it, so a member without a prefix leaves a gap in the audit trail. */
function* auditFindings(facts: HealthContext): Findings {
  for (const kind of ['reads', 'writes'] as const) {
    const answers = memberStatuses(facts).flatMap(([id, { auditedPrefixes }]) => {
      const prefixes = [...new Set(auditedPrefixes?.[kind])].sort();
      const answer = JSON.stringify(prefixes.includes('*') ? ['*'] : prefixes);
      return auditedPrefixes ? [[id, answer] as const] : [];
    });
    const { groups } = computeAgreement(new Map(answers));
    if (groups.length < 2) continue;
    yield {
      code: 'audit-prefixes-differ',
      severity: 'notice',
      what: `the members audit ${kind} of different prefixes, so some are not recorded`,
      evidence: formatGroups(groups),
      fix: `restart the nodes one at a time with the same --audit-${kind}`,
    };
  }
}

/**
 * Reports nodes whose release is too old for the cluster version. They reject the leader's log entries, so they also
 * appear to be empty or lagging.
 */
export function* clusterVersionFindings({ status, nodes }: HealthContext): Findings {
  const subjects = [...nodes].flatMap(([id, { clusterVersionMax }]) =>
    (clusterVersionMax ?? 0) < status.clusterVersion ? id : [],
  );
  if (subjects.length === 0) return;
  const names = subjects.join(', ');
  yield {
    code: 'version-too-old',
    severity: 'warning',
    subjects,
    what: `${names} cannot replicate this cluster's log`,
    evidence: `the release is too old; the cluster version is ${status.clusterVersion}`,
    fix: `upgrade ${names} to the same release as the other nodes`,
  };
}
