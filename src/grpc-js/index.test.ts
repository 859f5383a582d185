import { status } from '@grpc/grpc-js';
import { afterEach, describe, expect, it } from 'vitest';
import { clusterForEachTest } from '../../test/support/client/client-cluster.ts';
import { freePorts } from '../../test/support/free-port.ts';
import { until } from '../../test/support/poll.ts';
import { RawClient } from '../../test/support/raw-client.ts';
import { kvService } from '../api/services.ts';
import { MokvError } from '../shared/errors.ts';
import './index.ts';

describe('a grpc-js channel to mokv:///', () => {
  const servers = clusterForEachTest(3);
  const clients: RawClient[] = [];

  afterEach(() => {
    for (const client of clients.splice(0)) client.close();
  });

  function connect(target = `mokv:///${servers.server(1).endpoint}`): RawClient {
    const client = new RawClient(target, servers.home);
    clients.push(client);
    return client;
  }

  function callsOf(method: string): number[] {
    return servers.cluster.servers.map(
      ({ calls }) => calls.filter((call) => call === method).length,
    );
  }

  /** Waits until the client has queried the other servers for a leader. */
  async function othersAreQueried(): Promise<void> {
    const [, before = 0] = callsOf('getServers');
    await until('the others to be asked for a leader', () => {
      const [, queried = 0] = callsOf('getServers');
      return queried > before + 2 || undefined;
    });
  }

  it('discovers all servers, sends writes to the leader and round-robins reads over followers', async () => {
    const client = connect();
    for (let count = 0; count < 4; count += 1) await client.set('a', `${count}`);
    await until('both followers to be reached', async () => {
      await client.unary(kvService.get, { key: 'a' });
      const [, second = 0, third = 0] = callsOf('get');
      return (second > 2 && third > 2) || undefined;
    });
    expect(callsOf('set')).toEqual([4, 0, 0]);
    expect(callsOf('get')[0]).toBe(0);
  });

  it('switches to the new leader after a write fails with NOT_LEADER', async () => {
    const client = connect();
    await client.set('a', '1');
    // Prevent the client from discovering the new leader through the server list.
    for (const server of servers.cluster.servers) {
      server.behavior = (method) => (method === 'getServers' ? 'hang' : 'respond');
    }
    servers.cluster.leader = servers.server(2);
    await expect(client.set('a', '2')).rejects.toMatchObject({ code: status.UNAVAILABLE });
    for (const server of servers.cluster.servers) server.behavior = () => 'respond';
    await client.set('a', '3');
    expect(callsOf('set')).toEqual([2, 0, 1]);
  });

  it('queues writes until there is a new leader', async () => {
    const client = connect();
    await client.set('a', '1');
    servers.server(0).stop();
    await othersAreQueried();
    const write = client.set('a', '2');
    await othersAreQueried();
    servers.cluster.leader = servers.server(1);
    await write;
    expect(callsOf('set')).toEqual([1, 1, 0]);
  });

  it('reads without servers that are down, and uses them again when they are back', async () => {
    const client = connect();
    await client.set('a', '1');
    for (const index of [1, 2]) servers.server(index).stop();
    await client.unary(kvService.get, { key: 'a' });
    expect(callsOf('get')[0]).toBe(1);
    await servers.server(2).start();
    await until('the server that is back to be read from', async () => {
      await client.unary(kvService.get, { key: 'a' });
      return (callsOf('get')[2] ?? 0) > 0 || undefined;
    });
  });

  it.each(['PERMISSION_DENIED', 'UNAUTHENTICATED'] as const)(
    'fails a write with %s, and finds the leader once access is restored',
    async (code) => {
      const rejection = new MokvError(code, 'no access');
      for (const server of servers.cluster.servers) server.behavior = () => rejection;
      const client = connect();
      await expect(client.set('a', '1')).rejects.toMatchObject({ code: status[code] });
      for (const server of servers.cluster.servers) server.behavior = () => 'respond';
      await until('a write to the leader', () => client.set('a', '2').catch(() => undefined));
    },
  );

  it('sends writes to the leader if only another server rejects the credentials', async () => {
    servers.server(1).behavior = () => new MokvError('PERMISSION_DENIED', 'unknown user');
    const client = connect(`mokv:///${servers.server(0).endpoint}`);
    await client.set('a', '1');
    await until('the follower to be queried', () => callsOf('getServers')[1] || undefined);
    await client.set('a', '2');
    expect(callsOf('set')).toEqual([2, 0, 0]);
  });

  it('reports why no server can be reached', async () => {
    const [port] = await freePorts(1);
    const client = connect(`mokv:///127.0.0.1:${port}`);
    await expect(client.set('a', '1')).rejects.toMatchObject({
      code: status.UNAVAILABLE,
      details: expect.stringContaining('ECONNREFUSED'),
    });
  });

  it('rejects an invalid address', () => {
    expect(() => connect('mokv:///127.0.0.1:0')).toThrow('endpoint 1 is not an address');
  });
});
