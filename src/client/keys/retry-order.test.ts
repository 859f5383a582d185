import { describe, expect, it } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';

const context = clusterForEachTest(2);

const get = (key: string) => ({ type: 'get', key }) as const;
const set = (key: string, value: string) => ({ type: 'set', key, value }) as const;
const found = (value: string) => ({ value: Buffer.from(value) });

describe('a read sees the earlier writes that a follower rejected', () => {
  it('in a pipeline', async () => {
    context.cluster.leader = context.server(1);
    const client = context.client();
    const results = await Promise.all([
      client.set('a', '1'),
      client.get('a'),
      client.set('a', '2'),
      client.get('a'),
    ]);
    expect(results).toMatchObject([{}, found('1'), {}, found('2')]);
  });

  it('in a batch', async () => {
    context.cluster.leader = context.server(1);
    const results = await context
      .client()
      .batch([set('a', '1'), get('a'), set('a', '2'), get('a')]);
    expect(results).toMatchObject([{}, found('1'), {}, found('2')]);
  });
});

it('fails a batched read whose response was lost, if a retry would see a later write', async () => {
  const client = context.client([0, 1]);
  await client.batch([set('a', '1'), set('b', '1')]);
  context.cluster.successor = context.server(1);
  context.server(0).behavior = () => 'crash';
  expect(await client.batch([get('a'), get('b'), set('a', '2'), get('a')])).toMatchObject([
    { error: { code: 'UNAVAILABLE' } },
    found('1'),
    { type: 'set' },
    found('2'),
  ]);
});
