import { expect, it } from 'vitest';
import { SharedRenewals } from './shared-renewals.ts';

it('coalesces requests into a renewal that starts after them', async () => {
  let count = 0;
  const renewals = new SharedRenewals(
    { renew: async () => ++count, lookUp: async () => count },
    () => 0,
  );
  const answers = [7n, 7n, 8n, 7n, 7n].map((id) => renewals.renew(id));
  expect(await Promise.all(answers)).toEqual([1, 3, 2, 3, 3]);
  expect(await renewals.renew(7n)).toBe(4);
});

it.each([
  { ttl: 30, tookMs: 299, retry: 30, renewed: 2 },
  { ttl: 30, tookMs: 600, retry: 29, renewed: 1 },
  { ttl: 30, tookMs: 4001, retry: 25, renewed: 1 },
  { ttl: 30, tookMs: 7001, retry: 30, renewed: 2 },
  { ttl: 5, tookMs: 1001, retry: 5, renewed: 2 },
  { ttl: 2, tookMs: 600, retry: 2, renewed: 2 },
  { ttl: 0, tookMs: 600, retry: 0, renewed: 2 },
])(
  'reports $retry s to the retries of a $ttl s renewal that took $tookMs ms',
  async ({ ttl, tookMs, retry, renewed }) => {
    let nowMs = 0;
    let count = 0;
    const renew = async () => {
      count += 1;
      return ttl;
    };
    const renewals = new SharedRenewals({ renew, lookUp: async () => ttl }, () => nowMs);
    const answers = [7n, 7n, 7n].map((id) => renewals.renew(id));
    nowMs += tookMs;
    expect([await Promise.all(answers), count]).toEqual([[ttl, retry, retry], renewed]);
  },
);

it.each([
  ['was revoked', async () => 0, 0],
  ['was granted again with another TTL', async () => 5, 5],
  ['cannot be looked up', () => Promise.reject(new Error('no leader')), 30],
  ['is looked up too slowly', () => new Promise<number>(() => {}), 30],
])('renews again after a slow renewal if the lease %s', async (_, lookUp, ttl) => {
  let nowMs = 0;
  const results = [30, ttl];
  const renew = async () => results.shift() ?? -1;
  const renewals = new SharedRenewals({ renew, lookUp }, () => nowMs);
  const answers = [renewals.renew(7n), renewals.renew(7n)];
  nowMs = 600;
  expect(await Promise.all(answers)).toEqual([30, ttl]);
});
