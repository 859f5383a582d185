import { expect, it } from 'vitest';
import { nodeForFile } from '../../../../test/support/cli/command-node.ts';

const node = nodeForFile();
const hourMs = 3_600_000;

it.each([
  [undefined, '', 2, false],
  [3 * hourMs, '', 2, false],
  [hourMs, '', 1, false],
  [hourMs, ' --no-ttl', 0, false],
  [undefined, ' --keep-ttl', 0, true],
])('copies a key with a lease of 2h and a TTL of %s ms%s', async (ttlMs, flag, hours, isLeased) => {
  const { id: leaseId } = await node.kv.grantLease(2 * hourMs);
  await node.kv.set('a', '1', { leaseId, ttlMs });
  expect(await node.run(`copy a b --overwrite${flag}`)).toMatchObject({ exit: 0 });
  const copy = await node.kv.get('b');
  expect(Math.ceil((copy.remainingMs ?? 0) / hourMs)).toBe(hours);
  expect(copy.leaseId).toBe(isLeased ? leaseId : 0);
});
