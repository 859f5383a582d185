import { majorityOf } from '../../../../shared/cluster/majority.ts';
import { copyEndpoint } from '../endpoint.ts';
import { newPing, send } from '../memberlist/broadcast.ts';
import type { NodeState } from '../memberlist/node-table.ts';
import { broadcastSelf } from '../memberlist/refute.ts';
import type { AckResp, Endpoint } from '../messages.ts';
import type { GossipState, OwnQuery } from '../state.ts';
import { releaseFormerEndpoint } from './move.ts';
import { conflictQuery, startQuery } from './queries.ts';

const limits = {
  /**
   * How often a node whose address has changed re-announces itself, until peers detect that its old address is dead.
   */
  claimIntervalMs: 1000,
} as const;

/**
 * Handles a claim to an existing name from a different address. The claim is not applied. If the name is this node's,
 * the other members vote on which node keeps it (serf-wire §6.7). A node that has moved can lose the vote to its own
 * old address, so the name is lost only if another node responds at that address.
 */
export function nameClaimed(state: GossipState, node: NodeState, claimed: Endpoint): void {
  const { name, endpoint: known } = node;
  state.outbox.report({ type: 'nameConflict', name, known, claimed: copyEndpoint(claimed) });
  if (node === state.nodes.self) contestName(state, claimed);
}

/** Called when peers map this node's name to another address. Keeps claiming the name until a majority agrees. */
export function contestName(state: GossipState, other: Endpoint): void {
  if (releaseFormerEndpoint(state, other)) return;
  const claimAgainAt = state.now + limits.claimIntervalMs;
  state.nameConflict ??= { endpoint: copyEndpoint(other), ping: undefined, claimAgainAt };
  startVote(state);
}

/**
 * During a name conflict, periodically reasserts this node's claim to its name, until another node responds at the
 * conflicting address.
 */
export function repeatClaim(state: GossipState): void {
  const { nameConflict, now } = state;
  if (nameConflict === undefined || now < nameConflict.claimAgainAt) return;
  nameConflict.claimAgainAt = now + limits.claimIntervalMs;
  broadcastSelf(state);
  startVote(state);
}

/**
 * Handles the result of the vote on which of two nodes keeps a duplicate name. This node keeps the name if it won a
 * majority or no member voted. Otherwise it pings the other node's address to check that a node is really running
 * there.
 */
export function finishVote(state: GossipState, { respondedBy, votes }: OwnQuery): void {
  const { nameConflict } = state;
  const answers = respondedBy.size;
  const majority = majorityOf(answers);
  if (nameConflict === undefined || answers === 0 || votes >= majority) {
    state.nameConflict = undefined;
    return;
  }
  const ping = newPing(state, state.name);
  nameConflict.ping = { seqNo: ping.seqNo, votes, answers };
  send(state, nameConflict.endpoint, ping);
}

/**
 * Handles the ack to the ping sent after this node lost the vote on a duplicate name. The ack proves that the other
 * node is running, so that node keeps the name and this node must shut down.
 */
export function onConflictAck({ nameConflict, outbox }: GossipState, { seqNo }: AckResp): void {
  if (nameConflict?.ping?.seqNo !== seqNo) return;
  const { votes, answers } = nameConflict.ping;
  nameConflict.ping = undefined;
  nameConflict.claimAgainAt = Number.POSITIVE_INFINITY;
  outbox.report({ type: 'nameLost', votes, answers });
}

function startVote(state: GossipState): void {
  for (const { purpose } of state.ownQueries.values()) {
    if (purpose === 'nameConflict') return;
  }
  const payload = Buffer.from(state.name);
  startQuery(state, { name: conflictQuery, payload }, 'nameConflict');
}
