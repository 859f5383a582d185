import { copyBytes, copyEndpoint, isSameBytes, isSameEndpoint } from '../endpoint.ts';
import type { Alive, Dead, Suspect } from '../messages.ts';
import type { GossipState } from '../state.ts';
import { broadcastAbout, send } from './broadcast.ts';
import { isGone, type NodeState } from './node-table.ts';
import { refute, repeatRefutation } from './refute.ts';
import { confirm, expiresAt, startSuspicion } from './suspicion.ts';
import { parseVersions } from './versions.ts';

// Handlers for the alive, suspect and dead messages (serf-wire §4).

const limits = {
  /**
   * Largest accepted increase in a node's incarnation number. A well-behaved node never jumps this far (serf-wire
   * §7.5).
   */
  incarnationJumpMax: 1 << 20,
  /** Minimum interval between responses to one node's stale alive messages. */
  staleAliveResponseIntervalMs: 1000,
} as const;

/** Handles an alive message, sent by the node itself or rebroadcast by a peer. */
export function onAlive(state: GossipState, message: Alive): void {
  if (parseVersions(message.vsn) === undefined) return;
  const isSelf = message.node === state.name;
  if (isSelf && state.lifeCycle.type !== 'running') return;
  const node = state.nodes.get(message.node) ?? addNode(state, message);
  if (node === undefined) return;
  const hasMoved = !isSameEndpoint(node.endpoint, message);
  if (hasMoved && !mayMove(node, message)) {
    if (isGone(node)) respondToStaleAlive(state, node, message);
    else state.delegate.nameClaimed(state, node, message);
  } else if (isSelf) {
    onAliveAboutSelf(state, message);
  } else if (hasMoved || isNewer(node, message)) {
    setAlive(state, node, message);
  } else {
    respondToStaleAlive(state, node, message);
  }
}

/** Handles a report that a node failed a probe. */
export function onSuspect(state: GossipState, message: Suspect): void {
  const node = findTargetNode(state, message);
  if (node === undefined) return;
  const { from, incarnation } = message;
  if (node.status.type === 'suspect') {
    if (confirm(node.status.suspicion, from)) broadcastAbout(state, node.name, message);
    return;
  }
  if (isGone(node)) {
    raiseKnownIncarnation(node, incarnation);
    return;
  }
  if (node === state.nodes.self) {
    refute(state, incarnation, from);
    return;
  }
  broadcastAbout(state, node.name, message);
  node.incarnation = incarnation;
  const { settings, now, nodes } = state;
  const suspicion = startSuspicion({ settings, nodes: nodes.size, from, now });
  nodes.setStatus(node, { type: 'suspect', suspicion }, now);
  state.outbox.report({ type: 'memberSuspected', name: node.name, from });
}

/** Handles a dead message: a suspicion expired on some node, or the node announced its own departure. */
export function onDead(state: GossipState, message: Dead): void {
  const node = findTargetNode(state, message);
  if (node === undefined) return;
  const { from, incarnation } = message;
  if (isGone(node)) {
    raiseKnownIncarnation(node, incarnation);
    return;
  }
  const isSelf = node === state.nodes.self;
  if (isSelf && state.lifeCycle.type === 'running') {
    refute(state, incarnation, from);
    return;
  }
  broadcastAbout(state, node.name, message);
  node.incarnation = incarnation;
  const hasLeft = node.name === from;
  state.nodes.setStatus(node, { type: hasLeft ? 'left' : 'dead' }, state.now);
  state.delegate.memberGone(state, node);
}

/** Declares suspect nodes dead if they have not refuted the suspicion in time (serf-wire §4.1). */
export function expireSuspicions(state: GossipState): void {
  for (const node of state.nodes.suspects()) {
    const { status, name, incarnation } = node;
    if (status.type === 'suspect' && state.now >= expiresAt(status.suspicion)) {
      onDead(state, { type: 'dead', incarnation, node: name, from: state.name });
    }
  }
}

/**
 * Builds the message that informs a node that it is considered suspect, dead or left, so that it can refute the claim.
 */
export function suspectOrDeadMessage(state: GossipState, node: NodeState): Suspect | Dead {
  const { name, incarnation, status } = node;
  const type = status.type === 'suspect' ? 'suspect' : 'dead';
  const from = status.type === 'left' ? name : state.name;
  return { type, incarnation, node: name, from };
}

/** Handles an echo of this node's own alive message, possibly from before a restart. */
function onAliveAboutSelf(state: GossipState, { incarnation, meta, vsn, node }: Alive): void {
  const { self } = state.nodes;
  if (incarnation < self.incarnation || isImplausibleJump(self, incarnation)) return;
  const isCurrent = isSameBytes(meta, self.meta) && isSameBytes(vsn, self.vsn);
  if (incarnation === self.incarnation && isCurrent) return;
  refute(state, incarnation, node);
}

/**
 * Handles an alive message with an old incarnation from a node considered dead. The node has restarted and is unaware
 * of its status (serf-wire §7.7). Notify it, because only the node itself may raise its incarnation.
 */
function respondToStaleAlive(state: GossipState, node: NodeState, claimed: Alive): void {
  if (!isGone(node) || claimed.incarnation > node.incarnation) return;
  if (state.now - node.staleAliveAnsweredAt < limits.staleAliveResponseIntervalMs) return;
  node.staleAliveAnsweredAt = state.now;
  // Respond to the address in the message, because the node may have moved.
  send(state, copyEndpoint(claimed), suspectOrDeadMessage(state, node));
}

function isNewer(node: NodeState, { incarnation }: Alive): boolean {
  return incarnation > node.incarnation && !isImplausibleJump(node, incarnation);
}

function isImplausibleJump(node: NodeState, incarnation: number): boolean {
  return incarnation > node.incarnation + limits.incarnationJumpMax;
}

/** A node that has left or is dead may return at a new address, since machines get new IPs (serf-wire §7.8). */
function mayMove(node: NodeState, message: Alive): boolean {
  const { status } = node;
  return status.type === 'left' || (status.type === 'dead' && isNewer(node, message));
}

/**
 * Adds a newly discovered node. It starts as dead, one incarnation behind the alive message, so that the message is
 * then applied like any other update. A forgotten node returns as it ended if the message is from before its end, which
 * a peer that was paused or cut off may still repeat (serf-wire §7.6).
 */
function addNode(state: GossipState, message: Alive): NodeState | undefined {
  if (message.incarnation === 0) return undefined;
  if (state.nodes.isFull) {
    state.outbox.dropped += 1;
    return undefined;
  }
  const { node: name, incarnation } = message;
  const tombstone = state.delegate.tombstoneOf(state, name);
  if (tombstone !== undefined && incarnation <= tombstone.incarnation) {
    // Resume gossip with the node, so that it hears refutations if it is alive after all.
    tombstone.changedAt = state.now;
    state.nodes.add(tombstone);
    return tombstone;
  }
  const node: NodeState = {
    name,
    endpoint: copyEndpoint(message),
    meta: copyBytes(message.meta),
    vsn: copyBytes(message.vsn),
    incarnation: incarnation - 1,
    status: { type: 'dead' },
    changedAt: state.now,
    staleAliveAnsweredAt: Number.NEGATIVE_INFINITY,
  };
  state.nodes.add(node);
  return node;
}

function setAlive(state: GossipState, node: NodeState, message: Alive): void {
  const wasGone = isGone(node);
  const isUpdate = !isSameBytes(node.meta, message.meta);
  broadcastAbout(state, node.name, message);
  node.incarnation = message.incarnation;
  node.endpoint = copyEndpoint(message);
  node.meta = copyBytes(message.meta);
  node.vsn = copyBytes(message.vsn);
  state.nodes.setStatus(node, { type: 'alive' }, state.now);
  if (wasGone) state.delegate.memberJoined(state, node);
  else if (isUpdate) state.delegate.memberUpdated(state, node);
}

/** Returns the node that the message is about, or undefined if the message is stale or implausible. */
function findTargetNode(
  state: GossipState,
  { node, incarnation }: Suspect | Dead,
): NodeState | undefined {
  const known = state.nodes.get(node);
  if (known === undefined) return undefined;
  if (incarnation < known.incarnation) {
    if (known === state.nodes.self) repeatRefutation(state);
    return undefined;
  }
  return isImplausibleJump(known, incarnation) ? undefined : known;
}

/** Records the incarnation so that an older alive message cannot resurrect the dead node (serf-wire §7.6). */
function raiseKnownIncarnation(node: NodeState, incarnation: number): void {
  node.incarnation = Math.max(node.incarnation, incarnation);
}
