import type { mokv } from '../../api/gen/messages.js';
import type { Quorum } from '../../shared/cluster/member-state.ts';
import type { ClusterView } from './cluster-view.ts';
import type { MemberRecord } from './members.ts';

/** Worst first. A notice does not make the cluster unhealthy. */
export const severities = ['critical', 'warning', 'notice'] as const;

export interface Finding {
  /** A stable identifier, documented in docs/running/health.md. Findings for alarms use the alarm's kind. */
  readonly code: string;
  readonly severity: (typeof severities)[number];
  /** The nodes at fault. Absent if the finding is about the whole cluster. */
  readonly subjects?: readonly string[];
  readonly what: string;
  readonly evidence: string;
  /** The suggested fix: a command to run if there is one, or else instructions. */
  readonly fix: string;
  /**
   * Which check in `mokv check` fails because of this finding. Checks not listed here are computed directly from member
   * and quorum state.
   */
  readonly check?: 'leader' | 'certificate' | 'access' | 'audit' | 'alarms' | 'backup';
}

export type Findings = Iterable<Finding>;

/** A cluster view plus optional data that only some commands collect. Rules skip any data that is missing. */
export interface Observations extends ClusterView {
  /** Each node's state hash at the applied index in `status`, by node name. */
  readonly hashes?: ReadonlyMap<string, string>;
  /** Whether each node accepts tokens, by node name. */
  readonly tokenAuth?: ReadonlyMap<string, boolean>;
  readonly users?: readonly mokv.v1.ISubject[];
  /**
   * Whether this client trusts the cluster's CA. False if it trusts only a proxy's public CA, in which case direct
   * connections to nodes are expected to fail certificate verification.
   */
  readonly trustsClusterCa?: boolean;
  /** Warn if a certificate expires within this time. The default depends on the certificate's lifetime. */
  readonly certWarnMs?: number | undefined;
}

/** The input to a health rule. */
export interface HealthContext extends Observations {
  readonly members: readonly MemberRecord[];
  readonly quorum: Quorum;
}

export function idsOf(nodes: readonly { readonly id: string }[]): string[] {
  return nodes.map(({ id }) => id);
}
