import { describe, expect, it } from 'vitest';
import { type Entry, entryTypes, noBytes } from '../entry.ts';
import type { AppendEntries, RaftMessage, RequestVote } from '../messages.ts';
import { Raft } from '../raft.ts';
import { defaultRaftSettings as settings } from '../settings.ts';
import { encodeConfiguration, type Server } from './configuration.ts';

const others = [serverAt('b', 'b:1'), serverAt('c', 'c:1')];
const envelope = { rpcId: 7, from: 'b', fromAddress: 'b:1', to: 'a', toAddress: 'new:1' };
const patienceMs = 2 * settings.electionTimeoutMs;

describe('a node that the configuration lists at another address', () => {
  it('neither votes nor campaigns, and acknowledges only what is committed without it', () => {
    const node = nodeWith([configuration(1, 'old:1')]);
    expect(node.status(0).addressToProbe).toBe('old:1');
    expect(take(node, vote({ toAddress: 'old:1' }))).toMatchObject([{ granted: false }]);
    node.tick(100_000);
    node.tick(200_000);
    expect(node.status(200_000).role).toBe('follower');
    const entries = [command(2), command(3)];
    expect(take(node, append(entries, 2))).toMatchObject([{ success: false }]);
    expect(take(node, append(entries, 3))).toMatchObject([{ success: true }]);
  });

  it("reports its version to the leader's probe, but not where it could trigger an upgrade", () => {
    const node = nodeWith([configuration(1, 'old:1')]);
    const probe = {
      ...envelope,
      type: 'preVote',
      term: 2,
      lastLogIndex: 0,
      lastLogTerm: 0,
    } as const;
    expect(take(node, probe)).toMatchObject([{ clusterVersion: 2 }]);
    expect(take(node, append([], 1))).toMatchObject([{ clusterVersion: undefined }]);
  });

  it('counts again once its address change is committed, not merely appended', () => {
    const node = nodeWith([configuration(1, 'old:1')]);
    const move = configuration(2, 'new:1');
    expect(take(node, append([move], 1))).toMatchObject([{ success: false }]);
    expect(node.status(0).addressToProbe).toBe('old:1');
    expect(take(node, append([move], 2))).toMatchObject([{ success: true }]);
    expect(node.status(0).addressToProbe).toBeUndefined();
  });

  it('takes over the old address after a period with no response there and no leader', () => {
    const node = nodeWith([configuration(1, 'old:1')]);
    node.addressProbed('old:1', 'nobody', 10_000);
    node.addressProbed('old:1', 'nobody', 10_000 + patienceMs - 1);
    expect(node.status(0).addressToProbe).toBe('old:1');
    node.addressProbed('old:1', 'nobody', 10_000 + patienceMs);
    expect(node.status(0).addressToProbe).toBeUndefined();
    expect(take(node, vote({ toAddress: 'old:1' }), 20_000)).toMatchObject([{ granted: true }]);
  });

  it('waits for the leader to commit the new address, unless the leader cannot', () => {
    const node = nodeWith([configuration(1, 'old:1')]);
    const heartbeat = { ...append([], 0), prevLogIndex: 0, prevLogTerm: 0, heartbeat: true };
    let now = 0;
    for (; node.status(now).addressToProbe !== undefined; now += 500) {
      take(node, heartbeat, now);
      node.addressProbed('old:1', 'nobody', now);
    }
    expect(now).toBeGreaterThan(2 * patienceMs);
    expect(now).toBeLessThan(4 * patienceMs);
  });

  it('continues immediately if the address is its own alias or it is the only voter', () => {
    const node = nodeWith([configuration(1, 'alias:1')]);
    node.addressProbed('alias:1', 'itself', 0);
    expect(node.status(0).addressToProbe).toBeUndefined();
    const alone = nodeWith([configuration(1, 'old:1', [])]);
    alone.addressProbed('old:1', 'nobody', 0);
    expect(alone.status(0).addressToProbe).toBeUndefined();
  });
});

it('a node does not vote for a candidate whose newer log lists it at another address', () => {
  const node = nodeWith([configuration(1, 'new:1')]);
  const newer = vote({ toAddress: 'newer:1' });
  expect(take(node, newer)).toMatchObject([{ granted: false }]);
  expect(node.status(0).addressToProbe).toBe('newer:1');
  node.addressProbed('newer:1', 'nobody', 10_000);
  node.addressProbed('newer:1', 'nobody', 10_000 + patienceMs);
  expect(take(node, newer, 20_000)).toMatchObject([{ granted: true }]);
});

it('keeps voting when its address changes at run time, before and after the leader records that', () => {
  const node = nodeWith([configuration(1, 'new:1')]);
  node.addressChanged('unused:1');
  node.addressChanged('newer:1');
  const move = configuration(2, 'newer:1');
  expect(take(node, append([move], 1))).toMatchObject([{ success: true, fromAddress: 'newer:1' }]);
  expect(node.status(0).addressToProbe).toBeUndefined();
  expect(take(node, vote({ toAddress: 'unused:1', term: 3, lastLogTerm: 2 }))).toMatchObject([
    { granted: false },
  ]);
  expect(take(node, vote({ toAddress: 'newer:1', term: 3, lastLogTerm: 2 }))).toMatchObject([
    { granted: true },
  ]);
});

function nodeWith(entries: readonly Entry[]): Raft {
  const hardState = { term: 1, votedFor: '', votedForAddress: '' };
  const durable = { hardState, snapshot: undefined, entries };
  const own = { id: 'a', address: 'new:1', settings, random: () => 0.5, clusterVersion: 2 };
  return new Raft({ ...own, durable, now: 0 });
}

/** Finishes all writes and returns the responses. */
function take(node: Raft, message: RaftMessage, now = 5000): readonly RaftMessage[] {
  node.step(message, now);
  const messages = [...node.takeOutput().messages];
  for (let write = node.takeWrite(); write !== undefined; write = node.takeWrite()) {
    node.written(write.sequence, now);
    messages.push(...node.takeOutput().messages);
  }
  return messages;
}

function vote(changes: Partial<RequestVote>): RequestVote {
  const log = { lastLogIndex: 9, lastLogTerm: 1 };
  return {
    ...envelope,
    ...log,
    term: 2,
    type: 'requestVote',
    leadershipTransfer: true,
    ...changes,
  };
}

/** Builds a request from the term 2 leader with entries that follow index 1. */
function append(entries: readonly Entry[], leaderCommit: number): AppendEntries {
  const log = { prevLogIndex: 1, prevLogTerm: 1, entries, leaderCommit };
  return { ...envelope, ...log, type: 'appendEntries', term: 2, heartbeat: false };
}

function command(index: number): Entry {
  return entry(index, entryTypes.command, Buffer.from('x'));
}

function configuration(index: number, address: string, rest = others): Entry {
  const servers = [serverAt('a', address), ...rest];
  return entry(index, entryTypes.configuration, encodeConfiguration({ servers }));
}

function entry(index: number, type: Entry['type'], data: Uint8Array): Entry {
  return { index, term: Math.min(index, 2), type, data, extensions: noBytes, appendedAt: noBytes };
}

function serverAt(id: string, address: string): Server {
  return { id, address, suffrage: 'voter' };
}
