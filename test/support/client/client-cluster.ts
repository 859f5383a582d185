import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import { type Credentials, readCredentials } from '../../../src/client/connection/credentials.ts';
import { type ClientOptions, KvClient } from '../../../src/client/kv-client.ts';
import { parseEndpoint } from '../../../src/shared/net/host-port.ts';
import { createIdentities, FakeCluster, type FakeServer } from '../server/fake-server.ts';
import { stallProofClockForFile } from '../stall-proof-clock.ts';

export interface ClientCluster {
  readonly cluster: FakeCluster;
  /** The certificate directory created by createIdentities(). */
  readonly home: string;
  server(index: number): FakeServer;
  /** Creates a client for the given servers (default: the first). It is closed after the test. */
  client(seeds?: readonly number[], options?: ClientOptions): KvClient;
  /** Like `client`, but connects through the given address. */
  clientAt(address: string, options?: ClientOptions): KvClient;
}

/** Starts a FakeCluster for each test in the file and provides clients for it. Uses a stall-proof clock. */
export function clusterForEachTest(count: number): ClientCluster {
  let home: string;
  let credentials: Credentials;
  let cluster: FakeCluster;
  const clients: KvClient[] = [];
  stallProofClockForFile();
  beforeAll(async () => {
    home = await createIdentities();
    const file = (name: string): string => join(home, '.mokv', name);
    credentials = await readCredentials({
      cacert: file('ca.pem'),
      cert: file('root-client.pem'),
      key: file('root-client-key.pem'),
    });
  });
  beforeEach(async () => {
    cluster = await FakeCluster.start(home, count);
  });
  afterEach(() => {
    for (const client of clients.splice(0)) void client.close();
    cluster.stop();
  });
  afterAll(() => rm(home, { recursive: true }));
  const open = (addresses: readonly string[], options: ClientOptions): KvClient => {
    const client = new KvClient(addresses.map(parseEndpoint), credentials, options);
    clients.push(client);
    return client;
  };
  return {
    get cluster() {
      return cluster;
    },
    get home() {
      return home;
    },
    server: (index) => cluster.server(index),
    client: (seeds = [0], options = {}) =>
      open(
        seeds.map((index) => cluster.server(index).endpoint),
        options,
      ),
    clientAt: (address, options = {}) => open([address], options),
  };
}
