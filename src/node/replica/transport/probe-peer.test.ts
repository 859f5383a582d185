import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import {
  responseEnvelope,
  some,
  TestPeers,
  type TestTransport,
} from '../../../../test/support/transport/test-transport.ts';

let peers: TestPeers;
let leader: TestTransport;
let asked: TestTransport;

beforeAll(async () => {
  peers = await TestPeers.create();
});

beforeEach(async () => {
  leader = await peers.start('n1');
  asked = await peers.start('n2');
});

afterEach(() => peers.close());

describe('a probe', () => {
  it.each([
    [
      'its cluster ID and supported cluster version',
      { clusterId: '0123456789abcdef', clusterVersion: 2 },
      { clusterId: '0123456789abcdef', clusterVersion: 2 },
    ],
    [
      'no cluster ID or version, like the first release',
      {},
      { clusterId: undefined, clusterVersion: 1 },
    ],
  ])('accepts a node that reports %s', async (_, said, found) => {
    const probed = leader.transport.probe(asked, 7);
    const [question] = await until('the question', () => some(asked.requests));
    if (question === undefined) throw new Error('there is no question');
    expect(question).toMatchObject({
      type: 'preVote',
      from: 'n1',
      fromAddress: leader.address,
      term: 7,
      lastLogIndex: 0,
      lastLogTerm: 0,
    });
    asked.transport.send({
      ...responseEnvelope(question),
      ...said,
      type: 'preVoteResponse',
      granted: false,
    });
    expect(await probed).toEqual({ speaksMokv: true, ...found });
    await until('the end of the connection', () => asked.sockets.size === 0 || undefined);
  });

  it('fails if it reaches the wrong node or the node stops', async () => {
    const other = { id: 'n3', address: asked.address };
    await expect(leader.transport.probe(other, 7)).rejects.toThrowError(
      'the server is "n2", not "n3"',
    );
    const probed = leader.transport.probe(asked, 7);
    const refused = expect(probed).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    await until('the question', () => some(asked.requests));
    for (const socket of asked.sockets) socket.destroy();
    await refused;
  });
});
