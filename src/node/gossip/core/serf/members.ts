import { invariant } from '../../../../shared/invariant.ts';
import { decodeTags } from '../codec/tags.ts';
import type { NodeState } from '../memberlist/node-table.ts';
import type { GossipEvent, Member } from '../output.ts';
import type { GossipState, MemberState } from '../state.ts';

/** Called when memberlist sees a previously unknown, dead or left node as alive (serf-wire §6.4). */
export function memberJoined(state: GossipState, node: NodeState): void {
  const known = state.members.get(node.name);
  const member = known ?? newMember(state, node);
  if (known !== undefined) {
    copyDescription(known, node);
    known.status = 'alive';
    known.pruneAt = undefined;
    known.tombstone = undefined;
  }
  state.members.set(node.name, member);
  report(state, 'memberJoin', member);
  if (node !== state.nodes.self) {
    state.outbox.persist({ type: 'alive', name: node.name, endpoint: node.endpoint });
  }
}

/**
 * Called when memberlist loses a node. Marks the member left if a leave intent arrived earlier, and failed otherwise.
 */
export function memberGone(state: GossipState, node: NodeState): void {
  const member = state.members.get(node.name);
  if (member === undefined || member.status === 'left' || member.status === 'failed') return;
  const hasLeft = member.status === 'leaving';
  member.status = hasLeft ? 'left' : 'failed';
  member.goneAt = state.now;
  member.tombstone = node;
  report(state, hasLeft ? 'memberLeave' : 'memberFailed', member);
  if (node.name !== state.name) state.outbox.persist({ type: 'notAlive', name: node.name });
  if (member.pruneAt !== undefined) eraseMember(state, member);
}

/** Marks a failed member as left after a late leave intent or a force-leave. */
export function failedMemberLeft(state: GossipState, member: MemberState): void {
  invariant(member.status === 'failed', 'expected the member to have status "failed"');
  member.status = 'left';
  report(state, 'memberLeave', member);
}

export function memberUpdated(state: GossipState, node: NodeState): void {
  const member = state.members.get(node.name);
  if (member === undefined) return;
  copyDescription(member, node);
  report(state, 'memberUpdate', member);
}

/** Forgets members that failed or left a long time ago (serf-wire §6.4). */
export function reapMembers(state: GossipState): void {
  const { settings, now } = state;
  for (const member of state.members.values()) {
    const { status, goneAt, pruneAt } = member;
    const isDue =
      (status === 'failed' && now - goneAt > settings.reconnectTimeoutMs) ||
      (status === 'left' && now - goneAt > settings.tombstoneTimeoutMs) ||
      (pruneAt !== undefined && now >= pruneAt);
    if (isDue) eraseMember(state, member);
  }
}

export function eraseMember(state: GossipState, member: MemberState): void {
  state.members.delete(member.name);
  state.coordinates.forget(member.name);
  report(state, 'memberReap', member);
}

export function toMember(state: GossipState, member: MemberState): Member {
  return {
    name: member.name,
    address: member.endpoint.address,
    port: member.endpoint.port,
    tags: member.tags,
    status: member.status,
    statusLTime: member.statusLTime,
    incarnation: state.nodes.get(member.name)?.incarnation ?? 0,
    vsn: member.vsn,
  };
}

/** Creates a member, applying any intent that arrived before the node was known (serf-wire §6.3). */
function newMember(state: GossipState, node: NodeState): MemberState {
  const intent = state.recentIntents.get(node.name);
  return {
    name: node.name,
    endpoint: node.endpoint,
    tags: decodeTags(node.meta),
    vsn: node.vsn,
    status: intent?.type === 'leave' ? 'leaving' : 'alive',
    statusLTime: intent?.ltime ?? 0,
    goneAt: 0,
    tombstone: undefined,
    pruneAt: undefined,
  };
}

function copyDescription(member: MemberState, { endpoint, meta, vsn }: NodeState): void {
  member.endpoint = endpoint;
  member.tags = decodeTags(meta);
  member.vsn = vsn;
}

type MemberEventType = Extract<GossipEvent, { readonly member: Member }>['type'];

function report(state: GossipState, type: MemberEventType, member: MemberState): void {
  state.outbox.report({ type, member: toMember(state, member) });
}
