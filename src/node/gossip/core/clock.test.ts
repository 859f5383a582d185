import { describe, expect, it } from 'vitest';
import {
  alive,
  GossipCore,
  selfName,
  suspect,
} from '../../../../test/support/gossip/gossip-core.ts';

/** Ticks until a ping is sent. */
function probing(): GossipCore {
  const core = new GossipCore().receive(alive(2), alive(3), alive(4), alive(5));
  while (core.sentOf('ping').length === 0) core.advance(50);
  return core.forget();
}

/** Simulates a process stall, then runs the timers. */
function stall(core: GossipCore, ms: number): GossipCore {
  core.now += ms;
  core.call((now) => core.gossip.tick(now));
  return core;
}

describe('after a process stall', () => {
  it('a probe continues as if 300 ms had not passed', () => {
    const core = stall(probing(), 300).advance(450);
    expect(core.sentOf('indirectPing')).toEqual([]);
    expect(core.advance(50).sentOf('indirectPing').length).toBe(3);
    expect(core.gossip.status().healthScore).toBe(1);
  });

  it('a probe ends without a result if the pause was longer', () => {
    const core = stall(probing(), 9000);
    expect(core.events).toEqual([]);
    expect(core.sentOf('indirectPing')).toEqual([]);
    expect(core.gossip.status().healthScore).toBe(1);
  });

  it('suspicions continue as if the time had not passed', () => {
    const core = new GossipCore().receive(alive(2), alive(3), suspect('n2', 'n3')).advance(1000);
    stall(core, 60_000);
    expect(core.statusOf('n2')).toBe('alive');
    core.advance(2950);
    expect(core.statusOf('n2')).toBe('alive');
    expect(core.advance(50).statusOf('n2')).toBe('failed');
  });

  it('a short pause changes nothing', () => {
    const core = stall(probing(), 120);
    expect(core.gossip.status().healthScore).toBe(0);
    expect(core.advance(400).sentOf('indirectPing').length).toBe(3);
  });

  it('periodic tasks run once and skip missed intervals', () => {
    const core = stall(probing(), 60_000);
    expect(core.sentOf('ping').length).toBe(1);
  });

  it('an older timestamp is treated as the latest', () => {
    const core = probing();
    core.now -= 5000;
    core.receive(suspect(selfName, 'n2')).advance(5000);
    expect(core.eventsOf('refuted').length).toBe(1);
    expect(core.sentOf('indirectPing')).toEqual([]);
  });
});
