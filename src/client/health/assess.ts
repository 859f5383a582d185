import { quorumOf } from '../../shared/cluster/member-state.ts';
import { type Finding, type HealthContext, type Observations, severities } from './finding.ts';
import { accessFindings } from './findings/access.ts';
import { alarmFindings } from './findings/alarms.ts';
import { backupFindings } from './findings/backups.ts';
import { certificateFindings, handshakeFindings } from './findings/certificates.ts';
import { clockFindings } from './findings/clocks.ts';
import { clusterVersionFindings, configurationFindings } from './findings/configuration.ts';
import { contentsFindings } from './findings/contents.ts';
import { gossipFindings } from './findings/gossip.ts';
import { lookupFindings } from './findings/lookups.ts';
import { memberFindings, quorumFindings } from './findings/replication.ts';
import { rotationFindings } from './findings/rotation.ts';
import { isAboutQuotas, quotaFindings } from './findings/space.ts';
import { versionHoldFindings } from './findings/version-hold.ts';
import { isVoter, memberRecords } from './members.ts';

/** Findings of equal severity are reported in this order, which puts causes before their effects. */
const rules = [
  contentsFindings,
  handshakeFindings,
  clusterVersionFindings,
  alarmFindings,
  memberFindings,
  lookupFindings,
  quorumFindings,
  gossipFindings,
  configurationFindings,
  versionHoldFindings,
  clockFindings,
  accessFindings,
  certificateFindings,
  rotationFindings,
  backupFindings,
  quotaFindings,
];

export interface Assessment extends HealthContext {
  /** Sorted by severity, worst first. */
  readonly findings: readonly Finding[];
  /** The findings that make the cluster unhealthy. One team's full quota does not. */
  readonly problems: readonly Finding[];
}

/** Evaluates cluster health. This pure function is the single source of truth for all commands and the dashboard. */
export function assess(observed: Observations): Assessment {
  const members = memberRecords(observed);
  const facts = { ...observed, members, quorum: quorumOf(members.filter(isVoter)) };
  const all = rules.flatMap((rule) => [...rule(facts)]);
  // A node with the only copy of some writes also looks cut off or corrupt, and the advice for that is to wipe it.
  const precious = all.flatMap(({ code, subjects = [] }) => (code === 'only-copy' ? subjects : []));
  const findings = all
    .filter(({ code, subjects }) => code === 'only-copy' || !isOnlyAbout(precious, subjects))
    .sort((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
  const problems = findings.filter((one) => isProblem(one) && !isAboutQuotas(one));
  return { ...facts, findings, problems };
}

function isOnlyAbout(ids: readonly string[], subjects: readonly string[] = []): boolean {
  return subjects.length > 0 && subjects.every((id) => ids.includes(id));
}

/**
 * Whether a finding needs attention now. Notices and backup findings do not, although a backup finding still
 * fails `mokv check`.
 */
export function isProblem({ severity, check }: Finding): boolean {
  return severity !== 'notice' && check !== 'backup';
}

/** Returns a member's most severe problem. */
export function causeOf({ problems }: Assessment, id: string): Finding | undefined {
  return problems.find(({ subjects }) => subjects?.includes(id));
}

/** Returns each member's most severe problem, deduplicated. */
export function causesOf(assessment: Assessment): Finding[] {
  return [...new Set(assessment.members.flatMap(({ id }) => causeOf(assessment, id) ?? []))];
}

/** Returns the findings that an overview of the cluster lists. */
export function headlinesOf(assessment: Assessment): Finding[] {
  return [...causesOf(assessment), ...assessment.findings.filter(isAboutQuotas)];
}

/** Converts a finding to the JSON form used by all commands. */
export function findingRecord({
  severity,
  what,
  evidence,
  fix,
  code,
  subjects = [],
}: Finding): object {
  return { severity, what, evidence, remedy: fix, code, subjects };
}
