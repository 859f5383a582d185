import { expect, it } from 'vitest';
import {
  alive,
  GossipCore,
  peerEndpoint,
  selfName,
} from '../../../../../test/support/gossip/gossip-core.ts';

function moved(): GossipCore {
  const core = new GossipCore().receive(alive(2), alive(3)).advance(200).forget();
  core.call((now) => core.gossip.moveTo(peerEndpoint(8), now));
  return core;
}

it('announces a new endpoint, and asks the peers what they list', () => {
  const core = moved();
  expect(core.exchanges.map(({ to }) => to.address[3]).sort()).toEqual([2, 3]);
  const own = core
    .advance(200)
    .sentOf('alive')
    .find(({ message }) => message.node === selfName);
  expect(own?.message).toMatchObject({ ...peerEndpoint(8), incarnation: 2 });
  expect(core.sentOf('dead')).toEqual([]);
});

it('makes a peer that lists the former endpoint accept the new one, without a vote', () => {
  const former = alive(1, 1, { node: selfName });
  const core = moved().forget().receive(former).advance(200);
  expect(core.sentOf('query')).toEqual([]);

  const peer = new GossipCore({ name: 'n2', endpoint: peerEndpoint(2) }).receive(former);
  const [release, claim] = core.sent.find(({ to }) => to === 2)?.messages ?? [];
  if (release?.type !== 'dead' || claim?.type !== 'alive') throw new Error('nothing was released');
  // A repeated packet must not report the node as failed again.
  peer.receive(release, claim, release, claim);
  expect(peer.nodeOf(selfName)).toMatchObject({ ...peerEndpoint(8), state: 'alive' });
  expect(peer.eventsOf('memberFailed')).toHaveLength(1);
});

it('does not take its name from a node at another endpoint', () => {
  const core = moved()
    .receive(alive(9, 1, { node: selfName }))
    .advance(200);
  expect(core.sentOf('dead')).toEqual([]);
  expect(core.sentOf('query')).not.toEqual([]);
});
