import { expect, it, onTestFinished } from 'vitest';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { until } from '../../support/poll.ts';
import { KeyCluster } from '../../support/processes/key-cluster.ts';

const values = Array.from({ length: 200 }, (_, index) => `${index}`);

it('keeps the operations on a key in order when the leader is killed', async () => {
  const cluster = await KeyCluster.start();
  onTestFinished(() => cluster.end());
  const client = cluster.client();
  const leader = await cluster.leader();
  let isKilled = false;
  const kill = async (): Promise<void> => {
    await until('the first write', () => client.find('writeInBatch/0'));
    await leader.end('SIGKILL');
    isKilled = true;
  };
  // Both writers continue until the kill, so that it interrupts them however late it comes.
  const writers = [writeInBatch, writeInPipeline].map(async (write) => {
    for (let round = 0; !isKilled; round += 1) {
      const key = `${write.name}/${round}`;
      await write(client, key);
      expect(await client.get(key)).toMatchObject({ value: Buffer.from('199'), version: 200 });
    }
  });
  await Promise.all([kill(), ...writers]);
});

async function writeInBatch(client: KvClient, key: string): Promise<void> {
  const results = await client.batch(
    values.flatMap((value) => [
      { type: 'set', key, value },
      { type: 'get', key },
    ]),
  );
  for (const [index, value] of values.entries()) {
    const [write, read] = results.slice(2 * index);
    expect(write?.type).toBe('set');
    expect(read).toMatchObject(
      read?.type === 'failure' ? { error: { code: 'UNAVAILABLE' } } : { value: Buffer.from(value) },
    );
  }
}

async function writeInPipeline(client: KvClient, key: string): Promise<void> {
  const results = await Promise.all(
    values.map((value) => Promise.all([client.set(key, value), client.get(key)])),
  );
  expect(results.map(([, item]) => `${item.value}`)).toEqual(values);
}
