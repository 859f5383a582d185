import { describe, expect, it } from 'vitest';
import {
  alive,
  dead,
  GossipCore,
  listed,
  peerEndpoint,
  pushPull,
  selfName,
} from '../../../../../test/support/gossip/gossip-core.ts';
import type { PushPull } from '../messages.ts';

function joining(...numbers: readonly number[]): GossipCore {
  const core = new GossipCore().advance(100).forget();
  core.call((now) => core.gossip.join(numbers.map(peerEndpoint), now));
  return core;
}

function answered(core: GossipCore, id: number, reply: PushPull): GossipCore {
  core.call((now) => core.gossip.exchangeCompleted(id, reply, now));
  return core;
}

const reply = pushPull([listed(2, 'alive'), listed(3, 'alive')], { ltime: 12, eventLTime: 5 });

describe('joining', () => {
  it('starts a push/pull with every address except its own', () => {
    const core = joining(2, 1, 3);
    const asked = core.exchanges.map(({ to, request, timeoutMs }) => {
      return [to.address[3], request.type === 'pushPull' && request.isJoin, timeoutMs];
    });
    expect(asked).toEqual([
      [2, true, 10_000],
      [3, true, 10_000],
    ]);
  });

  it('merges the response and announces itself once, with the clock of the pool', () => {
    const core = joining(2, 3);
    answered(answered(core, 1, reply), 2, reply).advance(250);
    expect(core.eventsOf('joined')).toEqual([
      { type: 'joined', endpoint: peerEndpoint(2), nodes: 2 },
      { type: 'joined', endpoint: peerEndpoint(3), nodes: 2 },
    ]);
    const ltimes = core.sentOf('joinIntent').map(({ message }) => message.ltime);
    expect([...new Set(ltimes)]).toEqual([12]);
    expect(core.gossip.members().map(({ name }) => name)).toEqual([selfName, 'n2', 'n3']);
  });

  it('announces itself again when the clock of the pool turns out to be ahead', () => {
    const core = answered(joining(2), 1, reply).advance(1500);
    core.receiveSerf({ type: 'leaveIntent', node: 'n9', ltime: 40, prune: false }).forget();
    core.advance(1000);
    expect(core.sentOf('joinIntent')[0]?.message.ltime).toBe(41);
  });

  it('ignores events from before the join', () => {
    const events = [{ ltime: 4, events: [{ name: 'old', payload: Buffer.of() }] }];
    const core = joining(2);
    answered(core, 1, pushPull([], { eventLTime: 5, events }));
    core.receiveSerf({
      type: 'userEvent',
      ltime: 4,
      name: 'old2',
      payload: Buffer.of(),
      coalesce: true,
    });
    core.receiveSerf({
      type: 'userEvent',
      ltime: 5,
      name: 'new',
      payload: Buffer.of(),
      coalesce: true,
    });
    expect(core.eventsOf('userEvent').map(({ name }) => name)).toEqual(['new']);
  });

  it('that fails is reported, and retried while this node is alone', () => {
    const core = joining(2);
    core.call((now) => core.gossip.exchangeFailed(1, 'refused', now));
    expect(core.events).toEqual([
      { type: 'joinFailed', endpoint: peerEndpoint(2), reason: 'refused' },
    ]);
    expect(core.forget().advance(900).exchanges).toEqual([]);
    expect(core.advance(100).exchanges.map(({ to }) => to)).toEqual([peerEndpoint(2)]);
    expect(core.forget().advance(9000).exchanges).toEqual([]);
  });

  it('retries a non-member seed with backoff, in case it starts late or the pool was partitioned', () => {
    const core = answered(joining(9), 1, reply);
    const triedAt: number[] = [];
    for (let second = 1; second <= 40 * 60; second += 1) {
      core
        .forget()
        .receive(alive(2, 10 + second), alive(3, 10 + second))
        .advance(1000);
      for (const { id, to } of core.exchanges) {
        if (to.address[3] === 9) triedAt.push(second);
        core.call((now) => core.gossip.exchangeFailed(id, 'refused', now));
      }
    }
    expect(triedAt).toEqual([1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 1624, 2224]);
  });
});

describe('starting with a snapshot file', () => {
  const previous = [2, 3].map((number) => ({ name: `n${number}`, endpoint: peerEndpoint(number) }));
  const restored = { incarnation: 6, clock: 20, eventClock: 30, queryClock: 40, previous };

  it('continues with a higher incarnation and later clocks', () => {
    const core = new GossipCore({ restored });
    expect(core.gossip.status()).toMatchObject({
      incarnation: 7,
      clock: 21,
      eventClock: 31,
      queryClock: 41,
    });
    expect(core.records[0]).toEqual({ type: 'incarnation', incarnation: 7 });
  });

  it('tries previously alive members in order until one responds', () => {
    const core = new GossipCore({ restored });
    expect(core.exchanges.length).toBe(1);
    core.call((now) => core.gossip.exchangeFailed(1, 'refused', now));
    expect(core.exchanges.map(({ to }) => to.address[3]).toSorted()).toEqual([2, 3]);
    core.forget();
    answered(core, 2, reply);
    expect(core.events.filter(({ type }) => type === 'joined').length).toBe(1);
    expect(core.exchanges).toEqual([]);
  });

  it('keeps retrying them while it has no peers, without waiting for an unresponsive one', () => {
    const core = new GossipCore({ restored }).advance(1000);
    expect(core.exchanges.map(({ to }) => to.address[3]).toSorted()).toEqual([2, 3]);
    for (const { id } of core.exchanges) {
      core.call((now) => core.gossip.exchangeFailed(id, 'refused', now));
    }
    expect(core.forget().advance(2000).exchanges.length).toBeGreaterThan(1);
  });

  it('ignores events and queries from before the restart', () => {
    const core = new GossipCore({ restored }).forget();
    core.receiveSerf({
      type: 'userEvent',
      ltime: 30,
      name: 'old',
      payload: Buffer.of(),
      coalesce: true,
    });
    core.receiveSerf({
      type: 'userEvent',
      ltime: 31,
      name: 'new',
      payload: Buffer.of(),
      coalesce: true,
    });
    expect(core.eventsOf('userEvent').map(({ name }) => name)).toEqual(['new']);
  });
});

describe('reconnecting', () => {
  it('retries failed members and marks them alive when they respond', () => {
    const core = new GossipCore().receive(alive(2), dead('n2', 'n3')).forget().advance(30_000);
    const [attempt] = core.exchanges;
    expect([attempt?.to, attempt?.type]).toEqual([peerEndpoint(2), 'pushPull']);
    const reply = pushPull([listed(2, 'alive', { incarnation: 2 })]);
    core.call((now) => core.gossip.exchangeCompleted(attempt?.id ?? 0, reply, now));
    expect(core.statusOf('n2')).toBe('alive');
  });

  it('retries less often when many other members can also retry', () => {
    const core = new GossipCore();
    let tries = 0;
    for (let round = 0; round < 60; round += 1) {
      for (let number = 2; number < 12; number += 1) core.receive(alive(number, 1 + round));
      if (round === 0) core.receive(alive(99), dead('n99', 'n3'));
      core.forget().advance(30_000);
      for (const { id, to, type } of core.exchanges) {
        if (to.address[3] === 99) tries += 1;
        core.call((now) => core.gossip.exchangeFailed(id, `${type} refused`, now));
      }
    }
    expect(tries).toBeGreaterThan(0);
    expect(tries).toBeLessThan(40);
  });

  it('tries an address supplied by the owner once, and joins through it if it has no peers', () => {
    const core = new GossipCore().forget();
    core.call((now) => core.gossip.reconnect([2, 2, 1].map(peerEndpoint), now));
    expect(core.exchanges.map(({ to }) => to)).toEqual([peerEndpoint(2)]);
    core.call((now) => core.gossip.exchangeFailed(1, 'refused', now));
    expect(core.forget().advance(5000).exchanges).toEqual([]);
    core.call((now) => core.gossip.reconnect([peerEndpoint(2)], now));
    expect(answered(core, 2, reply).eventsOf('joined').length).toBe(1);
  });

  it('does not try members that have left', () => {
    const core = new GossipCore().receive(alive(2));
    core.receiveSerf({ type: 'leaveIntent', node: 'n2', ltime: 5, prune: false });
    core.receive(dead('n2', 'n2')).forget().advance(120_000);
    expect(core.exchanges).toEqual([]);
  });
});
