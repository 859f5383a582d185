import { expect, it } from 'vitest';
import { fingerprintOf } from '../../../shared/cluster/gossip-keys.ts';
import { noTrust } from '../../kv/trust.ts';
import { stateOfCopy } from './shared-copy.ts';
import { sharedKeys } from './shared-keys.ts';

const [a, b, c] = [1, 2, 3].map((fill) => Buffer.alloc(32, fill)) as [Buffer, Buffer, Buffer];

it.each([
  ['fetches a new primary key', [a], [b], [b], [b], true],
  ['drops a removed key, even if another is unavailable', [a, b], [b, c], [], [b], false],
  ['keeps its keys if the primary key is unavailable', [a], [b, c], [c], [a], false],
  ['ignores keys that the log does not name', [a], [a, b], [c, b], [a, b], true],
])('%s', async (_, ...row) => {
  const [own, wanted, fetched, after, isComplete] = row;
  const gossip = {
    ownKeys: own as readonly Uint8Array[],
    async replaceKeys(keys: readonly Uint8Array[]) {
      this.ownKeys = keys;
    },
  };
  const item = sharedKeys(gossip, async () => fetched, { recordNodeAction: () => undefined });
  const gossipKeys = { version: 1, fingerprints: wanted.map(fingerprintOf) };
  const outcome = await item.install({ ...noTrust, gossipKeys }).catch(({ code }) => code);
  expect([gossip.ownKeys, outcome]).toEqual([after, isComplete ? undefined : 'NOT_FOUND']);
});

it.each([
  ['does not fetch a key that it has removed', [a], [a, b], 'current'],
  ['drops a key whose removal it has missed', [a, b], [a], 'behind'],
])('in a restored cluster, a member %s', (_, ownKeys, restored, state) => {
  const gossip = { ownKeys, replaceKeys: async () => undefined };
  const item = sharedKeys(gossip, async () => [], { recordNodeAction: () => undefined });
  const gossipKeys = { version: 0, fingerprints: restored.map(fingerprintOf) };
  const digest = item.digest() ?? '';
  const copy = { digest, installed: { version: 3, digest } };
  expect(stateOfCopy(item.versionIn({ ...noTrust, gossipKeys }), copy)).toBe(state);
});
