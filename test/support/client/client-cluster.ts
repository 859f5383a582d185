import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import { type Credentials, readCredentials } from '../../../src/client/connection/credentials.ts';
import { type ClientOptions, KvClient } from '../../../src/client/kv-client.ts';
import { parseEndpoint } from '../../../src/shared/net/host-port.ts';
import { patientClockForFile } from '../patient-clock.ts';
import { FakeCluster, type FakeServer, makeIdentities } from '../server/fake-server.ts';

export interface ClientCluster {
  readonly cluster: FakeCluster;
  /** The directory with the certificates, made by makeIdentities(). */
  readonly home: string;
  server(index: number): FakeServer;
  /** A client of these servers, by default of the first one. It is closed after the test. */
  client(seeds?: readonly number[], options?: ClientOptions): KvClient;
  /** The same for an address that leads to them. */
  clientAt(address: string): KvClient;
}

/** A FakeCluster for each test of the file, and clients of it, by a patient clock. */
export function clusterForEachTest(count: number): ClientCluster {
  let home: string;
  let credentials: Credentials;
  let cluster: FakeCluster;
  const clients: KvClient[] = [];
  patientClockForFile();
  beforeAll(async () => {
    home = await makeIdentities();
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
    for (const client of clients.splice(0)) client.close();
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
    clientAt: (address) => open([address], {}),
  };
}
