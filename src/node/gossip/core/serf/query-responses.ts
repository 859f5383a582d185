import { decodeSerfMessage, encodeSerfMessage } from '../codec/serf-codec.ts';
import { isSameEndpoint } from '../endpoint.ts';
import { sendSerf } from '../memberlist/broadcast.ts';
import { type NodeState, limits as nodeLimits } from '../memberlist/node-table.ts';
import { protocolMaxOf, limits as versionLimits } from '../memberlist/versions.ts';
import type { KeyResponse, Query, QueryResponse } from '../messages.ts';
import type { GossipState, OwnQuery } from '../state.ts';

const limits = {
  /** Maximum size of an encoded query response (serf-wire §6.6). */
  responseBytesMax: 1024,
} as const;

/** Sends an ack to the query's sender (serf-wire §6.6, flag 1). */
export function acknowledge(state: GossipState, query: Query): void {
  deliver(state, query, buildResponse(state, query, { isAck: true, payload: new Uint8Array() }));
}

/** Responds to a query. Returns false if the response is too large to send. */
export function respond(state: GossipState, query: Query, payload: Uint8Array): boolean {
  const response = buildResponse(state, query, { isAck: false, payload });
  if (encodeSerfMessage(response).length > limits.responseBytesMax) return false;
  deliver(state, query, response);
  return true;
}

/** Responds with as many keys as fit, noting any truncation in the message (serf-wire §6.6). */
export function respondKeys(state: GossipState, query: Query, response: KeyResponse): void {
  const { keys } = response;
  for (let shown = keys.length; shown >= 0; shown -= 1) {
    const message =
      shown < keys.length
        ? `Truncated key list response, showing first ${shown} of ${keys.length} keys`
        : response.message;
    const fitting: KeyResponse = { ...response, message, keys: keys.slice(0, shown) };
    if (respond(state, query, encodeSerfMessage(fitting))) return;
  }
}

/** Handles a response to one of this node's queries. Only each member's first response counts (serf-wire §6.6). */
export function onQueryResponse(state: GossipState, response: QueryResponse): void {
  const { id, ltime, isAck, from } = response;
  const query = state.ownQueries.get(id);
  if (query === undefined || query.ltime !== ltime || state.now >= query.until) return;
  const senders = isAck ? query.ackedBy : query.respondedBy;
  // Cap senders at the maximum pool size, since names can be forged.
  if (senders.has(from) || senders.size >= nodeLimits.nodesMax) return;
  senders.add(from);
  if (isAck) state.outbox.report({ type: 'queryAck', id, from });
  else onResponsePayload(state, query, response);
}

/** Closes expired queries. Returns the name conflict query (at most one exists) if it is among them. */
export function expireQueries(state: GossipState): OwnQuery | undefined {
  let vote: OwnQuery | undefined;
  for (const [id, query] of state.ownQueries) {
    if (state.now < query.until) continue;
    state.ownQueries.delete(id);
    if (query.purpose === 'nameConflict') {
      vote = query;
      continue;
    }
    const acks = query.ackedBy.size;
    const responses = query.respondedBy.size;
    state.outbox.report({ type: 'queryFinished', id, acks, responses });
  }
  for (const [id, { until }] of state.openQueries) {
    if (state.now >= until) state.openQueries.delete(id);
  }
  return vote;
}

function onResponsePayload(
  state: GossipState,
  query: OwnQuery,
  { id, from, payload }: QueryResponse,
): void {
  switch (query.purpose) {
    case 'application':
      state.outbox.report({ type: 'queryResponse', id, from, payload });
      break;
    case 'keys': {
      const response = decodeSerfMessage(payload);
      if (response.type === 'keyResponse') {
        state.outbox.report({ type: 'keyResponse', id, from, response });
      }
      break;
    }
    case 'nameConflict': {
      const response = decodeSerfMessage(payload);
      const member = response.type === 'conflictResponse' ? response.member : undefined;
      if (member !== undefined && isSameEndpoint(member, state.nodes.self.endpoint)) {
        query.votes += 1;
      }
    }
  }
}

function buildResponse(
  { name }: GossipState,
  { ltime, id }: Query,
  content: { readonly isAck: boolean; readonly payload: Uint8Array },
): QueryResponse {
  return { type: 'queryResponse', ltime, id, from: name, ...content };
}

function deliver(state: GossipState, query: Query, response: QueryResponse): void {
  if (query.sourceNode === state.name && isSameEndpoint(query, state.nodes.self.endpoint)) {
    onQueryResponse(state, response);
    return;
  }
  sendSerf(state, query, response);
  relay(state, query, response);
}

/** Relays extra copies of the response through other members, if the query requests it (serf-wire §6.6). */
function relay(state: GossipState, query: Query, response: QueryResponse): void {
  if (query.relayFactor === 0 || state.members.size < query.relayFactor + 1) return;
  const { address, port, sourceNode } = query;
  const isEligible = ({ status, vsn }: NodeState): boolean =>
    status.type === 'alive' && protocolMaxOf(vsn) >= versionLimits.relayProtocol;
  for (const { endpoint } of state.nodes.pick(query.relayFactor, isEligible)) {
    sendSerf(state, endpoint, {
      type: 'relay',
      destination: { address, port },
      destinationName: sourceNode,
      message: encodeSerfMessage(response),
    });
  }
}
