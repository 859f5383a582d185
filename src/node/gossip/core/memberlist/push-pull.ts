import { invariant } from '../../../../shared/invariant.ts';
import { copyEndpoint, isSameEndpoint } from '../endpoint.ts';
import type { Endpoint, PushPull, PushPullNode } from '../messages.ts';
import { pushPullInterval } from '../settings.ts';
import type { GossipState, PendingExchange, PushPullPurpose } from '../state.ts';
import { onAlive, onDead, onSuspect } from './alive-suspect-dead.ts';
import { isGone, type NodeState } from './node-table.ts';
import { firstIncompatible, type NodeVersions, parseVersions } from './versions.ts';

const limits = {
  /** Maximum concurrent TCP exchanges. Matches memberlist's limit on incoming ones (serf-wire §3.2). */
  exchangesMax: 128,
} as const;

/** Starts a full state exchange with a peer (serf-wire §3.2). */
export function startPushPull(state: GossipState, to: Endpoint, purpose: PushPullPurpose): void {
  const isJoin = purpose === 'join' || purpose === 'rejoin';
  const id = openExchange(state, { type: 'pushPull', to: copyEndpoint(to), purpose });
  if (id === undefined) return;
  const request = localState(state, isJoin);
  const { tcpTimeoutMs: timeoutMs } = state.settings;
  state.outbox.begin({ type: 'pushPull', id, to, request, timeoutMs });
}

/** Anti-entropy: syncs with one random live node to pick up updates that gossip missed (serf-wire §4.4). */
export function startPeriodicPushPull(state: GossipState): void {
  const isAlive = ({ status }: NodeState): boolean => status.type === 'alive';
  const [partner] = state.nodes.pick(1, isAlive);
  if (partner !== undefined) startPushPull(state, partner.endpoint, 'periodic');
}

export function pushPullIntervalMs({ settings, nodes }: GossipState): number {
  return pushPullInterval(settings.pushPullIntervalMs, nodes.size);
}

/** Builds this node's side of a push/pull. */
export function localState(state: GossipState, isJoin: boolean): PushPull {
  const nodes = Array.from(state.nodes.all(), toPushPullNode);
  return { type: 'pushPull', isJoin, nodes, userState: state.delegate.localUserState(state) };
}

/**
 * Merges a peer's state (serf-wire §4). Returns false if the whole state was rejected. Nodes with invalid versions are
 * skipped, so that one bad node cannot block every exchange (serf-wire §7.2). `hasJoined` is set if this node just
 * joined the pool through that peer.
 */
export function mergeRemoteState(
  state: GossipState,
  remote: PushPull,
  { hasJoined }: { readonly hasJoined: boolean },
): boolean {
  const nodes = remote.nodes.filter(({ vsn }) => parseVersions(vsn) !== undefined);
  const incompatible = incompatibleNode(state, nodes);
  if (incompatible !== undefined) {
    const reason = `${incompatible} uses protocol versions that are incompatible with this pool`;
    state.outbox.report({ type: 'mergeRefused', reason });
    return false;
  }
  for (const node of nodes) mergeNode(state, node);
  const { userState } = remote;
  if (userState !== undefined) state.delegate.mergeUserState(state, userState, { hasJoined });
  return true;
}

/** Returns the exchange ID, or undefined if too many exchanges are in progress. */
export function openExchange(state: GossipState, pending: PendingExchange): number | undefined {
  if (state.exchanges.size >= limits.exchangesMax) return undefined;
  const id = state.nextExchangeId;
  state.nextExchangeId += 1;
  state.exchanges.set(id, pending);
  return id;
}

export function closeExchange(state: GossipState, id: number): PendingExchange {
  const pending = state.exchanges.get(id);
  invariant(pending !== undefined, `exchange ${id} is not in progress`);
  state.exchanges.delete(id);
  return pending;
}

function toPushPullNode(node: NodeState): PushPullNode {
  const { name, endpoint, meta, incarnation, status, vsn } = node;
  return { name, ...endpoint, meta, incarnation, state: status.type, vsn };
}

function incompatibleNode(state: GossipState, nodes: readonly PushPullNode[]): string | undefined {
  const remote = nodes.flatMap((node) => nodeVersions(node.name, node.state === 'alive', node.vsn));
  const local = Array.from(state.nodes.all(), (node) =>
    nodeVersions(node.name, !isGone(node), node.vsn),
  ).flat();
  return firstIncompatible(remote, local);
}

function nodeVersions(name: string, isAlive: boolean, vsn: Uint8Array): NodeVersions[] {
  const versions = parseVersions(vsn);
  return versions === undefined ? [] : [{ name, isAlive, versions }];
}

function mergeNode(state: GossipState, node: PushPullNode): void {
  const { name, incarnation, address, port, meta, vsn } = node;
  switch (node.state) {
    case 'alive':
      onAlive(state, { type: 'alive', node: name, incarnation, address, port, meta, vsn });
      break;
    case 'left':
      onDead(state, { type: 'dead', incarnation, node: name, from: name });
      break;
    case 'suspect':
    case 'dead':
      // Treat a node that the peer considers dead as merely suspect, so that it can still refute the claim.
      onSuspect(state, { type: 'suspect', incarnation, node: name, from: state.name });
  }
  // The peer may list this node as suspect at an old address. In that case, keep announcing the new address: peers
  // reject it until the suspicion expires, and this node cannot tell when that happens because they notify only the old
  // address.
  const isElsewhere = name === state.name && !isSameEndpoint(node, state.nodes.self.endpoint);
  if (isElsewhere && node.state === 'suspect' && state.lifeCycle.type === 'running') {
    state.delegate.contestName(state, node);
  }
}
