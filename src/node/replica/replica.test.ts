import { beforeEach, describe, expect, it } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { type ByteString, byteStringOfText } from '../../shared/keys/byte-string.ts';
import { decodeCommands, encodeBatch, encodeSingle } from '../kv/commands/command-codec.ts';
import { encodeSnapshot } from '../kv/snapshot/snapshot-writer.ts';
import { Store } from '../kv/store.ts';
import { type Entry, entryTypes, noBytes } from '../raft/entry.ts';
import type { Done } from './ports.ts';

/** The result of each call, in completion order. */
type Answers = [name: string, answer: unknown][];

describe('a replica that is the only voter', () => {
  let harness: ReplicaHarness;
  let answers: Answers;

  beforeEach(() => {
    harness = new ReplicaHarness(['n1']);
    answers = [];
    harness.tick();
    harness.settle();
  });

  function answer(name: string): Done<unknown> {
    return (error, result) => answers.push([name, error?.message ?? result]);
  }

  function set(key: string, value = ''): void {
    harness.replica.propose(
      { type: 'set', key: bytes(key), value: Buffer.from(value) },
      answer(key),
    );
  }

  it('acknowledges a write only once it is durable and applied', () => {
    set('a', '1');
    harness.turn();
    expect(harness.write?.entries).toHaveLength(1);
    expect(answers).toEqual([]);
    expect(harness.replica.store.get(bytes('a'))).toBeUndefined();
    harness.finishWrite();
    expect(answers).toEqual([['a', { type: 'set', revision: 1, created: true }]]);
    expect(harness.replica.store.get(bytes('a'))?.value).toBe('1');
  });

  it('applies a large log in ordered slices and handles input in between', () => {
    const large = 'v'.repeat(400 * 1024);
    for (const key of ['a', 'b', 'c', 'd', 'e', 'f', 'g']) set(key, large);
    harness.turn();
    harness.finishWrite();
    expect(answers.map(([name]) => name)).toEqual(['a']);
    set('h');
    harness.settle();
    expect(answers.map(([name]) => name)).toEqual(['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h']);
    expect(harness.replica.store.keys).toBe(8);
  });

  it('applies many small commands step by step', () => {
    for (let count = 0; count < 4096; count += 1) set('a');
    harness.turn();
    harness.finishWrite();
    expect(answers).toHaveLength(2048);
    harness.settle();
    expect(answers).toHaveLength(4096);
  });

  it('writes many large commands a few at a time', () => {
    for (const key of ['a', 'b', 'c', 'd', 'e']) set(key, 'v'.repeat(1024 * 1024));
    harness.turn();
    expect(harness.write?.entries).toHaveLength(2);
    harness.settle();
    expect(answers.map(([name]) => name)).toEqual(['a', 'b', 'c', 'd', 'e']);
  });

  it('rejects all commands queued behind a rejected one', () => {
    harness.replica.stepDown('a test');
    for (const key of ['a', 'b', 'c']) set(key, 'v'.repeat(1024 * 1024));
    harness.turn();
    expect(answers).toEqual(['a', 'b', 'c'].map((key) => [key, expect.stringContaining('leader')]));
  });

  it('rejects commands while too many bytes are queued, then accepts them again', () => {
    const command = { type: 'set', key: bytes('a'), value: Buffer.alloc(1024 * 1024) } as const;
    for (let count = 0; count <= 256; count += 1) harness.replica.propose(command, answer('a'));
    expect(answers).toEqual([['a', '256 commands are already queued on this node']]);
    harness.turn();
    set('b');
    expect(answers).toHaveLength(1);
  });

  it('batches commands that arrive during a disk write into one entry in the next write', () => {
    set('a');
    harness.turn();
    for (const key of ['b', 'c', 'd']) {
      set(key);
      harness.turn();
    }
    harness.finishWrite();
    harness.turn();
    expect(harness.write?.entries.map(({ data }) => decodeCommands(data).commands.length)).toEqual([
      3,
    ]);
    harness.settle();
    expect(answers.map(([name]) => name)).toEqual(['a', 'b', 'c', 'd']);
  });

  it('splits a batch whose commands are too large for one entry', () => {
    for (const key of ['a', 'b', 'c']) set(key, 'x'.repeat(300 * 1024));
    harness.turn();
    expect(harness.write?.entries).toHaveLength(3);
    harness.settle();
    expect(answers).toHaveLength(3);
  });

  it('shares one read index per loop iteration, and waits for acknowledged writes', () => {
    set('a', '1');
    harness.settle();
    for (const name of ['r1', 'r2']) harness.replica.readBarrier(answer(name));
    harness.settle();
    expect(answers.slice(1)).toEqual([
      ['r1', undefined],
      ['r2', undefined],
    ]);
  });

  it('expires keys on time even if its wall clock went back', () => {
    const value = Buffer.from('1');
    const write = { type: 'set', key: bytes('a'), value, ttlMs: 1000 } as const;
    harness.replica.propose(write, answer('a'));
    harness.settle();
    harness.wallOriginMs = 0;
    harness.tick(990);
    harness.settle();
    expect(harness.replica.store.get(bytes('a'))?.expiresAtMs).toBe(1_001_020);
    harness.tick(20);
    harness.settle();
    expect(harness.replica.store.keys).toBe(0);
  });

  it('frees keys staged by an unfinished restore when it becomes leader', () => {
    const keys = [{ key: bytes('a'), value: Buffer.from('1'), expiresAtMs: 0 }];
    const stage = { type: 'stageRestore', restoreId: bytes('r'), keys } as const;
    harness.replica.propose(stage, answer('stage'));
    harness.settle();
    expect(harness.replica.store.stagedBytes).toBe(2);
    harness.replica.stepDown('a test');
    for (let ticks = 0; harness.replica.status().role !== 'leader'; ticks += 1) {
      if (ticks > 200) throw new Error('it was not elected');
      harness.tick();
      harness.settle();
    }
    harness.settle();
    expect(harness.replica.store.stagedBytes).toBe(0);
  });

  it('stops permanently at the first failed write and acknowledges none of it', () => {
    set('a');
    harness.turn();
    harness.failWrite();
    set('b');
    harness.tick();
    harness.turn();
    expect(harness.failures).toHaveLength(1);
    expect(answers).toEqual([
      [
        'a',
        'leadership was lost before the write was acknowledged: it may or may not have taken effect',
      ],
      ['b', 'the node is stopping'],
    ]);
  });

  it('completes all pending calls when it stops', () => {
    set('pending');
    harness.turn();
    set('waiting');
    harness.replica.stop();
    expect(answers).toEqual([
      ['waiting', 'the node is stopping'],
      ['pending', expect.stringContaining('may or may not')],
    ]);
  });

  it('saves a snapshot during writes once the log is long enough', () => {
    harness = new ReplicaHarness(['n1'], { logEntriesMax: 3 });
    harness.tick();
    harness.settle();
    for (const key of ['a', 'b', 'c']) {
      set(key);
      harness.settle();
    }
    expect(harness.disk.snapshot?.index).toBe(3);
    expect(harness.replica.status().snapshotIndex).toBe(3);
    set('d');
    harness.settle();
    expect(answers.at(-1)).toEqual(['d', { type: 'set', revision: 4, created: true }]);
  });

  it.each([
    ['saves a small store after ten small entries', 0, true],
    ['does not save a larger store after ten small entries', 10_000, false],
  ])('%s', (_, largestBytes, isSaved) => {
    harness = new ReplicaHarness(['n1'], { logBytesMin: 3000 });
    harness.tick();
    harness.settle();
    set('largest', 'v'.repeat(largestBytes));
    for (let count = 0; count < 10; count += 1) {
      set('a');
      harness.settle();
    }
    expect(harness.disk.snapshot !== undefined).toBe(isSaved);
  });
});

describe('a replica among three', () => {
  let harness: ReplicaHarness;

  beforeEach(() => {
    harness = new ReplicaHarness(['n1', 'n2', 'n3']);
  });

  const envelope = { from: 'n2', fromAddress: 'host:2', to: 'n1', toAddress: 'host:1', term: 2 };

  function append(prevLogIndex: number, entries: readonly Entry[], leaderCommit: number): void {
    const prevLogTerm = prevLogIndex === 1 ? 1 : 2;
    const log = { prevLogIndex, prevLogTerm, entries, leaderCommit, heartbeat: false };
    harness.replica.receive({ ...envelope, ...log, type: 'appendEntries', rpcId: 7 });
    harness.settle();
  }

  it("advances time from a leader's batch that is ahead of its wall clock", () => {
    const aheadMs = harness.replica.timeMs + 3_600_000;
    const entry = { term: 2, type: entryTypes.command, extensions: noBytes, appendedAt: noBytes };
    // The second batch shows that the leader's clock is running slower.
    for (const index of [2, 3]) {
      append(index - 1, [{ ...entry, index, data: encodeBatch(aheadMs + index, []) }], index);
      harness.tick(10);
      harness.tick(100);
      expect(harness.replica.timeMs).toBe(aheadMs + index + 100);
    }
  });

  it.each([
    ["the leader's time after a new batch", 1, 0],
    ['its own time after a batch that may be old', 2, 3_600_000],
  ])('with a wall clock that is ahead uses %s', (_, commit, aheadMs) => {
    const leaderMs = harness.replica.timeMs;
    harness.wallOriginMs += 3_600_000;
    const entry = { term: 2, type: entryTypes.command, extensions: noBytes, appendedAt: noBytes };
    append(1, [{ ...entry, index: 2, data: encodeBatch(leaderMs, []) }], commit);
    harness.tick(10);
    append(2, [], 2);
    harness.tick(100);
    expect(harness.replica.timeMs).toBe(leaderMs + aheadMs + 110);
    harness.lead();
    expect(harness.replica.timeMs).toBe(harness.wallOriginMs + harness.now);
  });

  it.each([
    ['', { ttlMs: 0 }],
    [' that some members may not support', { ttlMs: 1000 }],
  ])('rejects a write%s and names the leader it follows', (_, { ttlMs }) => {
    append(1, [], 1);
    harness.peersReadBatches = false;
    const answers: unknown[] = [];
    const command = { type: 'set', key: bytes('a'), value: noBytes, ttlMs } as const;
    harness.replica.propose(command, (error) => answers.push(error));
    harness.settle();
    expect(answers).toMatchObject([
      { code: 'NOT_LEADER', metadata: { leader_id: 'n2', leader_addr: 'host:2' } },
    ]);
  });

  it.each([
    ['as one entry if every member supports batches', true, [2]],
    ['as separate entries if a member does not support batches', false, [0, 1]],
  ])('writes two commands from one loop iteration %s', (_, peersReadBatches, formats) => {
    harness.peersReadBatches = peersReadBatches;
    harness.lead();
    const before = harness.disk.entries.length;
    const value = Buffer.from('1');
    harness.replica.propose({ type: 'set', key: bytes('a'), value }, () => {});
    harness.replica.propose({ type: 'delete', key: bytes('a') }, () => {});
    harness.settle();
    expect(harness.disk.entries.slice(before).map(({ data }) => data[0])).toEqual(formats);
  });

  it('keeps using batches if the log has them, even before it has reached all members', () => {
    const value = Buffer.from('1');
    const batch = encodeBatch(1, [{ type: 'set', key: bytes('a'), value }]);
    append(1, [{ ...setEntry(2, 'a', '1'), data: batch }], 2);
    harness.peersReadBatches = false;
    harness.lead();
    const before = harness.disk.entries.length;
    harness.replica.propose({ type: 'set', key: bytes('b'), value }, () => {});
    harness.replica.propose({ type: 'delete', key: bytes('b') }, () => {});
    harness.settle();
    expect(harness.disk.entries.slice(before).map(({ data }) => data[0])).toEqual([2]);
  });

  it('confirms a read with one peer, and falls back to the other if the first is slow', () => {
    harness.lead();
    harness.tick();
    const asked = (): string[] => {
      harness.settle();
      return harness.sent.map(({ to }) => to);
    };
    const answerAll = (): void => {
      for (const { rpcId, to: from, term } of harness.sent.splice(0)) {
        const ok = { rpcId, from, term, success: true, noRetryBackoff: false, lastLogIndex: 2 };
        harness.replica.receive({ ...envelope, ...ok, type: 'appendEntriesResponse' });
      }
    };
    while (asked().length > 0) answerAll();
    const answers: unknown[] = [];
    harness.replica.readBarrier((error) => answers.push(error ?? 'read'));
    expect(asked()).toEqual(['n2']);
    harness.sent.length = 0;
    harness.tick(2);
    expect(asked()).toEqual(['n3']);
    answerAll();
    harness.settle();
    expect(answers).toEqual(['read']);
  });

  it('acknowledges entries only when they are on its disk', () => {
    const entry = setEntry(2, 'a', '1');
    const log = { prevLogIndex: 1, prevLogTerm: 1, entries: [entry], leaderCommit: 1 };
    const message = { ...envelope, ...log, type: 'appendEntries', rpcId: 8 } as const;
    harness.replica.receive({ ...message, heartbeat: false });
    harness.turn();
    expect(harness.sent).toEqual([]);
    harness.finishWrite();
    expect(harness.sent).toMatchObject([
      { type: 'appendEntriesResponse', rpcId: 8, success: true },
    ]);
  });

  it('loads snapshots one after the other when a second arrives during the first', () => {
    const configuration = harness.replica.status().configuration;
    for (const index of [3, 6]) {
      const store = new Store();
      store.advanceTo(1);
      for (let at = 2; at <= index; at += 1) store.apply(setEntry(at, 'k', `${at}`));
      const snapshot = { index, term: 2, configuration, configurationIndex: 1 };
      harness.saveSnapshot(snapshot, [...encodeSnapshot(store.state())]);
      harness.replica.receive({ ...envelope, type: 'installSnapshot', rpcId: index, snapshot });
      harness.turn();
      harness.finishWrite();
    }
    harness.settle();
    expect(harness.failures).toEqual([]);
    expect(harness.replica.store.get(bytes('k'))?.value).toBe('6');
    expect(harness.restored.at(-1)).toBe(6);
  });

  it('completes reads covered by a snapshot even if no entries follow', () => {
    append(1, [], 1);
    const answers: unknown[] = [];
    harness.replica.readBarrier((error) => answers.push(error?.message ?? 'read'));
    harness.settle();
    const question = harness.sent.find(({ type }) => type === 'readIndex');
    const { configuration } = harness.replica.status();
    const store = new Store();
    for (const index of [1, 2, 3]) store.advanceTo(index);
    const snapshot = { index: 3, term: 2, configuration, configurationIndex: 1 };
    const rpcId = question?.rpcId ?? 0;
    harness.replica.receive({ ...envelope, type: 'readIndexResponse', rpcId, index: 3 });
    harness.settle();
    expect(answers).toEqual([]);
    harness.saveSnapshot(snapshot, [...encodeSnapshot(store.state())]);
    harness.replica.receive({ ...envelope, type: 'installSnapshot', rpcId: 9, snapshot });
    harness.settle();
    expect(answers).toEqual(['read']);
  });

  it('replaces its store with a received snapshot and continues from there', () => {
    const store = new Store();
    store.advanceTo(1);
    store.apply(setEntry(2, 'old', '1'));
    store.apply(setEntry(3, 'old', '2'));
    const servers = harness.replica.status().configuration;
    const snapshot = { index: 3, term: 2, configuration: servers, configurationIndex: 1 };
    harness.saveSnapshot(snapshot, [...encodeSnapshot(store.state())]);
    harness.replica.receive({ ...envelope, type: 'installSnapshot', rpcId: 9, snapshot });
    harness.settle();
    append(3, [setEntry(4, 'new', '3')], 4);
    expect(harness.restored).toEqual([3]);
    expect(harness.replica.store.get(bytes('old'))?.value).toBe('2');
    expect(harness.replica.store.get(bytes('new'))?.value).toBe('3');
  });
});

describe('a command that needs a later cluster version', () => {
  function answersOf(voters: string[], holdsVersion = false): unknown[] {
    const harness = new ReplicaHarness(voters, { clusterVersion: 4, holdsVersion });
    const answers: unknown[] = [];
    harness.lead();
    for (const length of [2 ** 20 + 1, 1]) {
      const set = { type: 'set', key: bytes('k'), value: Buffer.alloc(length) } as const;
      harness.replica.propose(set, (error) => answers.push(error?.message ?? length));
    }
    harness.settle();
    return answers;
  }

  it('stays queued while a single-node leader raises the version', () => {
    expect(answersOf(['n1'])).toEqual([2 ** 20 + 1, 1]);
  });

  it('is rejected by a single node with hold-version, which it names', () => {
    expect(answersOf(['n1'], true)).toEqual([
      expect.stringMatching(/hold-version is set on n1$/),
      1,
    ]);
  });

  it('is rejected until every member has reported support for the version', () => {
    expect(answersOf(['n1', 'n2'])).toEqual([
      'not all cluster members support a value of 1048577 bytes (limit: 1048576)',
    ]);
  });
});

function setEntry(index: number, key: string, value: string): Entry {
  return {
    index,
    term: 2,
    type: entryTypes.command,
    data: encodeSingle({ type: 'set', key: bytes(key), value: Buffer.from(value) }),
    extensions: noBytes,
    appendedAt: noBytes,
  };
}

function bytes(text: string): ByteString {
  return byteStringOfText(text);
}
