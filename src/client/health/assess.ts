import { quorumOf } from '../../shared/cluster/member-state.ts';
import { type Facts, type Finding, type Observations, severities } from './finding.ts';
import { accessFindings } from './findings/access.ts';
import { alarmFindings } from './findings/alarms.ts';
import { backupFindings } from './findings/backups.ts';
import { certificateFindings, handshakeFindings } from './findings/certificates.ts';
import { clockFindings } from './findings/clocks.ts';
import { clusterVersionFindings, configurationFindings } from './findings/configuration.ts';
import { contentsFindings } from './findings/contents.ts';
import { gossipFindings } from './findings/gossip.ts';
import { memberFindings, quorumFindings } from './findings/replication.ts';
import { isVoter, memberRecords } from './members.ts';

/** Within one severity, findings keep this order: causes before their effects. */
const rules = [
  contentsFindings,
  handshakeFindings,
  clusterVersionFindings,
  alarmFindings,
  memberFindings,
  quorumFindings,
  gossipFindings,
  configurationFindings,
  clockFindings,
  accessFindings,
  certificateFindings,
  backupFindings,
];

export interface Assessment extends Facts {
  /** Worst first. */
  readonly findings: readonly Finding[];
  readonly problems: readonly Finding[];
}

/** The one judgment of a cluster's health, which every command and the dashboard present. It is pure. */
export function assess(observed: Observations): Assessment {
  const members = memberRecords(observed);
  const facts = { ...observed, members, quorum: quorumOf(members.filter(isVoter)) };
  const findings = rules
    .flatMap((rule) => [...rule(facts)])
    .sort((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
  return { ...facts, findings, problems: findings.filter(isProblem) };
}

/** Whether it makes the cluster unhealthy. Backups do not: they fail only `mokv check`. */
export function isProblem({ severity, check }: Finding): boolean {
  return severity !== 'notice' && check !== 'backup';
}

/** The worst problem of a member. */
export function causeOf({ problems }: Assessment, id: string): Finding | undefined {
  return problems.find(({ subjects }) => subjects?.includes(id));
}

/** The worst problem of each member, without repeats. */
export function causesOf(assessment: Assessment): Finding[] {
  return [...new Set(assessment.members.flatMap(({ id }) => causeOf(assessment, id) ?? []))];
}

/** A finding as every command prints it in JSON. */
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
