import * as fc from 'fast-check';
import { encodeMessage } from '../../../src/node/gossip/core/codec/memberlist-codec.ts';
import { encodeSerfMessage } from '../../../src/node/gossip/core/codec/serf-codec.ts';
import { encodeTags } from '../../../src/node/gossip/core/codec/tags.ts';
import type {
  Endpoint,
  MemberlistMessage,
  PushPull,
  SerfMessage,
  UserState,
} from '../../../src/node/gossip/core/messages.ts';
import { selfName, validVsn } from './gossip-core.ts';

/** Generators for message fields. */
interface Values {
  /** For name fields that accept any string. */
  readonly name: fc.Arbitrary<string>;
  /** For name fields that must not be empty. */
  readonly nodeName: fc.Arbitrary<string>;
  readonly queryName: fc.Arbitrary<string>;
  readonly queryId: fc.Arbitrary<number>;
  readonly endpoint: fc.Arbitrary<Endpoint>;
  readonly incarnation: fc.Arbitrary<number>;
  readonly ltime: fc.Arbitrary<number>;
  readonly payload: fc.Arbitrary<Buffer>;
  readonly meta: fc.Arbitrary<Buffer>;
  readonly vsn: fc.Arbitrary<Uint8Array>;
}

interface Messages {
  readonly memberlistMessage: fc.Arbitrary<MemberlistMessage>;
  readonly serfMessage: fc.Arbitrary<SerfMessage>;
  readonly pushPull: fc.Arbitrary<PushPull>;
}

const u32 = fc.integer({ min: 0, max: 0xffff_ffff });
const ipv4 = fc
  .tuple(fc.integer({ min: 1, max: 223 }), fc.uint8Array({ minLength: 3, maxLength: 3 }))
  .map(([first, rest]) => Buffer.from([first, ...rest]));
const mapped = ipv4.map((ip) => Buffer.concat([Buffer.alloc(10), Buffer.alloc(2, 0xff), ip]));
const ipv6 = fc
  .uint8Array({ minLength: 15, maxLength: 15 })
  .map((rest) => Buffer.from([0x20, ...rest]));
const anyName = fc.string({ unit: 'grapheme', maxLength: 30 });

export const endpoint: fc.Arbitrary<Endpoint> = fc.record({
  address: fc.oneof(ipv4, mapped, ipv6),
  port: fc.integer({ min: 1, max: 0xffff }),
});

/** Generators for every message the codecs can encode. */
export const { memberlistMessage, serfMessage, pushPull } = messagesOf({
  name: anyName,
  nodeName: fc.string({ minLength: 1, maxLength: 60 }),
  queryName: anyName,
  queryId: u32,
  endpoint,
  incarnation: u32,
  ltime: fc.maxSafeNat(),
  payload: bytes(64),
  meta: bytes(512),
  vsn: fc.constant(validVsn),
});

const nodeName = fc.constantFrom('n1', 'n2', 'n3', 'n4', selfName, '__proto__');

/** Messages drawn from a small set of names, addresses and numbers, so that they interact. */
const related = messagesOf({
  name: fc.oneof(nodeName, fc.constant('')),
  nodeName,
  queryName: fc.constantFrom(
    'app',
    '_serf_ping',
    '_serf_conflict',
    '_serf_install-key',
    '_serf_list-keys',
    '_serf_',
  ),
  queryId: fc.integer({ min: 0, max: 3 }),
  endpoint: fc.record({
    address: fc.integer({ min: 1, max: 5 }).map((last) => Buffer.of(10, 0, 0, last)),
    port: fc.constantFrom(7946, 7947),
  }),
  incarnation: fc.oneof(
    fc.integer({ min: 0, max: 5 }),
    fc.constantFrom(2 ** 31, 2 ** 32 - 2, 2 ** 32 - 1),
  ),
  ltime: fc.oneof(
    fc.integer({ min: 0, max: 8 }),
    fc.constantFrom(511, 512, 513, 1500, Number.MAX_SAFE_INTEGER),
  ),
  payload: bytes(40),
  meta: fc
    .dictionary(fc.constantFrom('role', 'zone'), fc.string({ maxLength: 5 }))
    .map((tags) => encodeTags(new Map(Object.entries(tags)))),
  vsn: fc.oneof(
    { arbitrary: fc.constant(validVsn), weight: 5 },
    { arbitrary: bytes(7), weight: 1 },
  ),
});

/** A push/pull that refers to the same nodes as `receivedMessage`. */
export const receivedPushPull: fc.Arbitrary<PushPull> = related.pushPull;

/** An encoded incoming message for a gossip core, either valid or with one corrupted byte. */
export const receivedMessage: fc.Arbitrary<Uint8Array> = fc
  .tuple(
    fc.oneof(
      { arbitrary: related.memberlistMessage, weight: 7 },
      {
        arbitrary: related.serfMessage.map(
          (message) => ({ type: 'user', payload: encodeSerfMessage(message) }) as const,
        ),
        weight: 3,
      },
    ),
    fc.option(fc.tuple(fc.nat(), fc.nat(255)), { freq: 8 }),
  )
  .map(([message, damage]) => {
    const encoded = Buffer.from(encodeMessage(message));
    if (damage !== null) encoded[damage[0] % encoded.length] = damage[1];
    return encoded;
  });

function messagesOf(values: Values): Messages {
  const { name, nodeName: node, incarnation, ltime, payload, meta, vsn } = values;
  const source = fc.option(
    fc.tuple(values.endpoint, name).map(([at, sourceNode]) => ({ ...at, node: sourceNode })),
    { nil: undefined },
  );
  const suspicion = fc.record({ incarnation, node: name, from: name });
  const recentEvents = fc.record({
    ltime,
    events: fc.array(fc.record({ name, payload }), { minLength: 1, maxLength: 3 }),
  });
  const userState: fc.Arbitrary<UserState> = typed(
    'userState',
    fc.record({
      ltime,
      statusLTimes: fc.array(fc.tuple(node, ltime)).map((pairs) => new Map(pairs)),
      leftMembers: fc.array(node),
      eventLTime: ltime,
      events: fc.array(recentEvents, { maxLength: 3 }),
      queryLTime: ltime,
    }),
  );
  const state = fc.constantFrom('alive', 'suspect', 'dead', 'left');
  const pushPullNode = at(
    values.endpoint,
    fc.record({ name: node, meta, incarnation, state, vsn }),
  );
  return {
    memberlistMessage: fc.oneof(
      typed('ping', fc.record({ seqNo: u32, node: name, source })),
      typed(
        'indirectPing',
        fc.record({
          ...{ seqNo: u32, target: values.endpoint, node: name, nack: fc.boolean(), source },
        }),
      ),
      typed('ackResp', fc.record({ seqNo: u32, payload })),
      typed('nackResp', fc.record({ seqNo: u32 })),
      typed('suspect', suspicion),
      typed('dead', suspicion),
      typed('alive', at(values.endpoint, fc.record({ incarnation, node, meta, vsn }))),
      typed('user', fc.record({ payload })),
    ),
    pushPull: typed(
      'pushPull',
      fc.record({
        isJoin: fc.boolean(),
        nodes: fc.array(pushPullNode, { maxLength: 5 }),
        userState: fc.option(userState, { nil: undefined }),
      }),
    ),
    serfMessage: fc.oneof(
      typed('leaveIntent', fc.record({ ltime, node: name, prune: fc.boolean() })),
      typed('joinIntent', fc.record({ ltime, node: name })),
      userState,
      typed('userEvent', fc.record({ ltime, name, payload, coalesce: fc.boolean() })),
      queryOf(values),
      ...queryPayloadsOf(values),
    ),
  };
}

function queryOf(values: Values): fc.Arbitrary<SerfMessage> {
  const { name, nodeName: node, ltime, payload } = values;
  const filter = fc.oneof(
    typed('nodes', fc.record({ names: fc.array(node, { maxLength: 3 }) })),
    typed('tag', fc.record({ tag: name, expression: anyName })),
    typed('unknown', fc.record({ bytes: bytes(5).map((rest) => Buffer.from([7, ...rest])) })),
  );
  const fields = fc.record({
    ltime,
    id: values.queryId,
    sourceNode: name,
    filters: fc.array(filter, { maxLength: 3 }),
    wantsAck: fc.boolean(),
    noBroadcast: fc.boolean(),
    relayFactor: fc.nat(255),
    timeoutMs: fc.nat(600_000),
    name: values.queryName,
    payload,
  });
  return typed('query', at(values.endpoint, fields));
}

/** Generates query responses and the messages that appear only inside queries and responses. */
function queryPayloadsOf(values: Values): fc.Arbitrary<SerfMessage>[] {
  const { name, nodeName: node, ltime, payload, vsn } = values;
  const tags = fc.array(fc.tuple(name, name), { maxLength: 3 }).map((pairs) => new Map(pairs));
  const status = fc.integer({ min: 1, max: 4 });
  const member = at(values.endpoint, fc.record({ name: node, tags, status, vsn }));
  const isAck = fc.boolean();
  return [
    typed('queryResponse', fc.record({ ltime, id: values.queryId, from: name, isAck, payload })),
    typed('conflictResponse', fc.record({ member: fc.option(member, { nil: undefined }) })),
    typed('keyRequest', fc.record({ key: payload })),
    typed(
      'keyResponse',
      fc.record({
        result: fc.boolean(),
        message: name,
        keys: fc.array(name, { maxLength: 3 }),
        primaryKey: name,
      }),
    ),
    typed(
      'relay',
      fc.record({
        destination: values.endpoint,
        destinationName: name,
        message: bytes(30).map((rest) => Buffer.from([5, ...rest])),
      }),
    ),
  ];
}

/** Adds a literal `type` field, which `fc.record` alone would widen to `string`. */
function typed<const Type extends string, Fields>(
  type: Type,
  fields: fc.Arbitrary<Fields>,
): fc.Arbitrary<Fields & { readonly type: Type }> {
  return fields.map((value) => ({ ...value, type }));
}

function at<Fields>(
  where: fc.Arbitrary<Endpoint>,
  fields: fc.Arbitrary<Fields>,
): fc.Arbitrary<Endpoint & Fields> {
  return fc.tuple(where, fields).map(([to, value]) => ({ ...to, ...value }));
}

function bytes(maxLength: number): fc.Arbitrary<Buffer> {
  return fc.uint8Array({ maxLength }).map((array) => Buffer.from(array));
}
