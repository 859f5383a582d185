import { afterAll, beforeAll, expect, it } from 'vitest';
import { kvService } from '../../src/api/services.ts';
import '../../src/grpc-js/index.ts';
import { until } from '../support/poll.ts';
import { KeyCluster } from '../support/processes/key-cluster.ts';
import { RawClient } from '../support/raw-client.ts';

let cluster: KeyCluster;

beforeAll(async () => {
  cluster = await KeyCluster.start();
});

afterAll(() => cluster.end());

it('a grpc-js channel with one seed fails over when the leader is killed, and reconnects to it', async () => {
  const killed = await cluster.leader();
  const client = new RawClient(`mokv:///${killed.endpoint}`, cluster.home);
  await client.set('a', '1');
  await killed.end('SIGKILL');
  await until('a write to another leader', () =>
    // A write in flight to the killed leader fails rather than being retried, since it may have been applied.
    client.set('a', '2').catch(() => undefined),
  );
  expect((await client.unary(kvService.get, { key: 'a' })).value).toEqual(Buffer.from('2'));
  await killed.start();
  await cluster.makeLeader(killed);
  await until('a write to the one that is back', () => client.set('a', '3').catch(() => undefined));
  expect((await client.unary(kvService.get, { key: 'a' })).value).toEqual(Buffer.from('3'));
  client.close();
});
