import { expect, it } from 'vitest';
import { applyBatches, raiseVersion, restartOf } from '../../../test/support/kv/store-model.ts';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import type { Command } from './commands/command.ts';
import { encodeSnapshot } from './snapshot/snapshot-writer.ts';
import { defaultStateLimits } from './state-limits.ts';
import { Store } from './store.ts';

const MiB = 1024 * 1024;
const key = byteStringOfText('k');

function setLimits(history: number, sessions: number): Command {
  return {
    type: 'setLimits',
    limits: { historyBytes: history * MiB, sessionsBytes: sessions * MiB },
  };
}

function sets(count: number, valueBytes: number): Command[] {
  return Array(count).fill({ type: 'set', key, value: Buffer.alloc(valueBytes) });
}

function revisionsKept({ revision, history }: Store): number {
  return revision - history.compactedRevision;
}

it('keeps its limits until the cluster version supports changing them', () => {
  const store = raiseVersion(new Store(), clusterVersions.segments);
  applyBatches(store, [[setLimits(8, 8)]]);
  expect(store.limits).toEqual(defaultStateLimits);
});

it('shrinks the history immediately, and keeps it small after a restart', () => {
  const store = raiseVersion(new Store());
  applyBatches(store, [sets(20, 500_000), [setLimits(8, 8)]]);
  expect(revisionsKept(store)).toBe(8);
  const restarted = restartOf(store);
  applyBatches(restarted, [sets(5, 500_000)]);
  expect(revisionsKept(restarted)).toBe(8);
});

it('keeps more revisions in a larger history', () => {
  const store = raiseVersion(new Store());
  applyBatches(store, [[setLimits(72, 128)], ...Array(120).fill(sets(1000, 1))]);
  expect(revisionsKept(restartOf(store))).toBe(112_500);
});

it('evicts the same sessions whether or not it has restarted', () => {
  const store = raiseVersion(new Store());
  const requests = sets(13_000, 1).map((command, n) => {
    const client = byteStringOfText(`${['z', 'a', 'm'][n % 3]}\0${n}`);
    return { ...command, request: { client, sequence: 1, firstOpen: 1 } };
  });
  applyBatches(store, [requests]);
  const [one, other] = [store, restartOf(store)].map((each) => {
    applyBatches(each, [[setLimits(8, 8)]]);
    return Buffer.concat([...encodeSnapshot(each.state())]);
  });
  const answered = [...store.sessions()].map((session) => session.requests.length > 0);
  expect([answered.length, answered.filter(Boolean).length]).toEqual([3 * 4096, 4096]);
  expect(one?.equals(other as Buffer)).toBe(true);
});
