import type { mokv } from '../../api/gen/messages.js';
import { isMemberState, type MemberState, meetsLevel } from '../../shared/cluster/member-state.ts';
import { type ClusterView, hasRecentContact, isLeaderUnreachable } from './cluster-view.ts';

type Status = mokv.v1.StatusResponse;

/** Determines a member's state from the leader's report and the member's own. */
export function stateOf(view: ClusterView, id: string): MemberState {
  const { status, nodes, unresponsive } = view;
  const node = nodes.get(id);
  if (node && keepsUpWithElections(view, node)) return stateAcrossElections(node);
  const own = node && (node.blank ? 'not-voting' : ownState(node));
  if (status.role !== 'leader')
    return own ?? (isLeaderUnreachable(view) ? 'unknown' : 'unreachable');
  const reported = stateAtLeader(status, id);
  if (own === undefined) {
    const hasJustStopped = reported === 'reconnecting' && !hasRecentContact(view, id);
    return hasJustStopped || unresponsive?.includes(id) ? 'unreachable' : reported;
  }
  return worseOf(reported, own);
}

/** `lagMs` is unset until a node has caught up after starting. */
function keepsUpWithElections({ rapidElections }: ClusterView, node: Status): boolean {
  if (rapidElections === undefined || node.blank) return false;
  return node.term >= rapidElections.firstTerm && node.lagMs != null;
}

/**
 * Ignores what each election causes: a member briefly has no leader, and the new leader lists it as unreachable or not
 * voting until their first heartbeat.
 */
function stateAcrossElections(node: Status): MemberState {
  const own = ownState(node);
  if (own !== 'no-leader') return own;
  return node.drained ? 'drained' : 'healthy';
}

function worseOf(reported: MemberState, own: MemberState): MemberState {
  if (reported === 'unreachable') return 'partitioned';
  if (own === 'not-voting' || own === 'stopping') return own;
  if (reported === 'not-voting' || reported === 'loading-snapshot') return reported;
  if (own === 'no-leader') return 'reconnecting';
  return reported === 'healthy' || !meetsLevel('healthy', own) ? own : reported;
}

/** Returns a member's state as seen by the leader. A later release may report states that this one does not know. */
export function stateAtLeader(status: Status, id: string): MemberState {
  return toState(status.servers.find((server) => server.id === id)?.state ?? '');
}

/** Returns `healthy` or the reason that the node is not ready. */
export function ownState({ ready, notReadyReason }: Status): MemberState {
  return ready ? 'healthy' : toState(notReadyReason ?? '');
}

function toState(reported: string): MemberState {
  return isMemberState(reported) ? reported : 'unknown';
}

const descriptions: Record<MemberState, string> = {
  healthy: 'is healthy',
  drained: 'is drained',
  diverged: 'has diverged: its data differs from the majority',
  'no-leader': 'has no leader',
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

/** Describes a member's state in a sentence, e.g. "n2 is replaying its log". */
export function describeState(subject: string, state: MemberState): string {
  return `${subject} ${descriptions[state]}`;
}
