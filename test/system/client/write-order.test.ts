import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { connect } from '../../../src/client/connect.ts';
import { startThreeNodes } from '../../support/processes/node-clusters.ts';

it('keeps the operations on a key in order when the leader is killed', async () => {
  const home = await mkdtemp(join(tmpdir(), 'mokv-order-'));
  const nodes = await startThreeNodes(home);
  onTestFinished(async () => {
    await Promise.all(nodes.map((node) => node.end('SIGKILL')));
    await rm(home, { recursive: true });
  });
  await using client = await connect(nodes.map(({ endpoint }) => endpoint).join(), {
    ca: join(home, '.mokv/ca.pem'),
    cert: join(home, '.mokv/root-client.pem'),
    key: join(home, '.mokv/root-client-key.pem'),
    timeoutMs: 30_000,
  });
  const values = Array.from({ length: 200 }, (_, index) => `${index}`);
  const batched = client.batch(
    values.flatMap((value) => [
      { type: 'set', key: 'batched', value },
      { type: 'get', key: 'batched' },
    ]),
  );
  const pipelined = Promise.all(
    values.map((value) => Promise.all([client.set('pipelined', value), client.get('pipelined')])),
  );
  const partway = await vi.waitFor(() => client.get('batched'), { timeout: 30_000, interval: 5 });
  await nodes[0]?.end('SIGKILL');
  expect(Number(partway.value)).toBeLessThan(199);

  expect((await pipelined).map(([, item]) => `${item.value}`)).toEqual(values);
  const results = await batched;
  for (const [index, value] of values.entries()) {
    const [write, read] = results.slice(2 * index);
    expect(write?.type).toBe('set');
    expect(read).toMatchObject(
      read?.type === 'failure' ? { error: { code: 'UNAVAILABLE' } } : { value: Buffer.from(value) },
    );
  }
  expect(await client.get('batched')).toMatchObject({ value: Buffer.from('199'), version: 200 });
});
