import { describe, expect, it } from 'vitest';
import {
  clusterVersions,
  decodeClusterIdentity,
} from '../../../shared/cluster/cluster-identity.ts';
import { entryTypes } from '../entry.ts';
import type { RaftMessage } from '../messages.ts';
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

describe('a message with another cluster ID', () => {
  const servers = [self, { id: 'b', address: 'b:1', suffrage: 'voter' } as const];
  const entries = [bootstrapEntry({ servers }, 1)];
  const durable = { hardState: { term: 5, ...noVote, cluster }, snapshot: undefined, entries };
  const addresses = { fromAddress: 'b:1', to: 'a', toAddress: 'a:1' };
  const envelope = { ...addresses, rpcId: 7, from: 'b', term: 4, clusterId: 'f'.repeat(16) };
  const preVote = { ...envelope, type: 'preVote', lastLogIndex: 2, lastLogTerm: 2 } as const;
  const empty = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
  const heartbeat = { ...envelope, ...empty, type: 'appendEntries', heartbeat: true } as const;
  const toDirectory = { id: 'a', directoryId: 'd', address: 'a:1', commitIndex: 9 };

  function isReported(message: RaftMessage): boolean {
    const node = heldNode(durable);
    node.step(message, 0);
    return node.takeOutput().events.some(({ type }) => type === 'foreignCluster');
  }

  it.each<[string, RaftMessage]>([
    ["a late founder's pre-vote", preVote],
    ['its vote request', { ...preVote, type: 'requestVote', leadershipTransfer: false }],
    ['a deposed leader', heartbeat],
  ])('is not reported if the ID may be uncommitted: %s', (_, message) => {
    expect(isReported(message)).toBe(false);
  });

  it.each<[string, RaftMessage]>([
    ["a member's response", { ...envelope, type: 'preVoteResponse', granted: false }],
    ['a candidate with a committed configuration', { ...preVote, toDirectory }],
    ['a candidate that was never a member', { ...preVote, from: 'x' }],
    ['a leader that is not a member', { ...heartbeat, from: 'x' }],
    ['a leader of the current term', { ...heartbeat, term: 5 }],
  ])('is reported for %s', (_, message) => {
    expect(isReported(message)).toBe(true);
  });
});

function heldNode(durable: DurableState): Raft {
  const own = { ...self, settings, random: () => 0.5, clusterVersion: clusterVersions.current };
  return new Raft({ ...own, holdsVersion: true, durable, now: 0 });
}
