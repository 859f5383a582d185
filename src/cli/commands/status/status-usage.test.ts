import { expect, it } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';

const node = nodeForEachTest();

it('status counts the watches and leases of a running node, and their memory', async () => {
  const status = async () => JSON.parse((await node.run('status -o json')).stdout);
  await node.kv.grantLease(60_000);
  const watch = node.kv.watch({ prefix: 'a' });
  await watch.next();
  const { clients, memory } = await status();
  expect(clients).toMatchObject({ streams: 1, watches: 1, leases: 1, pending_writes: 0 });
  const ofClients = memory.consumers.find(({ name }: { name: string }) => name === 'clients');
  expect(ofClients.used_bytes).toBeGreaterThan(0);
  expect(ofClients.limit_bytes).toBeLessThan(memory.pool_bytes);
  await watch.return();
  await expect.poll(async () => (await status()).clients).toMatchObject({ streams: 0, watches: 0 });
});
