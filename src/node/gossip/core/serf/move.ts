import { copyEndpoint, isSameEndpoint } from '../endpoint.ts';
import { send } from '../memberlist/broadcast.ts';
import { isGone } from '../memberlist/node-table.ts';
import { broadcastSelf, raiseIncarnation, toAliveMessage } from '../memberlist/refute.ts';
import type { Endpoint } from '../messages.ts';
import type { GossipState } from '../state.ts';
import { reconnectTo } from './join.ts';
import { memberUpdated } from './members.ts';

const limits = { formerEndpointsMax: 4 } as const;

/** Changes this node's endpoint while it runs. */
export function moveTo(state: GossipState, endpoint: Endpoint): void {
  const { nodes, settings, lifeCycle } = state;
  const { self } = nodes;
  if (lifeCycle.type !== 'running' || isSameEndpoint(self.endpoint, endpoint)) return;
  const former = { endpoint: self.endpoint, incarnation: self.incarnation };
  state.formerEndpoints = [...state.formerEndpoints, former].slice(-limits.formerEndpointsMax);
  // The conflict may be about the new endpoint. Any other conflict recurs with the next push/pull.
  state.nameConflict = undefined;
  self.endpoint = copyEndpoint(endpoint);
  raiseIncarnation(state, self.incarnation);
  memberUpdated(state, self);
  broadcastSelf(state);
  // The responses show whether the peers still list the former endpoint.
  for (const peer of nodes.pick(settings.gossipNodes, (node) => !isGone(node)))
    reconnectTo(state, peer.endpoint);
}

/**
 * Handles a peer that lists this node at another endpoint, and returns false unless this process has moved from there.
 * Peers accept a new endpoint only for a node that is gone, so the former incarnation is declared gone first. Doing that
 * unasked would let a duplicate take the name of a running node.
 */
export function releaseFormerEndpoint(state: GossipState, listed: Endpoint): boolean {
  const { nodes, name, formerEndpoints } = state;
  const former = formerEndpoints.findLast(({ endpoint }) => isSameEndpoint(endpoint, listed));
  if (former === undefined) return false;
  const dead = { type: 'dead', incarnation: former.incarnation, node: name, from: name } as const;
  for (const peer of nodes.pick(nodes.size, (node) => !isGone(node)))
    send(state, peer.endpoint, dead, toAliveMessage(nodes.self));
  return true;
}
