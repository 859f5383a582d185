import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  arbitraryAnyCommand,
  arbitraryBatches,
} from '../../../../test/support/kv/arbitrary-commands.ts';
import { restoreOf } from '../../../../test/support/kv/past-model.ts';
import { applyBatches, contentOf, raiseVersion } from '../../../../test/support/kv/store-model.ts';
import { scaledRuns } from '../../../../test/support/run-length.ts';
import { api, mokv } from '../../../api/gen/messages.js';
import { StrictReader } from '../../../api/strict-reader.ts';
import { messageOf } from '../../../shared/errors.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import type { Command } from '../commands/command.ts';
import { encodeBatch } from '../commands/command-codec.ts';
import { Store } from '../store.ts';
import { SnapshotReader } from './snapshot-reader.ts';
import { alternatingBuffers, encodeKeys, encodeSnapshot } from './snapshot-writer.ts';

const oneKey = [{ type: 'set', key: byteStringOfText('k'), value: Buffer.from('v') }] as const;

describe('a snapshot', () => {
  it('restores the same store however it is chunked', async () => {
    await fc.assert(
      fc.property(arbitraryBatches, fc.array(fc.nat(300)), (batches, sizes) => {
        const store = storeOf(batches);
        const restored = restore(cut(snapshotOf(store), sizes), store.appliedIndex);
        expect(contentOf(restored.view())).toEqual(contentOf(store.view()));
        expect([restored.bytes, restored.keys]).toEqual([store.bytes, store.keys]);
      }),
    );
  });

  it('passes verification if and only if it can be loaded', async () => {
    const batches = fc.array(fc.array(arbitraryAnyCommand, { maxLength: 8 }), { maxLength: 12 });
    const flips = fc.array(fc.tuple(fc.nat(), fc.nat(7)), { minLength: 20, maxLength: 20 });
    await fc.assert(
      fc.property(batches, flips, (commands, places) => {
        const store = raiseVersion(new Store());
        applyBatches(store, commands);
        const intact = snapshotOf(store);
        const sizes = Array.from({ length: 40 }, () => 50);
        verify(cut(intact, sizes));
        for (const [place, bit] of places) {
          const bytes = Buffer.from(intact);
          const at = place % bytes.length;
          bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << bit), at);
          expect(faultOf(() => verify(cut(bytes, sizes)))).toBe(faultOf(() => restore([bytes], 1)));
        }
      }),
      { numRuns: scaledRuns(100) },
    );
  });

  it('is rejected if a key follows the history events', () => {
    const store = raiseVersion(new Store());
    applyBatches(store, [oneKey]);
    const lateKey = record({ key: 'z', createRevision: 1, modRevision: 1, version: 1 });
    const bytes = Buffer.concat([snapshotOf(store), framed(lateKey)]);
    expect(() => verify([bytes])).toThrow('is out of order');
    expect(() => restore([bytes], 1)).toThrow('is out of order');
  });

  it('is verified without keeping its keys', () => {
    const reader = new SnapshotReader(1, 'verify');
    reader.push(snapshotOf(storeOf([manyKeys(500, 100)])));
    expect([reader.keys, reader.footprint.bytes]).toEqual([500, 0]);
  });

  it('plus the rest of the log is equivalent to the whole log', async () => {
    await fc.assert(
      fc.property(arbitraryBatches, arbitraryBatches, (before, after) => {
        const store = storeOf(before);
        const restored = restore([snapshotOf(store)], store.appliedIndex);
        applyBatches(restored, after);
        applyBatches(store, after);
        expect(contentOf(restored.view())).toEqual(contentOf(store.view()));
        expect(restored.bytes).toBe(store.bytes);
      }),
    );
  });

  it('includes all state that affects later commands: expiry, leases, sessions and staged data', async () => {
    const batches = fc.array(fc.array(arbitraryAnyCommand, { maxLength: 8 }), { maxLength: 12 });
    await fc.assert(
      fc.property(batches, batches, (before, after) => {
        const store = storeOf(before);
        const bytes = snapshotOf(store);
        const restored = restore(cut(bytes, [7, 100, 1]), store.appliedIndex);
        expect(snapshotOf(restored)).toEqual(bytes);
        expect(outcomesOf(restored, after)).toEqual(outcomesOf(store, after));
        expect(snapshotOf(restored)).toEqual(snapshotOf(store));
      }),
      { numRuns: scaledRuns(100) },
    );
  });

  it('has the same bytes when encoded with alternating buffers', () => {
    const sets = [400_000, 10, 120_000, 280_000, 3000].flatMap((bytes, at) =>
      ['a', 'b', 'c', 'a'].map((name, n) => ({
        type: 'set' as const,
        key: byteStringOfText(`${at}${name}`),
        value: Buffer.alloc(bytes, 10 * at + n),
      })),
    );
    const store = storeOf([sets]);
    const buffers = new Set();
    const copies = Array.from(encodeSnapshot(store.state(), alternatingBuffers()), (chunk) => {
      buffers.add(chunk.buffer);
      return Buffer.from(chunk);
    });
    expect(Buffer.concat(copies).equals(snapshotOf(store))).toBe(true);
    expect(buffers.size).toBeLessThan(copies.length / 2);
  });

  it('splits a client with many requests across records', () => {
    const store = storeOf([
      Array.from({ length: 200 }, (_, at): Command => {
        const request = { client: byteStringOfText('root'), sequence: at + 1, firstOpen: 0 };
        return { type: 'set', key: byteStringOfText(`k${at}`), value: Buffer.alloc(0), request };
      }),
    ]);
    const bytes = snapshotOf(store);
    expect(snapshotOf(restore([bytes], 1))).toEqual(bytes);
    expect(messagesOf(bytes).filter((message) => isClient(message))).toHaveLength(4);
  });

  it('is consistent despite writes between chunks', () => {
    const store = storeOf([manyKeys(2000, 100)]);
    const expected = contentOf(store.view());
    const { appliedIndex } = store;
    const reader = new SnapshotReader(appliedIndex);
    for (const chunk of encodeSnapshot(store.state())) {
      reader.push(chunk);
      applyBatches(store, [manyKeys(2000, 3)]);
    }
    expect(contentOf(reader.finish().view())).toEqual(expected);
  });

  it('comes in chunks of bounded size and count', () => {
    const large = storeOf([manyKeys(2000, 300)]);
    const tiny = storeOf([manyKeys(5000, 0)]);
    const sizes = chunksOf(large).map((chunk) => chunk.length);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(256 * 1024);
    expect(Math.min(...sizes.slice(0, -1))).toBeGreaterThan(200 * 1024);
    // 5,001 records. Each chunk holds 1,024, rounded up to a whole leaf.
    expect(chunksOf(tiny).length).toBe(5);
  });

  it('accepts keys and values of the maximum size', () => {
    const key = byteStringOfText('k'.repeat(limits.keyBytesMax));
    const store = storeOf([[{ type: 'set', key, value: Buffer.alloc(limits.valueBytesMax, 1) }]]);
    const restored = restore(cut(snapshotOf(store), [5, 1000, 70_000]), 1);
    expect(contentOf(restored.view())).toEqual(contentOf(store.view()));
  });

  it('consists of length-prefixed records that mökv can read', () => {
    const records = messagesOf(snapshotOf(storeOf([oneKey])));
    const read = records.map((record) => {
      const { key, value } = api.GetResponse.decode(record);
      return [key, Buffer.from(value).toString()];
    });
    expect(read).toEqual([
      ['', ''],
      ['k', 'v'],
    ]);
  });
});

describe('a mökv snapshot', () => {
  it('restores its keys in whatever order they come', () => {
    const bytes = framed(getResponse('b', '2'), getResponse('a', '1'));
    const reversed = framed(getResponse('a', '1'), getResponse('b', '2'));
    const restored = restore(cut(bytes, [3]), 9);
    const item = { createRevision: 1, modRevision: 1, version: 1, expiresAtMs: 0, leaseId: 0 };
    expect(contentOf(restored.view())).toEqual({
      appliedIndex: 9,
      revision: 2,
      keys: 2,
      appliedHash: 0n,
      entries: [
        ['a', { value: '1', ...item }],
        ['b', { value: '2', ...item }],
      ],
    });
    expect(contentOf(restore([reversed], 9).view())).toEqual(contentOf(restored.view()));
    expect(restored.bytes).toBe(4);
  });

  it('may be empty, or contain a mokv header stored as a key', () => {
    expect(restore([], 3).keys).toBe(0);
    expect(restore([framed(getResponse('', ''), getResponse('a', '1'))], 3).keys).toBe(1);
  });
});

describe('a backup', () => {
  it('gives leased keys the expiry time of their lease', () => {
    const store = new Store();
    const sets = [
      {},
      { ttlMs: 9 },
      { leaseId: 1 },
      { leaseId: 1, ttlMs: 2 },
      { leaseId: 1, ttlMs: 9 },
    ].map((end, at) => ({ ...oneKey[0], key: byteStringOfText(`${at}`), ...end }));
    const grant = { type: 'grantLease', ttlMs: 5, owner: byteStringOfText('') } as const;
    store.apply({ index: 1, data: encodeBatch(100, [grant, ...sets]) });
    const saved = restore([Buffer.concat([...encodeKeys(store.view())])], 1).view();
    expect([...saved.entries()].map(([, item]) => item.expiresAtMs)).toEqual([
      0, 109, 105, 102, 105,
    ]);
    expect([...saved.entries()].map(([, item]) => item.leaseId)).toEqual([0, 0, 0, 0, 0]);
    const [stage] = restoreOf(store.view());
    expect(stage, 'every key stays encoded').toMatchObject({ keys: [] });
  });
});

describe('a corrupt snapshot', () => {
  const header = { format: 1, revision: 9, keys: 1, appliedHash: 1 };
  const good = { key: 'k', createRevision: 2, modRevision: 9, version: 8 };
  const next = { ...good, key: 'l' };
  const one = record({ header });
  const two = record({ header: { ...header, keys: 2 } });
  const tooLong = 'k'.repeat(limits.keyBytesMax + 1);
  const tooLarge = Buffer.alloc(limits.valueBytesMax + 1);

  it.each([
    [
      'unsupported format 5 (this version supports up to 4)',
      [record({ header: { ...header, format: 5 } })],
    ],
    ['data ends after 1 records, but the header declares 1 keys', [one]],
    ['data ends after 2 records, but the header declares 2 keys', [two, record(good)]],
    [
      'data ends after 3 records, but the header declares 1 keys',
      [one, record(good), record(next)],
    ],
    ['record 1 is an unexpected header', [one, one]],
    ['record 1 is an unexpected header', [record(good), one]],
    ['record 1 has no key', [one, record({ ...good, key: '' })]],
    ['record 1 has a key of 4097 bytes', [one, record({ ...good, key: tooLong })]],
    ['record 0 has a key that is not UTF-8', [record({ ...good, key: '\u00ff' })]],
    ['record 1 has a value of 1572865 bytes', [one, record({ ...good, value: tooLarge })]],
    ['record 2 is out of order', [two, record(next), record(good)]],
    ['record 2 is out of order', [two, record(good), record(good)]],
    ['record 1 is a duplicate key', [getResponse('a', ''), getResponse('a', '')]],
    ['record 1 has invalid revisions', [one, record({ ...good, modRevision: 10 })]],
    ['record 1 has invalid revisions', [one, record({ ...good, createRevision: 10 })]],
    ['record 1 has invalid revisions', [one, record({ ...good, version: 9 })]],
    ['record 1 has invalid revisions', [one, record({ key: 'k' })]],
    ['record 1 cannot be decoded', [one, Buffer.from('ff', 'hex')]],
    ['record 0 cannot be decoded', [Buffer.from('800180ffffffffffffff7f', 'hex')]],
  ])('is rejected: %s', (message, records) => {
    expect(() => restore([framed(...records)], 1)).toThrow(
      expect.objectContaining({ code: 'CORRUPT', message: expect.stringContaining(message) }),
    );
    expect(() => verify(records.map((one) => framed(one)))).toThrow(message);
  });

  it('that declares a huge record is rejected before allocating memory', () => {
    const lengths = [0xffff_ffff_ffff_ffffn, 16n * 1024n * 1024n + 1n];
    for (const length of lengths) {
      const bytes = Buffer.alloc(8);
      bytes.writeBigUInt64BE(length);
      expect(() => restore([bytes], 1)).toThrow(
        `record 0: record length of ${length} bytes exceeds the limit`,
      );
    }
  });

  it('is rejected if truncated at any point', () => {
    const bytes = snapshotOf(storeOf([manyKeys(3, 5)]));
    for (let end = 1; end < bytes.length; end += 1) {
      expect(() => restore([bytes.subarray(0, end)], 1)).toThrow(
        expect.objectContaining({ code: 'CORRUPT' }),
      );
    }
  });

  it('either loads or fails with CORRUPT, never another error', async () => {
    const bytes = snapshotOf(storeOf([manyKeys(4, 8)]));
    await fc.assert(
      fc.property(fc.nat(bytes.length - 1), fc.nat(255), (at, byte) => {
        const damaged = Buffer.from(bytes);
        damaged[at] = byte;
        try {
          restore([damaged], 1);
        } catch (error) {
          expect(error).toMatchObject({ code: 'CORRUPT' });
        }
      }),
      { numRuns: scaledRuns(1000) },
    );
  });
});

function storeOf(batches: readonly (readonly Command[])[]): Store {
  const store = new Store();
  applyBatches(store, batches);
  return store;
}

/** Each batch is later than the one before. */
function outcomesOf(store: Store, batches: readonly (readonly Command[])[]): unknown {
  return batches.map((commands) => {
    const index = store.appliedIndex + 1;
    return store.apply({ index, data: encodeBatch(index * 10_000, commands) }).outcomes;
  });
}

function isClient(record: Uint8Array): boolean {
  return mokv.v1.SnapshotRecord.decode(StrictReader.over(Buffer.from(record))).client !== null;
}

function manyKeys(count: number, valueBytes: number): Command[] {
  const value = Buffer.alloc(valueBytes, 1);
  return Array.from({ length: count }, (_, at) => ({
    type: 'set',
    key: byteStringOfText(`key ${at}`),
    value,
  }));
}

function chunksOf(store: Store): Uint8Array[] {
  return [...encodeSnapshot(store.state())];
}

function snapshotOf(store: Store): Buffer {
  return Buffer.concat(chunksOf(store));
}

/** Cuts the bytes into pieces of these sizes, and a last piece with the rest. */
function cut(bytes: Buffer, sizes: readonly number[]): Buffer[] {
  let rest = bytes;
  const pieces = sizes.map((size) => {
    const piece = rest.subarray(0, size);
    rest = rest.subarray(size);
    return piece;
  });
  return [...pieces, rest];
}

function verify(pieces: readonly Uint8Array[]): void {
  const reader = new SnapshotReader(1, 'verify');
  for (const piece of pieces) reader.push(piece);
  reader.checkEnd();
}

function faultOf(read: () => unknown): string | undefined {
  try {
    read();
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

function restore(pieces: readonly Uint8Array[], appliedIndex: number): Store {
  const reader = new SnapshotReader(appliedIndex);
  for (const piece of pieces) reader.push(piece);
  return reader.finish();
}

type RecordFields = Omit<mokv.v1.ISnapshotRecord, 'key'> & { readonly key?: string };

function record({ key, ...fields }: RecordFields): Uint8Array {
  const bytes = key === undefined ? {} : { key: Buffer.from(key, 'latin1') };
  return mokv.v1.SnapshotRecord.encode({ ...fields, ...bytes }).finish();
}

function getResponse(key: string, value: string): Uint8Array {
  return api.GetResponse.encode({ key, value: Buffer.from(value) }).finish();
}

function framed(...records: readonly Uint8Array[]): Buffer {
  return Buffer.concat(
    records.flatMap((bytes) => {
      const length = Buffer.alloc(8);
      length.writeBigUInt64BE(BigInt(bytes.length));
      return [length, bytes];
    }),
  );
}

function messagesOf(snapshot: Buffer): Buffer[] {
  const messages: Buffer[] = [];
  for (let at = 0; at < snapshot.length;) {
    const end = at + 8 + Number(snapshot.readBigUInt64BE(at));
    messages.push(snapshot.subarray(at + 8, end));
    at = end;
  }
  return messages;
}
