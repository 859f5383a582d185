import { beforeEach, expect, it } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { byteStringOfText } from '../../shared/byte-string.ts';

let harness: ReplicaHarness;

beforeEach(() => {
  harness = new ReplicaHarness(['n1']);
  harness.tick();
  harness.settle();
});

/** Goes to the revision after this one, or to the next, and returns the index of the last snapshot. */
function restoreAt(revision: number): number | undefined {
  const restoreId = byteStringOfText('restore');
  harness.replica.propose({ type: 'stageRestore', restoreId, keys: [] }, () => {});
  harness.replica.propose({ type: 'finishRestore', restoreId, keys: 0, revision }, () => {});
  harness.settle();
  return harness.disk.snapshot?.index;
}

it('saves a snapshot after 200,000 revisions, however short their entries are', () => {
  expect(restoreAt(199_998)).toBeUndefined();
  const index = restoreAt(0);
  expect(index).toBe(harness.replica.store.appliedIndex);
  expect(restoreAt(0)).toBe(index);
});

it('saves one after a quarter of them when the writes calm down', () => {
  for (const revision of [40_000, 50_000, 60_000]) {
    restoreAt(revision);
    harness.tick(1000);
    expect(harness.disk.snapshot).toBeUndefined();
  }
  harness.tick(1000);
  harness.settle();
  expect(harness.disk.snapshot?.index).toBe(harness.replica.store.appliedIndex);
});
