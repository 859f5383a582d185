import type { mokv } from '../../api/gen/messages.js';
import type { Quorum } from '../../shared/cluster/member-state.ts';
import type { ClusterView } from './cluster-view.ts';
import type { ReportedMember } from './members.ts';

/** Worst first. A notice does not make the cluster unhealthy. */
export const severities = ['critical', 'warning', 'notice'] as const;

export interface Finding {
  /** Part of the API, and listed in docs/running/health.md. For an alarm it is the alarm's kind. */
  readonly code: string;
  readonly severity: (typeof severities)[number];
  /** The nodes at fault. Absent if the finding is about the whole cluster. */
  readonly subjects?: readonly string[];
  readonly what: string;
  /** Replaces `what` next to the subject's name, where space is short. */
  readonly brief?: string;
  readonly evidence: string;
  /** A command, or an instruction where no command helps. */
  readonly fix: string;
  /** The line of `mokv check` that it fails. The other lines measure members and the quorum. */
  readonly check?: 'leader' | 'certificate' | 'access' | 'audit' | 'alarms' | 'backup';
}

export type Findings = Iterable<Finding>;

/** A view, and what only some commands know. Rules skip what is absent. */
export interface Observations extends ClusterView {
  /** By node name: the hash of what it has applied up to the applied index of `status`. */
  readonly hashes?: ReadonlyMap<string, string>;
  /** By node name: whether it accepts tokens. */
  readonly tokenAuth?: ReadonlyMap<string, boolean>;
  readonly tokens?: readonly mokv.v1.IToken[];
  /** False for a client that trusts only a proxy's public CA, and so rejects every node's certificate. */
  readonly trustsClusterCa?: boolean;
  /** How long a certificate must remain valid. By default that depends on its lifetime. */
  readonly certWarnMs?: number | undefined;
}

/** The input of a rule. */
export interface Facts extends Observations {
  readonly members: readonly ReportedMember[];
  readonly quorum: Quorum;
}

export function idsOf(nodes: readonly { readonly id: string }[]): string[] {
  return nodes.map(({ id }) => id);
}
