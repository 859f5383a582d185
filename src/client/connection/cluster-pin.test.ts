import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { TestServer } from '../../../test/support/server/test-server.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { clusterService, keysService, kvService } from '../../api/services.ts';
import { notLeaderError } from '../../shared/cluster/leader-errors.ts';
import { toCallError, toReadError } from '../routing/call-errors.ts';
import { ClusterPin } from './cluster-pin.ts';
import { Connection } from './connection.ts';
import { createCredentials } from './credentials.ts';

stallProofClockForFile();

const first = '0123456789abcdef';
const second = 'fedcba9876543210';

describe('a client', () => {
  let server: TestServer;
  let pin: ClusterPin;
  let connection: Connection;

  beforeAll(async () => {
    server = await TestServer.start({
      policy: 'p, root, *, consume\np, root, *, produce\np, root, cluster, observe\n',
    });
  });

  afterAll(() => server.stop());

  beforeEach(async () => {
    const { ca, cert, key } = await server.authority.client('root');
    const pem = { ca: Buffer.from(ca), cert: Buffer.from(cert), key: Buffer.from(key) };
    const credentials = createCredentials(pem, { cacert: 'ca', cert: 'cert', key: 'key' });
    pin = new ClusterPin();
    connection = new Connection({ host: '127.0.0.1', port: server.port }, credentials, pin);
    server.node.clusterId = first;
    await connection.ready(soon());
    return () => connection.close();
  });

  it.each([
    ['a response', () => set('a')],
    ['an error', () => expect(get('none')).rejects.toMatchObject({ code: 'NOT_FOUND' })],
    ['a stream', () => firstOfWatch()],
  ])('learns its cluster from %s', async (_, call) => {
    await call();
    expect(pin.id).toBe(first);
  });

  it.each([false, true])(
    'neither reads from nor writes to another cluster; forwards: %s',
    async (forwards) => {
      await set('a');
      Object.assign(connection.session ?? expect.fail(), { forwards });
      const { revision } = server.node;
      server.node.clusterId = second;
      const refusal = {
        code: 'UNAVAILABLE',
        message: `n1 belongs to cluster ${second}, but the client expects cluster ${first}`,
        hint: 'correct the endpoints, or restart the client to use this cluster',
        metadata: { reason: 'other-cluster', cluster_id: second },
      };
      await expect(set('a')).rejects.toMatchObject(refusal);
      await expect(get('a')).rejects.toMatchObject(refusal);
      await expect(firstOfWatch()).rejects.toMatchObject(refusal);
      await expect(status()).rejects.toMatchObject(refusal);
      expect(server.node.revision).toBe(revision);
    },
  );

  it('reads the status of a node without a cluster, but not its keys', async () => {
    await set('a');
    server.node.clusterId = undefined;
    await expect(get('a')).rejects.toMatchObject({
      code: 'UNAVAILABLE',
      message: 'n1 has no cluster ID yet',
      metadata: { reason: 'no-cluster' },
    });
    expect(await status()).toMatchObject({ nodeId: 'n1' });
  });

  it('is not told of a lost quorum by a node that was never a member', async () => {
    const empty = { ...server.node.status() };
    empty.raft = { ...empty.raft, configuration: { servers: [] } };
    const spies = [
      vi.spyOn(server.node, 'status').mockReturnValue(empty),
      vi.spyOn(server.node, 'readBarrier').mockRejectedValue(notLeaderError(undefined)),
    ];
    onTestFinished(() => {
      for (const spy of spies) spy.mockRestore();
    });
    await expect(get('a')).rejects.toMatchObject({
      code: 'NO_LEADER',
      message: 'n1 has no leader because it has not joined a cluster yet',
    });
  });

  it('ignores the second cluster when two respond to its first calls', async () => {
    server.node.put('a', '1');
    const answer = get('a');
    pin.id = second;
    await expect(answer).rejects.toMatchObject({ message: 'the connection was lost' });
  });

  it('also works with clusters that have no ID', async () => {
    server.node.clusterId = undefined;
    await set('a');
    expect(pin.id).toBeUndefined();
  });

  function set(key: string): Promise<object> {
    return told(connection.unary(kvService.set, { key, value: Buffer.from('1') }, soon()));
  }

  function get(key: string): Promise<object> {
    return told(connection.unary(kvService.get, { key }, soon()));
  }

  function status(): Promise<object> {
    return told(connection.unary(clusterService.status, {}, soon()));
  }

  function firstOfWatch(): Promise<object> {
    const watch = connection.stream(keysService.watch, { range: { start: 'a' } }, soon());
    return told(watch.next().finally(() => watch.return()));
  }
});

async function told<Result>(call: Promise<Result>): Promise<Result> {
  try {
    return await call;
  } catch (error) {
    throw toCallError(error, toReadError);
  }
}

function soon(): { readonly perfDeadline: number } {
  return { perfDeadline: performance.now() + 30_000 };
}
