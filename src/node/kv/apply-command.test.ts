import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { listed } from '../../../test/support/kv/store-model.ts';
import { scaledRuns } from '../../../test/support/run-length.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import type { Command } from './commands/command.ts';
import { encodeBatch } from './commands/command-codec.ts';
import { Store } from './store.ts';
import type { AppliedEntry } from './store-state.ts';

const [a, b, c] = [byteStringOfText('a'), byteStringOfText('b'), byteStringOfText('c')];
const value = Buffer.from('v');
const grant: Command = { type: 'grantLease', ttlMs: 1000, owner: byteStringOfText('root') };

describe('leases with many keys', () => {
  const keyAt = (at: number) => byteStringOfText(`k${1000 + at}`);
  const span = fc.tuple(fc.nat(2500), fc.oneof(fc.nat(3), fc.integer({ min: 200, max: 2500 })));
  const sets = (from: number, count: number, leaseIds: number[]) =>
    Array.from({ length: count }, (_, at): Command => {
      return {
        type: 'set',
        key: keyAt(from + at),
        value,
        leaseId: leaseIds[at % leaseIds.length] ?? 1,
      };
    });
  const leaseId = fc.integer({ min: 1, max: 3 });
  const batch: fc.Arbitrary<Command[]> = fc.oneof(
    fc
      .tuple(span, fc.array(leaseId, { maxLength: 2 }))
      .map(([[from, count], ids]) => sets(from, count, ids)),
    span.map(([from, count]): Command[] => [
      { type: 'deleteRange', start: keyAt(from), end: keyAt(from + count) },
    ]),
    leaseId.map((id): Command[] => [{ type: 'revokeLease', leaseId: id }]),
  );

  it('track and delete exactly their attached keys after any range deletes', async () => {
    await fc.assert(
      fc.property(fc.array(batch, { minLength: 3, maxLength: 6 }), (batches) => {
        const store = new Store();
        const apply = (commands: Command[]) =>
          store.apply({ index: store.appliedIndex + 1, data: encodeBatch(0, commands) });
        const keysOf = (id: number) =>
          [...store.view().entries()].flatMap(([key, item]) => (item.leaseId === id ? [key] : []));
        apply([grant, grant, grant, ...sets(0, 300, [1]), ...sets(300, 2200, [2, 3])]);
        for (const commands of batches) apply(commands);
        for (const id of [1, 2, 3]) {
          const expected = keysOf(id);
          expect([...(store.lease(id)?.keys ?? [])].sort().join()).toBe(expected.join());
          const { changes } = apply([{ type: 'revokeLease', leaseId: id }]);
          const ended = changes.flatMap(({ events }) => [...events].map(({ key }) => key));
          expect(ended.join()).toBe(expected.join());
        }
        expect(store.keys).toBe(0);
      }),
      { numRuns: scaledRuns(20) },
    );
  });

  it('leave nothing to expire once deleted', () => {
    const withTtl = sets(0, 2400, [1, 2]).map((set) => ({ ...set, ttlMs: 10 }));
    const store = new Store();
    const apply = (timeMs: number, commands: Command[]) =>
      store.apply({ index: store.appliedIndex + 1, data: encodeBatch(timeMs, commands) });
    apply(0, [grant, grant, ...withTtl, { type: 'revokeLease', leaseId: 1 }]);
    const { changes } = apply(10, [{ type: 'expire', keysMax: 1000 }]);
    const told = [store.keys, changes.flatMap(({ events }) => [...events].map(({ key }) => key))];
    const expired = Array.from({ length: 1000 }, (_, at) => keyAt(2 * at + 1));
    expect(told).toEqual([200, expired]);
  });
});

describe('key expiry', () => {
  it('is determined by the last set: a plain set clears the TTL and lease', () => {
    const store = new Store();
    apply(store, 0, [
      grant,
      { type: 'set', key: a, value, ttlMs: 500, leaseId: 1 },
      { type: 'set', key: b, value, ttlMs: 500, leaseId: 1 },
      { type: 'set', key: a, value },
      { type: 'set', key: b, value, keepTtl: true },
    ]);
    expect([a, b].map((key) => endOf(store, key))).toEqual([
      { expiresAtMs: 0, leaseId: 0 },
      { expiresAtMs: 500, leaseId: 1 },
    ]);
    expect([...(store.lease(1)?.keys ?? [])]).toEqual([b]);
  });

  it('is reset by a touch, which detaches the lease only if it removes the TTL', () => {
    const store = new Store();
    apply(store, 100, [grant, { type: 'set', key: a, value, leaseId: 1 }]);
    apply(store, 200, [{ type: 'touch', key: a, ttlMs: 50 }]);
    expect(endOf(store, a)).toEqual({ expiresAtMs: 250, leaseId: 1 });
    apply(store, 200, [{ type: 'touch', key: a, ttlMs: 0 }]);
    expect(endOf(store, a)).toEqual({ expiresAtMs: 0, leaseId: 0 });
  });

  it('uses the state machine clock, which is monotonic', () => {
    const store = new Store();
    apply(store, 1000, [{ type: 'set', key: a, value, ttlMs: 10 }]);
    apply(store, 900, [{ type: 'set', key: b, value, ttlMs: 10 }]);
    expect([a, b].map((key) => endOf(store, key)?.expiresAtMs)).toEqual([1010, 1010]);
    expect(apply(store, 1009, [{ type: 'expire', keysMax: 10 }]).outcomes).toEqual([
      { type: 'expired', revision: 2, deleted: 0 },
    ]);
    expect(store.get(a)?.value).toBe('v');
  });
});

describe('expiry', () => {
  it('deletes keys and leases in order, up to the limit, in one revision', () => {
    const store = new Store();
    apply(store, 0, [
      { type: 'set', key: c, value, ttlMs: 5 },
      { type: 'set', key: a, value, ttlMs: 10 },
      { type: 'set', key: b, value, ttlMs: 10 },
    ]);
    expect(store.nextExpiryMs).toBe(5);
    expect(endedBy(apply(store, 10, [{ type: 'expire', keysMax: 2 }]))).toEqual([4, c, a]);
    expect(endedBy(apply(store, 10, [{ type: 'expire', keysMax: 2 }]))).toEqual([5, b]);
    expect(store.nextExpiryMs).toBeUndefined();
  });

  it("deletes a lease's keys together, even if they exceed the limit", () => {
    const store = new Store();
    apply(store, 0, [
      grant,
      { type: 'set', key: a, value, ttlMs: 999 },
      { type: 'set', key: c, value, leaseId: 1 },
      { type: 'set', key: b, value, leaseId: 1 },
    ]);
    expect(endedBy(apply(store, 1000, [{ type: 'expire', keysMax: 2 }]))).toEqual([4, a]);
    expect(endedBy(apply(store, 1000, [{ type: 'expire', keysMax: 1 }]))).toEqual([5, b, c]);
    expect([...store.leases()]).toEqual([]);
  });

  it('counts empty leases, and creates no revision for them', () => {
    const store = new Store();
    apply(store, 0, [grant, grant, grant]);
    expect(apply(store, 1000, [{ type: 'expire', keysMax: 2 }])).toEqual({
      outcomes: [{ type: 'expired', revision: 0, deleted: 0 }],
      changes: [],
      restored: false,
    });
    expect([...store.leases()].map(({ id }) => id)).toEqual([3]);
  });

  it('is postponed when a lease is renewed', () => {
    const store = new Store();
    apply(store, 0, [grant]);
    apply(store, 600, [{ type: 'keepLease', leaseId: 1 }]);
    apply(store, 1000, [{ type: 'expire', keysMax: 2 }]);
    expect(store.lease(1)?.expiresAtMs).toBe(1600);
  });
});

describe('a transaction', () => {
  it('emits one event per key, with its old and new value', () => {
    const store = new Store();
    apply(store, 0, [{ type: 'set', key: a, value: Buffer.from('old') }]);
    const { outcomes, changes } = apply(store, 0, [
      transaction(
        { type: 'delete', key: a },
        { type: 'set', key: b, value },
        { type: 'set', key: a, value },
        { type: 'set', key: c, value },
        { type: 'delete', key: c },
        { type: 'get', key: c },
      ),
    ]);
    expect(outcomes[0]).toMatchObject({ revision: 2, succeeded: true });
    const item = { createRevision: 2, modRevision: 2, version: 1, expiresAtMs: 0, leaseId: 0 };
    const old = { ...item, value: 'old', createRevision: 1, modRevision: 1 };
    expect(changes.map(listed)).toEqual([
      {
        revision: 2,
        events: [
          { key: b, item: { ...item, value: 'v' }, previous: undefined, expired: false },
          { key: a, item: { ...item, value: 'v' }, previous: old, expired: false },
        ],
      },
    ]);
  });

  it('creates a revision without events if its writes cancel out', () => {
    const store = new Store();
    const { changes } = apply(store, 0, [
      transaction({ type: 'set', key: a, value }, { type: 'delete', key: a }),
    ]);
    expect([store.revision, changes.map(listed)]).toEqual([1, [{ revision: 1, events: [] }]]);
  });

  it('creates no revision if it changes nothing', () => {
    const store = new Store();
    const { outcomes, changes } = apply(store, 0, [
      transaction({ type: 'delete', key: a }, { type: 'touch', key: a, ttlMs: 1 }),
    ]);
    expect([outcomes, changes]).toEqual([
      [
        {
          type: 'txn',
          revision: 0,
          succeeded: true,
          results: [
            { type: 'delete', revision: 0, existed: false },
            { type: 'notFound', what: 'key' },
          ],
        },
      ],
      [],
    ]);
  });

  it('does nothing if a set references a missing lease', () => {
    const store = new Store();
    const { outcomes } = apply(store, 0, [
      transaction({ type: 'set', key: a, value }, { type: 'set', key: b, value, leaseId: 9 }),
    ]);
    expect([outcomes, store.keys]).toEqual([[{ type: 'notFound', what: 'lease' }], 0]);
  });
});

describe('a restore', () => {
  const restoreId = byteStringOfText('r');
  const stage: Command = {
    type: 'stageRestore',
    restoreId,
    keys: [{ key: b, value, expiresAtMs: 70 }],
  };
  const finish: Command = { type: 'finishRestore', restoreId, keys: 1, revision: 40 };

  it('replaces keys, leases and history, and is reported', () => {
    const store = new Store();
    apply(store, 0, [grant, { type: 'set', key: a, value, leaseId: 1 }, stage]);
    expect(store.stagedBytes).toBe(2);
    const after: Command = { type: 'set', key: c, value };
    const { outcomes, changes, restored } = apply(store, 0, [
      { type: 'delete', key: a },
      finish,
      after,
    ]);
    expect(outcomes[1]).toEqual({ type: 'restored', revision: 41, keys: 1 });
    expect([restored, changes.map(({ revision }) => revision)]).toEqual([true, [42]]);
    expect([store.history.compactedRevision, store.stagedBytes, store.nextExpiryMs]).toEqual([
      41, 0, 70,
    ]);
    expect([...store.leases()]).toEqual([]);
    expect(store.get(b)).toEqual({
      value: 'v',
      createRevision: 41,
      modRevision: 41,
      version: 1,
      expiresAtMs: 70,
      leaseId: 0,
    });
  });

  it('is rejected if nothing is staged, even with an empty ID', () => {
    const store = new Store();
    apply(store, 0, [{ type: 'set', key: a, value }, stage, finish]);
    const nameless: Command = { ...finish, restoreId: byteStringOfText(''), keys: 0 };
    expect(apply(store, 0, [finish, nameless]).outcomes).toEqual([
      { type: 'rejected', reason: 'no such restore is staged' },
      { type: 'rejected', reason: 'no such restore is staged' },
    ]);
    expect(store.keys).toBe(1);
  });
});

function apply(store: Store, timeMs: number, commands: readonly Command[]): AppliedEntry {
  return store.apply({ index: store.appliedIndex + 1, data: encodeBatch(timeMs, commands) });
}

function transaction(...success: Extract<Command, { type: 'txn' }>['success']): Command {
  return { type: 'txn', compares: [], success, failure: [] };
}

function endOf(store: Store, key: typeof a) {
  const item = store.get(key);
  return item && { expiresAtMs: item.expiresAtMs, leaseId: item.leaseId };
}

/** The revision of the change, and its keys in the order of the events. */
function endedBy({ changes }: AppliedEntry): unknown {
  const [change] = changes;
  return [change?.revision, ...[...(change?.events ?? [])].map(({ key }) => key)];
}
