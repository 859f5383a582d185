import { describe, expect, it } from 'vitest';
import { encodeClusterIdentity } from '../../../shared/cluster/cluster-identity.ts';
import { type Entry, entryTypes, noBytes } from '../entry.ts';
import type { AppendEntries, RaftMessage, RequestVote } from '../messages.ts';
import { Raft } from '../raft.ts';
import { defaultRaftSettings as settings } from '../settings.ts';
import { encodeConfiguration, type Server } from './configuration.ts';
import { expulsion } from './removed-members.ts';

const cluster = { id: '0123456789abcdef', version: 3 };
const silentMs = 5 * settings.electionTimeoutMs;

describe('a member that was removed', () => {
  it('neither leads nor gets a vote, though its term is higher', () => {
    const node = nodeAfter([
      ['a', 'b', 'x'],
      ['a', 'b'],
    ]);
    for (const message of [append('x'), vote('x')]) {
      const [answer] = take(node, message);
      expect(answer).toMatchObject({ to: 'x', term: 1, isRemovalNotice: true });
    }
    expect(node.status(0)).toMatchObject({ term: 1, leader: undefined });
  });

  it('is accepted before its removal is committed, and after it is re-added', () => {
    const uncommitted = nodeAfter(
      [
        ['a', 'b', 'x'],
        ['a', 'b'],
      ],
      { commitIndex: 2 },
    );
    const again = nodeAfter([
      ['a', 'b', 'x'],
      ['a', 'b'],
      ['a', 'b', 'x'],
    ]);
    for (const node of [uncommitted, again]) {
      expect(take(node, append('x'))).toMatchObject([{ success: true }]);
    }
  });

  it('is distinguished from a member that is not known yet', () => {
    const node = nodeAfter([
      ['a', 'b', 'x'],
      ['a', 'b'],
    ]);
    expect(take(node, append('y'))).toMatchObject([{ success: true }]);
  });

  it('is accepted after a long time without member contact, but never by a sole voter', () => {
    const lonely = nodeAfter([
      ['a', 'b', 'x'],
      ['a', 'b'],
    ]);
    expect(take(lonely, append('x'), silentMs - 1)).toMatchObject([{ isRemovalNotice: true }]);
    expect(take(lonely, append('x'), silentMs)).toMatchObject([{ success: true }]);
    const alone = nodeAfter([['a', 'x'], ['a']]);
    expect(take(alone, append('x'), 10 * silentMs)).toMatchObject([{ isRemovalNotice: true }]);
  });

  it("is rejected for a period based on the cluster's longest election timeout, not the local one", () => {
    const node = nodeAfter([
      ['a', 'b', 'x'],
      ['a', 'b'],
    ]);
    const log = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
    take(node, { ...append('b'), ...log, term: 2, heartbeat: true, electionTimeoutMs: 4000 });
    expect(take(node, append('x'), 4 * silentMs - 1)).toMatchObject([{ isRemovalNotice: true }]);
    expect(take(node, append('x'), 4 * silentMs)[0]).not.toHaveProperty('isRemovalNotice');
  });

  it('is rejected by a leader, which receives only responses from members', () => {
    const node = nodeAfter([
      ['a', 'b', 'x'],
      ['a', 'b'],
    ]);
    const untilMs = 3 * silentMs;
    for (let now = 0; now <= untilMs; now += settings.heartbeatIntervalMs) {
      node.tick(now);
      for (const answer of answersOf('b', settled(node, now))) node.step(answer, now);
    }
    expect(node.status(untilMs).role).toBe('leader');
    expect(take(node, append('x'), untilMs)).toContainEqual(
      expect.objectContaining({ to: 'x', isRemovalNotice: true }),
    );
    expect(node.status(untilMs).role).toBe('leader');
  });

  it('is distinguished from one that may rejoin automatically, including in snapshots', () => {
    const node = nodeAfter(
      [
        ['a', 'b', 'x', 'y'],
        ['a', 'b', 'x'],
        ['a', 'b'],
      ],
      { expulsions: [4] },
    );
    expect([...(node.status(0).expelled ?? [])]).toEqual(['x']);
    expect(node.configurationAt(4)).toMatchObject({ removed: ['y', 'x'], expelled: ['x'] });
    expect(node.configurationAt(3)).not.toHaveProperty('expelled');
  });

  it('is remembered after its removal entry is compacted', () => {
    const first = nodeAfter([
      ['a', 'b', 'x'],
      ['a', 'b'],
    ]);
    const snapshot = { index: 3, term: 1, ...first.configurationAt(3), cluster };
    expect(snapshot.removed).toEqual(['x']);
    const hardState = { term: 1, votedFor: '', votedForAddress: '', cluster };
    const node = new Raft({ ...own, durable: { hardState, snapshot, entries: [] }, now: 0 });
    expect(take(node, append('x'))).toMatchObject([{ isRemovalNotice: true }]);
  });
});

const own = { id: 'a', address: 'a:1', settings, random: () => 0.5, clusterVersion: 3 };

/** A node that has committed these configurations after the entry with the cluster's identity. */
function nodeAfter(
  configurations: readonly (readonly string[])[],
  { commitIndex, expulsions = [] }: { commitIndex?: number; expulsions?: readonly number[] } = {},
): Raft {
  const entries = [
    entry(1, entryTypes.cluster, encodeClusterIdentity(cluster)),
    ...configurations.map((ids, at) => ({
      ...entry(at + 2, entryTypes.configuration, encodeConfiguration({ servers: ids.map(server) })),
      extensions: expulsions.includes(at + 2) ? expulsion : noBytes,
    })),
  ];
  const hardState = { term: 1, votedFor: '', votedForAddress: '', cluster };
  const durable = {
    hardState,
    snapshot: undefined,
    entries,
    commitIndex: commitIndex ?? entries.length,
  };
  const node = new Raft({ ...own, durable, now: 0 });
  node.takeOutput();
  return node;
}

/** Finishes all writes and returns the responses. */
function take(node: Raft, message: RaftMessage, now = 0): readonly RaftMessage[] {
  node.step(message, now);
  return settled(node, now);
}

function settled(node: Raft, now: number): readonly RaftMessage[] {
  const messages = [...node.takeOutput().messages];
  for (let write = node.takeWrite(); write !== undefined; write = node.takeWrite()) {
    node.written(write.sequence, now);
    messages.push(...node.takeOutput().messages);
  }
  return messages;
}

/** The responses of a member that accepts everything. */
function answersOf(id: string, messages: readonly RaftMessage[]): readonly RaftMessage[] {
  return messages.flatMap((message): RaftMessage[] => {
    const { rpcId, term, to, from } = message;
    const envelope = { ...envelopeFrom(id), rpcId, term, to: from };
    if (to !== id) return [];
    if (message.type === 'preVote')
      return [{ ...envelope, type: 'preVoteResponse', granted: true }];
    if (message.type === 'requestVote')
      return [{ ...envelope, type: 'requestVoteResponse', granted: true }];
    if (message.type !== 'appendEntries') return [];
    const lastLogIndex = message.prevLogIndex + message.entries.length;
    const log = { lastLogIndex, success: true, noRetryBackoff: false };
    return [{ ...envelope, ...log, type: 'appendEntriesResponse' }];
  });
}

function append(from: string): AppendEntries {
  const log = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
  return { ...envelopeFrom(from), ...log, type: 'appendEntries', heartbeat: true };
}

function vote(from: string): RequestVote {
  const log = { lastLogIndex: 99, lastLogTerm: 8 };
  return { ...envelopeFrom(from), ...log, type: 'requestVote', leadershipTransfer: true };
}

function envelopeFrom(from: string) {
  const addresses = { fromAddress: `${from}:1`, to: 'a', toAddress: 'a:1' };
  return { rpcId: 1, from, ...addresses, term: 9, clusterId: cluster.id };
}

function entry(index: number, type: Entry['type'], data: Uint8Array): Entry {
  return { index, term: 1, type, data, extensions: noBytes, appendedAt: noBytes };
}

function server(id: string): Server {
  return { id, address: `${id}:1`, suffrage: 'voter' };
}
