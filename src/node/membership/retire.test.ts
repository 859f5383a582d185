import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { FakeNode } from '../../../test/support/server/fake-node.ts';
import { MokvError } from '../../shared/errors.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import { Journal } from '../observability/journal.ts';
import { Readiness } from '../observability/readiness.ts';
import { retire } from './retire.ts';

describe('a node that is about to stop', () => {
  let harness: ReplicaHarness;
  let answers: unknown[];
  let closed: number;

  beforeEach(() => {
    answers = [];
    closed = 0;
  });

  async function retired(isExpired = () => false): Promise<Readiness> {
    const readiness = new Readiness(new FakeNode());
    const transport = {
      close: async () => {
        closed += 1;
      },
    };
    const parts = { log: new CapturedLog(), journal: new Journal(Date.now), readiness, transport };
    await retire({ id: 'n1', replica: harness.replica, isExpired, ...parts });
    readiness.close();
    return readiness;
  }

  function set(key: string): void {
    const command = { type: 'set', key: byteStringOfText(key), value: Buffer.alloc(0) } as const;
    harness.replica.propose(command, (error) => {
      answers.push(error instanceof MokvError ? error.code : key);
    });
  }

  it('keeps serving but reports not ready if it is the only voter', async () => {
    harness = new ReplicaHarness(['n1']);
    harness.tick();
    harness.settle();
    set('before');
    const readiness = await retired();
    set('after');
    harness.settle();
    expect({ answers, closed }).toEqual({ answers: ['before', 'after'], closed: 0 });
    expect(readiness.state()).toEqual({
      type: 'notReady',
      code: 'stopping',
      reason: 'the node is stopping',
    });
  });

  it('closes its connections and fails pending calls if the leadership transfer fails', async () => {
    harness = new ReplicaHarness(['n1', 'n2', 'n3']);
    harness.lead();
    set('under way');
    harness.settle();
    const stopping = retired();
    harness.tick(1100);
    await stopping;
    set('late');
    expect({ answers, closed }).toEqual({ answers: ['OUTCOME_UNKNOWN', 'UNAVAILABLE'], closed: 1 });
  });

  const campaign = { role: 'follower', term: 99, leader: undefined } as const;
  const failedTransfer = { role: 'follower', leader: undefined } as const;
  const slowDisk = { writingMs: 1200, lastWriteMs: 0, isSlow: false };

  it.each([
    { when: 'an election is in progress', next: campaign, limitMs: 1000 },
    { when: 'its own disk is slow', next: { ...campaign, disk: slowDisk }, limitMs: 11_800 },
    { when: 'most disks are slow', next: { ...campaign, paceMs: 1200 }, limitMs: 11_800 },
    {
      when: 'the deadline is near',
      next: { ...campaign, paceMs: 1200 },
      isExpired: true,
      limitMs: 1000,
    },
    { when: 'the transfer has failed', next: failedTransfer, limitMs: 0 },
    {
      when: 'a quorum can still decide its writes',
      next: failedTransfer,
      writes: true,
      limitMs: 5000,
    },
    {
      when: 'no quorum can decide its writes',
      next: failedTransfer,
      writes: true,
      isAlone: true,
      limitMs: 0,
    },
  ])('waits $limitMs ms for a successor when $when', async (row) => {
    harness = new ReplicaHarness(['n1', 'n2', 'n3']);
    harness.lead();
    if (row.writes) set('in flight');
    harness.settle();
    const leading = harness.replica.status();
    const reachable = { lastContactMs: 0, acceptsHeartbeats: true };
    const peers = leading.peers.map((peer) => (row.isAlone ? peer : { ...peer, ...reachable }));
    // `retire` reads the status twice up front. Each later poll advances the clock by 200 ms.
    let polls = -2;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => Math.max(polls, 0) * 200);
    onTestFinished(() => clock.mockRestore());
    vi.spyOn(harness.replica, 'status').mockImplementation(() => {
      polls += 1;
      return polls <= 0 ? { ...leading, peers } : { ...leading, ...row.next };
    });
    await retired(() => row.isExpired ?? false);
    // The last read of the status comes after the wait.
    expect({ waitedMs: (polls - 2) * 200, closed }).toEqual({ waitedMs: row.limitMs, closed: 1 });
  });

  it('does not wait if it is a follower', async () => {
    harness = new ReplicaHarness(['n1', 'n2', 'n3']);
    await retired();
    for (let ticks = 0; ticks < 300; ticks += 1) harness.tick();
    expect(harness.sent).toEqual([]);
    expect(closed).toBe(0);
  });
});
