import { describe, expect, it } from 'vitest';
import {
  clusterVersions,
  decodeClusterIdentity,
} from '../../../shared/cluster/cluster-identity.ts';
import { entryTypes } from '../entry.ts';
import type { DurableState } from '../persistence.ts';
import { Raft } from '../raft.ts';
import { defaultRaftSettings as settings } from '../settings.ts';
import { bootstrapEntry } from './bootstrap.ts';

const cluster = { id: '0123456789abcdef', version: clusterVersions.trust };
const self = { id: 'a', address: 'a:1', suffrage: 'voter' } as const;
const noVote = { votedFor: '', votedForAddress: '' };

describe('a node with hold-version', () => {
  const servers = [self, { id: 'b', address: 'b:1', suffrage: 'voter' } as const];
  const entries = [bootstrapEntry({ servers }, 1)];
  const durable = { hardState: { term: 1, ...noVote, cluster }, snapshot: undefined, entries };
  const from = { rpcId: 7, from: 'b', fromAddress: 'b:1', to: 'a', toAddress: 'a:1' };
  const envelope = { ...from, term: 1, clusterId: cluster.id };

  it('reports the version in use to its leader, so that even an older release does not raise it', () => {
    const node = heldNode(durable);
    const empty = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
    node.step({ ...envelope, ...empty, type: 'appendEntries', heartbeat: true }, 0);
    expect(node.takeOutput().messages).toMatchObject([
      { clusterVersion: cluster.version, holdsVersion: true },
    ]);
  });

  it('reports all that it supports to a probe, so that it can join a newer cluster', () => {
    const node = heldNode(durable);
    node.step({ ...envelope, type: 'preVote', lastLogIndex: 0, lastLogTerm: 0 }, 0);
    expect(node.takeOutput().messages).toMatchObject([{ clusterVersion: clusterVersions.current }]);
  });

  it('starts a new cluster at the newest version', () => {
    const node = heldNode({ hardState: { term: 0, ...noVote }, snapshot: undefined, entries: [] });
    node.bootstrap({ servers: [self] }, 0);
    const identities = node
      .takeWrite()
      ?.entries.filter(({ type }) => type === entryTypes.cluster)
      .map(({ data }) => decodeClusterIdentity(data));
    expect(identities).toEqual([{ id: node.clusterId, version: clusterVersions.current }]);
  });
});

function heldNode(durable: DurableState): Raft {
  const own = { ...self, settings, random: () => 0.5, clusterVersion: clusterVersions.current };
  return new Raft({ ...own, holdsVersion: true, durable, now: 0 });
}
