import { describe, expect, it } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import { encodeBatch } from '../kv/commands/command-codec.ts';
import { Store } from '../kv/store.ts';
import { noBytes } from '../raft/entry.ts';
import { BatchClock, ElapsedTime, Expiry, waitsForExpiry } from './expiry.ts';

describe('the batch timestamp', () => {
  it("follows the wall clock unless the state machine's clock is ahead", () => {
    const clock = new BatchClock();
    expect(clock.timeMs({ storeMs: 0, wallMs: 5000, now: 7.5 })).toBe(5000);
    expect(clock.timeMs({ storeMs: 5000, wallMs: 5000, now: 8 })).toBe(5000);
    expect(clock.timeMs({ storeMs: 5000, wallMs: 9000, now: 9 })).toBe(9000);
  });

  it("advances from the state machine's clock when the wall clock is behind", () => {
    const clock = new BatchClock();
    expect(clock.timeMs({ storeMs: 90_000, wallMs: 5000, now: 100.25 })).toBe(90_000);
    expect(clock.timeMs({ storeMs: 90_000, wallMs: 5030, now: 130.5 })).toBe(90_030);
    expect(clock.timeMs({ storeMs: 90_030, wallMs: 5060, now: 160.25 })).toBe(90_060);
  });

  it('does not move backward with the wall clock, and follows it again once it catches up', () => {
    const clock = new BatchClock();
    expect(clock.timeMs({ storeMs: 0, wallMs: 50_000, now: 0 })).toBe(50_000);
    expect(clock.timeMs({ storeMs: 50_000, wallMs: 20_000, now: 10 })).toBe(50_000);
    expect(clock.timeMs({ storeMs: 50_000, wallMs: 20_010, now: 20 })).toBe(50_010);
    expect(clock.timeMs({ storeMs: 50_010, wallMs: 60_000, now: 30 })).toBe(60_000);
  });
});

describe('many expired keys', () => {
  it('are deleted in small commands, which grow while writers replace the keys', () => {
    const harness = new ReplicaHarness(['n1']);
    const write = (prefix: string, count: number, ttlMs: number) => {
      for (let at = 0; at < count; at += 1) {
        const key = byteStringOfText(`${prefix}${at}`);
        harness.replica.propose({ type: 'set', key, value: Buffer.alloc(0), ttlMs }, () => {});
      }
      harness.settle();
    };
    const expiredAtTick = (): number | undefined => {
      harness.tick();
      harness.settle();
      return harness.changes.at(-1)?.events.length;
    };
    expiredAtTick();
    write('short', 3000, 1);
    expect(expiredAtTick()).toBe(256);
    write('long', 256, 60_000);
    expect(expiredAtTick()).toBe(512);
    write('longer', 512, 60_000);
    expect([expiredAtTick(), expiredAtTick(), expiredAtTick()]).toEqual([1000, 500, 256]);
  });
});

describe('a command that deletes expired keys', () => {
  it('is proposed once per term, even while one from an earlier term is pending', () => {
    const store = new Store();
    const set = { type: 'set', key: byteStringOfText('a'), value: noBytes, ttlMs: 1 } as const;
    store.apply({ index: 1, data: encodeBatch(1000, [set]) });
    const expiry = new Expiry();
    const isDueIn = (term: number) =>
      expiry.nextCommand(store, { term, timeMs: 2000, elapsedMs: 0 })?.type;
    expect([isDueIn(1), isDueIn(1), isDueIn(3)]).toEqual(['expire', undefined, 'expire']);
    expiry.onSettled(1);
    expect(isDueIn(3)).toBeUndefined();
  });
});

describe('the time of a read barrier', () => {
  const leader = { from: 'n2', fromAddress: 'host:2', to: 'n1', toAddress: 'host:1' };
  const three = ['n1', 'n2', 'n3'];

  it("is the leader's clock, which is sent to followers", () => {
    const harness = new ReplicaHarness(three);
    harness.lead();
    const { replica } = harness;
    replica.readBarrier(() => {});
    replica.receive({ ...leader, type: 'readIndex', rpcId: 1, term: replica.term });
    harness.settle();
    expect(replica.barrierTimeMs).toBe(harness.wallOriginMs + harness.now);
    replica.stepDown('it is to answer');
    harness.settle();
    expect(harness.sent.find(({ type }) => type === 'readIndexResponse')).toMatchObject({
      timeMs: replica.barrierTimeMs,
    });
  });

  it.each([
    ['the time reported by the leader', 5000, 5000],
    ['the log time if the leader reports no time', undefined, 0],
  ])('on a follower is %s, regardless of the local clock', (_, timeMs, expected) => {
    const harness = new ReplicaHarness(three);
    const { replica } = harness;
    const log = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0, heartbeat: true };
    replica.receive({ ...leader, ...log, type: 'appendEntries', rpcId: 1, term: 2 });
    replica.readBarrier(() => {});
    harness.settle();
    const rpcId = harness.sent.find(({ type }) => type === 'readIndex')?.rpcId ?? 0;
    replica.receive({ ...leader, type: 'readIndexResponse', rpcId, term: 2, index: 1, timeMs });
    harness.settle();
    expect(replica.barrierTimeMs).toBe(expected);
    expect(replica.timeMs).toBe(timeMs ?? harness.wallOriginMs);
  });
});

it('resumes expiry soon after a slow write, without a tick', () => {
  const harness = new ReplicaHarness(['n1']);
  const { replica } = harness;
  harness.lead();
  for (let at = 0; at < 300; at += 1) {
    const key = byteStringOfText(`${at}`);
    replica.propose({ type: 'set', key, value: Buffer.alloc(0), ttlMs: 10 }, () => {});
  }
  harness.settle();
  harness.tick(20);
  harness.pass(30);
  harness.settle();
  expect(replica.store.keys).toBe(44);
  harness.pass(10);
  harness.settle();
  expect(replica.store.keys).toBe(0);
});

describe('a write of a range', () => {
  const key = byteStringOfText;
  const set = (name: string, ttlMs?: number) =>
    ({ type: 'set', key: key(name), value: Buffer.from('1'), ...(ttlMs && { ttlMs }) }) as const;
  const deleteAll = { type: 'deleteRange', start: key('s/'), end: key('s0') } as const;

  it.each([
    [1000, ['deleteRange', 'same key', 'same sequence', 'other']],
    [5000, ['other', 'deleteRange', 'same key', 'same sequence']],
  ])('with %d overdue keys is answered in the order %j', (count, expected) => {
    const harness = new ReplicaHarness(['n1'], { clusterVersion: clusterVersions.current });
    const { replica } = harness;
    harness.lead();
    for (let at = 0; at < count; at += 1) replica.propose(set(`s/${at}`, 60_000), () => {});
    replica.propose(set('s/alive'), () => {});
    for (let ticks = 0; ticks < 20; ticks += 1) {
      harness.tick();
      harness.settle();
    }
    harness.suspendedMs += 60_000;
    harness.changes.length = 0;
    const [answers, sequence] = [new Map<string, unknown>(), {}];
    const answer = (name: string) => (_: unknown, outcome: unknown) => answers.set(name, outcome);
    replica.propose(deleteAll, answer('deleteRange'), sequence);
    replica.propose(set('s/1'), answer('same key'));
    replica.propose(set('next'), answer('same sequence'), sequence);
    replica.propose(set('other'), answer('other'));
    harness.settle();
    for (let ticks = 0; ticks < 1000 && answers.size < 4; ticks += 1) {
      harness.tick();
      harness.settle();
    }
    expect([...answers.keys()]).toEqual(expected);
    expect(answers.get('deleteRange')).toMatchObject({ deleted: 1 });
    expect(Math.max(...harness.changes.map(({ events }) => events.length))).toBeLessThanOrEqual(
      1000,
    );
    expect(replica.store.keys).toBe(3);
  });

  it('waits for the expiry of the overdue keys of a restore in flight', () => {
    const harness = new ReplicaHarness(['n1'], { clusterVersion: clusterVersions.current });
    const { replica } = harness;
    const restoreId = key('r');
    const keys = Array.from({ length: 3000 }, (_, at) => ({ ...set(`s/${at}`), expiresAtMs: 1 }));
    const runUntil = (isDone: () => boolean) => {
      for (let ticks = 0; ticks < 1000 && !isDone(); ticks += 1) {
        harness.tick();
        harness.settle();
      }
    };
    harness.lead();
    replica.propose({ type: 'stageRestore', restoreId, keys }, () => {});
    runUntil(() => replica.store.clusterVersion === clusterVersions.current);
    let answer: unknown;
    replica.propose({ type: 'finishRestore', restoreId, keys: 3000, revision: 0 }, () => {});
    replica.propose(deleteAll, (_, outcome) => {
      answer = outcome;
    });
    runUntil(() => answer !== undefined);
    expect(answer).toMatchObject({ deleted: 0 });
    const sizes = harness.changes.map(({ events }) => events.length);
    expect(sizes.reduce((sum, size) => sum + size)).toBe(3000);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(1000);
  });

  it('waits until a new leader has applied the entries of earlier ones', () => {
    const mustWait = waitsForExpiry(new Store(), 0, false);
    expect([deleteAll, set('a')].map((command) => mustWait?.(command))).toEqual([true, false]);
  });
});

describe('a lease', () => {
  it.each([3_600_000, -900_000])('lasts its TTL even if the clock jumps by %d ms', (jumpMs) => {
    const harness = new ReplicaHarness(['n1'], { clusterVersion: clusterVersions.current });
    const { replica } = harness;
    const pass = (ms: number) => {
      for (let passed = 0; passed < ms; passed += 20) {
        harness.tick(20);
        harness.settle();
      }
    };
    pass(3000);
    replica.propose({ type: 'grantLease', ttlMs: 5000, owner: byteStringOfText('') }, () => {});
    harness.settle();
    harness.wallOriginMs += jumpMs;
    pass(4980);
    // The next leader would resume from this remaining TTL.
    expect(replica.store.firstLeaseLeftMs).toBe(1000);
    pass(20);
    expect(replica.store.lease(1)).toBeUndefined();
    expect(replica.store.wallMs).toBe(harness.wallOriginMs + harness.now);
    const { appliedIndex } = replica.store;
    pass(5000);
    expect(replica.store.appliedIndex).toBe(appliedIndex);
  });

  it("is not charged for another leader's time, and is charged for fractional milliseconds exactly once", () => {
    const elapsed = new ElapsedTime();
    expect([elapsed.at(100, 1), elapsed.at(101.5, 1)]).toEqual([0, 1]);
    elapsed.onLogged(1);
    expect([elapsed.at(103, 1), elapsed.at(9000, 3), elapsed.at(9004, 3)]).toEqual([2, 0, 4]);
  });
});
