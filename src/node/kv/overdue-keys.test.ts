import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { arbitraryTimedBatches } from '../../../test/support/kv/arbitrary-timed-batches.ts';
import { applyAt, newStore } from '../../../test/support/kv/past-model.ts';
import { listed, restartOf } from '../../../test/support/kv/store-model.ts';
import { scaledRuns } from '../../../test/support/run-length.ts';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { byteStringOfText as bytes } from '../../shared/keys/byte-string.ts';
import type { Command, CommandOutcome, TransactionOperation } from './commands/command.ts';
import { withoutValueTypes } from './commands/command-versions.ts';
import { rangeOfKey, rangeOfPrefix } from './key-range.ts';
import { decodeAuthor, type Stamp } from './stamp.ts';
import type { Store } from './store.ts';

const [key, user, value] = [bytes('s/a'), bytes('ann'), Buffer.from('7')];
const set = { type: 'set', key, value } as const;
const prefix = rangeOfPrefix(bytes('s/'));
const dueMs = 1000;

function storeWithKey(version?: number): Store {
  const store = newStore(version);
  applyAt(store, 0, { ...set, ttlMs: dueMs }, { ...set, key: bytes('other'), ttlMs: dueMs });
  return store;
}

function txn(...success: TransactionOperation[]): Command & { type: 'txn' } {
  return { type: 'txn', compares: [], success, failure: [] };
}

describe('a write that uses an overdue key', () => {
  const missing = { type: 'conditionFailed', current: undefined };

  it.each<[string, Command, object]>([
    ['if absent', { ...set, condition: { absent: true } }, { created: true }],
    ['if empty', { ...set, condition: { empty: true } }, { created: true }],
    ['if value', { ...set, condition: { value } }, missing],
    ['if revision', { type: 'delete', key, condition: { revision: 1 } }, missing],
    ['must exist', { ...set, mustExist: true }, { type: 'notFound' }],
    ['increment', { ...set, value: Buffer.of(), increment: 1n }, { counter: '1' }],
    ['touch', { type: 'touch', key, ttlMs: 5000 }, { type: 'notFound' }],
    ['delete', { type: 'delete', key }, { existed: false }],
    ['delete a range', { type: 'deleteRange', ...prefix }, { deleted: 0 }],
    ['compare', { ...txn(), compares: [{ key, version: 0 }] }, { succeeded: true }],
    [
      'compare a range',
      { ...txn(), compares: [{ key: prefix.start, end: Buffer.from('s0'), version: 0 }] },
      { succeeded: true },
    ],
    [
      'nested get',
      txn(txn({ type: 'get', key })),
      { results: [{ results: [{ item: undefined }] }] },
    ],
    ['read a range', txn({ type: 'range', ...prefix, revision: 0 }), { revision: 3 }],
    ['purge', { type: 'purge', ...rangeOfKey(key) }, { revision: 3 }],
  ])('treats the key as absent from cluster version 11: %s', (_, command, expected) => {
    const outcomeOf = (store: Store, timeMs: number) => applyAt(store, timeMs, command).outcomes[0];
    const store = storeWithKey();
    expect(outcomeOf(store, dueMs)).toMatchObject(expected);
    expect(store.get(bytes('other'))).toBeDefined();
    expect(outcomeOf(storeWithKey(), dueMs - 1)).not.toMatchObject(expected);
    expect(outcomeOf(storeWithKey(clusterVersions.wallClock), dueMs)).not.toMatchObject(expected);
  });

  it('follows an expiry event without an author, and recreates the key', () => {
    const store = storeWithKey();
    const write = { ...set, keepTtl: true, returnPrevious: true, user };
    const { outcomes, changes } = applyAt(store, dueMs, write);
    expect(outcomes).toEqual([{ type: 'set', revision: 4, created: true }]);
    const item = { createRevision: 4, version: 1, expiresAtMs: 0 };
    expect(changes.map(listed)).toMatchObject([
      { revision: 3, events: [{ key, item: undefined, expired: true }] },
      { revision: 4, events: [{ key, item, previous: undefined }] },
    ]);
    expect(changes.map(({ events }) => decodeAuthor(events.stamp as Stamp).user)).toEqual([
      '',
      'ann',
    ]);
    expect([...restartOf(store).history.since(3)].map(listed)).toEqual(changes.map(listed));
  });

  it.each([2, 1002])('is not counted by the revocation of its lease with %d keys', (count) => {
    const store = newStore();
    const others = Array.from({ length: count - 1 }, (_, at) => bytes(`s/${at}`));
    applyAt(store, 0, { type: 'grantLease', ttlMs: 9000, owner: user });
    applyAt(store, 0, { ...set, leaseId: 1, ttlMs: dueMs });
    applyAt(store, 0, ...others.map((other) => ({ ...set, key: other, leaseId: 1 })));
    const { outcomes } = applyAt(store, dueMs, { type: 'revokeLease', leaseId: 1 });
    expect(outcomes).toMatchObject([{ deleted: count - 1 }]);
  });

  it('has the same outcome as if all overdue keys had been deleted first', async () => {
    const property = fc.property(arbitraryTimedBatches, (batches) => {
      const [store, reference] = [newStore(), newStore(clusterVersions.wallClock)];
      const expireAll = { type: 'expire', keysMax: 1000 } as const;
      for (const { timeMs, commands } of batches) {
        for (const { request: _, ...command } of commands
          .filter(ignoresRevisions)
          .map(withoutValueTypes)) {
          const expected = applyAt(reference, timeMs, expireAll, command).outcomes[1];
          expect(textOf(applyAt(store, timeMs, command).outcomes[0])).toBe(textOf(expected));
        }
      }
      const keysOf = (one: Store) => {
        applyAt(one, 0, expireAll);
        return textOf([...restartOf(one).view().entries()]);
      };
      expect(keysOf(store)).toBe(keysOf(reference));
    });
    await fc.assert(property, { numRuns: scaledRuns(300) });
  });
});

/** The two stores delete overdue keys at different revisions. */
function ignoresRevisions(command: Command): boolean {
  if (command.type === 'finishRestore') return true;
  if (['expire', 'purge', 'setRetention', 'setSubject'].includes(command.type)) return false;
  return !/revision/i.test(JSON.stringify(command, (_, part) => printable(part)));
}

function textOf(result: CommandOutcome | unknown[] | undefined): string {
  return JSON.stringify(result, (name, part) => (/revision/i.test(name) ? 0 : printable(part)));
}

function printable(part: unknown): unknown {
  return typeof part === 'bigint' ? `${part}` : part;
}
