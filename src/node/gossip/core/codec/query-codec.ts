import { MokvError } from '../../../../shared/errors.ts';
import {
  bool,
  decode,
  encode,
  list,
  map,
  struct,
  text,
  uint,
} from '../../../../shared/msgpack/codec.ts';
import { parseEndpoint } from '../endpoint.ts';
import type { ConflictResponse, KeyResponse, Query, QueryFilter } from '../messages.ts';
import { bytesOrNil, clampedUint64, listOrNil, name, u32 } from './fields.ts';
import { encodeWithType } from './memberlist-codec.ts';

const limits = { filtersMax: 256, namesMax: 4096, tagsMax: 512, keysMax: 1024 } as const;

/** Bits of a query's Flags (serf-wire §6.1). */
const flags = { wantsAck: 1, noBroadcast: 2 } as const;
const nanosecondsPerMs = 1e6;

const query = struct({
  Addr: bytesOrNil,
  Filters: listOrNil(bytesOrNil, limits.filtersMax),
  Flags: u32,
  ID: u32,
  LTime: clampedUint64,
  Name: name,
  Payload: bytesOrNil,
  Port: uint,
  RelayFactor: uint,
  SourceNode: name,
  Timeout: clampedUint64,
});

/** The first byte of each filter (serf-wire §6.6). */
const filterTypes = { nodes: 0, tag: 1 } as const;

const nodesFilter = list(name, limits.namesMax);
const tagFilter = struct({ Expr: text, Tag: text });

export function encodeQuery(message: Query): Buffer {
  const wantsAck = message.wantsAck ? flags.wantsAck : 0;
  const noBroadcast = message.noBroadcast ? flags.noBroadcast : 0;
  return encode(query, {
    Addr: message.address,
    Filters: message.filters.map(encodeFilter),
    Flags: wantsAck | noBroadcast,
    ID: message.id,
    LTime: message.ltime,
    Name: message.name,
    Payload: message.payload,
    Port: message.port,
    RelayFactor: message.relayFactor,
    SourceNode: message.sourceNode,
    Timeout: Math.round(message.timeoutMs * nanosecondsPerMs),
  });
}

export function decodeQuery(body: Uint8Array): Query {
  const value = decode(query, body);
  return {
    type: 'query',
    ...parseEndpoint(value.Addr, value.Port),
    ltime: value.LTime,
    id: value.ID,
    sourceNode: value.SourceNode,
    filters: value.Filters.map(decodeFilter),
    wantsAck: (value.Flags & flags.wantsAck) !== 0,
    noBroadcast: (value.Flags & flags.noBroadcast) !== 0,
    relayFactor: Math.min(value.RelayFactor, 0xff),
    timeoutMs: value.Timeout / nanosecondsPerMs,
    name: value.Name,
    payload: value.Payload,
  };
}

function encodeFilter(filter: QueryFilter): Uint8Array {
  switch (filter.type) {
    case 'nodes':
      return encodeWithType(filterTypes.nodes, nodesFilter, filter.names);
    case 'tag':
      return encodeWithType(filterTypes.tag, tagFilter, {
        Expr: filter.expression,
        Tag: filter.tag,
      });
    case 'unknown':
      return filter.bytes;
  }
}

/**
 * A malformed filter is treated like one from a newer version: it matches no node, but the query is still rebroadcast.
 */
function decodeFilter(bytes: Uint8Array): QueryFilter {
  const body = bytes.subarray(1);
  try {
    switch (bytes[0]) {
      case filterTypes.nodes:
        return { type: 'nodes', names: decode(nodesFilter, body) ?? [] };
      case filterTypes.tag: {
        const { Expr: expression, Tag: tag } = decode(tagFilter, body);
        return { type: 'tag', tag, expression };
      }
      default:
        return { type: 'unknown', bytes };
    }
  } catch (error) {
    if (error instanceof MokvError) return { type: 'unknown', bytes };
    throw error;
  }
}

const nil = 0xc0;

const member = struct({
  Addr: bytesOrNil,
  DelegateCur: uint,
  DelegateMax: uint,
  DelegateMin: uint,
  Name: name,
  Port: uint,
  ProtocolCur: uint,
  ProtocolMax: uint,
  ProtocolMin: uint,
  Status: uint,
  Tags: map(text, limits.tagsMax),
});

/** Encodes the response to a name conflict query (serf-wire §6.7). */
export function encodeConflictResponse({ member: known }: ConflictResponse): Buffer {
  if (known === undefined) return Buffer.of(nil);
  const [pmin = 0, pmax = 0, pcur = 0, dmin = 0, dmax = 0, dcur = 0] = known.vsn;
  return encode(member, {
    Addr: known.address,
    DelegateCur: dcur,
    DelegateMax: dmax,
    DelegateMin: dmin,
    Name: known.name,
    Port: known.port,
    ProtocolCur: pcur,
    ProtocolMax: pmax,
    ProtocolMin: pmin,
    Status: known.status,
    Tags: known.tags,
  });
}

export function decodeConflictResponse(body: Uint8Array): ConflictResponse {
  const value = decode(member, body);
  if (body[0] === nil) return { type: 'conflictResponse', member: undefined };
  const protocol = [value.ProtocolMin, value.ProtocolMax, value.ProtocolCur];
  const delegate = [value.DelegateMin, value.DelegateMax, value.DelegateCur];
  return {
    type: 'conflictResponse',
    member: {
      ...parseEndpoint(value.Addr, value.Port),
      name: value.Name,
      tags: value.Tags ?? new Map(),
      status: value.Status,
      vsn: Buffer.from([...protocol, ...delegate]),
    },
  };
}

/** The payload of a key query. The key is raw bytes, not base64 (serf-wire §6.6). */
export const keyRequest = struct({ Key: bytesOrNil });

const keyResponse = struct({
  Keys: listOrNil(text, limits.keysMax),
  Message: text,
  PrimaryKey: text,
  Result: bool,
});

export function encodeKeyResponse({ keys, message, primaryKey, result }: KeyResponse): Buffer {
  return encode(keyResponse, {
    Keys: keys,
    Message: message,
    PrimaryKey: primaryKey,
    Result: result,
  });
}

export function decodeKeyResponse(body: Uint8Array): KeyResponse {
  const {
    Keys: keys,
    Message: message,
    PrimaryKey: primaryKey,
    Result: result,
  } = decode(keyResponse, body);
  return { type: 'keyResponse', result, message, keys, primaryKey };
}
