import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  arbitraryAnyCommand,
  arbitraryCommand,
} from '../../../../test/support/kv/arbitrary-commands.ts';
import { api, mokv } from '../../../api/gen/messages.js';
import { byteStringOf, byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { stringOf } from '../../../shared/keys/stored-bytes.ts';
import type { Command } from './command.ts';
import {
  decodeCommands,
  encodeBatch,
  encodeCommands,
  encodeSingle,
  fitsSingle,
  type LoggedBatch,
} from './command-codec.ts';

const key = byteStringOfText('key');

describe('log entry data', () => {
  const set: Command = { type: 'set', key, value: Buffer.alloc(128) };

  it.each([
    ['a batch of plain sets', encodeCommands('batch', [set, set], 1)],
    ['a batch of other commands', encodeCommands('batch', [{ ...set, ttlMs: 1000 }], 1)],
    ['a set for mökv', encodeCommands('single', [set], 1)],
    ['a delete for mökv', encodeCommands('single', [{ type: 'delete', key }], 1)],
  ])('does not pin a larger buffer: %s', (_, data) => {
    expect(data.buffer.byteLength).toBe(data.length);
  });
});

describe('the mökv formats', () => {
  it('are written byte for byte', () => {
    expect([
      hex(encodeSingle({ type: 'set', key: byteStringOfText('a'), value: Buffer.from('b') })),
      hex(encodeSingle({ type: 'set', key: byteStringOfText('ä'), value: Buffer.alloc(0) })),
      hex(encodeSingle({ type: 'delete', key: byteStringOfText('a') })),
      hex(
        encodeSingle({
          type: 'set',
          key: byteStringOfText('a'),
          value: Buffer.from('b'),
          valueType: 1,
        }),
      ),
    ]).toEqual(['000a0161120162', '000a02c3a4', '010a0161', '000a0161120162']);
  });

  it('are the messages of its client API behind a type byte', async () => {
    await fc.assert(
      fc.property(arbitraryCommand, (command) => {
        const text = Buffer.from(command.key, 'latin1').toString();
        if (command.type === 'delete') {
          const body = api.DeleteRequest.encode({ key: text }).finish();
          expect(hex(encodeSingle(command))).toBe(`01${hex(body)}`);
          return;
        }
        const value = command.value.length === 0 ? null : command.value;
        const body = api.SetRequest.encode({ key: text, value }).finish();
        expect(hex(encodeSingle(command))).toBe(`00${hex(body)}`);
      }),
    );
  });

  it('are read back', () => {
    expect(
      decodeCommands(encodeSingle({ type: 'set', key, value: Buffer.from([0, 255]) })),
    ).toEqual({
      timeMs: 0,
      commands: [{ type: 'set', key, value: Buffer.from([0, 255]) }],
    });
    expect(decodeCommands(encodeSingle({ type: 'delete', key }))).toEqual({
      timeMs: 0,
      commands: [{ type: 'delete', key }],
    });
  });

  it('hold plain sets and deletes without a request, and nothing else', async () => {
    await fc.assert(
      fc.property(arbitraryAnyCommand, (command) => {
        const keys = Object.keys(command).filter(
          (name) => !['type', 'key', 'value', 'valueType'].includes(name),
        );
        const isPlain = ['set', 'delete'].includes(command.type) && keys.length === 0;
        expect(fitsSingle(command)).toBe(isPlain);
      }),
    );
  });
});

describe('a batch', () => {
  it('round-trips', async () => {
    await fc.assert(
      fc.property(fc.array(arbitraryAnyCommand), fc.maxSafeNat(), (commands, timeMs) => {
        const read = decodeCommands(encodeBatch(timeMs, commands));
        expect(withoutHashes(read)).toEqual({
          timeMs,
          commands: commands.map((command) => asLogged(command)),
        });
      }),
    );
  });

  it('distinguishes commands with the same request ID, regardless of the request fields', () => {
    const request = { client: key, sequence: 1, firstOpen: 0 };
    const hashOf = (command: Command) => {
      const [read] = decodeCommands(encodeBatch(1, [command])).commands;
      return read?.type === 'rejected' ? undefined : read?.request?.commandHash;
    };
    const set = { type: 'set', key, value: Buffer.from('a'), request } as const;
    const same = hashOf(set);
    expect(hashOf({ ...set, request: { ...request, firstOpen: 1 } })).toBe(same);
    expect(hashOf({ ...set, value: Buffer.from('b') })).not.toBe(same);
    expect(hashOf({ ...set, ttlMs: 5 })).not.toBe(same);
    expect(hashOf({ type: 'delete', key, request })).not.toBe(same);
  });

  it('hashes a command with explicit defaults as earlier releases do, so that they can share retries', () => {
    const request = { client: key, sequence: 1, firstOpen: 0 };
    const set = { type: 'set', key, value: Buffer.from('a'), keepTtl: false, request } as const;
    const [read] = decodeCommands(encodeBatch(1, [set])).commands;
    expect(read).toMatchObject({ request: { commandHash: 8561213532128312 } });
  });

  it('leaves value types out of the hash, so that a retry matches what an older leader logged', () => {
    const request = { client: key, sequence: 1, firstOpen: 0 };
    const requestsOf = (type: { valueType?: number }) => {
      const set = { type: 'set', key, value: Buffer.from('1'), ...type } as const;
      const txn = { type: 'txn', compares: [], success: [set], failure: [set] } as const;
      const batch = encodeBatch(1, [
        { ...set, request },
        { ...txn, request },
      ]);
      return decodeCommands(batch).commands.map((read) => read.type !== 'rejected' && read.request);
    };
    expect(requestsOf({ valueType: 1 })).toEqual(requestsOf({}));
  });

  it('copies its keys out of the entry', () => {
    const entry = encodeBatch(1, [{ type: 'set', key, value: Buffer.from('value') }]);
    const { commands } = decodeCommands(entry);
    entry.fill(0);
    expect(commands).toMatchObject([{ type: 'set', key }]);
  });

  it('is decoded at any buffer offset', () => {
    const entry = encodeBatch(1, [{ type: 'delete', key }]);
    const shifted = new Uint8Array(entry.length + 3);
    shifted.set(entry, 3);
    expect(decodeCommands(shifted.subarray(3)).commands).toEqual([{ type: 'delete', key }]);
  });

  it('rejects only the invalid commands', () => {
    const bytes = Buffer.from('k');
    const value = Buffer.from('v');
    const body = mokv.v1.Round.encode({
      commands: [
        { set: { key: bytes, value } },
        {},
        { set: { value } },
        { delete: {} },
        { set: { key: bytes }, delete: { key: bytes } },
        { set: { key: Buffer.from([0xc3]) } },
        { delete: { key: Buffer.alloc(limits.keyBytesMax + 1, 'k') } },
        { set: { key: bytes, value: Buffer.alloc(limits.valueBytesMax + 1) } },
        { set: { key: bytes } },
      ],
    }).finish();
    expect(decodeCommands(Buffer.concat([Buffer.of(2), body])).commands).toEqual([
      { type: 'set', key: 'k', value },
      { type: 'rejected', reason: 'an unknown command type' },
      { type: 'rejected', reason: 'empty key' },
      { type: 'rejected', reason: 'empty key' },
      { type: 'set', key: 'k', value: Buffer.alloc(0) },
      { type: 'set', key: '\u00c3', value: Buffer.alloc(0) },
      { type: 'rejected', reason: 'a key of 4097 bytes (limit: 4096)' },
      { type: 'rejected', reason: 'a value of 1572865 bytes (limit: 1572864)' },
      { type: 'set', key: 'k', value: Buffer.alloc(0) },
    ]);
  });

  it('rejects a request without a sequence, and a restore that would exhaust the revisions', () => {
    const client = Buffer.from('c');
    const finishRestore = { restoreId: client, keys: 0, revision: 2 ** 52 + 1 };
    const body = mokv.v1.Round.encode({
      commands: [
        { delete: { key: Buffer.from('k') }, request: { client } },
        { delete: { key: Buffer.from('k') }, request: { sequence: 1 } },
        { finishRestore },
      ],
    }).finish();
    expect(decodeCommands(Buffer.concat([Buffer.of(2), body])).commands).toEqual([
      { type: 'rejected', reason: 'a request ID without a client ID or sequence number' },
      { type: 'rejected', reason: 'a request ID without a client ID or sequence number' },
      { type: 'rejected', reason: 'an out-of-range restore revision (4503599627370497)' },
    ]);
  });

  it('accepts keys and values of the maximum size', () => {
    const longest = byteStringOfText('k'.repeat(limits.keyBytesMax));
    const value = Buffer.alloc(limits.valueBytesMax, 7);
    const [read] = decodeCommands(encodeBatch(1, [{ type: 'set', key: longest, value }])).commands;
    expect(read?.type === 'set' && [read.key, stringOf(read.value)]).toEqual([
      longest,
      byteStringOf(value),
    ]);
  });
});

describe('malformed entries', () => {
  it.each([
    ['empty input', '', 'empty entry'],
    ['a future format version', '03', 'unknown command format 3'],
    ['a truncated key', '000a0561', 'malformed command: index out of range: 2 + 5 > 3'],
    ['an unterminated tag', '02ffffffffffff', 'malformed command: invalid tag encoding'],
    ['a set without a key', '00', 'empty key'],
  ])('are rejected as a whole: %s', (_, bytes, reason) => {
    expect(decodeCommands(Buffer.from(bytes, 'hex')).commands).toEqual([
      { type: 'rejected', reason },
    ]);
  });
});

/** The command as it is read from the log: values are Buffers. */
function asLogged(part: unknown): unknown {
  if (part instanceof Uint8Array) return Buffer.from(part);
  if (Array.isArray(part)) return part.map(asLogged);
  if (typeof part !== 'object' || part === null) return part;
  return Object.fromEntries(Object.entries(part).map(([name, value]) => [name, asLogged(value)]));
}

function withoutHashes({ timeMs, commands }: LoggedBatch): unknown {
  const stripped = commands.map((command) => {
    if (command.type === 'rejected' || command.request === undefined) return command;
    const { commandHash: _, ...request } = command.request;
    return { ...command, request };
  });
  return { timeMs, commands: stripped };
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
