import { describe, expect, it } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { MokvError } from '../../shared/errors.ts';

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

it('does not resend a set that a full store may have rejected before a delete', async () => {
  const client = context.client([0, 1]);
  await client.set('a', '1');
  context.cluster.successor = context.server(1);
  context.server(0).behavior = () => 'crash';
  expect(await client.batch([set('a', '2'), { type: 'delete', key: 'a' }])).toMatchObject([
    { error: { code: 'OUTCOME_UNKNOWN' } },
    { type: 'delete' },
  ]);
});

describe('after a pipeline was rejected', () => {
  /** Rejects every pipeline, and the first unary write. */
  function rejectingClient() {
    let sets = 0;
    context.server(0).isMoekv = true;
    context.server(0).behavior = (method) => {
      sets += Number(method === 'set');
      return method === 'set' && sets === 1 ? new MokvError('NO_LEADER', 'electing') : 'respond';
    };
    return context.client();
  }

  it('a retried write is not overtaken by later operations on its key', async () => {
    const client = rejectingClient();
    const results = await Promise.all([
      client.set('a', '1'),
      client.get('a'),
      client.set('a', '2'),
    ]);
    expect(results[1]).toMatchObject(found('1'));
    expect(await client.get('a')).toMatchObject(found('2'));
  });

  it('the last of several writes wins', async () => {
    const client = rejectingClient();
    await Promise.all(['1', '2', '3'].map((value) => client.set('a', value)));
    expect(await client.get('a')).toMatchObject(found('3'));
  });

  it('reads of one key still run concurrently', async () => {
    const client = rejectingClient();
    await client.set('a', '1');
    const { promise, resolve } = Promise.withResolvers<void>();
    context.server(0).readBarrier = () => promise;
    const reads = Promise.all([client.get('a'), client.get('a')]);
    await expect
      .poll(() => context.server(0).calls.filter((call) => call === 'get'))
      .toHaveLength(2);
    resolve();
    expect(await reads).toMatchObject([found('1'), found('1')]);
  });
});
