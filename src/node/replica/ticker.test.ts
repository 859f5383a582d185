import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { startTicking } from './ticker.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function startFollower(electionAt: number) {
  const times: number[] = [];
  const tick = (): number => {
    times.push(performance.now());
    return electionAt - performance.now();
  };
  const replica = { times, tick, onActivity: (): void => undefined };
  startTicking(() => performance.now(), replica);
  return replica;
}

it('ticks an idle follower rarely until its election deadline is near', () => {
  const { times } = startFollower(740);
  vi.advanceTimersByTime(750);
  expect(times).toEqual([50, 200, 400, 600, 650, 700, 750]);
});

it('returns to the full rate as soon as there is activity', () => {
  const replica = startFollower(2000);
  vi.advanceTimersByTime(210);
  replica.onActivity();
  vi.advanceTimersByTime(400);
  expect(replica.times).toEqual([50, 200, 250, 300, 400, 600]);
});

it('treats a follower as idle only until its leader disconnects', () => {
  const harness = new ReplicaHarness(['n1', 'n2', 'n3']);
  const { replica } = harness;
  const envelope = { from: 'n2', fromAddress: 'host:2', to: 'n1', toAddress: 'host:1', term: 2 };
  const log = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
  const receiveHeartbeat = (): void => {
    replica.receive({ ...envelope, ...log, type: 'appendEntries', rpcId: 7, heartbeat: true });
    harness.settle();
  };
  expect(replica.tick()).toBe(0);
  receiveHeartbeat();
  replica.onActivity = vi.fn();
  receiveHeartbeat();
  expect(replica.tick()).toBeGreaterThanOrEqual(replica.settings.electionTimeoutMs);
  expect(replica.onActivity).not.toHaveBeenCalled();
  replica.peerDisconnected('n2');
  harness.settle();
  expect(replica.onActivity).toHaveBeenCalled();
  expect(replica.tick()).toBe(0);
});
