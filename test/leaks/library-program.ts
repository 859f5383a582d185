// A long-running application for client-activities.ts. Reads "KIND COUNT" lines, and prints "done" after each.
import { openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { Client } from '@grpc/grpc-js';
import { getSubchannelPool } from '@grpc/grpc-js/build/src/subchannel-pool.js';
import { campaign, connect, lock, tryLock } from 'mokv';
import { createSsl } from 'mokv/grpc-js';

const { HOME = '', MOKV_ENDPOINTS } = process.env;
const kv = await connect({ timeoutMs: 60_000 });
const shutdown = new AbortController();
const { signal } = shutdown;
const pem = (name: string): Buffer => readFileSync(join(HOME, '.mokv', `${name}.pem`));
const openStub = (): Client =>
  new Client(
    `mokv:///${MOKV_ENDPOINTS}`,
    createSsl(pem('ca'), pem('root-client-key'), pem('root-client')),
  );
const stub = openStub();
const flags = await kv.text('flags/').follow({ signal, timeoutMs: 60_000 });
const kept: unknown[] = [];

function getWithStub(client: Client): Promise<unknown> {
  const key = 'config/color';
  const request = Buffer.concat([Buffer.of(0x0a, key.length), Buffer.from(key)]);
  const same = (bytes: Buffer): Buffer => bytes;
  return promisify((done: (error: Error | null) => void) =>
    client.makeUnaryRequest('/api.KV/Get', same, same, request, done),
  )();
}

const kinds: Readonly<Record<string, (id: number) => Promise<unknown>>> = {
  async calls(id) {
    // A server combines its shutdown signal with each request's.
    const either = AbortSignal.any([signal, new AbortController().signal]);
    const options = { signal: id % 2 === 0 ? either : signal };
    await kv.set(`flags/${id}`, 'on', options);
    await kv.get(`flags/${id}`, options);
    await kv.delete(`flags/${id}`, options);
    await kv.get(`missing/${id}`, options).catch(() => undefined);
  },
  async streams(id) {
    const request = new AbortController();
    const watch = kv.watch(
      { prefix: `tenant-${id}/` },
      { signal: id % 2 === 0 ? request.signal : signal },
    );
    await watch.next();
    if (id % 2 === 0) request.abort();
    else await watch.return();
    await (await kv.text('config/').follow({ signal, timeoutMs: 60_000 })).close();
  },
  async locks(id) {
    await using held = await (id % 2 === 0
      ? lock(kv, `locks/${id}`, { signal, ttlMs: 600_000 })
      : campaign(kv, { name: `locks/${id}`, value: 'me' }, { signal, ttlMs: 600_000 }));
    held.lost.addEventListener('abort', () => kept.push(held));
    await tryLock(kv, `locks/${id}`, { signal });
    await using _ = await kv.register(`services/${id}`, 'me', { signal, ttlMs: 600_000 });
  },
  async clients() {
    await using client = await connect({ timeoutMs: 60_000 });
    await client.get('config/color', { signal });
  },
  stubCalls: () => getWithStub(stub),
  async stubs() {
    const client = openStub();
    await getWithStub(client);
    client.close();
    // grpc-js does this only every 10 s, so unused connections would pile up in most batches and look like a leak.
    getSubchannelPool(true).unrefUnusedSubchannels();
  },
  /** Leaks every resource, to show that the test notices. */
  async leak(id) {
    kept.push(new Array(100).fill(id), Buffer.allocUnsafeSlow(2000), openSync('/dev/null', 'r'));
    signal.addEventListener('abort', () => flags.close());
  },
};

let lastId = 0;
for await (const line of createInterface({ input: process.stdin })) {
  const [kind = '', count] = line.split(' ');
  const end = lastId + Number(count);
  const work = async (): Promise<void> => {
    while (lastId < end) {
      lastId += 1;
      await kinds[kind]?.(lastId);
    }
  };
  await Promise.all(Array.from({ length: 8 }, work));
  process.stdout.write('done\n');
}
