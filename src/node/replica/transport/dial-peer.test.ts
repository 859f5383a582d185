import { once } from 'node:events';
import { createServer, setDefaultAutoSelectFamily } from 'node:net';
import { afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { fakeDns } from '../../../../test/support/fake-dns.ts';
import { until } from '../../../../test/support/poll.ts';
import { PortForward } from '../../../../test/support/processes/port-forward.ts';
import { heartbeat } from '../../../../test/support/transport/example-messages.ts';
import {
  peersOnly,
  some,
  TestPeers,
  testPki,
} from '../../../../test/support/transport/test-transport.ts';
import { parseEndpoint } from '../../../shared/net/host-port.ts';
import { resolver } from '../../../shared/net/resolver.ts';

let peers: TestPeers;

beforeAll(async () => {
  peers = await TestPeers.create();
});

afterEach(async () => {
  await peers.close();
});

describe('the identity of a dialed server', () => {
  it('must match the peer', async () => {
    const one = await peers.start('n1');
    const two = await peers.start('n2');
    one.transport.send(heartbeat(one, { id: 'n3', address: two.address }, 1));
    await until('the failure', () => some(one.failed));
    expect(one.events).toContainEqual(
      expect.objectContaining({ type: 'peerFailed', reason: 'the server is "n2", not "n3"' }),
    );
    expect(two.messages).toEqual([]);
  });

  it('may be a server certificate for the host, as Go nodes use', async () => {
    const server = await peers.pki.issue({ type: 'server', hosts: [] });
    const go = await peers.startWith('go', peersOnly(server));
    const one = await peers.start('n1');
    one.transport.send(heartbeat(one, go, 1));
    const [request] = await until('the request', () => some(go.requests));
    expect(request?.to).toBe('go');
  });

  it('must be signed by the CA, despite NODE_TLS_REJECT_UNAUTHORIZED=0', async () => {
    vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
    onTestFinished(() => void vi.unstubAllEnvs());
    const one = await peers.start('n1');
    const { ca } = await peers.pki.peer('n2');
    const foreign = await (await testPki()).peer('n2');
    const stranger = await peers.startWith('n2', peersOnly({ ...foreign, ca }));
    one.transport.send(heartbeat(one, stranger, 1));
    await until('the failure', () => some(one.failed));
    expect(stranger.messages).toEqual([]);
  });

  it('must be established within the request timeout', async () => {
    const silent = createServer(() => {});
    silent.listen(0, '127.0.0.1');
    await once(silent, 'listening');
    const address = silent.address();
    const port = address !== null && typeof address === 'object' ? address.port : 0;
    const one = await peers.start('n1', { settings: { rpcTimeoutMs: 50 } });
    const to = { id: 'n2', address: `127.0.0.1:${port}` };
    one.transport.send(heartbeat(one, to, 1));
    expect(await until('the failure', () => some(one.failed))).toEqual([1]);
    silent.close();
  });
});

it('uses the configured TLS settings in both directions', async () => {
  const modern = peersOnly({ ...(await peers.pki.peer('n1')), minVersion: 'TLSv1.3' });
  const dated = peersOnly({ ...(await peers.pki.peer('n2')), maxVersion: 'TLSv1.2' });
  const one = await peers.startWith('n1', modern);
  const two = await peers.startWith('n2', dated);
  one.transport.send(heartbeat(one, two, 1));
  two.transport.send(heartbeat(two, one, 1));
  await until('both to fail', () => some([...one.failed, ...two.failed], 2));
  expect([one.messages, two.messages]).toEqual([[], []]);
});

it('sends nothing to a peer whose certificate has been revoked', async () => {
  const security = peersOnly(await peers.pki.peer('n1'));
  const one = await peers.startWith('n1', { ...security, revocationReason: () => 'revoked' });
  const two = await peers.start('n2');
  one.transport.send(heartbeat(one, two, 1));
  await until('the failure', () => some(one.failed));
  expect(one.events).toContainEqual(
    expect.objectContaining({ type: 'peerFailed', reason: 'revoked' }),
  );
  expect(two.messages).toEqual([]);
});

describe('a peer address', () => {
  it.each(['nowhere', 'host:0', 'host:65536', '::1:8400', ''])(
    'of %j fails the request',
    async (address) => {
      const one = await peers.start('n1');
      one.transport.send(heartbeat(one, { id: 'n2', address }, 1));
      await until('the failure', () => some(one.failed));
      expect(one.events).toContainEqual(
        expect.objectContaining({
          type: 'peerFailed',
          reason: `invalid peer address "${address}": expected host:port`,
        }),
      );
    },
  );
});

describe('a peer with a host name', () => {
  it.for(['hangs', 'is another node'])(
    'is reached if its first address %s',
    async (fault, { onTestFinished }) => {
      const one = await peers.start('n1', { settings: { rpcTimeoutMs: 500 } });
      const [two, three] = [await peers.start('n2'), await peers.start('n3')];
      const { port } = parseEndpoint(two.address);
      const first = await PortForward.to(parseEndpoint(three.address), '127.0.0.2', port);
      first.isHung = fault === 'hangs';
      onTestFinished(() => first.close());
      const address = `${fakeDns().add(['127.0.0.2', '127.0.0.1'])}:${port}`;
      await until('a request', () => {
        one.transport.send(heartbeat(one, { id: 'n2', address }, 1));
        return some(two.requests);
      });
      expect(three.requests).toEqual([]);
    },
  );

  it('is reached if its first address refuses, and Node.js tries only one', async ({
    onTestFinished,
  }) => {
    setDefaultAutoSelectFamily(false);
    onTestFinished(() => setDefaultAutoSelectFamily(true));
    const [one, two] = [await peers.start('n1'), await peers.start('n2')];
    const address = `${fakeDns().add(['127.0.0.2', '127.0.0.1'])}:${parseEndpoint(two.address).port}`;
    await until('a request', () => {
      one.transport.send(heartbeat(one, { id: 'n2', address }, 1));
      return some(two.requests);
    });
    expect(two.requests).not.toEqual([]);
  });

  it('is reached at its last address while lookups fail', async () => {
    const [one, two] = [await peers.start('n1'), await peers.start('n2')];
    const dns = fakeDns();
    const host = dns.add(['127.0.0.1']);
    await resolver.resolve(host);
    dns.records.set(host, []);
    const address = `${host}:${parseEndpoint(two.address).port}`;
    await until('a request', () => {
      one.transport.send(heartbeat(one, { id: 'n2', address }, 1));
      return some(two.requests);
    });
    expect(two.requests).not.toEqual([]);
  });

  it('is reported with its lookup if that times out', async () => {
    const one = await peers.start('n1', { settings: { rpcTimeoutMs: 50 } });
    const host = fakeDns().add('silent');
    await expect(one.transport.probe({ id: 'n2', address: `${host}:1` }, 1)).rejects.toThrow(
      `the lookup of ${host} timed out`,
    );
  });
});
