import { beforeEach, describe, expect, it } from 'vitest';
import { ReplicaHarness } from '../../../test/support/raft/replica-harness.ts';
import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { byteStringOfText } from '../../shared/keys/byte-string.ts';
import type { Command } from '../kv/commands/command.ts';
import { noBytes } from '../raft/entry.ts';
import { SlewedClock } from './slewed-clock.ts';

const dayMs = 86_400_000;
const key = byteStringOfText('login');
let harness: ReplicaHarness;

describe('a slewed clock', () => {
  it('is not moved by many small steps', () => {
    const clock = new SlewedClock(() => false);
    for (let step = 0; step < 1000; step += 1) clock.at(step * 50, 0);
    expect(clock.at(50_000, 0)).toBe(0);
  });

  it.each([1, -1])('closes a gap of %i minute by 43 s per day', (sign) => {
    const clock = new SlewedClock(() => false);
    const gapMs = sign * 60_000;
    clock.at(0, 0);
    expect(clock.at(dayMs + gapMs, dayMs)).toBe(dayMs + sign * 43_200);
    expect(clock.at(2 * dayMs + gapMs, 2 * dayMs)).toBe(2 * dayMs + gapMs);
  });
});

describe('a leader whose wall clock steps', () => {
  beforeEach(() => {
    harness = new ReplicaHarness(['n1'], { clusterVersion: clusterVersions.current });
    harness.wallOriginMs = 100 * dayMs;
    pass(20);
    write(set('other'));
  });

  it('expires a key after its TTL, and does not treat it as overdue before', () => {
    write(set('login', 10_000));
    harness.wallOriginMs += 2 * dayMs;
    write(set('other'));
    harness.replica.readBarrier(() => {});
    pass(9900);
    expect(harness.replica.barrierTimeMs).toBeLessThan(storedKey()?.expiresAtMs ?? 0);
    pass(100);
    expect(storedKey()).toBeUndefined();
  });

  it('keeps a key whose write is still in flight', () => {
    harness.replica.propose(set('login', dayMs), () => {});
    harness.turn();
    harness.wallOriginMs += 2 * dayMs;
    pass(20);
    pass(20);
    expect(storedKey()).toBeDefined();
  });

  it('keeps the retained versions of a deleted key', () => {
    write({ type: 'setRetention', prefix: key, versions: 2, deletedMs: dayMs });
    write(set('login'));
    write({ type: 'delete', key });
    harness.wallOriginMs += 2 * dayMs;
    pass(20);
    expect(harness.replica.store.view().retention.kept.bytes).toBeGreaterThan(0);
  });

  it.each([2, -2])('has the right time again after a step of %i days is undone', (days) => {
    write(set('login', dayMs));
    harness.wallOriginMs += days * dayMs;
    pass(20);
    harness.wallOriginMs -= days * dayMs;
    write(set('other'));
    expect(storedKey()).toBeDefined();
    expect(harness.replica.store).toMatchObject({ timeMs: wallMs(), wallMs: wallMs() });
  });

  it('timestamps writes with a clock that was set back', () => {
    write(set('login', dayMs));
    harness.wallOriginMs -= 2 * dayMs;
    write(set('other'));
    expect(harness.replica.store.wallMs).toBe(wallMs());
  });

  it('adopts a lasting correction once no key has a TTL', () => {
    write(set('login', 1000));
    harness.wallOriginMs += 2 * dayMs;
    pass(1000);
    write(set('login', 1000));
    expect(harness.replica.store.wallMs).toBe(wallMs());
    expect(storedKey()?.expiresAtMs).toBe(wallMs() + 1000);
  });

  it('counts the time that the machine was suspended', () => {
    write(set('login', dayMs));
    harness.suspendedMs += dayMs;
    pass(20);
    expect(storedKey()).toBeUndefined();
  });
});

it('starts from the wall clock again after another node has led', () => {
  harness = new ReplicaHarness(['n1', 'n2', 'n3']);
  harness.lead();
  pass(20);
  harness.wallOriginMs += dayMs;
  expect(harness.replica.timeMs).toBe(wallMs() - dayMs);
  const envelope = { from: 'n2', fromAddress: 'host:2', to: 'n1', toAddress: 'host:1', term: 9 };
  const empty = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0, heartbeat: true };
  harness.replica.receive({ ...envelope, ...empty, type: 'appendEntries', rpcId: 7 });
  harness.lead();
  expect(harness.replica.timeMs).toBe(wallMs());
});

function set(name: string, ttlMs = 0): Command {
  return { type: 'set', key: byteStringOfText(name), value: noBytes, ttlMs };
}

function write(command: Command): void {
  harness.replica.propose(command, () => {});
  harness.settle();
}

function pass(ms: number): void {
  harness.tick(ms);
  harness.settle();
  expect(harness.failures).toEqual([]);
}

function storedKey() {
  return harness.replica.store.get(key);
}

function wallMs(): number {
  return harness.wallOriginMs + harness.now;
}
