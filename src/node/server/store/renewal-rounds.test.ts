import { expect, it } from 'vitest';
import { type Renewal, RenewalRounds } from './renewal-rounds.ts';

function periodic(peer: string, changes: Partial<Renewal> = {}): Renewal {
  const timeoutMs = Number.POSITIVE_INFINITY;
  return { peer, holder: peer, ttlMs: 60_000, remainingMs: 40_000, timeoutMs, ...changes };
}

function afterRenewalsOf(connections: number) {
  const rounds = new RenewalRounds();
  for (let at = 0; at < 500; at += 1) void rounds.join(periodic(`peer ${at % connections}`), at);
  return rounds;
}

it('batches periodic renewals from several connections', async () => {
  const rounds = afterRenewalsOf(10);
  const first = rounds.join(periodic('a'), 1000);
  expect(rounds.join(periodic('b'), 1001)).toBe(first);
  await expect(first).resolves.toBeUndefined();
  expect(rounds.join(periodic('c'), 1160)).not.toBe(first);
});

it('adds no delay when few connections renew', () => {
  expect(afterRenewalsOf(4).join(periodic('a'), 1000)).toBeUndefined();
});

it.each([
  ['a nearly expired lease', { remainingMs: 2000 }],
  ['a call with a short deadline', { timeoutMs: 100 }],
  ["a renewal of another connection's lease", { holder: 'b' }],
])('never delays %s', (_, changes) => {
  expect(afterRenewalsOf(500).join(periodic('a', changes), 1000)).toBeUndefined();
});

it.each([
  ['an early renewal', { remainingMs: 55_000 }],
  ['the first renewal under a new leader', { holder: undefined }],
])('delays %s only when many connections renew', (_, changes) => {
  expect(afterRenewalsOf(20).join(periodic('a', changes), 1000)).toBeUndefined();
  expect(afterRenewalsOf(500).join(periodic('a', changes), 1000)).toBeDefined();
});

it('does not delay a connection twice per second', () => {
  const rounds = afterRenewalsOf(500);
  expect(rounds.join(periodic('b'), 1000)).toBeDefined();
  expect(rounds.join(periodic('b'), 1999)).toBeUndefined();
});

it('stops batching when most connections are gone', () => {
  expect(afterRenewalsOf(50).join(periodic('a'), 60_000)).toBeUndefined();
});
