import { expect, it } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { byteStringOfText } from '../../shared/byte-string.ts';

it('saves a snapshot after 200,000 revisions, however short their entries are', () => {
  const harness = new ReplicaHarness(['n1']);
  harness.tick();
  harness.settle();
  const restoreId = byteStringOfText('restore');
  const restoreAt = (revision: number): number | undefined => {
    harness.replica.propose({ type: 'stageRestore', restoreId, keys: [] }, () => {});
    harness.replica.propose({ type: 'finishRestore', restoreId, keys: 0, revision }, () => {});
    harness.settle();
    return harness.disk.snapshot?.index;
  };
  expect(restoreAt(199_998)).toBeUndefined();
  const index = restoreAt(0);
  expect(index).toBe(harness.replica.store.appliedIndex);
  expect(restoreAt(0)).toBe(index);
});
