import { expect, it } from 'vitest';
import { leaderStatus } from '../../../../test/support/raft/leader-status.ts';
import { StopPermits } from './stop-permits.ts';

const voters = ['kv-0', 'kv-1', 'kv-2'];
const healthy = leaderStatus('kv-0', voters);
const later = 10_000;

function ofOldLeader(): StopPermits {
  const permits = new StopPermits();
  permits.observe(healthy, 0);
  return permits;
}

it('permits only the first of two concurrent requesters, even on repeated requests', () => {
  const permits = ofOldLeader();
  const answers = ['kv-1', 'kv-2', 'kv-1'].map((id) => permits.request(id, healthy, later).ok);
  expect(answers).toEqual([true, false, true]);
});

it('lets a second pod stop once the first is back', () => {
  const permits = ofOldLeader();
  permits.request('kv-1', healthy, later);
  const without = leaderStatus('kv-0', voters, { 'kv-1': { lastContactMs: later } });
  expect(permits.request('kv-2', without, 2 * later)).toEqual({
    ok: false,
    reason: 'without kv-2 1 of 3 voters would be up and caught up; a quorum needs 2',
  });
  expect(permits.request('kv-2', healthy, 2 * later).ok).toBe(true);
});

it('lets two of five pods stop', () => {
  const permits = ofOldLeader();
  const status = leaderStatus('kv-0', [...voters, 'kv-3', 'kv-4']);
  expect(voters.map((id) => permits.request(id, status, later).ok)).toEqual([true, true, false]);
});

it('denies requests in a new term until earlier permits have expired', () => {
  const permits = ofOldLeader();
  const again = { ...healthy, term: 4 };
  expect(permits.request('kv-1', again, later)).toEqual({
    ok: false,
    reason: 'the leader was elected too recently',
  });
  expect(permits.request('kv-1', again, 2 * later).ok).toBe(true);
});

it('denies requests while a membership change is uncommitted', () => {
  expect(ofOldLeader().request('kv-1', { ...healthy, configurationIndex: 10 }, later).ok).toBe(
    false,
  );
});
