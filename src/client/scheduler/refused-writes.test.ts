import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TestServer } from '../../../test/support/server/test-server.ts';
import { createCredentials } from '../connection/credentials.ts';
import { KvClient } from '../kv-client.ts';

describe('concurrent writes', () => {
  let server: TestServer;
  const clients: KvClient[] = [];

  beforeAll(async () => {
    server = await TestServer.start({
      policy: 'p, some, app/*, produce\np, reader, cluster, observe\n',
    });
  });

  afterAll(async () => {
    for (const client of clients) await client.close();
    await server.stop();
  });

  it('fail with PERMISSION_DENIED for a user without write permission', async () => {
    const client = await clientOf('reader');
    expect(await codesOf(['a', 'b', 'c'].map((key) => client.set(key, '1')))).toEqual([
      'PERMISSION_DENIED',
      'PERMISSION_DENIED',
      'PERMISSION_DENIED',
    ]);
  });

  it('fail with PERMISSION_DENIED for each key that the user cannot write', async () => {
    const client = await clientOf('some');
    const writes = ['app/a', 'b', 'app/c'].map((key) => client.set(key, '1'));
    expect(await codesOf(writes)).toEqual([undefined, 'PERMISSION_DENIED', undefined]);
  });

  it('fail with RESOURCE_EXHAUSTED if too large, without affecting others', async () => {
    const client = await clientOf('some');
    const mib = 1024 * 1024;
    const sizes = [1, 1.5 * mib + 1, 1, 3.9 * mib, 1, 5 * mib, 1];
    const writes = sizes.map((size, number) =>
      client.set(`app/${number}`, new Uint8Array(Math.round(size))),
    );
    const refused = 'RESOURCE_EXHAUSTED';
    const done = undefined;
    expect(await codesOf(writes)).toEqual([done, refused, done, refused, done, refused, done]);
  });

  async function clientOf(user: string): Promise<KvClient> {
    const { ca, cert, key } = await server.authority.client(user);
    const pem = { ca: Buffer.from(ca), cert: Buffer.from(cert), key: Buffer.from(key) };
    const credentials = createCredentials(pem, { cacert: 'ca', cert: 'cert', key: 'key' });
    const client = new KvClient([{ host: '127.0.0.1', port: server.port }], credentials);
    clients.push(client);
    return client;
  }
});

async function codesOf(writes: readonly Promise<unknown>[]): Promise<unknown[]> {
  const outcomes = await Promise.allSettled(writes);
  return outcomes.map((outcome) =>
    outcome.status === 'fulfilled' ? undefined : outcome.reason.code,
  );
}
