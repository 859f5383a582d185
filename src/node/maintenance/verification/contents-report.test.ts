import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { arbitraryTimedBatches } from '../../../../test/support/kv/arbitrary-timed-batches.ts';
import { applyBatches, raiseVersion, restartOf } from '../../../../test/support/kv/store-model.ts';
import { setUser, someUser } from '../../../../test/support/kv/subjects.ts';
import { scaledRuns } from '../../../../test/support/run-length.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { encodeBatch } from '../../kv/commands/command-codec.ts';
import { Store } from '../../kv/store.ts';
import type { StateView } from '../../kv/store-state.ts';
import { withSubjectChange } from '../../kv/subjects.ts';
import { type Item, pack } from '../../kv/tree/packed-item.ts';
import { Pacer } from '../../runtime/pacer/pacer.ts';
import { formatContentsTag, hashContents, parseContentsTag } from './contents-report.ts';

const report = (state: StateView) =>
  hashContents(
    { ...state, items: state.items.clone(), retention: state.retention.clone() },
    new Pacer(),
    new AbortController().signal,
  );

it('is the same on a node that starts from snapshots, whatever was applied', async () => {
  await fc.assert(
    fc.property(arbitraryTimedBatches, fc.boolean(), async (batches, isRaised) => {
      const fresh = () => (isRaised ? raiseVersion(new Store()) : new Store());
      const steady = fresh();
      let restarted = fresh();
      for (const { timeMs, commands } of batches) {
        const entry = { index: steady.appliedIndex + 1, data: encodeBatch(timeMs, commands) };
        steady.apply(entry);
        restarted.apply(entry);
        restarted = restartOf(restarted);
        expect(await report(restarted.state())).toEqual(await report(steady.state()));
      }
    }),
    { numRuns: scaledRuns(100) },
  );
});

const key = byteStringOfText('key');

function storeWithKey(): Store {
  // Pin the cluster version, because it is in the log and therefore affects the tag.
  const store = raiseVersion(new Store(), 5);
  applyBatches(store, [[{ type: 'set', key, value: Buffer.from('value') }]]);
  return store;
}

it.each<[Partial<Item>, 'values' | 'metadata']>([
  [{ value: byteStringOfText('valud') }, 'values'],
  [{ createRevision: 7 }, 'metadata'],
  [{ modRevision: 7 }, 'metadata'],
  [{ version: 7 }, 'metadata'],
  [{ expiresAtMs: 7 }, 'metadata'],
  [{ leaseId: 7 }, 'metadata'],
])('detects an item that changed to %o after it was applied', async (change, hash) => {
  const state = storeWithKey().state();
  const before = await report(state);
  state.items.write(
    key,
    pack(key, { ...(state.items.get(key) ?? expect.unreachable()), ...change }),
  );
  const after = await report(state);
  expect(after[hash]).not.toBe(before[hash]);
  expect({ ...after, [hash]: before[hash] }).toEqual(before);
});

it('detects a different lease or revision', async () => {
  const state = storeWithKey().state();
  const hashes = [await report(state), await report({ ...state, revision: 9 })];
  for (const expiresAtMs of [1, 2]) {
    state.leases.set(1, { id: 1, owner: key, ttlMs: 1, expiresAtMs });
    hashes.push(await report(state));
  }
  expect(new Set(hashes.map(({ metadata }) => metadata)).size).toBe(4);
});

it('detects a different password or login key', async () => {
  const state = storeWithKey().state();
  const ann = setUser(0, 'ann');
  const changes = [
    ann,
    { ...ann, loginKey: 'x' },
    { ...ann, subject: { ...someUser('ann'), passwordHash: 'x' } },
  ];
  const reports = await Promise.all(
    changes.map((change) =>
      report({ ...state, subjects: withSubjectChange(state.subjects, change) }),
    ),
  );
  expect(new Set(reports.map(({ metadata }) => metadata)).size).toBe(3);
});

it('has a tag that must not change without a new format number', async () => {
  const own = await report(storeWithKey().state());
  expect(formatContentsTag(own)).toMatchInlineSnapshot(`"1,2,rqtoo,hQ6kHH2t,MzvGYEuA"`);
  expect(parseContentsTag(formatContentsTag(own))).toEqual(own);
  expect(parseContentsTag(formatContentsTag(own).replace('1', '2'))).toBeUndefined();
});

it('hashes a large value like the releases that stored it as a string', async () => {
  const store = storeWithKey();
  applyBatches(store, [
    [{ type: 'set', key: byteStringOfText('long'), value: Buffer.alloc(3000, 0xff) }],
  ]);
  expect((await report(store.state())).values).toBe('2Vp1yReS');
});
