import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  arbitraryTimedBatches,
  type TimedBatch,
} from '../../../../test/support/kv/arbitrary-timed-batches.ts';
import { listed, raiseVersion, restartOf } from '../../../../test/support/kv/store-model.ts';
import { scaledRuns } from '../../../../test/support/run-length.ts';
import { byteStringOf, byteStringOfText } from '../../../shared/keys/byte-string.ts';
import type { Command } from '../commands/command.ts';
import { encodeBatch } from '../commands/command-codec.ts';
import { Store } from '../store.ts';
import { SnapshotReader } from './snapshot-reader.ts';
import { encodeSnapshot } from './snapshot-writer.ts';

const key = byteStringOf(Buffer.of(0xff, 0));
const set = (value: string): Command => ({ type: 'set', key, value: Buffer.from(value) });
const leaseAlias = '9223372036854775807';
const grant: Command = { type: 'grantLease', ttlMs: 30_000, owner: key, leaseId: 2, leaseAlias };

const ofEtcd: fc.Arbitrary<Command> = fc.oneof(
  fc.constantFrom<Command>(
    grant,
    { type: 'firstRevision' },
    { type: 'set', key, value: Buffer.of(1), leaseAlias },
    { type: 'set', key, value: Buffer.of(), keepValue: true, keepTtl: true, mustExist: true },
  ),
  fc.nat(12).map((revision): Command => ({ type: 'compact', revision })),
  fc.nat(12).map(
    (revision): Command => ({
      ...{ type: 'txn', compares: [], failure: [] },
      success: [
        { type: 'range', start: key, end: undefined, revision },
        { type: 'set', key, value: Buffer.of(2) },
      ],
    }),
  ),
);

const batches = fc
  .tuple(arbitraryTimedBatches, fc.array(fc.array(ofEtcd, { maxLength: 4 })))
  .map(([all, more]) =>
    all.map(({ timeMs, commands }, at) => ({
      timeMs,
      commands: [...commands, ...(more[at] ?? [])],
    })),
  );

describe('the history', () => {
  it('is identical after a restart from a snapshot, and stays identical', async () => {
    await fc.assert(
      fc.property(batches, batches, (before, after) => {
        const store = raiseVersion(new Store());
        run(store, before);
        const restarted = restartOf(store);
        expect(historyOf(restarted)).toEqual(historyOf(store));
        expect(run(restarted, after)).toEqual(run(store, after));
        expect(historyOf(restarted)).toEqual(historyOf(store));
        expect(bytesOf(restarted)).toEqual(bytesOf(store));
      }),
      { numRuns: scaledRuns(100) },
    );
  });

  it('gives the same outcomes on nodes with different history lengths at the upgrade', async () => {
    await fc.assert(
      fc.property(batches, batches, (before, after) => {
        const store = new Store();
        run(store, before);
        const forgetful = raiseVersion(restartOf(store));
        expect(run(forgetful, after)).toEqual(run(raiseVersion(store), after));
        expect(bytesOf(forgetful)).toEqual(bytesOf(store));
      }),
      { numRuns: scaledRuns(100) },
    );
  });

  it('stores each value once, and drops the same revisions at its limit after a restart', () => {
    const large = (count: number) =>
      Array.from({ length: count }, (_, at) => ({
        timeMs: 0,
        commands: [set(`${at % 10}`.repeat(2 ** 20))],
      }));
    const store = raiseVersion(new Store());
    run(store, large(20));
    expect(Math.round(bytesOf(store).length / 2 ** 20)).toBe(20);
    const restarted = restartOf(store);
    for (const each of [store, restarted]) run(each, large(20));
    expect([store.history.compactedRevision, restarted.history.compactedRevision]).toEqual([9, 9]);
    expect(
      run(store, [
        { timeMs: 0, commands: [3, 3, 41].map((revision) => ({ type: 'compact', revision })) },
      ]),
    ).toEqual(['done', 'noRevision', 'noRevision']);
  });

  it("is rejected if it is inconsistent with the snapshot's keys", () => {
    const store = raiseVersion(new Store());
    run(store, [{ timeMs: 0, commands: [set('1'), set('2')] }]);
    const state = store.state();
    const swapped = [...state.history.undoLog()]
      .reverse()
      .map((undo, at) => ({ ...undo, eventRevision: 2 - at }));
    const history = { ...state.history, undoLog: () => swapped.values() };
    const bytes = Buffer.concat([...encodeSnapshot({ ...state, history })]);
    for (const mode of ['load', 'verify'] as const) {
      expect(() => new SnapshotReader(2, mode).push(bytes)).toThrow('is an invalid event');
    }
  });
});

describe('cluster version `etcd`', () => {
  const text = byteStringOfText('k');
  const long = Buffer.alloc(2 ** 20 + 1);
  const empty = { type: 'txn', compares: [], success: [], failure: [] } as const;

  it.each<[string, Command]>([
    ['a binary key', set('')],
    ['a long value', { type: 'set', key: text, value: long }],
    [
      'a long value in a transaction',
      { ...empty, failure: [{ type: 'set', key: text, value: long }] },
    ],
    [
      'a restored binary key',
      {
        type: 'stageRestore',
        restoreId: text,
        keys: [{ key, value: Buffer.of(), expiresAtMs: 0 }],
      },
    ],
    ['a nested transaction', { ...empty, success: [empty] }],
    [
      'a comparison of a range',
      { ...empty, compares: [{ key: text, end: Buffer.of(), version: 0 }] },
    ],
    ['a client-chosen lease ID', grant],
    ['a compaction', { type: 'compact', revision: 0 }],
  ])('is the first to accept %s', (_, command) => {
    const batch = [{ timeMs: 0, commands: [command] }];
    expect(run(new Store(), batch)).toEqual(['rejected']);
    expect(run(raiseVersion(new Store()), batch)).not.toEqual(['rejected']);
  });

  it('never assigns a lease ID that a client has chosen', () => {
    const store = raiseVersion(new Store());
    const any: Command = { type: 'grantLease', ttlMs: 1, owner: key };
    expect(
      run(store, [{ timeMs: 0, commands: [grant, any, any, { ...grant, leaseId: 9 }] }]).at(-1),
    ).toBe('leaseExists');
    expect([...store.leases()].map(({ id, alias }) => alias ?? id)).toEqual([1, leaseAlias, 3]);
  });
});

/** Returns the types of the outcomes. */
function run(store: Store, all: readonly TimedBatch[]): string[] {
  return all.flatMap(({ timeMs, commands }) => {
    const data = encodeBatch(timeMs, commands, timeMs % 40_000);
    return store.apply({ index: store.appliedIndex + 1, data }).outcomes.map(({ type }) => type);
  });
}

function historyOf({ history, historyBytes }: Store) {
  return [
    history.compactedRevision,
    history.compaction,
    historyBytes,
    ...[...history.since(0)].map(listed),
  ];
}

function bytesOf(store: Store): Buffer {
  return Buffer.concat([...encodeSnapshot(store.state())]);
}
