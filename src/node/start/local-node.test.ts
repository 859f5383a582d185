import { expect, it, vi } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { withdrawn } from '../../../test/support/server/fake-ports.ts';
import { fixedQuota } from '../../../test/support/server/quota.ts';
import { noSpools } from '../../../test/support/server/spools.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import { Store } from '../kv/store.ts';
import { internal } from '../server/actor.ts';
import { propose } from '../server/local-node.ts';
import { ChangeFeed, createLocalNode } from './local-node.ts';

function startLeader(isDiverged = () => false) {
  const harness = new ReplicaHarness(['n1']);
  harness.lead();
  const node = createLocalNode('n1', harness.replica, new ChangeFeed(), {
    quota: fixedQuota(() => harness.replica.store),
    clientAddressOf: ({ address }) => address,
    spools: noSpools,
    isDiverged,
  });
  return { harness, node };
}

const command = { type: 'set', key: byteStringOfText('a'), value: Buffer.from('1') } as const;

it('neither proposes nor reads for an actor whose access was withdrawn', async () => {
  const { harness, node } = startLeader();
  const proposed = propose(node, withdrawn, command);
  harness.settle();
  await expect(proposed).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  expect(node.summary.revision).toBe(0);
  expect(() => node.read(withdrawn)).toThrow('withdrawn');
});

it('a diverged leader rejects proposals, because outcomes would come from its store', async () => {
  let isDiverged = true;
  const { harness, node } = startLeader(() => isDiverged);
  await expect(propose(node, internal, command)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  harness.settle();
  expect(node.summary.revision).toBe(0);

  isDiverged = false;
  const outcome = propose(node, internal, command);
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
