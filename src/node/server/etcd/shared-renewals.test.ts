import { expect, it } from 'vitest';
import { SharedRenewals } from './shared-renewals.ts';

it('coalesces requests into a renewal that starts after them', async () => {
  let count = 0;
  const renewals = new SharedRenewals(async () => ++count);
  const answers = [7n, 7n, 8n, 7n, 7n].map((id) => renewals.renew(id));
  expect(await Promise.all(answers)).toEqual([1, 3, 2, 3, 3]);
  expect(await renewals.renew(7n)).toBe(4);
});
