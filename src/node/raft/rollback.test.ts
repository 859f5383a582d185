import { expect, it } from 'vitest';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import type { HardState } from './persistence.ts';
import { Raft } from './raft.ts';
import { defaultRaftSettings } from './settings.ts';

const cluster = { id: '0123456789abcdef', version: 2 };
const hardState: HardState = {
  ...{ term: 3, votedFor: '', votedForAddress: '', cluster },
  ...{ heardCommit: { index: 900, term: 3 }, holdsLostEntries: true },
};

it.each([
  ['keeps', cluster.id, { role: 'follower', missingCommit: 900, holdsLostEntries: true }],
  [
    'drops',
    'fedcba9876543210',
    { role: 'candidate', missingCommit: undefined, holdsLostEntries: false },
  ],
])('%s what it knows of lost commits if its snapshot is from cluster %s', (_, id, status) => {
  // As after a crash of `data recover`, between the new snapshot and the new hard state.
  const configuration = { servers: [{ id: 'a', address: 'a:1', suffrage: 'voter' } as const] };
  const snapshot = {
    index: 5,
    term: 4,
    configuration,
    configurationIndex: 5,
    cluster: { id, version: 2 },
  };
  const raft = new Raft({
    ...{ id: 'a', address: 'a:1', settings: defaultRaftSettings, random: seededRandom(1) },
    ...{ clusterVersion: 2, durable: { hardState, snapshot, entries: [] }, now: 0 },
  });
  raft.written(raft.takeWrite()?.sequence ?? 0, 0);
  raft.tick(10);
  expect(raft.status(10)).toMatchObject(status);
});
