import { expect, it } from 'vitest';
import { RenewalRounds } from './renewal-rounds.ts';

function afterRenewalsOf(connections: number) {
  const rounds = new RenewalRounds();
  for (let at = 0; at < 500; at += 1) void rounds.join(`peer ${at % connections}`, 40_000, at);
  return rounds;
}

it('gathers the renewals of a fleet', async () => {
  const rounds = afterRenewalsOf(500);
  const first = rounds.join('a', 40_000, 1000);
  expect(rounds.join('b', 40_000, 1001)).toBe(first);
  await expect(first).resolves.toBeUndefined();
  expect(rounds.join('c', 40_000, 1060)).not.toBe(first);
});

it('lets nobody wait where few connections renew', () => {
  expect(afterRenewalsOf(10).join('a', 40_000, 1000)).toBeUndefined();
});

it('does not hold up a lease that ends soon, nor a connection twice in a second', () => {
  const rounds = afterRenewalsOf(500);
  expect(rounds.join('a', 2000, 1000)).toBeUndefined();
  expect(rounds.join('b', 40_000, 1000)).toBeDefined();
  expect(rounds.join('b', 40_000, 1999)).toBeUndefined();
});

it('lets nobody wait when the fleet has left', () => {
  expect(afterRenewalsOf(500).join('a', 40_000, 60_000)).toBeUndefined();
});
