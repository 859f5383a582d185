import type { mokv } from '../../../api/gen/messages.js';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { endHoldHint, oldestReleaseFor } from '../../../shared/cluster/version-hold.ts';
import { type ClusterView, memberStatuses } from '../cluster-view.ts';
import type { Findings, HealthContext } from '../finding.ts';

export interface VersionHold {
  /** The members that have hold-version. */
  readonly members: readonly string[];
  /** If no member is known to have it: those that are down, and so keep the version all the same. */
  readonly unreachable: readonly string[];
  /** The oldest release that the cluster can go back to. */
  readonly release: string;
}

/** Whether the node supports more than its cluster's version. Excludes version 1, at which new clusters start. */
export function canRaiseVersion({
  clusterVersion,
  clusterVersionMax,
}: mokv.v1.StatusResponse): boolean {
  return clusterVersion > clusterVersions.first && clusterVersion < (clusterVersionMax ?? 0);
}

/** Returns undefined if no member holds the version. The leader answers for members that are down. */
export function versionHoldOf(view: ClusterView): VersionHold | undefined {
  const { status, nodes } = view;
  const ids = status.servers.map(({ id }) => id ?? '');
  const members = ids.filter((id) => (nodes.get(id) ?? status).versionHold?.members?.includes(id));
  // A leader that was elected after the last holder went down has never heard of the hold.
  const isUnexplained =
    members.length === 0 && memberStatuses(view).every(([, node]) => canRaiseVersion(node));
  const unreachable = isUnexplained ? ids.filter((id) => !nodes.has(id)) : [];
  if (members.length + unreachable.length === 0) return undefined;
  const release = status.versionHold?.release ?? oldestReleaseFor(status.clusterVersion);
  return { members, unreachable, release };
}

export function describeHolders({ members, unreachable }: VersionHold): string {
  return members.length > 0 ? members.join(', ') : `${unreachable.join(', ')} (not reachable)`;
}

export function* versionHoldFindings(facts: HealthContext): Findings {
  const hold = versionHoldOf(facts);
  if (hold === undefined) return;
  const { clusterVersion } = facts.status;
  const statuses = memberStatuses(facts);
  const newest = Math.max(...statuses.map(([, node]) => node.clusterVersionMax ?? 0));
  const others = statuses.flatMap(([id, { managed, versionHold }]) =>
    managed && versionHold && !hold.members.includes(id) ? id : [],
  );
  const evidence = [
    `the cluster can go back to mokv ${hold.release}`,
    newest > clusterVersion
      ? `the features and safety fixes of version ${newest} are off`
      : 'no feature is off',
    others.length > 0
      ? `without hold-version, ${others.join(', ')} may remember settings that an older release rejects`
      : [],
  ];
  yield {
    code: 'version-held',
    severity: 'notice',
    subjects: [...hold.members, ...hold.unreachable],
    what: `the cluster is held at version ${clusterVersion} by ${describeHolders(hold)}`,
    evidence: evidence.flat().join('; '),
    fix:
      hold.members.length > 0
        ? endHoldHint
        : 'to keep the way back, restart another member with MOKV_HOLD_VERSION=true before you remove one',
  };
}
