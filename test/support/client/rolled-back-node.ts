import { onTestFinished } from 'vitest';
import { type ClientOptions, KvClient } from '../../../src/client/kv-client.ts';
import { parseEndpoint } from '../../../src/shared/net/host-port.ts';
import { FakeCluster, FakeServer } from '../server/fake-server.ts';
import type { FakeStore } from '../server/fake-store.ts';

/** A single node whose store can be replaced with an older one, under the same address and cluster ID. */
export async function startNodeToRollBack({ hasId = true } = {}) {
  const start = async (port: number, fill: (store: FakeStore) => void) => {
    const cluster = new FakeCluster();
    if (hasId) cluster.store.clusterId = '0123456789abcdef';
    fill(cluster.store);
    const server = new FakeServer({ cluster, port });
    cluster.servers.push(server);
    cluster.leader = server;
    onTestFinished(() => server.stop());
    return server.start();
  };
  const node = {
    server: await start(0, () => undefined),
    client(options: ClientOptions = {}): KvClient {
      const client = new KvClient([parseEndpoint(node.server.endpoint)], 'insecure', options);
      onTestFinished(() => client.close());
      return client;
    },
    /** Adds revisions without changing any key that a test uses. */
    advance(revisions = 20): void {
      for (let count = 0; count < revisions; count += 1) node.server.store.put('filler', '');
    },
    /** Restarts with an empty store, to which `fill` adds what has happened before clients reconnect. */
    async rollBack(fill: (store: FakeStore) => void = () => undefined): Promise<void> {
      await node.server.stopAndWait();
      node.server = await start(parseEndpoint(node.server.endpoint).port, fill);
    },
  };
  return node;
}
