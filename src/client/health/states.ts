import type { mokv } from '../../api/gen/messages.js';
import {
  countsAs,
  isMemberState,
  type MemberState,
  peerState,
} from '../../shared/cluster/member-state.ts';
import { type ClusterView, isHeard, isLeaderOutOfReach } from './cluster-view.ts';

const limits = {
  /** An older leader does not report who is behind. A member then is if it lacks more entries than this. */
  lagEntries: 1000,
} as const;

type Status = mokv.v1.StatusResponse;

/** Combines what the leader and the member itself report. */
export function stateOf(view: ClusterView, id: string): MemberState {
  const { status, nodes, unresponsive } = view;
  const node = nodes.get(id);
  const own = node && (node.blank ? 'not-voting' : ownState(node));
  if (status.role !== 'leader')
    return own ?? (isLeaderOutOfReach(view) ? 'unknown' : 'unreachable');
  const reported = stateAtLeader(status, id);
  if (own === undefined) {
    const hasJustStopped = reported === 'reconnecting' && !isHeard(view, id);
    return hasJustStopped || unresponsive?.includes(id) ? 'unreachable' : reported;
  }
  return worseOf(reported, own);
}

function worseOf(reported: MemberState, own: MemberState): MemberState {
  if (reported === 'unreachable') return 'partitioned';
  if (own === 'not-voting' || own === 'stopping') return own;
  if (reported === 'not-voting' || reported === 'loading-snapshot') return reported;
  if (own === 'no-leader') return 'reconnecting';
  return reported === 'healthy' || !countsAs('healthy', own) ? own : reported;
}

/** Derives the state if the leader is too old to report one, or reports one that this version does not know. */
export function stateAtLeader(status: Status, id: string): MemberState {
  const state = status.servers.find((server) => server.id === id)?.state ?? '';
  if (isMemberState(state)) return state;
  if (id === status.leaderId) return status.behind ? 'behind' : 'healthy';
  const peer = status.peers.find((one) => one.id === id);
  if (peer === undefined) return 'unknown';
  return peerState({
    state: peer.state ?? '',
    lastContactMs: peer.lastContactMs ?? undefined,
    acceptsHeartbeats: !peer.withholdsVote,
    isCurrent: !(peer.behind ?? status.commitIndex - (peer.matchIndex ?? 0) > limits.lagEntries),
  });
}

/** `healthy`, or why the node is not ready. For an older node the reason follows from its other fields. */
export function ownState(node: Status): MemberState {
  const { ready, notReadyReason, nodeId, alarms, leaderId, behind, lagMs, drained } = node;
  if (ready) return 'healthy';
  if (notReadyReason) return isMemberState(notReadyReason) ? notReadyReason : 'unknown';
  if (alarms.some(({ kind, subject }) => kind === 'contents-differ' && subject === nodeId))
    return 'diverged';
  if (leaderId === '') return 'no-leader';
  if (behind) return lagMs == null ? 'replaying' : 'behind';
  return drained ? 'drained' : 'replaying';
}

const descriptions: Record<MemberState, string> = {
  healthy: 'is healthy',
  drained: 'is drained',
  diverged: 'has diverged: its contents differ from those of the majority',
  'no-leader': 'knows no leader',
  behind: 'is behind its leader',
  replaying: 'is replaying its log',
  'loading-snapshot': 'is loading a snapshot',
  reconnecting: 'is reconnecting to the leader',
  stopping: 'is stopping',
  'not-voting': 'cannot vote yet',
  partitioned: 'is running, but unreachable from the leader',
  unreachable: 'is unreachable',
  unknown: 'is in an unknown state',
};

/** For example "n2 is replaying its log". */
export function describeState(subject: string, state: MemberState): string {
  return `${subject} ${descriptions[state]}`;
}
