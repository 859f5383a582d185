import { describe, expect, it, vi } from 'vitest';
import { type Entry, entryTypes, noBytes, type SnapshotMeta } from './entry.ts';
import type {
  AppendEntries,
  AppendEntriesResponse,
  InstallSnapshot,
  InstallSnapshotResponse,
  RaftMessage,
  RaftRequest,
  RaftResponse,
} from './messages.ts';
import { Raft } from './raft.ts';
import { defaultRaftSettings } from './settings.ts';

const configuration = {
  servers: ['a', 'b', 'c'].map((id) => ({ id, address: `${id}:1`, suffrage: 'voter' as const })),
};

const snapshot: SnapshotMeta = { index: 50, term: 2, configuration, configurationIndex: 1 };

const entriesOf = (term: number, first: number, last: number): Entry[] =>
  Array.from({ length: last - first + 1 }, (_, offset) => ({
    index: first + offset,
    term,
    type: entryTypes.command,
    data: Buffer.from('x'),
    extensions: noBytes,
    appendedAt: noBytes,
  }));

interface Place {
  readonly index: number;
  readonly term: number;
}

/**
 * Models how a hashicorp/raft 1.7.3 follower handles its log and snapshot (`appendEntries` and `installSnapshot` in
 * raft.go, `compactLogsWithTrailing` in snapshot.go). Writes are instant, and its term always matches the leader's.
 */
class HashicorpFollower {
  refusals = 0;
  readonly #log = new Map<number, Entry>();
  #snapshot: Place = { index: 0, term: 0 };
  readonly #trailingLogs: number;
  #lastLog: Place = { index: 0, term: 0 };

  constructor(entries: readonly Entry[], trailingLogs: number) {
    this.#trailingLogs = trailingLogs;
    this.#store(entries);
  }

  get lastIndex(): number {
    return Math.max(this.#lastLog.index, this.#snapshot.index);
  }

  append(request: AppendEntries): AppendEntriesResponse {
    const lastLogIndex = this.lastIndex;
    const answer = { ...answerTo(request), type: 'appendEntriesResponse', lastLogIndex } as const;
    if (!this.#agrees(request)) {
      this.refusals += 1;
      return { ...answer, success: false, noRetryBackoff: true };
    }
    for (const [offset, { index, term }] of request.entries.entries()) {
      const own = this.#log.get(index);
      if (index <= this.#lastLog.index && own === undefined) {
        return { ...answer, success: false, noRetryBackoff: false };
      }
      if (index <= this.#lastLog.index && own?.term === term) continue;
      for (let stale = index; stale <= this.#lastLog.index; stale += 1) this.#log.delete(stale);
      this.#store(request.entries.slice(offset));
      break;
    }
    return { ...answer, success: true, noRetryBackoff: false };
  }

  install(request: InstallSnapshot): InstallSnapshotResponse {
    this.#snapshot = request.snapshot;
    const last = Math.min(this.#snapshot.index, this.#lastLog.index - this.#trailingLogs);
    for (const index of this.#log.keys()) if (index <= last) this.#log.delete(index);
    return { ...answerTo(request), type: 'installSnapshotResponse', success: true };
  }

  #agrees({ prevLogIndex, prevLogTerm }: AppendEntries): boolean {
    if (prevLogIndex === 0) return true;
    const last = this.#lastLog.index >= this.#snapshot.index ? this.#lastLog : this.#snapshot;
    const own = prevLogIndex === last.index ? last : this.#log.get(prevLogIndex);
    return own?.term === prevLogTerm;
  }

  #store(entries: readonly Entry[]): void {
    for (const entry of entries) this.#log.set(entry.index, entry);
    this.#lastLog = entries.at(-1) ?? this.#lastLog;
  }
}

function answerTo({ rpcId, from, fromAddress, to, toAddress, term }: RaftRequest) {
  return { rpcId, from: to, fromAddress: toAddress, to: from, toAddress: fromAddress, term };
}

/**
 * A leader whose term starts at entry 61. It retains the last 8 entries covered by its snapshot. Peer b has the whole
 * log.
 */
class Leader {
  readonly raft: Raft;
  readonly peers: ReadonlyMap<string, HashicorpFollower>;
  now = 0;
  #sent = 0;
  #applied: Place = snapshot;

  constructor(c: HashicorpFollower) {
    const entries = entriesOf(2, 43, 60);
    this.peers = new Map([
      ['b', new HashicorpFollower(entriesOf(2, 1, 60), 100)],
      ['c', c],
    ]);
    const hardState = { term: 2, votedFor: '', votedForAddress: '' };
    this.raft = new Raft({
      id: 'a',
      address: 'a:1',
      settings: defaultRaftSettings,
      random: () => 0,
      clusterVersion: 1,
      durable: { hardState, snapshot, entries },
      now: 0,
    });
  }

  /** Advances time without any client writes. */
  idle(forMs: number): void {
    for (const until = this.now + forMs; this.now < until; this.now += 10) {
      this.raft.tick(this.now);
      this.#pump();
    }
  }

  #pump(): void {
    for (let isBusy = true; isBusy;) {
      const { messages, committed } = this.raft.takeOutput();
      this.#applied = committed.at(-1) ?? this.#applied;
      const write = this.raft.takeWrite();
      if (write !== undefined) this.raft.written(write.sequence, this.now);
      const { index, term } = this.#applied;
      if (this.raft.awaitsSnapshot(index)) this.raft.snapshotTaken({ ...snapshot, index, term });
      for (const message of messages) this.raft.step(this.#answer(message), this.now);
      isBusy = messages.length > 0 || write !== undefined;
    }
  }

  #answer(message: RaftMessage): RaftResponse {
    const peer = this.peers.get(message.to);
    if (peer === undefined) throw new Error(`${message.to} is no peer`);
    this.#sent += 1;
    if (this.#sent > 10_000) throw new Error('the leader does not come to rest');
    if (message.type === 'appendEntries') return peer.append(message);
    if (message.type === 'installSnapshot') return peer.install(message);
    return granted(message as RaftRequest);
  }
}

function granted(request: RaftRequest): RaftResponse {
  const type = request.type === 'preVote' ? 'preVoteResponse' : 'requestVoteResponse';
  return { ...answerTo(request), type, granted: true };
}

describe('a hashicorp/raft node that comes back with the log of a deposed leader', () => {
  it.each([
    { has: 40, keeps: 8, snapshotIndex: 50, lastIndex: 61 },
    { has: 50, keeps: 8, snapshotIndex: 61, lastIndex: 61 },
    { has: 60, keeps: 8, snapshotIndex: 61, lastIndex: 61 },
    { has: 200, keeps: 0, snapshotIndex: 201, lastIndex: 201 },
    { has: 200, keeps: 8, snapshotIndex: 201, lastIndex: 201 },
    { has: 200, keeps: 10_240, snapshotIndex: 201, lastIndex: 201 },
  ])('catches up though no client writes: $has entries, $keeps kept', (example) => {
    const peer = new HashicorpFollower(entriesOf(1, 1, example.has), example.keeps);
    const leader = new Leader(peer);
    leader.idle(5000);
    const { snapshotIndex, lastIndex } = example;
    expect(leader.raft.status(leader.now)).toMatchObject({
      snapshotIndex,
      lastIndex,
      commitIndex: lastIndex,
      peers: [{ matchIndex: lastIndex }, { id: 'c', state: 'pipeline', matchIndex: lastIndex }],
    });
    expect(peer.lastIndex).toBe(lastIndex);
  });

  it('waits for client writes to outgrow its log if that log is much longer', () => {
    const peer = new HashicorpFollower(entriesOf(1, 1, 20_000), 8);
    const leader = new Leader(peer);
    leader.idle(5000);
    expect(leader.raft.status(leader.now).lastIndex).toBe(61);
    const { refusals } = peer;
    leader.idle(60_000);
    expect(peer.refusals).toBe(refusals);
    const commands = Array.from({ length: 20_000 }, () => Buffer.from('x'));
    leader.raft.propose(commands, leader.now);
    leader.idle(5000);
    expect(peer.lastIndex).toBe(20_061);
  });
});

describe('a leader whose snapshot is rejected', () => {
  it.each([
    ['in an earlier term', { term: 1 }],
    ['by an invalid response', { term: 2 ** 40 }],
  ])('%s sends it again without waiting for a timeout', (_, fields) => {
    const peer = new HashicorpFollower(entriesOf(2, 1, 10), 8);
    const install = vi.spyOn(peer, 'install').mockImplementationOnce((request) => ({
      ...answerTo(request),
      ...fields,
      type: 'installSnapshotResponse',
      success: false,
    }));
    new Leader(peer).idle(5000);
    expect(install).toHaveBeenCalledTimes(2);
    expect(peer.lastIndex).toBe(61);
  });
});
