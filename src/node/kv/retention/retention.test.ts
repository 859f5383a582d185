import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  checkBackup,
  newStore,
  PastModel,
  restoreOf,
  resultOf,
} from '../../../../test/support/kv/past-model.ts';
import { scaledRuns } from '../../../../test/support/run-length.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { byteStringOfText as text } from '../../../shared/keys/byte-string.ts';
import type { Command, Write } from '../commands/command.ts';
import { decodeCommands, encodeBatch } from '../commands/command-codec.ts';
import { revisionAt } from '../history/history.ts';
import { rangeOfKey, rangeOfPrefix, resolveRangeSpec } from '../key-range.ts';
import { SnapshotReader } from '../snapshot/snapshot-reader.ts';
import { encodeSnapshot } from '../snapshot/snapshot-writer.ts';
import type { Store } from '../store.ts';
import { retainedRevisionAt } from './retained-view.ts';

const keys = ['a', 'a\0', 'a\0\0', 'a/b', 'b'].map(text);
const prefixes = ['', 'a', 'a\0', 'a/'].map(text);
const ranges = [...keys.map(rangeOfKey), ...prefixes.map(rangeOfPrefix)];

const set = (key: string, value: string) =>
  ({ type: 'set', key: text(key), value: Buffer.from(value) }) as const;
const remove = (key: string) => ({ type: 'delete', key: text(key) }) as const;
const rule = (prefix: string, versions: number, deletedMs = 50) =>
  ({ type: 'setRetention', prefix: text(prefix), versions, deletedMs }) as const;
const expire = { type: 'expire', keysMax: 2 } as const;

const key = fc.constantFrom(...keys);
const range = fc.constantFrom(...ranges);
const write: fc.Arbitrary<Write> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc
      .tuple(
        key,
        fc.constantFrom('', '1', '2', 'x', 'y'.repeat(2040), 'z'.repeat(3000)),
        fc.constantFrom(
          {},
          {},
          { valueType: 1 },
          { valueType: 2 },
          { ttlMs: 20 },
          { leaseId: 1 },
          { increment: 3n },
        ),
      )
      .map(([name, value, options]) => ({ ...set(name, value), ...options })),
  },
  key.map(remove),
  range.map((ends) => ({ type: 'deleteRange', ...ends }) as const),
);
const change = fc.oneof<fc.MaybeWeightedArbitrary<Command>[]>(
  { weight: 16, arbitrary: write },
  {
    weight: 3,
    arbitrary: fc
      .array(write, { maxLength: 4 })
      .map((success) => ({ type: 'txn', compares: [], success, failure: [] })),
  },
  {
    weight: 3,
    arbitrary: fc.tuple(fc.constantFrom(...prefixes), fc.nat(4)).map((given) => rule(...given)),
  },
  { weight: 2, arbitrary: fc.constant(expire) },
  fc.constant({ type: 'grantLease', leaseId: 1, ttlMs: 70, owner: text('ann') }),
  range.map((ends) => ({ type: 'purge', ...ends })),
);
const signature = fc.constantFrom(
  { user: text('ann') },
  { user: text('bob'), note: text('why'), changeset: text('1-a') },
);
const signed = fc.tuple(change, signature).map(([one, by]) => ({ ...one, ...by }));
const log = fc.array(fc.array(signed, { maxLength: 3 }), { minLength: 15, maxLength: 40 });

/** Each entry is 10 ms after the last. */
function apply(store: Store, ...commands: Command[]) {
  const data = encodeBatch(store.timeMs + 10, commands, 10);
  return { ...store.apply({ index: store.appliedIndex + 1, data }), ...decodeCommands(data) };
}

const snapshotOf = (store: Store) => Buffer.concat([...encodeSnapshot(store.state())]);

function reopened(store: Store): Store {
  const reader = new SnapshotReader(store.appliedIndex);
  reader.push(snapshotOf(store));
  return reader.finish();
}

const retainedOf = (store: Store) =>
  Array.from(store.retention.kept.in(resolveRangeSpec({})), ({ item }) =>
    item.version ? item.value : 'gap',
  );

function played(entries: readonly Command[][]) {
  const [store, model, revisions] = [newStore(), new PastModel(), new Map<number, number>()];
  for (const commands of entries) {
    const applied = apply(store, ...commands);
    model.applied(applied.commands, applied, store);
    model.checkComplete(store.view());
    revisions.set(store.timeMs + 5, store.revision);
  }
  return { store, model, revisions };
}

describe('after any writes, retained versions', () => {
  it('are complete, and reconstruct each revision correctly or fail, even after a restore', async () => {
    let answered = 0;
    await fc.assert(
      fc.property(log, (entries) => {
        const { store, model } = played(entries);
        model.checkRetainedVersions(store.view());
        for (const view of [store.view(), checkBackup(store.view())]) {
          for (let revision = 1; revision <= store.revision; revision += 1) {
            answered += ranges.filter((one) => model.checkRead(view, one, revision)).length;
          }
        }
      }),
      { numRuns: 60 },
    );
    expect(answered).toBeGreaterThan(2000);
  });

  it('and the history resolve each time correctly or fail', async () => {
    let answered = 0;
    await fc.assert(
      fc.property(log, range, (entries, asked) => {
        const { store, model, revisions } = played(entries);
        for (const [timeMs, revision] of revisions) {
          const recent = revisionAt(store.history, store.revision, timeMs);
          if (recent) expect(model.at(asked, recent)).toEqual(model.at(asked, revision));
          const kept = resultOf(retainedRevisionAt(store.view(), asked, timeMs));
          if (!(kept && model.checkRead(store.view(), asked, kept))) continue;
          expect(model.at(asked, kept)).toEqual(model.at(asked, revision));
          answered += 1;
        }
      }),
    );
    expect(answered).toBeGreaterThan(200);
  });

  it('and authors are the same on a node that starts from a snapshot', async () => {
    await fc.assert(
      fc.property(log, fc.nat(14), (entries, cut) => {
        const { store } = played(entries);
        const other = reopened(played(entries.slice(0, cut)).store);
        for (const commands of entries.slice(cut)) apply(other, ...commands);
        expect(snapshotOf(other).equals(snapshotOf(store))).toBe(true);
        expect([other.bytes, other.footprint, other.historyBytes]).toEqual([
          store.bytes,
          store.footprint,
          store.historyBytes,
        ]);
      }),
      { numRuns: scaledRuns(100) },
    );
  });
});

it('a snapshot preserves cached increment responses and the authors in responses', () => {
  const add = (name: string, increment: bigint) => ({ ...set(name, ''), increment });
  const commands = [
    add('n', 2n ** 62n),
    add('n', 2n ** 62n),
    { ...set('n', 'x'), returnPrevious: true },
    add('n', 1n),
  ].map((one, at) => ({
    ...one,
    user: text('ann'),
    request: { client: text('ann\0c'), sequence: at + 1, firstOpen: 0 },
  }));
  const store = newStore();
  const { outcomes } = apply(store, ...commands);
  expect(outcomes).toMatchObject([
    { counter: `${2n ** 62n}` },
    { overflows: true },
    { previous: { stamp: expect.stringContaining('ann') } },
    { overflows: false },
  ]);
  expect(apply(reopened(store), ...commands).outcomes).toEqual(outcomes);
});

it.each([
  [clusterVersions.records, false],
  [clusterVersions.wallClock, true],
])('cluster version %i records changesets and deleted leased keys: %s', (version, records) => {
  const store = newStore(version);
  apply(
    store,
    rule('a', 3),
    { type: 'grantLease', leaseId: 1, ttlMs: 70, owner: text('ann') },
    { ...set('a', ''), leaseId: 1 },
    remove('a'),
    { ...set('b', ''), user: text('ann'), changeset: text('2-x') },
  );
  const view = reopened(store).view();
  expect(view.get(text('b'))?.stamp?.endsWith('2-x')).toBe(records);
  const spans = [{ key: 'a', createRevision: 1, deleteRevision: 2 }];
  expect(view.retention.leased).toEqual(records ? { spans, completeFrom: 0 } : undefined);
});

describe('retention', () => {
  it('keeps the last values by the longest prefix, and counts them in the size of the store', () => {
    const store = newStore();
    apply(store, rule('a', 3), rule('a/', 1));
    for (const value of '12345') apply(store, set('a', value), set('a/b', value), set('b', value));
    expect(retainedOf(store)).toEqual(['gap', '3', '4', 'gap']);
    expect(store.bytes).toBeGreaterThan(100);
    apply(store, rule('a', 0), rule('a/', 0));
    expect(store.bytes).toBe(8);
  });

  it('expires the versions of a deleted key unless it is recreated', () => {
    const store = newStore();
    apply(
      store,
      rule('', 5, 20),
      set('a', '1'),
      set('a', '2'),
      set('b', '3'),
      remove('a'),
      remove('b'),
    );
    expect(store.nextExpiryMs).toBe(30);
    apply(store, set('b', '4'), expire);
    expect(retainedOf(store)).toEqual(['1', '2', '3']);
    apply(store, expire);
    expect([retainedOf(store), store.nextExpiryMs]).toEqual([['3'], undefined]);
  });

  it.each([rangeOfKey(text('a')), rangeOfPrefix(text('a'))])(
    'purges a secret from every part of a snapshot: %j',
    (ends) => {
      const store = newStore();
      apply(
        store,
        rule('', 5),
        set('b', '1'),
        { ...set('a', 'secret'), note: text('secret') },
        set('a', 'ok'),
        set('b', '2'),
      );
      expect(snapshotOf(store).includes('secret')).toBe(true);
      const { outcomes } = apply(store, { type: 'purge', ...ends });
      expect(outcomes).toMatchObject([{ compactedRevision: 3 }]);
      expect(snapshotOf(store).includes('secret')).toBe(false);
      expect([retainedOf(store).at(-1), store.get(text('a'))?.value]).toEqual(['1', 'ok']);
    },
  );

  it("is restored alongside the cluster's rules, even if a snapshot interrupts the restore", () => {
    const [source, target] = [newStore(), newStore()];
    apply(source, rule('a', 5), set('a', '1'), set('a', '2'));
    const [stage, finish] = restoreOf(source.view());
    apply(target, rule('b', 5), set('b', '3'), set('b', '4'), stage);
    const store = reopened(target);
    apply(store, finish);
    expect([retainedOf(store), store.retention.rules.map(({ prefix }) => prefix)]).toEqual([
      ['1'],
      ['a', 'b'],
    ]);
  });

  it('does not resolve times before a restore, when a key may have had other values', () => {
    const store = newStore();
    apply(store, set('a', 'saved'));
    const restore = restoreOf(store.view());
    apply(store, set('a', 'lost'));
    apply(store, ...restore);
    const at = (timeMs: number) =>
      resultOf(retainedRevisionAt(reopened(store).view(), rangeOfKey(text('a')), timeMs));
    expect([at(25), at(35)]).toEqual([undefined, 3]);
  });

  it('has at most 64 rules', () => {
    const rules = Array.from({ length: 65 }, (_, at) => rule(`${at}`, 1));
    const { outcomes } = apply(newStore(), ...rules, rule('0', 2));
    expect(outcomes.slice(-3).map(({ type }) => type)).toEqual([
      'forgotten',
      'rejected',
      'forgotten',
    ]);
  });

  it('waits for the cluster version, as do authors and counters', () => {
    const store = newStore(clusterVersions.longRun);
    const { outcomes } = apply(
      store,
      rule('', 5),
      { ...set('a', ''), increment: 1n },
      { ...set('a', '1'), user: text('ann') },
    );
    expect(outcomes.map(({ type }) => type)).toEqual(['rejected', 'rejected', 'set']);
    expect(snapshotOf(store).includes('ann')).toBe(false);
  });
});
