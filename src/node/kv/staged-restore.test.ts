import { expect, it } from 'vitest';
import { raiseVersion } from '../../../test/support/kv/store-model.ts';
import { byteStringOfText } from '../../shared/byte-string.ts';
import type { Command } from './commands/command.ts';
import { encodeBatch } from './commands/command-codec.ts';
import { SnapshotReader } from './snapshot/snapshot-reader.ts';
import { encodeSnapshot } from './snapshot/snapshot-writer.ts';
import { Store } from './store.ts';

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

it('keeps versions, creation and leases, with a restart before and after its end', () => {
  const halfway = restarted(storeAfter(stage));
  apply(halfway, finish, 60_000);
  const store = restarted(halfway);
  expect(store.get(key)).toMatchObject({ ...kept, modRevision: 41 });
  expect(store.lease('-1')).toMatchObject({ id: 9, ttlMs: 5000 });
  expect(store.firstLeaseLeftMs).toBe(2000);
  apply(store, { type: 'expire', keysMax: 10 }, 2000);
  expect(store.keys).toBe(0);
});

it('creates a key anew whose numbers no snapshot could hold', () => {
  const store = storeAfter({ ...stage, keys: [{ ...staged, createRevision: 40, version: 3 }] });
  apply(store, finish);
  expect(restarted(store).get(key)).toMatchObject({ createRevision: 41, version: 1 });
});

it('does not finish without all its leases', () => {
  const outcome = apply(storeAfter({ ...stage, leases: [] }), finish);
  expect(outcome).toEqual({ type: 'rejected', reason: '0 leases are staged, not 1' });
});

it.each([stage, finish])('has only values below its cluster version: $type', (command) => {
  expect(apply(new Store(), command)).toMatchObject({ reason: 'a restore of versions and leases' });
});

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
