import { deepStrictEqual } from 'node:assert';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { raiseVersion } from '../../../test/support/kv/store-model.ts';
import { byteStringOfText, bytesOf } from '../../shared/keys/byte-string.ts';
import type { Command, StagedKey } from './commands/command.ts';
import { encodeBatch } from './commands/command-codec.ts';
import { StagedRecordsWriter } from './commands/staged-records.ts';
import { SnapshotReader } from './snapshot/snapshot-reader.ts';
import { encodeSnapshot } from './snapshot/snapshot-writer.ts';
import { Store } from './store.ts';
import { KeyRecord } from './tree/key-record.ts';
import { noItem, pack } from './tree/packed-item.ts';

const key = byteStringOfText('k');
const restoreId = byteStringOfText('r');
const staged = { key, value: Buffer.from('v'), expiresAtMs: 0 };
const kept = { createRevision: 7, version: 3, leaseId: 9, leaseAlias: '-1' };
const stage = {
  type: 'stageRestore',
  restoreId,
  keys: [{ ...staged, ...kept }],
  leases: [{ id: 9, alias: '-1', ttlMs: 5000, leftMs: 2000 }],
} as const;
const finish = { type: 'finishRestore', restoreId, keys: 1, leases: 1, revision: 40 } as const;

it('preserves versions, create revisions and leases across restarts before and after it finishes', () => {
  const halfway = restarted(storeAfter(stage));
  apply(halfway, finish, 60_000);
  const store = restarted(halfway);
  expect(store.get(key)).toMatchObject({ ...kept, modRevision: 41 });
  expect(store.lease('-1')).toMatchObject({ id: 9, ttlMs: 5000 });
  expect(store.firstLeaseLeftMs).toBe(2000);
  apply(store, { type: 'expire', keysMax: 10 }, 2000);
  expect(store.keys).toBe(0);
});

it('recreates a key whose revisions would be invalid in a snapshot', () => {
  const store = storeAfter({ ...stage, keys: [{ ...staged, createRevision: 40, version: 3 }] });
  apply(store, finish);
  expect(restarted(store).get(key)).toMatchObject({ createRevision: 41, version: 1 });
});

it('does not finish without all its leases', () => {
  const outcome = apply(storeAfter({ ...stage, leases: [] }), finish);
  expect(outcome).toEqual({ type: 'rejected', reason: '0 leases are staged, not 1' });
});

it.each([stage, finish])('supports only values in older cluster versions: $type', (command) => {
  expect(apply(new Store(), command)).toMatchObject({ reason: 'a restore of versions and leases' });
});

it('treats records and keys the same, in any order and across restarts', async () => {
  const arbitraryKey = fc.record({
    key: fc.nat(9999).map((at) => byteStringOfText(`${at}`)),
    value: fc.constantFrom(0, 5, 2025, 3000).map((bytes) => Buffer.alloc(bytes, 'v')),
    expiresAtMs: fc.constantFrom(0, 1.8e12),
    createRevision: fc.nat(50),
    version: fc.nat(3),
  });
  const arbitraryKeys = fc.array(arbitraryKey, { minLength: 1, maxLength: 200, size: 'max' });
  const property = fc.property(arbitraryKeys, fc.boolean(), fc.nat(5), (all, isSorted, restart) => {
    if (isSorted) all.sort((one, other) => (one.key < other.key ? -1 : 1));
    const plain = storeAfter({ ...stage, keys: all });
    let store = raiseVersion(new Store());
    for (let at = 0; at < all.length; at += 70) {
      apply(store, { ...stage, keys: [], records: recordsOf(all.slice(at, at + 70)) });
      if (at === 70 * restart) store = restarted(store);
    }
    const keys = new Set(all.map(({ key }) => key)).size;
    for (const each of [plain, store]) apply(each, { ...finish, keys });
    expect([store.keys, store.footprint]).toEqual([keys, plain.footprint]);
    deepStrictEqual([...restarted(store).view().entries()], [...plain.view().entries()]);
  });
  await fc.assert(property, { numRuns: 30 });
});

it.each([
  ['truncated record', 9, recordsOf([staged, staged]).subarray(0, -1)],
  ['invalid staged key record', 9, Buffer.concat([recordsOf([staged]), Buffer.alloc(8)])],
  ['invalid staged key record', 9, withPaddedLength(recordsOf([staged]))],
  ['a key is empty', 9, recordsOf([staged, { ...staged, key: byteStringOfText('') }])],
  ['a record-format restore', 8, recordsOf([staged])],
])('stages none of the records: %s', (reason, version, records) => {
  const store = raiseVersion(new Store(), version);
  expect(apply(store, { ...stage, records })).toEqual({ type: 'rejected', reason });
  expect(store.stagedBytes).toBe(0);
});

/** Made from items with a revision and a lease, which a restore must drop. */
function recordsOf(keys: readonly StagedKey<Buffer>[]): Buffer {
  const [writer, record] = [new StagedRecordsWriter(), new KeyRecord()];
  for (const each of keys) {
    const item = { ...noItem, ...each, modRevision: 300, leaseId: 9, leaseAlias: '-1' };
    const bytes = bytesOf(pack(each.key, item));
    record.read(bytes, 0, bytes.length);
    writer.add(record);
  }
  return writer.take();
}

/** The same record, with two bytes for the length of its value. */
function withPaddedLength(record: Buffer): Buffer {
  const bytes = [...record];
  bytes.splice(12, 1, 0x80 | staged.value.length, 0);
  return Buffer.from(bytes.with(7, bytes.length - 8));
}

function storeAfter(command: Command): Store {
  const store = new Store();
  raiseVersion(store);
  apply(store, command);
  return store;
}

function apply(store: Store, command: Command, elapsedMs = 0) {
  const data = encodeBatch(0, [command], elapsedMs);
  return store.apply({ index: store.appliedIndex + 1, data }).outcomes[0];
}

function restarted(store: Store): Store {
  const reader = new SnapshotReader(store.appliedIndex);
  for (const chunk of encodeSnapshot(store.state())) reader.push(chunk);
  return reader.finish();
}
