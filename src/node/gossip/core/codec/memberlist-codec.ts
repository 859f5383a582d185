import {
  bool,
  type Codec,
  decode,
  encode,
  omitEmpty,
  struct,
  uint,
} from '../../../../shared/msgpack/codec.ts';
import { parseEndpoint } from '../endpoint.ts';
import type { Alive, MemberlistMessage, PingSource } from '../messages.ts';
import { bytesOrNil, malformed, name, u32 } from './fields.ts';

export const limits = {
  /** Maximum size of a node's metadata (serf-wire §3). */
  metaBytesMax: 512,
} as const;

/** The leading type byte of each packet message (serf-wire §1.1). */
const types = {
  ping: 0,
  indirectPing: 1,
  ackResp: 2,
  suspect: 3,
  alive: 4,
  dead: 5,
  user: 8,
  nackResp: 11,
} as const;

const sourceFields = {
  SourceAddr: omitEmpty(bytesOrNil),
  SourceNode: omitEmpty(name),
  SourcePort: omitEmpty(uint),
};
const ping = struct({ Node: name, SeqNo: u32, ...sourceFields });
const indirectPing = struct({
  Nack: bool,
  Node: name,
  Port: uint,
  SeqNo: u32,
  ...sourceFields,
  Target: bytesOrNil,
});
const ackResp = struct({ Payload: bytesOrNil, SeqNo: u32 });
const nackResp = struct({ SeqNo: u32 });
const suspicion = struct({ From: name, Incarnation: u32, Node: name });
const alive = struct({
  Addr: bytesOrNil,
  Incarnation: u32,
  Meta: bytesOrNil,
  Node: name,
  Port: uint,
  Vsn: bytesOrNil,
});

/** Whether an encoded message is an ack, judging only by its type byte. */
export function isAck(message: Uint8Array): boolean {
  return message[0] === types.ackResp;
}

/** Encodes a message as a type byte followed by a msgpack body (serf-wire §3). */
export function encodeMessage(message: MemberlistMessage): Buffer {
  switch (message.type) {
    case 'ping':
      return encodeWithType(types.ping, ping, {
        Node: message.node,
        SeqNo: message.seqNo,
        ...encodeSource(message.source),
      });
    case 'indirectPing':
      return encodeWithType(types.indirectPing, indirectPing, {
        Nack: message.nack,
        Node: message.node,
        Port: message.target.port,
        SeqNo: message.seqNo,
        Target: message.target.address,
        ...encodeSource(message.source),
      });
    case 'ackResp':
      return encodeWithType(types.ackResp, ackResp, {
        Payload: message.payload,
        SeqNo: message.seqNo,
      });
    case 'nackResp':
      return encodeWithType(types.nackResp, nackResp, { SeqNo: message.seqNo });
    case 'suspect':
    case 'dead':
      return encodeWithType(types[message.type], suspicion, {
        From: message.from,
        Incarnation: message.incarnation,
        Node: message.node,
      });
    case 'alive':
      return encodeWithType(types.alive, alive, {
        Addr: message.address,
        Incarnation: message.incarnation,
        Meta: message.meta,
        Node: message.node,
        Port: message.port,
        Vsn: message.vsn,
      });
    case 'user':
      return Buffer.concat([Buffer.of(types.user), message.payload]);
  }
}

/** Decodes a memberlist message without copying its byte fields. Throws CORRUPT if it is malformed. */
export function decodeMessage(bytes: Uint8Array): MemberlistMessage {
  const body = bytes.subarray(1);
  switch (bytes[0]) {
    case types.ping: {
      const { Node: node, SeqNo: seqNo, ...source } = decode(ping, body);
      return { type: 'ping', seqNo, node, source: decodeSource(source) };
    }
    case types.indirectPing: {
      const {
        Nack: nack,
        Node: node,
        Port,
        SeqNo: seqNo,
        Target,
        ...source
      } = decode(indirectPing, body);
      const target = parseEndpoint(Target, Port);
      return { type: 'indirectPing', seqNo, target, node, nack, source: decodeSource(source) };
    }
    case types.ackResp: {
      const { Payload: payload, SeqNo: seqNo } = decode(ackResp, body);
      return { type: 'ackResp', seqNo, payload };
    }
    case types.nackResp:
      return { type: 'nackResp', seqNo: decode(nackResp, body).SeqNo };
    case types.suspect:
      return { type: 'suspect', ...decodeSuspicion(body) };
    case types.dead:
      return { type: 'dead', ...decodeSuspicion(body) };
    case types.alive:
      return decodeAlive(body);
    case types.user:
      return { type: 'user', payload: body };
    default:
      throw malformed(bytes.length === 0 ? 'empty message' : `unknown message type ${bytes[0]}`);
  }
}

export function encodeWithType<T>(type: number, codec: Codec<T>, value: T): Buffer {
  return Buffer.concat([Buffer.of(type), encode(codec, value)]);
}

interface WireSource {
  readonly SourceAddr: Uint8Array;
  readonly SourceNode: string;
  readonly SourcePort: number;
}

function encodeSource(source: PingSource | undefined): WireSource {
  return {
    SourceAddr: source?.address ?? bytesOrNil.zero,
    SourceNode: source?.node ?? '',
    SourcePort: source?.port ?? 0,
  };
}

function decodeSource({ SourceAddr, SourceNode, SourcePort }: WireSource): PingSource | undefined {
  if (SourceAddr.length === 0 || SourcePort === 0) return undefined;
  return { ...parseEndpoint(SourceAddr, SourcePort), node: SourceNode };
}

function decodeSuspicion(body: Uint8Array): {
  readonly incarnation: number;
  readonly node: string;
  readonly from: string;
} {
  const { From: from, Incarnation: incarnation, Node: node } = decode(suspicion, body);
  return { incarnation, node, from };
}

function decodeAlive(body: Uint8Array): Alive {
  const {
    Addr,
    Incarnation: incarnation,
    Meta: meta,
    Node: node,
    Port,
    Vsn: vsn,
  } = decode(alive, body);
  if (node === '') throw malformed('empty node name');
  if (meta.length > limits.metaBytesMax) throw malformed('node metadata exceeds 512 bytes');
  return { type: 'alive', ...parseEndpoint(Addr, Port), incarnation, node, meta, vsn };
}
