import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { newStore } from '../../../test/support/kv/past-model.ts';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { byteStringOfText as text } from '../../shared/keys/byte-string.ts';
import type { Command, TransactionOperation, Write } from './commands/command.ts';
import { encodeBatch } from './commands/command-codec.ts';
import type { Store } from './store.ts';

const set = (key: string, value: string) =>
  ({ type: 'set', key: text(key), value: Buffer.from(value) }) as const;
const setIfEmpty = (key: string, value = '') => ({
  ...set(key, value),
  condition: { empty: true },
});
const txn = (...success: TransactionOperation[]) =>
  ({ type: 'txn', compares: [], success, failure: [] }) as const;
const apply = (store: Store, commands: readonly Command[]) =>
  store
    .apply({ index: store.appliedIndex + 1, data: encodeBatch(0, commands) })
    .outcomes.map(({ type }) => type);
const valuesOf = (store: Store) =>
  [...store.view().entries()].map(([key, { value }]) => [key, value]);

it('is equivalent to its writes in sequence, or has no effect if one fails', async () => {
  const key = fc.constantFrom('a', 'b');
  const pair = fc.tuple(key, fc.constantFrom('', '1', 'x'));
  const write: fc.Arbitrary<Write> = fc.oneof(
    pair.map((one) => set(...one)),
    pair.map((one) => setIfEmpty(...one)),
    key.map((name) => ({ ...set(name, ''), increment: 1n })),
    key.map((name) => ({ type: 'delete', key: text(name) }) as const),
    key.map((name) => ({ type: 'deleteRange', start: text(name), end: undefined }) as const),
  );
  const writes = fc.array(write, { maxLength: 5 });
  await fc.assert(
    fc.property(writes, writes, (earlier, later) => {
      const [atomic, serial] = [newStore(), newStore()];
      for (const store of [atomic, serial]) apply(store, earlier);
      const before = valuesOf(atomic);
      const failure = apply(serial, later).find((type) => /conditionFailed|noCounter/.test(type));
      expect(apply(atomic, [txn(...later)])).toEqual([failure ?? 'txn']);
      expect(valuesOf(atomic)).toEqual(failure ? before : valuesOf(serial));
    }),
    { numRuns: 500 },
  );
});

it('rejects the condition `empty` before its cluster version, as older nodes do', () => {
  const commands = [setIfEmpty('a'), txn(setIfEmpty('a'))];
  expect(apply(newStore(clusterVersions.records), commands)).toEqual(['rejected', 'rejected']);
  expect(apply(newStore(), commands)).toEqual(['set', 'txn']);
});

it('rejects the conditions that it cannot check before its first write', () => {
  const commands = [
    txn({ ...set('a', ''), condition: { absent: true } }),
    txn({ type: 'delete', key: text('a'), condition: { empty: true } }),
    txn(txn(setIfEmpty('a'))),
    txn({ ...set('a', ''), keepValue: true }, setIfEmpty('a')),
  ];
  expect(apply(newStore(), commands)).toEqual(commands.map(() => 'rejected'));
});
