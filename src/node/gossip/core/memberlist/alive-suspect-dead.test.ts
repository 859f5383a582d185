import { describe, expect, it } from 'vitest';
import {
  alive,
  dead,
  GossipCore,
  peerEndpoint,
  selfName,
  suspect,
  validVsn,
} from '../../../../../test/support/gossip/gossip-core.ts';
import { encodeTags } from '../codec/tags.ts';

const web = encodeTags(new Map([['role', 'web']]));

describe('an alive message', () => {
  it('adds an unknown node as a member, and is rebroadcast', () => {
    const core = new GossipCore().forget().receive(alive(2, 7, { meta: web }));
    const member = {
      name: 'n2',
      ...peerEndpoint(2),
      tags: new Map([['role', 'web']]),
      status: 'alive',
      statusLTime: 0,
      incarnation: 7,
      vsn: validVsn,
    };
    expect(core.events).toEqual([{ type: 'memberJoin', member }]);
    expect(core.records).toEqual([{ type: 'alive', name: 'n2', endpoint: peerEndpoint(2) }]);
    core.advance(200);
    expect(core.sentOf('alive')).toEqual([{ to: 2, message: alive(2, 7, { meta: web }) }]);
  });

  it('changes nothing unless its incarnation is newer', () => {
    const core = new GossipCore()
      .receive(alive(2, 7))
      .forget()
      .receive(alive(2, 7, { meta: web }));
    expect([core.events, core.nodeOf('n2')?.meta]).toEqual([[], alive(2).meta]);
    core.receive(alive(2, 8, { meta: web }));
    expect(core.eventsOf('memberUpdate').map(({ member }) => member.tags.get('role'))).toEqual([
      'web',
    ]);
  });

  it('clears a suspicion only at a newer incarnation', () => {
    const core = new GossipCore().receive(alive(2), suspect('n2', 'n3'), alive(2, 1));
    expect(core.nodeOf('n2')?.state).toBe('suspect');
    core.receive(alive(2, 2));
    expect(core.nodeOf('n2')?.state).toBe('alive');
  });

  it('revives a dead node at a newer incarnation', () => {
    const core = new GossipCore()
      .receive(alive(2, 3), dead('n2', 'n3', 3))
      .forget()
      .receive(alive(2, 4));
    expect(core.events.map(({ type }) => type)).toEqual(['memberJoin']);
    expect(core.statusOf('n2')).toBe('alive');
  });

  it('is ignored when it is older than the last message about the dead node', () => {
    const core = new GossipCore().receive(alive(2, 3), dead('n2', 'n3', 3));
    core.receive(dead('n2', 'n4', 9), alive(2, 9));
    expect([core.nodeOf('n2')?.state, core.nodeOf('n2')?.incarnation]).toEqual(['dead', 9]);
    core.receive(alive(2, 10));
    expect(core.nodeOf('n2')?.state).toBe('alive');
  });

  it('from a restarted node considered dead triggers a dead message for it to refute', () => {
    const core = new GossipCore().receive(alive(2, 100), dead('n2', 'n3', 100)).advance(2000);
    core.forget().receive(alive(2, 1), alive(2, 1));
    expect(core.sent).toEqual([{ to: 2, messages: [dead('n2', selfName, 100)] }]);
  });

  it.each([
    ['no versions', { vsn: Buffer.alloc(0) }],
    ['three bytes of versions', { vsn: Buffer.of(1, 5, 2) }],
    ['versions of zero', { vsn: Buffer.alloc(6) }],
    ['incarnation 0', { incarnation: 0 }],
  ])('with %s is ignored', (_, overrides) => {
    const core = new GossipCore().forget().receive(alive(2, 1, overrides));
    expect([core.events, core.nodeOf('n2')]).toEqual([[], undefined]);
  });

  it('with an absurdly high incarnation is ignored', () => {
    const core = new GossipCore().receive(alive(2, 1), alive(2, 0xffff_ffff));
    expect(core.nodeOf('n2')?.incarnation).toBe(1);
  });

  describe('about this node', () => {
    it('is refuted when it claims other tags at our incarnation', () => {
      const core = new GossipCore().receive(alive(2)).forget();
      core.receive(alive(1, 1, { node: selfName, meta: web })).advance(200);
      expect(core.events).toEqual([{ type: 'refuted', incarnation: 2, accuser: selfName }]);
      expect(core.records).toEqual([{ type: 'incarnation', incarnation: 2 }]);
      expect(core.sentOf('alive')[0]?.message.incarnation).toBe(2);
    });

    it('is refuted when it is from before a restart and has a higher incarnation', () => {
      const core = new GossipCore().receive(alive(1, 50, { node: selfName }));
      expect(core.gossip.status().incarnation).toBe(51);
    });

    it('that only repeats our own message, or is older, changes nothing', () => {
      const core = new GossipCore().receive(alive(1, 50, { node: selfName })).forget();
      core.receive(alive(1, 51, { node: selfName }), alive(1, 1, { node: selfName, meta: web }));
      expect([core.gossip.status().incarnation, core.events]).toEqual([51, []]);
    });
  });

  describe('from another address', () => {
    const moved = { ...peerEndpoint(9) };

    it('is a name conflict while the node with this name is alive', () => {
      const core = new GossipCore()
        .receive(alive(2))
        .forget()
        .receive(alive(2, 5, moved));
      const conflict = { name: 'n2', known: peerEndpoint(2), claimed: peerEndpoint(9) };
      expect(core.events).toEqual([{ type: 'nameConflict', ...conflict }]);
      expect(core.nodeOf('n2')?.address).toEqual(peerEndpoint(2).address);
    });

    it("updates a dead node's address, unless the message predates its death", () => {
      const core = new GossipCore().receive(alive(2, 5), dead('n2', 'n3', 5)).forget();
      core.receive(alive(2, 5, moved));
      const told = core.sentOf('dead').map(({ to }) => to);
      expect([core.nodeOf('n2')?.state, new Set(told)]).toEqual(['dead', new Set([9])]);
      core.receive(alive(2, 6, moved));
      const { address, state } = core.nodeOf('n2') ?? {};
      expect([address, state]).toEqual([moved.address, 'alive']);
    });

    it('updates the address of a node that left, regardless of incarnation', () => {
      const core = new GossipCore().receive(alive(2, 5), dead('n2', 'n2', 5), alive(2, 1, moved));
      const { address, incarnation, state } = core.nodeOf('n2') ?? {};
      expect([address, incarnation, state]).toEqual([moved.address, 1, 'alive']);
    });

    it('compares raw bytes, so an IPv4-mapped address counts as different', () => {
      const mapped = Buffer.concat([Buffer.alloc(10), Buffer.of(0xff, 0xff, 10, 0, 0, 2)]);
      const core = new GossipCore()
        .receive(alive(2))
        .forget()
        .receive(alive(2, 5, { address: mapped }));
      expect(core.events.map(({ type }) => type)).toEqual(['nameConflict']);
    });
  });
});

/** A pool whose peers never respond. Probes do not interfere within the first second. */
function poolOf(peers: number): GossipCore {
  const core = new GossipCore();
  for (let number = 2; number < 2 + peers; number += 1) core.receive(alive(number));
  return core.forget();
}

describe('a suspicion', () => {
  it('is rebroadcast, and the node is dead when it does not refute it', () => {
    const core = poolOf(2).receive(suspect('n2', 'n3'));
    expect(core.events).toEqual([{ type: 'memberSuspected', name: 'n2', from: 'n3' }]);
    core.advance(3950);
    expect(core.statusOf('n2')).toBe('alive');
    core.advance(50);
    expect(core.statusOf('n2')).toBe('failed');
    expect(core.nodeOf('n2')?.state).toBe('dead');
  });

  it('lasts long in a larger pool, and gets shorter with each confirmation', () => {
    const core = poolOf(5).receive(suspect('n2', 'n3')).advance(5000);
    expect(core.statusOf('n2')).toBe('alive');
    core.receive(suspect('n2', 'n4'), suspect('n2', 'n5')).advance(50);
    expect(core.statusOf('n2')).toBe('failed');
  });

  it('is rebroadcast only when it is a new confirmation', () => {
    const core = poolOf(5).receive(suspect('n2', 'n3'), suspect('n2', 'n3'), suspect('n2', 'n4'));
    core.advance(400);
    const passedOn = new Set(core.sentOf('suspect').map(({ message }) => message.from));
    expect([...passedOn]).toEqual(['n4']);
  });

  it.each([
    ['with an old incarnation', suspect('n2', 'n3', 4)],
    ['about an unknown node', suspect('n9', 'n3', 5)],
    ['with an implausibly high incarnation', suspect('n2', 'n3', 0xffff_ffff)],
  ])('%s is ignored', (_, message) => {
    const core = new GossipCore().receive(alive(2, 5)).forget().receive(message);
    expect([core.events, core.nodeOf('n2')?.state]).toEqual([[], 'alive']);
  });

  it('about this node is refuted immediately and worsens its health score', () => {
    const core = poolOf(2)
      .receive(suspect(selfName, 'n2', 1))
      .advance(200);
    expect(core.events).toEqual([{ type: 'refuted', incarnation: 2, accuser: 'n2' }]);
    expect(core.sentOf('alive')[0]?.message).toMatchObject({ node: selfName, incarnation: 2 });
    expect(core.gossip.status().healthScore).toBe(1);
  });

  it('about this node that was refuted before is refuted again, but not for each copy', () => {
    const core = poolOf(2)
      .receive(suspect(selfName, 'n2', 1))
      .advance(3000)
      .forget();
    core.receive(suspect(selfName, 'n3', 1), suspect(selfName, 'n2', 1)).advance(900);
    expect(new Set(core.sentOf('alive').map(({ message }) => message.incarnation))).toEqual(
      new Set([2]),
    );
    expect(core.sentOf('alive').length).toBeLessThanOrEqual(4);
    core
      .forget()
      .receive(suspect(selfName, 'n3', 1))
      .advance(50);
    expect([core.events, core.gossip.status().incarnation]).toEqual([[], 2]);
  });
});

describe('a dead message', () => {
  it('from another node marks the member failed', () => {
    const core = poolOf(2).receive(dead('n2', 'n3'));
    expect(core.events.map(({ type }) => type)).toEqual(['memberFailed']);
    expect(core.records).toEqual([{ type: 'notAlive', name: 'n2' }]);
  });

  it('from the node itself, after a leave intent, marks the member left', () => {
    const core = poolOf(2);
    core.receiveSerf({ type: 'leaveIntent', ltime: 5, node: 'n2', prune: false });
    expect(core.statusOf('n2')).toBe('leaving');
    core.receive(dead('n2', 'n2'));
    expect(core.events.map(({ type }) => type)).toEqual(['memberLeave']);
    expect([core.statusOf('n2'), core.nodeOf('n2')?.state]).toEqual(['left', 'left']);
  });

  it('about this node is refuted', () => {
    const core = poolOf(2).receive(dead(selfName, 'n2', 7));
    expect(core.gossip.status().incarnation).toBe(8);
  });

  it('is rebroadcast once', () => {
    const core = poolOf(2).receive(dead('n2', 'n3'), dead('n2', 'n4')).advance(200);
    const from = new Set(core.sentOf('dead').map(({ message }) => message.from));
    expect([...from]).toEqual(['n3']);
  });
});
