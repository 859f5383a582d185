import { endHoldHint, oldestReleaseFor } from '../../../shared/cluster/version-hold.ts';
import { type ClusterView, memberStatuses } from '../cluster-view.ts';
import type { Findings, HealthContext } from '../finding.ts';

export interface VersionHold {
  /** The members that have hold-version. */
  readonly members: readonly string[];
  /** The oldest release that the cluster can go back to. */
  readonly release: string;
}

/** Returns undefined if no member is known to have hold-version. The leader answers for those that are down. */
export function versionHoldOf({ status, nodes }: ClusterView): VersionHold | undefined {
  const members = status.servers
    .map(({ id }) => id ?? '')
    .filter((id) => (nodes.get(id) ?? status).versionHold?.members?.includes(id));
  if (members.length === 0) return undefined;
  // A node of 0.5 and earlier names no release.
  return {
    members,
    release: status.versionHold?.release ?? oldestReleaseFor(status.clusterVersion),
  };
}

export function* versionHoldFindings(facts: HealthContext): Findings {
  const hold = versionHoldOf(facts);
  if (hold === undefined) return;
  const { clusterVersion } = facts.status;
  const newest = Math.max(...[...facts.nodes.values()].map((node) => node.clusterVersionMax ?? 0));
  const cost =
    newest > clusterVersion
      ? `the features and safety fixes of version ${newest} are off`
      : 'no feature is off';
  const others = memberStatuses(facts).flatMap(([id, node]) =>
    node.managed && node.versionHold && !hold.members.includes(id) ? id : [],
  );
  const gap =
    others.length > 0
      ? `; without it, ${others.join(', ')} may remember settings that an older release rejects`
      : '';
  yield {
    code: 'version-held',
    severity: 'notice',
    subjects: hold.members,
    what: `hold-version on ${hold.members.join(', ')} keeps the cluster at version ${clusterVersion}`,
    brief: 'holds the cluster version',
    evidence: `the cluster can go back to mokv ${hold.release}; ${cost}${gap}`,
    fix: endHoldHint,
  };
}
