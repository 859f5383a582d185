import { describe, expect, it } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { MokvError } from '../../shared/errors.ts';

const context = clusterForEachTest(2);

describe('a write', () => {
  it('is applied once when the leader stops before responding', async () => {
    const client = context.client([0, 1]);
    await client.set('warm', bytes('1'));
    context.server(0).behavior = () => 'crash';
    const written = client.set('k', bytes('v'));
    await expect.poll(() => context.cluster.store.applied).toContain('set k v');
    context.cluster.leader = context.server(1);
    expect(await written).toEqual({ revision: 2, created: true, previous: undefined });
    expect(context.cluster.store.applied).toEqual(['set warm 1', 'set k v']);
  });

  it('reports an unknown outcome with its ID on timeout, and `outcome` finds it', async () => {
    const client = context.client([0]);
    context.server(0).behavior = () => 'hang';
    const failure: unknown = await client
      .set('k', bytes('v'), { deadline: Date.now() + 200 })
      .catch((error: unknown) => error);
    expect(failure).toMatchObject({
      code: 'OUTCOME_UNKNOWN',
      metadata: { request_client: expect.any(String), request_sequence: '1' },
    });
    if (!(failure instanceof MokvError)) throw failure;
    context.server(0).behavior = () => 'respond';
    const requestId = { client: failure.metadata.request_client ?? '', sequence: 1 };
    expect(await client.outcome(requestId)).toEqual({ known: false });
    const set = { type: 'set', revision: 1, created: true, previous: undefined };
    await client.set('k', bytes('v'), { requestId });
    expect(await client.outcome(requestId)).toEqual({ known: true, result: set });
  });

  it('waits for a leader until its deadline', async () => {
    context.cluster.leader = undefined;
    const written = context.client([0, 1]).set('k', bytes('v'));
    await expect.poll(() => context.server(1).calls).toContain('set');
    context.cluster.leader = context.server(1);
    expect(await written).toMatchObject({ created: true });
  });

  it('reports the missing leader on timeout, with nothing applied', async () => {
    context.cluster.leader = undefined;
    const written = context.client().set('k', bytes('v'), { deadline: Date.now() + 300 });
    await expect(written).rejects.toMatchObject({ code: 'NO_LEADER' });
    expect(context.cluster.store.applied).toEqual([]);
  });

  it('evaluates its condition once, even if the response is lost', async () => {
    const client = context.client([0, 1]);
    await client.set('k', bytes('1'));
    const set = client.set('k', bytes('2'), { condition: { type: 'absent' } });
    await expect(set).rejects.toMatchObject({ code: 'CONDITION_FAILED' });
    context.cluster.successor = context.server(1);
    context.server(0).behavior = () => 'crash';
    const deleted = client.delete('k', { condition: { type: 'revision', revision: 1 } });
    expect(await deleted).toMatchObject({ deleted: true });
    expect(context.cluster.store.applied).toEqual(['set k 1', 'delete k']);
  });

  it('omits its ID for mökv members and is then not retried', async () => {
    context.server(0).behavior = (method) =>
      method === 'set' && context.server(0).calls.length === 1
        ? new MokvError('UNIMPLEMENTED', 'n3 is a member without request ids')
        : 'respond';
    const client = context.client([0, 1]);
    await client.set('k', bytes('1'));
    expect(context.server(0).calls).toEqual(['set', 'set']);
    context.cluster.successor = context.server(1);
    context.server(0).behavior = () => 'crash';
    const lost = client.set('k', bytes('2'));
    await expect(lost).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN', metadata: {} });
    expect(context.cluster.store.applied).toEqual(['set k 1', 'set k 2']);
  });

  it('keeps a caller-supplied ID even if it is rejected', async () => {
    context.server(0).behavior = () => new MokvError('UNIMPLEMENTED', 'no request ids');
    const requestId = { client: 'me', sequence: 7 };
    const written = context.client().set('k', bytes('1'), { requestId });
    await expect(written).rejects.toMatchObject({ code: 'UNIMPLEMENTED' });
    expect(context.server(0).calls).toEqual(['set']);
  });

  it('is not retried on a mökv server, which would apply it twice', async () => {
    for (const server of context.cluster.servers) server.isMoekv = true;
    const client = context.client([0, 1]);
    expect(await client.set('k', bytes('1'))).toMatchObject({ revision: 0 });
    context.cluster.successor = context.server(1);
    context.server(0).behavior = () => 'crash';
    await expect(client.set('k', bytes('2'))).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' });
    expect(context.cluster.store.applied).toEqual(['set k 1', 'set k 2']);
  });

  it('lets the cluster discard acknowledged outcomes', async () => {
    const client = context.client([0], { clientId: 'me' });
    for (let count = 1; count <= 5; count += 1) await client.set('k', bytes(`${count}`));
    expect(context.cluster.store.remembered('me')).toEqual([5]);
  });
});

describe('a batch', () => {
  it('gives each operation its own result', async () => {
    const results = await context.client().batch([
      { type: 'set', key: 'a', value: bytes('1') },
      { type: 'get', key: 'a' },
      { type: 'get', key: 'b' },
      { type: 'delete', key: 'a' },
    ]);
    expect(results).toMatchObject([
      { type: 'set', revision: 1 },
      { type: 'get', key: 'a' },
      { type: 'failure', error: { code: 'NOT_FOUND' } },
      { type: 'delete', deleted: true },
    ]);
  });

  it('is applied once when the leader stops before responding', async () => {
    const client = context.client([0, 1]);
    context.cluster.successor = context.server(1);
    context.server(0).behavior = () => 'crash';
    const results = await client.batch([
      { type: 'set', key: 'a', value: bytes('1') },
      { type: 'set', key: 'b', value: bytes('2') },
    ]);
    expect(results).toMatchObject([{ revision: 1 }, { revision: 2 }]);
    expect(context.cluster.store.applied).toEqual(['set a 1', 'set b 2']);
  });

  it('omits IDs for mökv members and is then not retried', async () => {
    context.server(0).behavior = () =>
      context.server(0).calls.length === 1
        ? new MokvError('UNIMPLEMENTED', 'n3 is a member without request ids')
        : 'respond';
    const client = context.client([0, 1]);
    await client.set('a', bytes('1'));
    context.cluster.successor = context.server(1);
    context.server(0).behavior = () => 'crash';
    const results = await client.batch([{ type: 'set', key: 'a', value: bytes('2') }]);
    expect(results).toMatchObject([{ error: { code: 'OUTCOME_UNKNOWN' } }]);
    expect(context.cluster.store.applied).toEqual(['set a 1', 'set a 2']);
  });

  it('reads a key at another server when the first one does not catch up in time', async () => {
    const client = context.client([0, 1]);
    await client.set('a', bytes('1'));
    context.server(0).readBarrier = () =>
      Promise.reject(new MokvError('DEADLINE_EXCEEDED', 'the node did not catch up'));
    const results = await client.batch([{ type: 'get', key: 'a' }]);
    expect(results).toMatchObject([{ type: 'get', value: bytes('1') }]);
  });

  it('reports an unknown outcome for each write without a response', async () => {
    context.server(0).behavior = () => 'hang';
    const results = await context.client().batch(
      [
        { type: 'set', key: 'a', value: bytes('1') },
        { type: 'delete', key: 'b' },
      ],
      { deadline: Date.now() + 150 },
    );
    expect(results).toMatchObject([
      { error: { code: 'OUTCOME_UNKNOWN', metadata: { request_sequence: '1' } } },
      { error: { code: 'OUTCOME_UNKNOWN', metadata: { request_sequence: '2' } } },
    ]);
  });
});

function bytes(text: string): Buffer {
  return Buffer.from(text);
}
