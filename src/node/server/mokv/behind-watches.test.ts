import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { messagesOf, openStream } from '../../../../test/support/server/grpc-streams.ts';
import { TestServer } from '../../../../test/support/server/test-server.ts';
import { mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import { errorFromStatus } from '../../../api/status.ts';

const { Kind } = mokv.v1.WatchResponse;

describe('a watch at a node that is behind', () => {
  let server: TestServer;

  beforeEach(async () => {
    server = await TestServer.start({ policy: 'p, root, *, consume\n' });
    server.node.put('a', '1');
  });

  afterEach(() => server.stop());

  async function watch(request: mokv.v1.IWatchRequest) {
    const stream = openStream(await server.connectAs('root'), keysService.watch, request);
    /** Returns the watch's messages and its final status code. */
    const timeline = async () => {
      const { error } = await stream.ended;
      const received = stream.messages.map(
        ({ kind, revision, behind }) => `${Kind[kind]} ${revision}${behind ? ' behind' : ''}`,
      );
      return [...received, error && errorFromStatus(error).code];
    };
    return { ...stream, story: timeline };
  }

  it.each([
    ['NO_LEADER', false],
    ['UNAVAILABLE', true],
  ])('receives a resume point and ends with %s', async (code, hasLeader) => {
    const stream = await watch({ range: { prefix: 'a' } });
    await messagesOf(stream, 1);
    server.node.put('b', '');
    Object.assign(server.node, { hasLeader, lagMs: 4000 });
    expect(await stream.story()).toEqual(['CREATED 1', 'PROGRESS 2 behind', code]);
  });

  it.each([{}, { initial: true }, { fromRevision: 2 }])('is rejected with %j', async (request) => {
    server.node.lagMs = 4000;
    expect(await (await watch(request)).story()).toEqual(['UNAVAILABLE']);
  });

  it('replays the available history, then ends even if the node has caught up', async () => {
    server.node.lagMs = 4000;
    const stream = await watch({ fromRevision: 1 });
    await messagesOf(stream, 1);
    server.node.lagMs = 0;
    expect(await stream.story()).toEqual([
      'CREATED 0 behind',
      'CHANGES 1',
      'PROGRESS 1 behind',
      'UNAVAILABLE',
    ]);
  });

  it('stops waiting to start', async () => {
    server.node.readBarrier = () => {
      server.node.lagMs = 4000;
      return new Promise(() => {});
    };
    expect(await (await watch({})).story()).toEqual(['UNAVAILABLE']);
  });

  it('survives an election, during which no watch starts and no progress is sent', async () => {
    const open = await watch({ range: { prefix: 'a' }, progressIntervalMs: 100 });
    await messagesOf(open, 1);
    server.node.hasLeader = false;
    server.node.put('b', '');
    const late = await watch({ fromRevision: 3 });
    let looks = 0;
    const { freshness } = server.node;
    Object.defineProperty(server.node, 'freshness', {
      get: () => {
        looks += 1;
        if (looks < 15) return freshness;
        if (looks === 15) server.node.put('b', '');
        return { ...freshness, isCurrent: true };
      },
    });
    await messagesOf(late, 1);
    expect(looks).toBeGreaterThanOrEqual(15);
    const progress = await until('progress', () => open.messages.find((one) => one.revision > 1));
    expect({ ...progress }).toEqual({ kind: Kind.PROGRESS, revision: 3, events: [] });
  });
});
