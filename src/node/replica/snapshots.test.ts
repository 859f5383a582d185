import { beforeEach, describe, expect, it } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import type { Command } from '../kv/commands/command.ts';
import { rangeOfKey } from '../kv/key-range.ts';
import { dropStaged } from '../kv/staged-restore.ts';
import { Raft } from '../raft/raft.ts';
import { defaultRaftSettings, withLogBytes } from '../raft/settings.ts';

let harness: ReplicaHarness;

beforeEach(() => {
  harness = new ReplicaHarness(['n1']);
  harness.tick();
  harness.settle();
});

/** Advances to the revision after `revision` (at least by one), and returns the last snapshot's index. */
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

it('saves a snapshot at a quarter of that threshold after a write burst', () => {
  for (const revision of [40_000, 50_000, 60_000]) {
    restoreAt(revision);
    harness.tick(1000);
    expect(harness.disk.snapshot).toBeUndefined();
  }
  harness.tick(1000);
  harness.settle();
  expect(harness.disk.snapshot?.index).toBe(harness.replica.store.appliedIndex);
});

it('counts staged keys as a part of the store, whose snapshot would have them', () => {
  const harness = new ReplicaHarness(['n1'], { logBytesMin: 8e6, logBytesMax: 1e9 });
  harness.lead();
  const restoreId = byteStringOfText('restore');
  for (let at = 0; at < 10; at += 1) {
    const keys = [{ key: byteStringOfText(`${at}`), value: Buffer.alloc(1e6), expiresAtMs: 0 }];
    harness.replica.propose({ type: 'stageRestore', restoreId, keys }, () => {});
    harness.settle();
  }
  expect(harness.disk.snapshot?.index).toBeUndefined();
  harness.replica.propose(dropStaged, () => {});
  harness.settle();
  expect(harness.disk.snapshot?.index).toBe(harness.replica.store.appliedIndex);
});

it('blocks large commands, then all commands, while the log is full and the snapshot is unsaved', () => {
  const settings = withLogBytes(defaultRaftSettings, 1_000_000);
  const harness = new ReplicaHarness(['n1'], { settings });
  const saving: (() => void)[] = [];
  harness.onSaving = (end) => saving.push(end);
  harness.lead();
  const write = (name: string, count: number, bytes: number): number => {
    for (let n = 0; n < count; n += 1) {
      const key = byteStringOfText(`${name}${n}`);
      harness.replica.propose({ type: 'set', key, value: Buffer.alloc(bytes) }, () => {});
      harness.settle();
    }
    return harness.replica.store.keys;
  };
  expect(write('large', 12, 100_000)).toBe(9);
  expect(write('medium', 1, 1000)).toBe(9);
  expect(write('small', 200, 500)).toBeGreaterThan(100);
  expect(harness.replica.store.keys).toBeLessThan(130);
  expect(saving).toHaveLength(1);
  saving[0]?.();
  harness.settle();
  expect(harness.replica.store.keys).toBe(12 + 1 + 200);
});

it('pauses the lease clock while a full log blocks renewals', () => {
  const harness = new ReplicaHarness(['n1'], {
    settings: withLogBytes(defaultRaftSettings, 1e6),
    clusterVersion: clusterVersions.current,
  });
  const saving: (() => void)[] = [];
  harness.onSaving = (end) => saving.push(end);
  harness.lead();
  const outcomes: (string | undefined)[] = [];
  const propose = (command: Command): void => {
    harness.replica.propose(command, (_, outcome) => outcomes.push(outcome?.type));
    harness.settle();
  };
  const key = byteStringOfText('k');
  propose({ type: 'firstRevision' });
  propose({ type: 'grantLease', ttlMs: 5000, owner: key });
  propose({ type: 'set', key, value: Buffer.alloc(1e6) });
  harness.tick(3000);
  propose({ type: 'keepLease', leaseId: 1 });
  harness.tick(3000);
  expect(outcomes).toEqual(['done', 'lease', 'set']);
  for (const end of saving) {
    end();
    harness.settle();
  }
  expect(outcomes.at(-1)).toBe('lease');
});

describe('a purge', () => {
  const pass = (ticks: number): void => {
    for (let count = 0; count < ticks; count += 1) {
      harness.tick(50);
      harness.settle();
    }
  };
  const purge = (): void => {
    harness.replica.propose({ type: 'purge', ...rangeOfKey(byteStringOfText('k')) }, () => {});
    harness.settle();
  };

  beforeEach(() => {
    harness = new ReplicaHarness(['n1'], { clusterVersion: clusterVersions.current });
    harness.lead();
    restoreAt(0);
    pass(2);
  });

  it('starts a snapshot and deletes the log, once more for all that follow closely', () => {
    purge();
    pass(2);
    expect([harness.snapshots.size, harness.disk.entries]).toEqual([1, []]);
    for (let count = 0; count < 20; count += 1) {
      purge();
      pass(1);
    }
    expect(harness.snapshots.size).toBe(1);
    pass(200);
    expect([harness.snapshots.size, harness.disk.entries]).toEqual([2, []]);
  });

  it('is finished after a crash between the snapshot and the deletion', () => {
    harness.onSaving = () => undefined;
    purge();
    pass(2);
    const compactionAfterRestart = (): number | undefined => {
      const raft = new Raft({
        id: 'n2',
        address: 'host:2',
        settings: defaultRaftSettings,
        random: () => 0.5,
        clusterVersion: clusterVersions.current,
        durable: harness.disk,
        now: 0,
      });
      for (const now of [50, 100]) raft.tick(now);
      const write = raft.takeWrite();
      if (write) harness.disk.apply(write);
      return write?.compactTo;
    };
    expect(compactionAfterRestart()).toBe(harness.replica.store.purgedIndex);
    expect(compactionAfterRestart()).toBeUndefined();
  });
});
