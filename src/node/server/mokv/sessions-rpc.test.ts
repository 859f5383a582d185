import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import { keysService } from '../../../api/services.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { commandFor } from '../store/sessions.ts';

const policy = `p, ann, *, produce
p, anna, *, produce
p, observer, cluster, observe
`;

describe('Sessions', () => {
  let server: TestServer;

  beforeAll(async () => {
    server = await TestServer.start({ policy });
    const write = { type: 'delete', key: byteStringOfText('a') } as const;
    const { node } = server;
    for (const sequence of [1, 2, 3]) {
      node.apply(commandFor('ann', { client: 'bäcker', sequence, firstOpen: sequence - 1 }, write));
    }
    for (let client = 0; client < 1100; client += 1) {
      node.timeMs += 1000;
      node.apply(commandFor('anna', { client: `c${client}`, sequence: 1 }, write));
    }
  });

  afterAll(() => server.stop());

  async function sessionsOf(user: string, limit = 0) {
    return (await call(await server.connectAs(user), keysService.sessions, { limit })).response;
  }

  it('shows users only their own sessions', async () => {
    expect(await sessionsOf('ann')).toEqual({
      sessions: [{ user: 'ann', client: 'bäcker', lastSequence: 3, answers: 2, idleMs: 1_100_000 }],
      total: 1,
    });
  });

  it('shows an observer the most recent sessions of all users, and the total', async () => {
    expect(await sessionsOf('observer', 2)).toMatchObject({
      sessions: [{ client: 'c1099' }, { client: 'c1098' }],
      total: 1101,
    });
    expect((await sessionsOf('observer', 5000))?.sessions).toHaveLength(1000);
  });
});
