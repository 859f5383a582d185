import { expect, it, vi } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { fixedQuota } from '../../../test/support/server/quota.ts';
import { noSpools } from '../../../test/support/server/spools.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import { Store } from '../kv/store.ts';
import { ChangeFeed, createLocalNode } from './local-node.ts';

it('a diverged leader rejects proposals, because outcomes would come from its store', async () => {
  const harness = new ReplicaHarness(['n1']);
  harness.lead();
  let isDiverged = true;
  const node = createLocalNode('n1', harness.replica, new ChangeFeed(), {
    quota: fixedQuota(() => harness.replica.store),
    clientAddressOf: ({ address }) => address,
    spools: noSpools,
    isDiverged: () => isDiverged,
  });
  const command = { type: 'set', key: byteStringOfText('a'), value: Buffer.from('1') } as const;
  await expect(node.propose(command)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  harness.settle();
  expect(node.revision).toBe(0);

  isDiverged = false;
  const outcome = node.propose(command);
  harness.settle();
  await expect(outcome).resolves.toMatchObject({ revision: 1 });
});

it('reports a new trust state synchronously, also from a snapshot that no entry follows', () => {
  const feed = new ChangeFeed();
  const listener = vi.fn();
  feed.followTrust(listener);
  const store = new Store();
  feed.applied(store);
  feed.applied(store);
  expect(listener).toHaveBeenCalledTimes(1);
  feed.storeReplaced();
  expect(listener).toHaveBeenCalledTimes(2);
});
