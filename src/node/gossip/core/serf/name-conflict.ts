import { majorityOf } from '../../../../shared/cluster/majority.ts';
import { copyEndpoint } from '../endpoint.ts';
import { newPing, send } from '../memberlist/broadcast.ts';
import type { NodeState } from '../memberlist/node-table.ts';
import { broadcastSelf } from '../memberlist/refute.ts';
import type { AckResp, Endpoint } from '../messages.ts';
import type { GossipState, OwnQuery } from '../state.ts';
import { conflictQuery, startQuery } from './queries.ts';

const limits = {
  /**
   * Between two claims of a node that has moved, until the others have noticed that it is gone from its old address.
   */
  claimIntervalMs: 1000,
} as const;

/**
 * A node at another address claims a name that is taken, and its message has no other effect. When it is the name of
 * this node, the other members vote on who keeps it (serf-wire §6.7). The loser of the vote may be a node that has
 * moved, whose old address the others still believe in: it has lost its name only if another node answers there.
 */
export function nameClaimed(state: GossipState, node: NodeState, claimed: Endpoint): void {
  const { name, endpoint: known } = node;
  state.outbox.report({ type: 'nameConflict', name, known, claimed: copyEndpoint(claimed) });
  if (node === state.nodes.self) contestName(state, claimed);
}

/** Others have the name of this node at another address. It claims the name until most of them agree. */
export function contestName(state: GossipState, other: Endpoint): void {
  const claimAgainAt = state.now + limits.claimIntervalMs;
  state.nameConflict ??= { endpoint: copyEndpoint(other), ping: undefined, claimAgainAt };
  startVote(state);
}

/** Claims the name again while no other node has answered at the other address. */
export function repeatClaim(state: GossipState): void {
  const { nameConflict, now } = state;
  if (nameConflict === undefined || now < nameConflict.claimAgainAt) return;
  nameConflict.claimAgainAt = now + limits.claimIntervalMs;
  broadcastSelf(state);
  startVote(state);
}

/**
 * Ends the conflict, or pings the other node if the vote is lost. Without any votes only that node itself claims the
 * name.
 */
export function finishVote(state: GossipState, { answeredBy, votes }: OwnQuery): void {
  const { nameConflict } = state;
  const answers = answeredBy.size;
  const majority = majorityOf(answers);
  if (nameConflict === undefined || answers === 0 || votes >= majority) {
    state.nameConflict = undefined;
    return;
  }
  const ping = newPing(state, state.name);
  nameConflict.ping = { seqNo: ping.seqNo, votes, answers };
  send(state, nameConflict.endpoint, ping);
}

/** The other node has answered: it keeps the name, and this node must stop. */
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
