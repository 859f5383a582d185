import { describe, expect, it } from 'vitest';
import {
  alive,
  dead,
  GossipCore,
  peerEndpoint,
  selfName,
  suspect,
} from '../../../../../test/support/gossip/gossip-core.ts';
import type { IndirectPing, Ping } from '../messages.ts';
import { encodeCoordinate, originCoordinate } from '../serf/coordinates.ts';

const nothing = new Uint8Array();

interface Probed {
  readonly core: GossipCore;
  /** The number of the peer that is probed. */
  readonly target: number;
  readonly ping: Ping;
}

/** Advances the clock until a ping is sent. */
function probed(core: GossipCore): Probed {
  core.forget();
  for (let waited = 0; waited < 3000; waited += 50) {
    const [first] = core.advance(50).sentOf('ping');
    if (first !== undefined) return { core, target: first.to, ping: first.message };
  }
  throw new Error('no ping');
}

function poolOf(...numbers: readonly number[]): GossipCore {
  return new GossipCore().receive(...numbers.map((number) => alive(number)));
}

describe('a probe', () => {
  it('pings the members in turn, once each interval', () => {
    const core = poolOf(2, 3);
    const targets = [1, 2, 3, 4].map(() => {
      const { target, ping } = probed(core);
      core.receive({ type: 'ackResp', seqNo: ping.seqNo, payload: nothing });
      return target;
    });
    expect(targets.slice(0, 2).toSorted()).toEqual([2, 3]);
    expect(targets.slice(2).toSorted()).toEqual([2, 3]);
    expect(core.now).toBeGreaterThan(3000);
    expect(core.now).toBeLessThanOrEqual(4000);
  });

  it('names its target and the address for the ack', () => {
    const { ping, target } = probed(poolOf(2));
    expect(ping).toEqual({
      type: 'ping',
      seqNo: ping.seqNo,
      node: `n${target}`,
      source: { ...peerEndpoint(1), node: selfName },
    });
  });

  it('sends no indirect pings if acknowledged', () => {
    const { core, ping } = probed(poolOf(2, 3));
    core.receive({ type: 'ackResp', seqNo: ping.seqNo, payload: nothing }).forget().advance(900);
    expect([core.sentOf('indirectPing'), core.exchanges, core.eventsOf('memberSuspected')]).toEqual(
      [[], [], []],
    );
  });

  it('without a response sends indirect pings and tries TCP', () => {
    const { core, ping, target } = probed(poolOf(2, 3, 4));
    core.forget().advance(500);
    const helpers = core.sentOf('indirectPing');
    expect(helpers.map(({ to }) => to).toSorted()).toEqual([2, 3, 4].filter((n) => n !== target));
    expect(helpers[0]?.message).toEqual({
      type: 'indirectPing',
      seqNo: ping.seqNo,
      target: peerEndpoint(target),
      node: `n${target}`,
      nack: true,
      source: { ...peerEndpoint(1), node: selfName },
    });
    expect(core.exchanges).toEqual([
      { type: 'tcpPing', id: 1, to: peerEndpoint(target), request: ping, timeoutMs: 500 },
    ]);
  });

  it('requests no nack from a node whose protocol version does not support nacks', () => {
    const core = poolOf(2);
    core.receive(alive(3, 1, { vsn: Buffer.of(1, 3, 2, 2, 5, 5) }));
    let found = probed(core);
    if (found.target === 3) found = probed(core.receive({ ...answerTo(found) }));
    core.advance(500);
    expect(core.sentOf('indirectPing').map(({ message }) => message.nack)).toEqual([false]);
  });

  it('raises no suspicion if an indirect ping succeeds', () => {
    const { core, ping } = probed(poolOf(2, 3));
    core
      .advance(600)
      .receive({ type: 'ackResp', seqNo: ping.seqNo, payload: nothing })
      .advance(400);
    expect(core.eventsOf('memberSuspected')).toEqual([]);
  });

  it('that succeeds only over TCP produces a warning', () => {
    const { core, ping, target } = probed(poolOf(2, 3));
    core
      .advance(500)
      .call((now) =>
        core.gossip.exchangeCompleted(
          1,
          { type: 'ackResp', seqNo: ping.seqNo, payload: nothing },
          now,
        ),
      );
    core.forget().advance(500);
    expect(core.events).toEqual([{ type: 'udpUnreachable', name: `n${target}` }]);
  });

  it('raises a suspicion if no ack arrives', () => {
    const { core, target } = probed(poolOf(2, 3));
    core.advance(500).call((now) => core.gossip.exchangeFailed(1, 'refused', now));
    core.forget().advance(500);
    expect(core.events).toEqual([{ type: 'memberSuspected', name: `n${target}`, from: selfName }]);
  });

  it('worsens the health score for each missing nack, and not at all if every nack arrives', () => {
    const silent = probed(poolOf(2, 3, 4)).core.advance(1000);
    expect(silent.gossip.status().healthScore).toBe(2);
    const { core, ping } = probed(poolOf(2, 3, 4));
    core.advance(600);
    core.receive({ type: 'nackResp', seqNo: ping.seqNo }, { type: 'nackResp', seqNo: ping.seqNo });
    core.advance(400);
    expect(core.gossip.status().healthScore).toBe(0);
    expect(core.eventsOf('memberSuspected').length).toBe(1);
  });

  it('waits longer as local health degrades', () => {
    const core = poolOf(2, 3).receive(suspect(selfName, 'n3'));
    expect(probed(core).core.advance(1950).eventsOf('memberSuspected')).toEqual([]);
    expect(core.advance(50).eventsOf('memberSuspected').length).toBe(1);
  });

  it('sends a suspect node the suspicion', () => {
    const core = poolOf(2, 3, 4, 5).receive(suspect('n2', 'n3'), suspect('n3', 'n2'));
    core.receive(suspect('n4', 'n2'), suspect('n5', 'n2'));
    const { core: after, target } = probed(core);
    const [packet] = after.sent.filter(({ messages }) => messages[0]?.type === 'ping');
    expect(packet?.messages[1]).toEqual(suspect(`n${target}`, selfName));
  });

  it('skips the dead', () => {
    const core = poolOf(2, 3).receive(dead('n2', 'n3'));
    const targets = [1, 2, 3].map(() => {
      const found = probed(core);
      core.receive(answerTo(found));
      return found.target;
    });
    expect(targets).toEqual([3, 3, 3]);
  });

  it("learns the peer's coordinate from the ack", () => {
    const { core, ping, target } = probed(poolOf(2));
    core.now += 30;
    const payload = encodeCoordinate(originCoordinate);
    core.receive({ type: 'ackResp', seqNo: ping.seqNo, payload });
    expect(core.gossip.estimatedRttMs(selfName, `n${target}`)).toBeGreaterThan(0.1);
    expect(core.gossip.estimatedRttMs(selfName, 'nobody')).toBe(undefined);
  });
});

describe('a ping', () => {
  const ping: Ping = { type: 'ping', seqNo: 5, node: selfName, source: undefined };

  it('is acked to its source address with the local coordinate', () => {
    const core = new GossipCore().forget();
    core.receive({ ...ping, source: { ...peerEndpoint(8), node: 'n8' } }, ping);
    const ack = { type: 'ackResp', seqNo: 5, payload: encodeCoordinate(originCoordinate) };
    expect(core.sent).toEqual([
      { to: 8, messages: [ack] },
      { to: 2, messages: [ack] },
    ]);
  });

  it('for another node is not answered', () => {
    const core = new GossipCore().forget().receive({ ...ping, node: 'other' });
    expect(core.sent).toEqual([]);
    const request = { ...ping, node: 'other' };
    expect(core.gossip.serveTcpPing(request)).toBe(undefined);
    expect(core.gossip.serveTcpPing(ping)).toEqual({
      type: 'ackResp',
      seqNo: 5,
      payload: nothing,
    });
  });
});

function answerTo({ ping }: Probed) {
  return { type: 'ackResp', seqNo: ping.seqNo, payload: nothing } as const;
}

const request: IndirectPing = {
  type: 'indirectPing',
  seqNo: 77,
  target: peerEndpoint(5),
  node: 'n5',
  nack: true,
  source: { ...peerEndpoint(8), node: 'n8' },
};

function asked(overrides: Partial<IndirectPing> = {}) {
  const core = new GossipCore()
    .advance(100)
    .forget()
    .receive({ ...request, ...overrides });
  const seqNo = core.sentOf('ping')[0]?.message.seqNo ?? -1;
  return { core, seqNo };
}

describe('an indirect ping', () => {
  it('pings the target with a new sequence number', () => {
    const { core, seqNo } = asked();
    const source = { ...peerEndpoint(1), node: selfName };
    expect(core.sent).toEqual([{ to: 5, messages: [{ type: 'ping', seqNo, node: 'n5', source }] }]);
    expect(seqNo).not.toBe(77);
  });

  it('forwards the ack and sends no nack', () => {
    const { core, seqNo } = asked();
    core
      .forget()
      .receive({ type: 'ackResp', seqNo, payload: Buffer.of(1) })
      .advance(1000);
    expect(core.sent).toEqual([
      { to: 8, messages: [{ type: 'ackResp', seqNo: 77, payload: Buffer.alloc(0) }] },
    ]);
  });

  it('sends a nack when no ack comes in time', () => {
    const { core } = asked();
    core.forget().advance(450);
    expect(core.sent).toEqual([]);
    core.advance(50);
    expect(core.sent).toEqual([{ to: 8, messages: [{ type: 'nackResp', seqNo: 77 }] }]);
  });

  it("sends no nack unless requested, and responds to the packet's sender if no source is given", () => {
    const { core } = asked({ nack: false });
    expect(core.forget().advance(600).sent).toEqual([]);
    const unnamed = asked({ source: undefined }).core.forget().advance(500);
    expect(unnamed.sent.map(({ to }) => to)).toEqual([2]);
  });

  it('is rejected when too many are in flight', () => {
    const core = new GossipCore().forget();
    for (let seqNo = 0; seqNo < 1100; seqNo += 1) core.receive({ ...request, seqNo });
    expect(core.sentOf('ping').length).toBe(1024);
    expect(core.gossip.status().dropped).toBe(76);
  });
});
