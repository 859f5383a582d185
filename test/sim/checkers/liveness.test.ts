import { describe, expect, it } from 'vitest';
import { defaultRaftSettings } from '../../../src/node/raft/settings.ts';
import { Liveness } from './liveness.ts';

const hangs = Number.POSITIVE_INFINITY;
const ordinary = (ms: number) => ({ ms, mayBeThrottled: false });
const throttled = (ms: number) => ({ ms, mayBeThrottled: true });

/** Three voters, with node 'a' as the previous leader. `lost` lists links that drop large messages, such as 'ab'. */
function livenessOf(disks: Readonly<Record<string, number>>, lost: readonly string[] = []) {
  const up = Object.entries(disks).map(([id, slowMs]) => {
    const reached = Object.keys(disks).filter((to) => !lost.includes(id + to));
    return { id, slowMs, reaches: new Set(reached) };
  });
  const profile = { settings: defaultRaftSettings, latencyMeanMs: 1, syncMeanMs: 0 };
  const hasSlowMember = up.some(({ slowMs }) => slowMs > 0 && slowMs !== hangs);
  return new Liveness({ voters: 3, up, leader: 'a', hasSlowMember }, profile);
}

describe('Liveness (I26 to I28)', () => {
  it.each([
    ["the leader's disk hangs", livenessOf({ a: hangs, b: 0, c: 0 }), 30_000],
    ['the leader cannot reach any peer', livenessOf({ a: 0, b: 0, c: 0 }, ['ab', 'ac']), 30_000],
    ['the only majority has a slow disk', livenessOf({ b: 0, c: 1000 }), 70_000],
  ])('bounds write latency when %s', (_, liveness, boundMs) => {
    expect(() => liveness.waited(ordinary(boundMs))).not.toThrow();
    expect(() => liveness.waited(ordinary(boundMs + 1))).toThrow(/I26/);
    expect(() => liveness.leaderChanged('b')).not.toThrow();
  });

  it.each([
    ['two disks hang', livenessOf({ a: 0, b: hangs, c: hangs })],
    ['the link between the last two drops in one direction', livenessOf({ a: 0, b: 0 }, ['ba'])],
  ])('requires no progress when %s', (_, liveness) => {
    expect(() => liveness.waited(ordinary(1e9))).not.toThrow();
  });

  it('allows no extra latency for a slow follower', () => {
    const liveness = livenessOf({ a: 0, b: 0, c: 5000 });
    expect(() => liveness.waited(ordinary(100))).toThrow(/I27/);
    expect(() => liveness.leaderChanged('a')).toThrow(/I27/);
  });

  it('allows bounded backpressure for a slow follower', () => {
    const slow = livenessOf({ a: 0, b: 0, c: 200 });
    expect(() => slow.waited(throttled(15_000))).not.toThrow();
    expect(() => slow.waited(throttled(15_100))).toThrow(/I27/);
  });

  it.each([
    ['whose disk hangs', livenessOf({ a: 0, b: 0, c: hangs })],
    ['that receives no entries', livenessOf({ a: 0, b: 0, c: 0 }, ['ac'])],
  ])('allows backpressure for a follower %s only until the leader can notice', (_, liveness) => {
    expect(() => liveness.waited(throttled(3000))).not.toThrow();
    expect(() => liveness.waited(throttled(3300))).toThrow(/I27/);
    expect(() => liveness.waited(ordinary(100))).toThrow(/I27/);
  });

  it('detects a leader change when all disks are equally slow', () => {
    expect(() => livenessOf({ a: 900, b: 900, c: 900 }).leaderChanged('a')).toThrow(/I28/);
  });
});
