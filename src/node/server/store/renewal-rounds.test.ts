import { expect, it } from 'vitest';
import { RenewalRounds } from './renewal-rounds.ts';

function afterRenewalsOf(connections: number) {
  const rounds = new RenewalRounds();
  for (let at = 0; at < 500; at += 1) void rounds.join(`peer ${at % connections}`, 40_000, at);
  return rounds;
}

it('batches renewals from many connections', async () => {
  const rounds = afterRenewalsOf(500);
  const first = rounds.join('a', 40_000, 1000);
  expect(rounds.join('b', 40_000, 1001)).toBe(first);
  await expect(first).resolves.toBeUndefined();
  expect(rounds.join('c', 40_000, 1060)).not.toBe(first);
});

it('adds no delay when few connections renew', () => {
  expect(afterRenewalsOf(10).join('a', 40_000, 1000)).toBeUndefined();
});

it('does not delay a nearly expired lease, or a connection twice per second', () => {
  const rounds = afterRenewalsOf(500);
  expect(rounds.join('a', 2000, 1000)).toBeUndefined();
  expect(rounds.join('b', 40_000, 1000)).toBeDefined();
  expect(rounds.join('b', 40_000, 1999)).toBeUndefined();
});

it('stops batching when most connections are gone', () => {
  expect(afterRenewalsOf(500).join('a', 40_000, 60_000)).toBeUndefined();
});
