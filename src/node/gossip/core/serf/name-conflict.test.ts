import { describe, expect, it } from 'vitest';
import {
  alive,
  GossipCore,
  peerEndpoint,
  selfName,
  validVsn,
} from '../../../../../test/support/gossip/gossip-core.ts';
import { encodeSerfMessage } from '../codec/serf-codec.ts';
import type { Ping } from '../messages.ts';

const claim = alive(9, 5, { node: selfName });

function contested() {
  const core = new GossipCore()
    .receive(alive(2), alive(3), alive(4))
    .advance(200)
    .forget()
    .receive(claim);
  const query = core.advance(200).sentOf('query')[0]?.message;
  const vote = (from: string, believed: number) => {
    const about = { name: selfName, ...peerEndpoint(believed), tags: new Map(), status: 1 };
    const member = { ...about, vsn: validVsn };
    const payload = encodeSerfMessage({ type: 'conflictResponse', member });
    core.receiveSerf({
      type: 'queryResponse',
      ltime: query?.ltime ?? 0,
      id: query?.id ?? 0,
      from,
      isAck: false,
      payload,
    });
  };
  return { core, query, vote };
}

/** Advances past the vote and returns this node's ping to the conflicting address. */
function pingOfRival(core: GossipCore): Ping {
  core.forget().advance(4000);
  const pings = core.sentOf('ping').filter(({ message }) => message.node === selfName);
  expect(pings.map(({ to }) => to)).toContain(9);
  const ping = pings.at(-1)?.message;
  if (ping === undefined) throw new Error('the other address was not pinged');
  return ping;
}

describe("this node's name, claimed by another address", () => {
  it('starts a vote', () => {
    const { core, query } = contested();
    expect(core.eventsOf('nameConflict')).toEqual([
      { type: 'nameConflict', name: selfName, known: peerEndpoint(1), claimed: peerEndpoint(9) },
    ]);
    expect([query?.name, query?.payload]).toEqual(['_serf_conflict', Buffer.from(selfName)]);
  });

  it('is lost when the majority votes for the other address and a node responds there', () => {
    const { core, vote } = contested();
    vote('n2', 9);
    vote('n3', 9);
    vote('n4', 1);
    const ping = pingOfRival(core);
    core.receive({ type: 'ackResp', seqNo: ping.seqNo, payload: Buffer.of() });
    expect(core.eventsOf('nameLost')).toEqual([{ type: 'nameLost', votes: 1, answers: 3 }]);
    expect(core.eventsOf('queryFinished')).toEqual([]);
    expect(core.forget().advance(5000).eventsOf('nameLost')).toEqual([]);
  });

  it('is reclaimed repeatedly while that address is unresponsive, since this node has moved', () => {
    const { core, vote } = contested();
    vote('n2', 9);
    vote('n3', 9);
    pingOfRival(core);
    const claims = core.forget().advance(1200).sentOf('alive');
    expect(claims.map(({ message }) => message.node)).toContain(selfName);
    expect(core.sentOf('query').length).toBeGreaterThan(0);
    expect(core.eventsOf('nameLost')).toEqual([]);
  });

  it('is kept if the majority agrees or no member votes', () => {
    const { core, vote } = contested();
    vote('n2', 1);
    vote('n3', 1);
    vote('n4', 9);
    expect(core.advance(4000).eventsOf('nameLost')).toEqual([]);
    expect(contested().core.advance(4000).eventsOf('nameLost')).toEqual([]);
  });

  it('starts only one vote at a time', () => {
    const { core } = contested();
    core.forget().receive(claim, claim).advance(1000);
    const ids = new Set(core.sentOf('query').map(({ message }) => message.id));
    expect(ids.size).toBeLessThanOrEqual(1);
  });
});
