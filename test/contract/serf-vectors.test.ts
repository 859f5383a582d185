import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { beforeEach, describe, expect, it } from 'vitest';
import { decodeMessage, encodeMessage } from '../../src/node/gossip/core/codec/memberlist-codec.ts';
import { encodePushPull } from '../../src/node/gossip/core/codec/push-pull-codec.ts';
import {
  decodeSerfMessage,
  encodeSerfMessage,
} from '../../src/node/gossip/core/codec/serf-codec.ts';
import { decodeTags, encodeTags } from '../../src/node/gossip/core/codec/tags.ts';
import type {
  IndirectPing,
  MemberlistMessage,
  Ping,
  SerfMessage,
} from '../../src/node/gossip/core/messages.ts';
import { decodeCoordinate, encodeCoordinate } from '../../src/node/gossip/core/serf/coordinates.ts';
import { openSerfSnapshot } from '../../src/node/gossip/serf-snapshot.ts';
import {
  compress,
  compressLzw,
  decompressor,
  LzwDecoder,
} from '../../src/node/gossip/transport/compression.ts';
import { decrypt } from '../../src/node/gossip/transport/encryption.ts';
import { formatIp } from '../../src/node/gossip/transport/ip-address.ts';
import { Keyring } from '../../src/node/gossip/transport/keyring.ts';
import {
  decodeCompound,
  decodePacket,
  encodeCompound,
  encodePacket,
} from '../../src/node/gossip/transport/packet.ts';
import { StreamFramer } from '../../src/node/gossip/transport/stream-framer.ts';
import { decodeStream, encodeStream } from '../../src/node/gossip/transport/stream-message.ts';

interface Vector {
  readonly name: string;
  readonly transport: 'udp' | 'tcp' | 'function' | 'file';
  readonly hex: string;
  readonly layers?: readonly string[];
  readonly key_base64?: string;
  readonly inner_messages_hex?: readonly string[];
  readonly plain_hex?: string;
  readonly decoded: Readonly<Record<string, unknown>>;
}

const vectors: readonly Vector[] = JSON.parse(
  readFileSync(new URL('vectors/serf-vectors.json', import.meta.url), 'utf8'),
);
const bytes = (hex: string) => Buffer.from(hex, 'hex');
const byTransport = (transport: Vector['transport'], prefix = '') =>
  vectors.filter(
    (one) =>
      one.transport === transport && one.name.startsWith(prefix) && !one.name.startsWith('label.'),
  );
const none = bytes('');
const named = (name: string): Vector => {
  const found = vectors.find((vector) => vector.name === name);
  if (found === undefined) throw new Error(`no vector ${name}`);
  return found;
};
const hasLayer = ({ layers = [] }: Vector, name: string) =>
  layers.some((layer) => layer.startsWith(name));

beforeEach(() => {
  expect.hasAssertions();
});

function keyringOf({ key_base64: key }: Vector): Keyring | undefined {
  return key === undefined ? undefined : new Keyring([Buffer.from(key, 'base64')]);
}

/** go-msgpack v2 encodes signed integers above 127 differently from mokv (serf-wire §2). */
const writesSignedForms = ({ name }: Vector) => /0102|^lib\.|^encv0/.test(name);

const reencoded = (message: Uint8Array) => encodeMessage(decodeMessage(message)).toString('hex');

function serfMessagesOf(message: MemberlistMessage): SerfMessage[] {
  if (message.type !== 'user') return [];
  const serf = decodeSerfMessage(message.payload);
  return serf.type === 'relay' ? [serf, decodeSerfMessage(serf.message)] : [serf];
}

/** Returns a message's fields under the Go names used in the vectors. */
function fieldsOf(message: MemberlistMessage): Readonly<Record<string, unknown>> {
  switch (message.type) {
    case 'ping':
      return { type: '0:ping', Node: message.node, SeqNo: message.seqNo, ...sourceOf(message) };
    case 'indirectPing':
      return {
        ...{ type: '1:indirectPing', Nack: message.nack, Node: message.node, SeqNo: message.seqNo },
        ...{ Port: message.target.port, Target: formatIp(message.target.address) },
        ...sourceOf(message),
      };
    case 'ackResp': {
      const { payload, seqNo: SeqNo } = message;
      if (payload.length === 0) return { type: '2:ackResp', Payload: null, SeqNo };
      const { adjustment: Adjustment, error, height: Height, vec: Vec } = decodeCoordinate(payload);
      const coord = { Adjustment, Error: error, Height, Vec };
      return { type: '2:ackResp', Payload: { pingVersion: 1, coord }, SeqNo };
    }
    case 'nackResp':
      return { type: '11:nackResp', SeqNo: message.seqNo };
    case 'suspect':
    case 'dead':
      return {
        type: message.type === 'suspect' ? '3:suspect' : '5:dead',
        ...{ From: message.from, Incarnation: message.incarnation, Node: message.node },
      };
    case 'alive': {
      const tags = Object.fromEntries(decodeTags(message.meta));
      return {
        ...{
          type: '4:alive',
          Addr: formatIp(message.address),
          Port: message.port,
          Node: message.node,
        },
        ...{ Incarnation: message.incarnation, Vsn: [...message.vsn] },
        Meta: message.meta.length === 0 ? null : { tagsMagic: 255, tags },
      };
    }
    case 'user':
      return { type: '8:user', ...serfFieldsOf(message.payload) };
  }
}

function sourceOf({ source }: Ping | IndirectPing): Readonly<Record<string, unknown>> {
  if (source === undefined) return {};
  const { address, node: SourceNode, port: SourcePort } = source;
  return { SourceAddr: formatIp(address), SourceNode, SourcePort };
}

/** Returns a Serf message's fields, except for payloads, which the vectors store in decoded form. */
function serfFieldsOf(payload: Uint8Array): Readonly<Record<string, unknown>> {
  const text = Buffer.from(payload).toString();
  if (text.startsWith('hello')) return { payload_utf8: text };
  const message = decodeSerfMessage(payload);
  switch (message.type) {
    case 'leaveIntent':
    case 'joinIntent':
      return { serf: { LTime: message.ltime, Node: message.node } };
    case 'userEvent':
      return { serf: { CC: message.coalesce, LTime: message.ltime, Name: message.name } };
    case 'query': {
      const { id: ID, ltime: LTime, name: Name, relayFactor: RelayFactor } = message;
      const Timeout = message.timeoutMs * 1e6;
      return { serf: { ID, LTime, Name, RelayFactor, Timeout, Addr: formatIp(message.address) } };
    }
    case 'queryResponse': {
      const { from: From, id: ID, ltime: LTime } = message;
      return { serf: { Flags: message.isAck ? 1 : 0, From, ID, LTime } };
    }
    case 'relay':
      return { serf: { header: { DestName: message.destinationName } } };
    default:
      throw new Error(`a ${message.type} in a packet`);
  }
}

describe('packets from real agents', () => {
  const packets = byTransport('udp');

  it('are all loaded', () => expect(packets.length).toBeGreaterThan(80));

  it.each(packets)('$name decodes to the expected messages', (vector) => {
    const { messages, refusal } = decodePacket(bytes(vector.hex), keyringOf(vector));
    expect(refusal).toBeUndefined();
    if (vector.inner_messages_hex === undefined) return;
    expect(messages.map((one) => Buffer.from(one).toString('hex'))).toEqual(
      vector.inner_messages_hex,
    );
  });

  it.each(packets)('$name has layers that we build identically', (vector) => {
    const keyring = keyringOf(vector);
    const { messages } = decodePacket(bytes(vector.hex), keyring);
    const frame = bytes(vector.hex);
    const plain = keyring === undefined ? frame : decrypt(keyring.keys, frame);
    const joined = hasLayer(vector, 'compound') ? encodeCompound(messages) : messages[0];
    const packed = hasLayer(vector, 'compress') ? compress(joined ?? bytes('')) : joined;
    expect(plain?.toString('hex')).toBe(withCrc(vector, packed ?? bytes('')).toString('hex'));
  });

  it.each(packets)('$name round-trips through our encoder and decoder', (vector) => {
    const keyring = keyringOf(vector);
    const { messages } = decodePacket(bytes(vector.hex), keyring);
    expect(decodePacket(encodePacket(messages, keyring), keyring)).toMatchObject({
      messages,
      refusal: undefined,
    });
  });

  it.each(packets.filter((one) => !one.name.startsWith('lib.')))(
    '$name has messages that we encode identically',
    (vector) => {
      const { messages } = decodePacket(bytes(vector.hex), keyringOf(vector));
      for (const message of messages) {
        expect(reencoded(message)).toBe(Buffer.from(message).toString('hex'));
        const decoded = decodeMessage(message);
        for (const serf of serfMessagesOf(decoded)) {
          expect(decodeSerfMessage(encodeSerfMessage(serf))).toEqual(serf);
        }
        if (decoded.type !== 'user' || writesSignedForms(vector)) continue;
        const again = encodeSerfMessage(decodeSerfMessage(decoded.payload));
        expect(again.toString('hex')).toBe(Buffer.from(decoded.payload).toString('hex'));
      }
    },
  );

  it.each(packets)('$name has the fields that the agent wrote', (vector) => {
    const { messages } = decodePacket(bytes(vector.hex), keyringOf(vector));
    expect([vector.decoded].flat()).toMatchObject(messages.map(decodeMessage).map(fieldsOf));
  });

  it.each(packets.filter(({ decoded }) => /"(tags|coord)"/.test(JSON.stringify(decoded))))(
    '$name has tags and coordinates that we encode identically',
    (vector) => {
      const { messages } = decodePacket(bytes(vector.hex), keyringOf(vector));
      const pairs = messages.map(decodeMessage).flatMap((message) => {
        if (message.type === 'alive' && message.meta.length > 0) {
          return [[encodeTags(decodeTags(message.meta)), message.meta]];
        }
        if (message.type !== 'ackResp' || message.payload.length === 0) return [];
        return [[encodeCoordinate(decodeCoordinate(message.payload)), message.payload]];
      });
      expect(pairs).not.toEqual([]);
      for (const [ours = none, theirs = none] of pairs)
        expect(Buffer.compare(ours, theirs)).toBe(0);
    },
  );

  function withCrc(vector: Vector, packed: Uint8Array): Buffer {
    if (!hasLayer(vector, 'crc') && vector.name !== 'lib.udp_user_message') {
      return Buffer.from(packed);
    }
    const header = Buffer.alloc(5);
    header[0] = 12;
    header.writeUInt32BE(crc32(packed), 1);
    return Buffer.concat([header, packed]);
  }
});

describe('streams from real agents', () => {
  const streams = byTransport('tcp');
  function frameOf(vector: Vector, chunkBytes: number): Buffer {
    const keyring = keyringOf(vector);
    const framer = new StreamFramer({
      isEncrypted: keyring !== undefined,
    });
    const whole = bytes(vector.hex);
    for (let offset = 0; offset < whole.length; offset += chunkBytes) {
      const frame = framer.push(whole.subarray(offset, offset + chunkBytes));
      if (frame === undefined) continue;
      expect(offset + chunkBytes).toBeGreaterThanOrEqual(whole.length);
      return frame;
    }
    throw new Error('the stream is incomplete');
  }

  it.each(streams)('$name completes at its last byte, regardless of chunking', (vector) => {
    const whole = bytes(vector.hex);
    for (const chunkBytes of [1, 7, 100_000]) {
      expect(frameOf(vector, chunkBytes).equals(whole)).toBe(true);
    }
  });

  const compressed = streams.filter(
    (one) => one.plain_hex !== undefined && hasLayer(one, 'compress') && !hasLayer(one, 'encrypt'),
  );

  it.each(compressed)('$name has a frame that we build identically', (vector) => {
    const { plain_hex: expected = '' } = vector;
    const plain = decompressor(frameOf(vector, 4096), 2 ** 20).step();
    expect(plain?.toString('hex')).toBe(expected);
    // Agents compress every message; mokv compresses only when the result is smaller.
    expect([vector.hex, expected]).toContain(
      Buffer.from(compress(bytes(expected))).toString('hex'),
    );
  });

  it.each(streams)('$name round-trips through our encoder and decoder', async (vector) => {
    const keyring = keyringOf(vector);
    const message = await decodeStream(frameOf(vector, 4096), keyring);
    if (message.type === 'user') {
      // mokv never sends user message streams, so test decoding only.
      expect(Buffer.from(message.payload).toString()).toBe(vector.decoded.payload_utf8);
      return;
    }
    const ours = encodeStream(message, keyring);
    expect(await decodeStream(ours, keyring)).toEqual(message);
  });

  it.each(streams.filter((one) => one.name.includes('pushpull')))(
    '$name has nodes that we encode identically',
    async (vector) => {
      const message = await decodeStream(frameOf(vector, 4096), keyringOf(vector));
      if (message.type !== 'pushPull') throw new Error(message.type);
      expect(message.nodes).toHaveLength((vector.decoded.nodes as unknown[]).length);
      const withoutState = encodePushPull({ ...message, userState: undefined }).toString('hex');
      const [, nodes = ''] = withoutState.split('ac5573657253746174654c656e00');
      expect(nodes).not.toBe('');
      expect(vector.plain_hex).toContain(nodes);
    },
  );

  it('decodes members, departed members, clocks and buffered events', async () => {
    const vector = named('plain0102.pushpull_periodic.server_to_client');
    const message = await decodeStream(frameOf(vector, 4096), keyringOf(vector));
    if (message.type !== 'pushPull') throw new Error(message.type);
    const { header, userState } = vector.decoded as {
      header: { Join: boolean };
      userState: Record<string, unknown>;
    };
    expect(message.isJoin).toBe(header.Join);
    expect({
      EventLTime: message.userState?.eventLTime,
      LTime: message.userState?.ltime,
      QueryLTime: message.userState?.queryLTime,
      LeftMembers: message.userState?.leftMembers,
      StatusLTimes: Object.fromEntries(message.userState?.statusLTimes ?? []),
    }).toEqual({
      EventLTime: userState.EventLTime,
      LTime: userState.LTime,
      QueryLTime: userState.QueryLTime,
      LeftMembers: userState.LeftMembers,
      StatusLTimes: userState.StatusLTimes,
    });
  });
});

describe('a pool with a label', () => {
  const labelled = vectors.filter((vector) => hasLayer(vector, 'label'));

  it.each(labelled.filter(({ transport }) => transport === 'udp'))(
    '$name is rejected',
    (vector) => {
      expect(decodePacket(bytes(vector.hex), keyringOf(vector)).refusal).toBe('label');
    },
  );

  it.each(labelled.filter(({ transport }) => transport === 'tcp'))(
    '$name is rejected',
    (vector) => {
      const framer = new StreamFramer({ isEncrypted: keyringOf(vector) !== undefined });
      expect(() => framer.push(bytes(vector.hex))).toThrow('stream label does not match');
    },
  );
});

describe('memberlist functions', () => {
  it.each(byTransport('function', 'encv0.'))('$name decrypts', (vector) => {
    const { plaintext_hex: plaintext } = vector.decoded;
    const key = Buffer.from(vector.key_base64 ?? '', 'base64');
    expect(decrypt([key], bytes(vector.hex), bytes(''))?.toString('hex')).toBe(plaintext);
  });

  it.each(byTransport('function', 'lzw.len'))('$name matches in both directions', (vector) => {
    const plain = bytes(String(vector.decoded.plaintext_hex));
    expect(compressLzw(plain).toString('hex')).toBe(vector.hex);
    expect(new LzwDecoder(bytes(vector.hex), 2 ** 20).step()?.equals(plain)).toBe(true);
  });

  it('splits a compound with an empty part', () => {
    const vector = named('compound.function.three_parts');
    const { parts, isTruncated } = decodeCompound(bytes(vector.hex));
    expect(isTruncated).toBe(false);
    expect(parts.map((part) => Buffer.from(part).toString('hex'))).toEqual(
      vector.decoded.parts_hex,
    );
  });
});

describe("a real agent's snapshot file", () => {
  it('shows on replay that the agent has left', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'mokv-vectors-'));
    const path = join(directory, 'snapshot');
    const onFailure = (error: Error): never => {
      throw error;
    };
    const lines = bytes(named('snapshot_file').hex).toString('utf8');
    await writeFile(path, lines);
    const left = await openSerfSnapshot({ path, ownName: 'alpha', onFailure });
    await left.snapshot.close();
    await writeFile(path, lines.replace('leave\n', ''));
    const running = await openSerfSnapshot({ path, ownName: 'alpha', onFailure });
    await running.snapshot.close();
    await rm(directory, { recursive: true });
    const clocks = { incarnation: 0, clock: 3, eventClock: 0, queryClock: 0, previous: [] };
    expect(left.restored).toEqual(clocks);
    const at = (name: string, port: number) => ({
      name,
      endpoint: { address: Buffer.of(127, 0, 0, 1), port },
    });
    expect(running.restored).toEqual({
      incarnation: 0,
      clock: 3,
      eventClock: 1,
      queryClock: 3,
      previous: [at('bravo', 21_002), at('charlie', 21_003)],
    });
  });
});
