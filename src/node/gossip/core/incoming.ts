import { MokvError } from '../../../shared/errors.ts';
import { decodeMessage } from './codec/memberlist-codec.ts';
import { decodeSerfMessage } from './codec/serf-codec.ts';
import { onAlive, onDead, onSuspect } from './memberlist/alive-suspect-dead.ts';
import { broadcastSerf, forwardSerf } from './memberlist/broadcast.ts';
import { onAck, onIndirectPing, onNack, onPing } from './memberlist/probe.ts';
import type { Endpoint, MemberlistMessage, SerfMessage } from './messages.ts';
import { onJoinIntent, onLeaveIntent } from './serf/intents.ts';
import { onConflictAck } from './serf/name-conflict.ts';
import { onQuery } from './serf/queries.ts';
import { onQueryResponse } from './serf/query-responses.ts';
import { onUserEvent } from './serf/user-events.ts';
import type { GossipState } from './state.ts';

/** Handles one message from a packet. An invalid message is reported and otherwise ignored. */
export function onMessage(state: GossipState, from: Endpoint, bytes: Uint8Array): void {
  try {
    onMemberlistMessage(state, from, { message: decodeMessage(bytes), bytes });
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    state.outbox.report({ type: 'messageRefused', from, reason: error.message });
  }
}

interface Received<T> {
  readonly message: T;
  /** The original bytes, which are rebroadcast unchanged to preserve fields that this node does not recognize. */
  readonly bytes: Uint8Array;
}

function onMemberlistMessage(
  state: GossipState,
  from: Endpoint,
  { message, bytes }: Received<MemberlistMessage>,
): void {
  switch (message.type) {
    case 'ping':
      onPing(state, from, message);
      break;
    case 'indirectPing':
      onIndirectPing(state, from, message);
      break;
    case 'ackResp':
      onAck(state, message);
      onConflictAck(state, message);
      break;
    case 'nackResp':
      onNack(state, message.seqNo);
      break;
    case 'suspect':
      onSuspect(state, message);
      break;
    case 'dead':
      onDead(state, message);
      break;
    case 'alive':
      onAlive(state, message);
      break;
    case 'user':
      onSerfMessage(state, from, { message: decodeSerfMessage(message.payload), bytes });
  }
}

function onSerfMessage(
  state: GossipState,
  from: Endpoint,
  { message, bytes }: Received<SerfMessage>,
): void {
  switch (message.type) {
    case 'leaveIntent':
      if (onLeaveIntent(state, message)) broadcastSerf(state, 'intents', bytes);
      break;
    case 'joinIntent':
      if (onJoinIntent(state, message)) broadcastSerf(state, 'intents', bytes);
      break;
    case 'userEvent':
      if (onUserEvent(state, message)) broadcastSerf(state, 'events', bytes);
      break;
    case 'query':
      if (onQuery(state, message)) broadcastSerf(state, 'queries', bytes);
      break;
    case 'queryResponse':
      onQueryResponse(state, message);
      break;
    case 'relay':
      forwardSerf(state, message.destination, message.message);
      break;
    case 'userState':
    case 'conflictResponse':
    case 'keyRequest':
    case 'keyResponse': {
      const reason = `unexpected ${message.type} message in a packet`;
      state.outbox.report({ type: 'messageRefused', from, reason });
    }
  }
}
