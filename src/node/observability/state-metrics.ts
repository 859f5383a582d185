import { peerState, quorumOf } from '../../shared/cluster/member-state.ts';
import type { RoleName } from '../raft/output.ts';
import type { PeerStatus, RaftStatus } from '../raft/status.ts';
import { voterStates } from '../raft/voter-health.ts';
import type { MetricFamily, Sample } from './metric-families.ts';
import type { NodeGauges } from './operation-statistics.ts';

const limits = {
  /** This many digits of a digest are shown as a number. 48 bits fit exactly into a sample, which is a double. */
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
  /**
   * When the next revocation list is due, in Unix milliseconds, if a list says so; undefined for a node without lists.
   */
  readonly crlExpiryMs?: (() => number | undefined) | undefined;
  /** The digest of the access rules in hexadecimal digits. Nodes with the same rules have the same digest. */
  readonly rulesDigest: () => string;
}

/** The state of Raft, of the store, and of the files that decide who is let in. */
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
      help: 'Bytes of the keys and values in the store.',
      read: () => node.status().storeBytes,
    },
    {
      name: 'mokv_store_revision',
      help: 'Mutations that the state machine has counted.',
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
      help: '1 for the role that the node has.',
      read: () => roles.map((role) => ({ labels: { role }, value: Number(role === raft().role) })),
    },
    {
      name: 'mokv_raft_leader_known',
      help: '1 while the node knows a leader.',
      read: () => Number(raft().leader !== undefined),
    },
    {
      name: 'mokv_raft_current',
      help: '1 while the node is current: it knows a leader, and has applied what was committed a few seconds ago.',
      read: () => Number(raft().isCurrent),
    },
    {
      name: 'mokv_raft_lag_seconds',
      help: 'The node has applied everything that was committed so long ago. Infinite until it first has.',
      read: () => (raft().lagMs ?? Number.POSITIVE_INFINITY) / 1000,
    },
    {
      name: 'mokv_raft_voters',
      help: 'Voters of the configuration.',
      read: () => raft().configuration.servers.filter((one) => one.suffrage === 'voter').length,
    },
  ];
}

/** Only a leader has these. */
function peerMetrics(raft: () => RaftStatus): MetricFamily[] {
  const ofPeers = (read: (peer: PeerStatus, status: RaftStatus) => number): Sample[] => {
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
      help: 'On the leader: 1 if this member has answered in the last two seconds.',
      read: () => ofPeers((peer) => Number(peerState(peer) !== 'unreachable')),
    },
    {
      name: 'mokv_raft_peer_current',
      help: 'On the leader: 1 while this member is current.',
      read: () => ofPeers((peer) => Number(peer.isCurrent)),
    },
    {
      name: 'mokv_raft_peer_lag_entries',
      help: 'On the leader: committed entries that this member has not confirmed.',
      read: () => ofPeers((peer, { commitIndex }) => Math.max(0, commitIndex - peer.matchIndex)),
    },
  ];
}

function logMetrics(raft: () => RaftStatus): MetricFamily[] {
  return [
    { name: 'mokv_raft_commit_index', help: 'Commit index.', read: () => raft().commitIndex },
    {
      name: 'mokv_raft_last_index',
      help: 'Index of the last entry of the log.',
      read: () => raft().lastIndex,
    },
    {
      name: 'mokv_raft_durable_index',
      help: 'Index of the last entry on the disk.',
      read: () => raft().durableIndex,
    },
    {
      name: 'mokv_log_sync_waiting_seconds',
      help: 'How long the write to the log that is under way has taken so far; 0 when there is none.',
      read: () => raft().disk.writingMs / 1000,
    },
    {
      name: 'mokv_raft_snapshot_index',
      help: 'Index that the last snapshot covers.',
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
      help: 'When the server certificate ends, in Unix time.',
      read: () => certificateExpiryMs() / 1000,
    },
    crlExpiryMs && {
      name: 'mokv_crl_expiry_timestamp_seconds',
      help: 'When the next revocation list is due, in Unix time; infinite when no list says.',
      read: () => (crlExpiryMs() ?? Number.POSITIVE_INFINITY) / 1000,
    },
    // The digest is the value and not a label, so that a changed policy creates no new time series.
    {
      name: 'mokv_acl_rules_hash',
      help: 'Of the access rules in force: nodes with different values decide differently.',
      read: () => Number.parseInt(rulesDigest().slice(0, limits.hashDigits), 16),
    },
  ].filter((family) => family !== undefined);
}
