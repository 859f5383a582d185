import {
  bool,
  bytes,
  decode,
  decodePrefix,
  encode,
  list,
  map,
  struct,
  text,
  uint,
} from '../../../../shared/msgpack/codec.ts';
import { parseEndpoint } from '../endpoint.ts';
import type { RecentEvents, Relay, SerfMessage, UserState } from '../messages.ts';
import { bytesOrNil, clampedUint64, malformed, name, tryDecodeName, u32 } from './fields.ts';
import {
  decodeConflictResponse,
  decodeKeyResponse,
  decodeQuery,
  encodeConflictResponse,
  encodeKeyResponse,
  encodeQuery,
  keyRequest,
} from './query-codec.ts';

/** The first byte of each Serf message (serf-wire §6.1). */
const types = {
  leaveIntent: 0,
  joinIntent: 1,
  userState: 2,
  userEvent: 3,
  query: 4,
  queryResponse: 5,
  conflictResponse: 6,
  keyRequest: 7,
  keyResponse: 8,
  relay: 9,
} as const;

/** Marks a query response as a bare ack (serf-wire §6.1). */
const isAckFlag = 1;

const leaveIntent = struct({ LTime: clampedUint64, Node: name, Prune: bool });
const joinIntent = struct({ LTime: clampedUint64, Node: name });
const userEvent = struct({
  CC: bool,
  LTime: clampedUint64,
  Name: name,
  Payload: bytesOrNil,
});
const queryResponse = struct({
  Flags: u32,
  From: name,
  ID: u32,
  LTime: clampedUint64,
  Payload: bytesOrNil,
});

/**
 * Encodes a type byte followed by msgpack (serf-wire §6.1). A Serf message is carried in a memberlist `user` message,
 * at the end of a push/pull, or in the payload of a query or query response.
 */
export function encodeSerfMessage(message: SerfMessage): Buffer {
  return Buffer.concat([Buffer.of(types[message.type]), encodeBody(message)]);
}

function encodeBody(message: SerfMessage): Buffer {
  switch (message.type) {
    case 'leaveIntent': {
      const { ltime, node, prune } = message;
      return encode(leaveIntent, { LTime: ltime, Node: node, Prune: prune });
    }
    case 'joinIntent':
      return encode(joinIntent, { LTime: message.ltime, Node: message.node });
    case 'userState':
      return encodeUserState(message);
    case 'userEvent': {
      const { coalesce, ltime, name: Name, payload } = message;
      return encode(userEvent, { CC: coalesce, LTime: ltime, Name, Payload: payload });
    }
    case 'query':
      return encodeQuery(message);
    case 'queryResponse':
      return encode(queryResponse, {
        Flags: message.isAck ? isAckFlag : 0,
        From: message.from,
        ID: message.id,
        LTime: message.ltime,
        Payload: message.payload,
      });
    case 'conflictResponse':
      return encodeConflictResponse(message);
    case 'keyRequest':
      return encode(keyRequest, { Key: message.key });
    case 'keyResponse':
      return encodeKeyResponse(message);
    case 'relay':
      return encodeRelay(message);
  }
}

/** Decodes a Serf message without copying its byte fields. Throws CORRUPT if it is malformed. */
export function decodeSerfMessage(bytes: Uint8Array): SerfMessage {
  const body = bytes.subarray(1);
  switch (bytes[0]) {
    case types.leaveIntent: {
      const { LTime: ltime, Node: node, Prune: prune } = decode(leaveIntent, body);
      return { type: 'leaveIntent', ltime, node, prune };
    }
    case types.joinIntent: {
      const { LTime: ltime, Node: node } = decode(joinIntent, body);
      return { type: 'joinIntent', ltime, node };
    }
    case types.userState:
      return decodeUserState(body);
    case types.userEvent: {
      const { CC: coalesce, LTime: ltime, Name, Payload: payload } = decode(userEvent, body);
      return { type: 'userEvent', ltime, name: Name, payload, coalesce };
    }
    case types.query:
      return decodeQuery(body);
    case types.queryResponse: {
      const {
        Flags,
        From: from,
        ID: id,
        LTime: ltime,
        Payload: payload,
      } = decode(queryResponse, body);
      return { type: 'queryResponse', ltime, id, from, isAck: (Flags & isAckFlag) !== 0, payload };
    }
    case types.conflictResponse:
      return decodeConflictResponse(body);
    case types.keyRequest:
      return { type: 'keyRequest', key: decode(keyRequest, body).Key };
    case types.keyResponse:
      return decodeKeyResponse(body);
    case types.relay:
      return decodeRelay(body);
    default:
      throw malformed(
        bytes.length === 0 ? 'empty Serf message' : `unknown Serf message type ${bytes[0]}`,
      );
  }
}

const limits = {
  /** Matches the maximum number of nodes in a push/pull (serf-wire §3.2). */
  namesMax: 1024 * 1024,
  /**
   * Maximum length of the recent-events list in a push/pull. Serf agents send 512 slots, mostly nil (serf-wire §6.1).
   */
  eventSlotsMax: 16 * 1024,
  eventsPerSlotMax: 16 * 1024,
} as const;

const event = struct({ Name: name, Payload: bytesOrNil });
const eventSlot = struct({ Events: list(event, limits.eventsPerSlotMax), LTime: clampedUint64 });
const userState = struct({
  EventLTime: clampedUint64,
  Events: list(eventSlot, limits.eventSlotsMax),
  LTime: clampedUint64,
  LeftMembers: list(bytes, limits.namesMax),
  QueryLTime: clampedUint64,
  StatusLTimes: map(clampedUint64, limits.namesMax),
});

/** Encodes Serf's part of a push/pull. */
function encodeUserState(state: UserState): Buffer {
  return encode(userState, {
    EventLTime: state.eventLTime,
    Events: state.events.map(encodeEvents),
    LTime: state.ltime,
    LeftMembers: state.leftMembers.map((member) => Buffer.from(member)),
    QueryLTime: state.queryLTime,
    StatusLTimes: state.statusLTimes,
  });
}

/** Skips names that are not valid UTF-8 instead of failing the whole message. */
function decodeUserState(body: Uint8Array): UserState {
  const value = decode(userState, body);
  return {
    type: 'userState',
    ltime: value.LTime,
    statusLTimes: value.StatusLTimes ?? new Map(),
    leftMembers: (value.LeftMembers ?? []).flatMap((raw) => tryDecodeName(raw) ?? []),
    eventLTime: value.EventLTime,
    events: (value.Events ?? []).flatMap(decodeEvents),
    queryLTime: value.QueryLTime,
  };
}

type EventSlot = typeof eventSlot.zero;

function encodeEvents({ ltime, events }: RecentEvents): EventSlot {
  return {
    Events: events.map(({ name: Name, payload }) => ({ Name, Payload: payload })),
    LTime: ltime,
  };
}

/** Drops empty slots. Serf agents send one slot per recent Lamport time, and most are nil or have no events. */
function decodeEvents({ Events, LTime: ltime }: EventSlot): RecentEvents[] {
  if (Events === null || Events.length === 0) return [];
  return [{ ltime, events: Events.map(({ Name, Payload: payload }) => ({ name: Name, payload })) }];
}

const relayHeader = struct({
  DestAddr: struct({ IP: bytesOrNil, Port: uint, Zone: text }),
  DestName: name,
});

/** Encodes a header followed by the message to relay. */
function encodeRelay({ destination, destinationName, message }: Relay): Buffer {
  const DestAddr = { IP: destination.address, Port: destination.port, Zone: '' };
  return Buffer.concat([encode(relayHeader, { DestAddr, DestName: destinationName }), message]);
}

function decodeRelay(body: Uint8Array): Relay {
  const { value, end } = decodePrefix(relayHeader, body);
  const message = body.subarray(end);
  if (message.length === 0) throw malformed('empty relay message');
  const { IP, Port } = value.DestAddr;
  return {
    type: 'relay',
    destination: parseEndpoint(IP, Port),
    destinationName: value.DestName,
    message,
  };
}
