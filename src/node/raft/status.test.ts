import { expect, it } from 'vitest';
import { bootstrapWrite } from '../../../test/support/raft/raft-disk.ts';
import type { AppendEntries, RaftMessage } from './messages.ts';
import { Raft } from './raft.ts';
import { defaultRaftSettings } from './settings.ts';

const { electionTimeoutMs, leaderLeaseTimeoutMs } = defaultRaftSettings;

const heartbeat: AppendEntries = {
  rpcId: 1,
  from: 'b',
  fromAddress: 'b:1',
  to: 'a',
  toAddress: 'a:1',
  term: 2,
  type: 'appendEntries',
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [],
  leaderCommit: 0,
  heartbeat: true,
};

it('a node that never heard from a leader has no contact', () => {
  const raft = raftIn(['a', 'b', 'c']);
  raft.tick(100);
  expect(raft.status(100).leaderContactMs).toBeUndefined();
});

it("a follower's contact time is its last message from the leader, even after it campaigns", () => {
  const raft = raftIn(['a', 'b', 'c']);
  raft.step(heartbeat, 50);
  expect(raft.status(80).leaderContactMs).toBe(30);
  // Advance in small steps, because a gap would start the post-pause grace period.
  const campaignMs = 50 + 2 * electionTimeoutMs;
  for (let now = 60; now <= campaignMs; now += 10) raft.tick(now);
  expect(raft.status(campaignMs)).toMatchObject({
    role: 'candidate',
    leader: undefined,
    leaderContactMs: campaignMs - 50,
  });
});

it('a sole voter always has leader contact', () => {
  const raft = raftIn(['a']);
  raft.tick(10);
  settle(raft, 10);
  expect(raft.status(20)).toMatchObject({ role: 'leader', leaderContactMs: 0 });
});

it('a leader has contact during its lease, then counts from the last quorum response, even after stepping down', () => {
  const raft = raftIn(['a', 'b', 'c']);
  let now = 0;
  for (; raft.status(now).role !== 'leader'; now += 10) {
    raft.tick(now);
    for (const message of settle(raft, now)) grant(raft, message, now);
  }
  const electedAt = now - 10;
  expect(raft.status(electedAt + leaderLeaseTimeoutMs - 1).leaderContactMs).toBe(0);
  expect(raft.status(electedAt + leaderLeaseTimeoutMs).leaderContactMs).toBe(leaderLeaseTimeoutMs);
  for (; raft.status(now).role === 'leader'; now += 10) raft.tick(now);
  expect(raft.status(now)).toMatchObject({ role: 'follower', leaderContactMs: now - electedAt });
});

it('a new leader calls a silent peer stale only once a former leader there would have noticed it', () => {
  const [former, next] = [raftIn(['a', 'b', 'c']), raftIn(['a', 'b', 'c'])];
  let now = 0;
  // In the worst case, the former leader hears from its quorum until the next one is elected.
  for (; next.status(now).role !== 'leader'; now += 10) {
    for (const raft of [former, next]) {
      raft.tick(now);
      for (const message of settle(raft, now)) grant(raft, message, now);
    }
  }
  former.applied(former.status(now).lastIndex);
  const untilMs = now + 5 * electionTimeoutMs;
  for (; !next.status(now).peers[0]?.isStale && now < untilMs; now += 10) former.tick(now);
  expect(now).toBeLessThan(untilMs);
  expect(former.status(now).isStale).toBe(true);
});

it('a restarted node applies entries up to its stored commit index without a leader', () => {
  const raft = raftIn(['a', 'b', 'c'], 1);
  expect(raft.status(0).commitIndex).toBe(1);
  raft.tick(10);
  expect(raft.takeOutput().committed.map(({ index }) => index)).toEqual([1]);
  // The log was dropped for a snapshot and may end before the stored commit index.
  expect(raftIn(['a', 'b', 'c'], 7).status(0).commitIndex).toBe(1);
});

function raftIn(ids: readonly string[], commitIndex?: number): Raft {
  const servers = ids.map((id) => ({ id, address: `${id}:1`, suffrage: 'voter' as const }));
  const { hardState, entries } = bootstrapWrite({ servers });
  return new Raft({
    id: 'a',
    address: 'a:1',
    settings: defaultRaftSettings,
    random: () => 0,
    clusterVersion: 1,
    durable: {
      hardState: hardState ?? { term: 0, votedFor: '', votedForAddress: '' },
      snapshot: undefined,
      entries,
      commitIndex,
    },
    now: 0,
  });
}

/** Finishes all writes and returns the messages that may be sent then. */
function settle(raft: Raft, now: number): RaftMessage[] {
  const messages = [...raft.takeOutput().messages];
  for (let write = raft.takeWrite(); write !== undefined; write = raft.takeWrite()) {
    raft.written(write.sequence, now);
    messages.push(...raft.takeOutput().messages);
  }
  return messages;
}

/** The other node grants every vote, and sends no other response. */
function grant(raft: Raft, message: RaftMessage, now: number): void {
  if (message.type !== 'preVote' && message.type !== 'requestVote') return;
  const { rpcId, term, from, fromAddress, to, toAddress } = message;
  const type = message.type === 'preVote' ? 'preVoteResponse' : 'requestVoteResponse';
  const envelope = { from: to, fromAddress: toAddress, to: from, toAddress: fromAddress };
  raft.step({ rpcId, term, ...envelope, type, granted: true }, now);
}
