import { peerState, quorumOf } from '../../shared/cluster/member-state.ts';
import type { RoleName } from '../raft/output.ts';
import type { PeerStatus, RaftStatus } from '../raft/status.ts';
import { voterStates } from '../raft/voter-health.ts';
import type { MetricFamily, Sample } from './metric-families.ts';
import type { NodeGauges } from './operation-statistics.ts';

const limits = {
  /** Hex digits of the digest to export. A sample is a double, which represents 48 bits exactly. */
  hashDigits: 12,
} as const;

interface NodeState extends NodeGauges {
  readonly raft: RaftStatus;
  readonly storeBytes: number;
}

export interface ObservedNode {
  readonly node: { status(): NodeState };
  /** When the server's certificate expires, in Unix milliseconds; undefined for a node without TLS. */
  readonly certificateExpiryMs: (() => number) | undefined;
  /** When the next CRL update is due, in Unix milliseconds, if specified. Undefined for a node without CRLs. */
  readonly crlExpiryMs?: (() => number | undefined) | undefined;
  /** Hex digest of the access rules, identical on nodes with the same rules. */
  readonly rulesDigest: () => string;
}

/** Metrics for Raft, the store, certificates and access rules. */
export function stateMetrics(observed: ObservedNode): MetricFamily[] {
  const { node } = observed;
  const raft = (): RaftStatus => node.status().raft;
  return [
    ...roleMetrics(raft),
    ...peerMetrics(raft),
    ...logMetrics(raft),
    {
      name: 'mokv_raft_applied_index',
      help: 'Index of the last entry that the state machine has applied.',
      read: () => node.status().appliedIndex,
    },
    { name: 'mokv_store_keys', help: 'Keys in the store.', read: () => node.status().keys },
    {
      name: 'mokv_store_bytes',
      help: 'Total size of the keys and values in the store.',
      read: () => node.status().storeBytes,
    },
    {
      name: 'mokv_store_revision',
      help: 'Current store revision.',
      read: () => node.status().revision,
    },
    ...accessMetrics(observed),
  ];
}

const roles: readonly RoleName[] = ['follower', 'candidate', 'leader'];

function roleMetrics(raft: () => RaftStatus): MetricFamily[] {
  return [
    { name: 'mokv_raft_term', help: 'Current term.', read: () => raft().term },
    {
      name: 'mokv_raft_role',
      help: "1 for the node's current role.",
      read: () => roles.map((role) => ({ labels: { role }, value: Number(role === raft().role) })),
    },
    {
      name: 'mokv_raft_leader_known',
      help: '1 if the node has a leader.',
      read: () => Number(raft().leader !== undefined),
    },
    {
      name: 'mokv_raft_current',
      help: '1 if the node is up to date: it has a leader and lags by at most a few seconds.',
      read: () => Number(raft().isCurrent),
    },
    {
      name: 'mokv_raft_lag_seconds',
      help: 'Replication lag: all entries committed at least this long ago are applied. Infinite until the node first catches up.',
      read: () => (raft().lagMs ?? Number.POSITIVE_INFINITY) / 1000,
    },
    {
      name: 'mokv_raft_voters',
      help: 'Number of voters in the Raft configuration.',
      read: () => raft().configuration.servers.filter((one) => one.suffrage === 'voter').length,
    },
  ];
}

/** Per-peer and quorum metrics, reported only by the leader. */
function peerMetrics(raft: () => RaftStatus): MetricFamily[] {
  const perPeer = (read: (peer: PeerStatus, status: RaftStatus) => number): Sample[] => {
    const status = raft();
    return status.peers.map((peer) => ({ labels: { peer: peer.id }, value: read(peer, status) }));
  };
  return [
    {
      name: 'mokv_raft_failure_tolerance',
      help: 'On the leader: how many more voters may fail before the quorum is lost.',
      read: () => {
        const status = raft();
        if (status.role !== 'leader') return undefined;
        return Math.max(0, quorumOf(voterStates(status)).failureTolerance);
      },
    },
    {
      name: 'mokv_raft_peer_reachable',
      help: 'On the leader: 1 if this member has responded in the last two seconds.',
      read: () => perPeer((peer) => Number(peerState(peer) !== 'unreachable')),
    },
    {
      name: 'mokv_raft_peer_current',
      help: 'On the leader: 1 if this member is up to date.',
      read: () => perPeer((peer) => Number(peer.isCurrent)),
    },
    {
      name: 'mokv_raft_peer_lag_entries',
      help: 'On the leader: committed entries that this member has not acknowledged.',
      read: () => perPeer((peer, { commitIndex }) => Math.max(0, commitIndex - peer.matchIndex)),
    },
  ];
}

function logMetrics(raft: () => RaftStatus): MetricFamily[] {
  return [
    { name: 'mokv_raft_commit_index', help: 'Commit index.', read: () => raft().commitIndex },
    {
      name: 'mokv_raft_last_index',
      help: 'Index of the last log entry.',
      read: () => raft().lastIndex,
    },
    {
      name: 'mokv_raft_durable_index',
      help: 'Index of the last log entry synced to disk.',
      read: () => raft().durableIndex,
    },
    {
      name: 'mokv_log_sync_waiting_seconds',
      help: 'Elapsed time of the in-flight log write; 0 if there is none.',
      read: () => raft().disk.writingMs / 1000,
    },
    {
      name: 'mokv_raft_snapshot_index',
      help: 'Last log index included in the latest snapshot.',
      read: () => raft().snapshotIndex,
    },
    {
      name: 'mokv_raft_log_bytes',
      help: 'Bytes of log entries held in memory.',
      read: () => raft().logBytes,
    },
  ];
}

function accessMetrics({
  certificateExpiryMs,
  crlExpiryMs,
  rulesDigest,
}: ObservedNode): MetricFamily[] {
  return [
    certificateExpiryMs && {
      name: 'mokv_certificate_expiry_timestamp_seconds',
      help: 'When the server certificate expires, in Unix time.',
      read: () => certificateExpiryMs() / 1000,
    },
    crlExpiryMs && {
      name: 'mokv_crl_expiry_timestamp_seconds',
      help: 'When the next CRL update is due, in Unix time; infinite if no CRL specifies it.',
      read: () => (crlExpiryMs() ?? Number.POSITIVE_INFINITY) / 1000,
    },
    // The digest is the value and not a label, so that a changed policy creates no new time series.
    {
      name: 'mokv_acl_rules_hash',
      help: 'Hash of the active access rules; nodes with different values enforce different rules.',
      read: () => Number.parseInt(rulesDigest().slice(0, limits.hashDigits), 16),
    },
  ].filter((family) => family !== undefined);
}
