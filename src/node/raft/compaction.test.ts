import { describe, expect, it } from 'vitest';
import { bootstrapWrite, RaftDisk } from '../../../test/support/raft/raft-disk.ts';
import type { RaftMessage } from './messages.ts';
import { Raft } from './raft.ts';
import { defaultRaftSettings, withLogBytes } from './settings.ts';

/** Including overhead, each entry uses 1% of the log's limit. */
const command = Buffer.alloc(9650, 1);
const logBytes = 1_000_000;
const ids = ['a', 'b', 'c'] as const;

/** Three cores with instant disks. `a` leads, and only `c` can have a smaller log. */
class Cluster {
  now = 0;
  /** Messages that match this predicate stay in flight. */
  holds = (_: RaftMessage) => false;
  /** This core's writes never finish. */
  hanging: Raft | undefined;
  snapshotsSent = 0;
  readonly a = this.#core('a', logBytes);
  readonly b = this.#core('b', 100 * logBytes);
  readonly c: Raft;
  #inFlight: RaftMessage[] = [];

  constructor(logBytesOfC = 100 * logBytes) {
    this.c = this.#core('c', logBytesOfC);
    while (!this.a.isLeader) this.pass(50);
  }

  write(count: number): void {
    for (let n = 0; n < count; n += 1) this.a.propose([command], this.now);
    this.pass(50);
  }

  snapshot(raft: Raft, keptBytesMax = logBytes): void {
    const index = raft.commitIndex;
    raft.snapshotTaken(
      { index, term: raft.term, ...raft.configurationAt(index) },
      { logBytesMax: keptBytesMax, waitMs: 3000 },
    );
  }

  pass(ms: number): void {
    for (const end = this.now + ms; this.now < end; this.now += 50) {
      for (const id of ids) this[id].tick(this.now);
      for (let round = 0; round < 10; round += 1) this.#exchange();
    }
  }

  #exchange(): void {
    for (const raft of [this.a, this.b, this.c]) {
      raft.sendCommit(raft.commitIndex);
      const { messages } = raft.takeOutput();
      this.#inFlight.push(...messages);
      const write = raft.takeWrite();
      if (write && raft !== this.hanging) raft.written(write.sequence, this.now);
    }
    for (const message of this.#inFlight.splice(0)) {
      if (this.holds(message)) this.#inFlight.push(message);
      else {
        if (message.type === 'installSnapshot') this.snapshotsSent += 1;
        this[message.to as 'a'].step(message, this.now);
      }
    }
  }

  #core(id: string, bytes: number): Raft {
    const durable = new RaftDisk();
    const servers = ids.map((one) => ({
      id: one,
      address: `${one}:1`,
      suffrage: 'voter' as const,
    }));
    durable.apply(bootstrapWrite({ servers }));
    const settings = withLogBytes(defaultRaftSettings, bytes);
    const random = () => (id === 'a' ? 0 : 0.9);
    return new Raft({
      id,
      address: `${id}:1`,
      settings,
      random,
      clusterVersion: 1,
      durable,
      now: 0,
    });
  }
}

/** Sets up a cluster in which `c` fell behind and its snapshot is in flight. */
function catchingUp(): Cluster {
  const cluster = new Cluster();
  cluster.holds = ({ to }) => to === 'c';
  for (let n = 0; n < 30; n += 1) cluster.write(1);
  cluster.snapshot(cluster.a);
  cluster.holds = ({ type }) => type === 'installSnapshot';
  cluster.pass(1000);
  return cluster;
}

function snapshotsUntilCurrent(cluster: Cluster): number {
  cluster.holds = () => false;
  cluster.pass(1000);
  expect(cluster.c.commitIndex).toBe(cluster.a.commitIndex);
  return cluster.snapshotsSent;
}

describe.each([
  [
    'receives only heartbeats',
    (cluster: Cluster) => {
      cluster.holds = (message) =>
        message.to === 'c' && !(message.type === 'appendEntries' && message.heartbeat);
    },
  ],
  [
    'has a hanging disk',
    (cluster: Cluster) => {
      cluster.hanging = cluster.c;
    },
  ],
])('a peer that %s', (_, injectFault) => {
  function faultyCluster(): Cluster {
    const cluster = new Cluster();
    cluster.pass(200);
    injectFault(cluster);
    return cluster;
  }

  it('does not delay large commands, before or after it needs a snapshot', () => {
    const cluster = faultyCluster();
    for (let round = 0; round < 3; round += 1) {
      while (cluster.a.logCapacity !== 'reserve') cluster.write(1);
      cluster.snapshot(cluster.a);
      expect(cluster.a.logCapacity).toBe('ample');
    }
  });

  it('delays large commands only until it counts as stalled', () => {
    const cluster = new Cluster();
    cluster.pass(200);
    cluster.write(60);
    injectFault(cluster);
    while (cluster.a.logCapacity !== 'reserve') cluster.write(1);
    cluster.snapshot(cluster.a);
    cluster.write(1);
    expect(cluster.a.logCapacity).toBe('reserve');
    // The stall began 1.4 s ago and is noticed after 3 s. The wait for a slow peer would take another 3 s.
    cluster.pass(1800);
    expect(cluster.a.logCapacity).toBe('ample');
  });

  it('does not lose the entries that it needs while the log has room', () => {
    const cluster = faultyCluster();
    for (let n = 0; n < 80; n += 1) cluster.write(1);
    cluster.snapshot(cluster.a);
    expect(cluster.a.logCapacity).toBe('short');
  });
});

describe('a peer that gets a snapshot under steady writes', () => {
  it.each([
    ['continues from the log', logBytes, 1],
    ['gets a second snapshot if that is cheaper', 100_000, 2],
  ])('%s', (_, keptBytesMax, snapshots) => {
    const cluster = catchingUp();
    cluster.write(40);
    cluster.snapshot(cluster.a, keptBytesMax);
    expect(snapshotsUntilCurrent(cluster)).toBe(snapshots);
  });

  it.each([
    [2000, 'reserve', 1],
    [3500, 'ample', 2],
  ])('delays large commands for a while: after %i ms the capacity is %s', (ms, room, snapshots) => {
    const cluster = catchingUp();
    cluster.write(40);
    cluster.snapshot(cluster.a);
    cluster.write(50);
    cluster.pass(ms);
    expect(cluster.a.logCapacity).toBe(room);
    expect(snapshotsUntilCurrent(cluster)).toBe(snapshots);
    expect(cluster.a.logCapacity).toBe('ample');
  });

  it('is not waited for again after a wait times out', () => {
    const cluster = catchingUp();
    const crowd = () => {
      cluster.write(40);
      cluster.snapshot(cluster.a);
      while (cluster.a.logCapacity === 'ample') cluster.write(1);
      cluster.write(26);
      return cluster.a.logCapacity;
    };
    expect(crowd()).toBe('reserve');
    cluster.pass(3500);
    cluster.snapshot(cluster.a);
    cluster.holds = ({ type }) => type === 'installSnapshot' && cluster.snapshotsSent > 0;
    cluster.pass(100);
    expect(crowd()).toBe('ample');
  });

  it('never delays small commands', () => {
    const cluster = catchingUp();
    cluster.write(60);
    cluster.snapshot(cluster.a);
    cluster.write(45);
    expect(cluster.a.logCapacity).toBe('ample');
  });
});

it('keeps the reserve for small commands when the limit falls below the log size', () => {
  const cluster = new Cluster();
  const { a } = cluster;
  cluster.write(50);
  a.limitLog(logBytes / 4);
  expect(a.logCapacity).toBe('reserve');
  cluster.write(10);
  a.limitLog(logBytes / 4);
  expect(a.logCapacity).toBe('none');
  cluster.snapshot(a);
  a.limitLog(logBytes / 4);
  expect([a.logCapacity, a.settings.logBytesMax]).toEqual(['ample', logBytes / 4]);
});

describe('a follower with less memory than its leader', () => {
  it('accepts only the entries that fit until it has saved a snapshot', () => {
    const cluster = new Cluster(logBytes / 10);
    for (let n = 0; n < 15; n += 1) cluster.write(1);
    expect(cluster.c.logCapacity).toBe('none');
    expect(cluster.c.status(cluster.now).lastIndex).toBe(cluster.a.commitIndex - 5);
    cluster.snapshot(cluster.c);
    expect(snapshotsUntilCurrent(cluster)).toBe(0);
  });

  it('accepts entries if a snapshot would free no space', () => {
    const cluster = new Cluster(logBytes / 10);
    cluster.snapshot(cluster.c);
    cluster.holds = ({ to }) => to === 'a';
    cluster.write(20);
    cluster.write(1);
    expect(cluster.c.status(cluster.now).lastIndex).toBe(cluster.c.commitIndex + 21);
  });
});

describe('after a purge', () => {
  const firstIndexOf = (raft: Raft) => raft.lastEntries(0).firstIndex;

  /** `c` still responds, but lacks the entries that the leader's snapshot covers. */
  function purged(): Cluster {
    const cluster = new Cluster();
    cluster.holds = (message) =>
      message.to === 'c' && message.type === 'appendEntries' && !message.heartbeat;
    cluster.write(3);
    cluster.a.eraseLog();
    cluster.pass(50);
    expect(cluster.a.awaitsSnapshot(cluster.a.commitIndex)).toBe(true);
    cluster.snapshot(cluster.a);
    cluster.pass(200);
    expect(firstIndexOf(cluster.a)).toBe(1);
    return cluster;
  }

  it('the leader keeps its log until a peer that is catching up has it', () => {
    const cluster = purged();
    expect(snapshotsUntilCurrent(cluster)).toBe(0);
    expect(firstIndexOf(cluster.a)).toBe(cluster.a.commitIndex + 1);
  });

  it('the leader gives up on a stalled peer, which then gets the snapshot', () => {
    const cluster = purged();
    cluster.pass(30_000);
    expect(firstIndexOf(cluster.a)).toBe(cluster.a.commitIndex + 1);
    expect(snapshotsUntilCurrent(cluster)).toBe(1);
  });
});
