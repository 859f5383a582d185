import { describe, expect, it } from 'vitest';
import { clusterForEachTest } from '../../test/support/client/client-cluster.ts';
import { MokvError } from '../shared/errors.ts';

const context = clusterForEachTest(1);

describe('sessions', () => {
  it('lists the clients that the cluster tracks', async () => {
    const client = context.client([0], { clientId: 'job' });
    await client.set('a', '1');
    expect(await client.sessions()).toEqual({
      sessions: [{ user: 'anonymous', client: 'job', lastSequence: 1, answers: 1, idleMs: 0 }],
      total: 1,
    });
  });

  it('explains that the server does not support the method', async () => {
    context.server(0).behavior = (method) =>
      method === 'sessions'
        ? new MokvError('UNIMPLEMENTED', 'the server has no such method')
        : 'respond';
    await expect(context.client().sessions()).rejects.toMatchObject({
      code: 'UNIMPLEMENTED',
      message: expect.stringContaining('it runs Go mökv or an older mokv'),
    });
  });
});
