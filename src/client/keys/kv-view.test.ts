import { describe, expect, it } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { MokvError } from '../../shared/errors.ts';

const context = clusterForEachTest(2);

interface Config {
  readonly color: string;
  readonly size?: number;
}

describe('a view', () => {
  it('reads and writes typed values under its prefix', async () => {
    const client = context.client();
    const configs = client.json<Config>('cfg/');
    expect(await configs.get('a')).toBeUndefined();
    await configs.set('a', { color: 'grün', size: 1 });
    expect(await configs.get('a')).toEqual({ color: 'grün', size: 1 });
    expect(await client.text().get('cfg/a')).toBe('{"color":"grün","size":1}');
    expect(await configs.create('a', { color: 'rot' })).toBe(false);
    expect(await configs.create('b', { color: 'rot' })).toBe(true);
    const entries: unknown[] = [];
    for await (const entry of configs.entries({ reverse: true, start: 'a', end: 'c' })) {
      entries.push(entry);
    }
    expect(entries).toEqual([
      ['b', { color: 'rot' }],
      ['a', { color: 'grün', size: 1 }],
    ]);
    expect(await configs.touch('a', 60_000)).toBe(true);
    expect(await configs.delete('a')).toBe(true);
    expect(await configs.touch('a', 60_000)).toBe(false);
    expect(await configs.delete('a')).toBe(false);
  });

  it('rejects an undefined key or prefix', async () => {
    const client = context.client();
    const untyped = client as unknown as { text(prefix: unknown): typeof all };
    const all = client.text();
    const message = 'the key must be a string, got undefined';
    expect(() => untyped.text(undefined)).toThrow(message);
    await expect(all.get(undefined as unknown as string)).rejects.toThrow(message);
  });

  it('rejects values of the wrong type on read and write', async () => {
    const client = context.client();
    const json = client.json<unknown>();
    const cyclic: unknown[] = [];
    cyclic.push(cyclic);
    for (const lost of [Promise.resolve(1), new Map([[1, 2]]), Number.NaN, cyclic]) {
      await expect(json.set('a', lost)).rejects.toMatchObject({ code: 'USAGE' });
    }
    await expect(json.set('a', undefined)).rejects.toMatchObject({
      code: 'USAGE',
      message: 'the value must be JSON-serializable, got undefined',
    });
    await client.set('a', '{');
    const message = 'the value of "a" is not JSON';
    await expect(json.get('a')).rejects.toMatchObject({ code: 'CORRUPT', message });
  });

  it('updates a value under concurrent writes', async () => {
    const clients = [context.client(), context.client(), context.client()];
    const updates = clients.flatMap((client) =>
      Array.from({ length: 5 }, () => client.json<number>().update('n', (old = 0) => old + 1)),
    );
    await Promise.all(updates);
    expect(await clients[0]?.json<number>().get('n')).toBe(15);
  });

  it('retries an update only a few times under contention', async () => {
    const numbers = context.client().json<number>();
    let tries = 0;
    const add = (old = 0) => {
      tries += 1;
      return old + 1;
    };
    await Promise.all(Array.from({ length: 200 }, () => numbers.update('n', add)));
    expect(await numbers.get('n')).toBe(200);
    expect(tries).toBeLessThan(600);
  });

  it('preserves the TTL on update and skips the write if the value is unchanged', async () => {
    const client = context.client();
    const texts = client.text('s/');
    await texts.set('a', 'x', { ttlMs: 60_000 });
    const { expiresAtMs, modRevision } = await client.get('s/a');
    await texts.update('a', (old) => old ?? '');
    expect(await client.get('s/a')).toMatchObject({ expiresAtMs, modRevision });
    await texts.update('a', (old) => `${old}y`);
    expect(await texts.update('b', (old) => old && `${old}y`)).toBeUndefined();
    expect(await texts.get('b')).toBeUndefined();
    expect(await client.get('s/a')).toMatchObject({ expiresAtMs, version: 2 });
  });
});

describe('a followed map', () => {
  it('loads all keys and tracks their changes', async () => {
    const client = context.client();
    const numbers = client.json<number>('n/');
    await numbers.set('a', 1);
    await using followed = await numbers.follow();
    expect([...followed]).toEqual([['a', 1]]);
    const changes: unknown[] = [];
    followed.on('change', (...change) => changes.push(change));
    await numbers.set('b', 2);
    await numbers.set('a', 3);
    await numbers.delete('b');
    await client.set('other', '1');
    await expect.poll(() => changes).toHaveLength(3);
    expect(changes).toEqual([
      ['b', 2, undefined],
      ['a', 3, 1],
      ['b', undefined, 2],
    ]);
    expect([...followed.entries()]).toEqual([['a', 3]]);
  });

  it('never exposes part of a revision that spans several messages', async () => {
    const client = context.client();
    for (let n = 0; n < 5000; n += 1) context.cluster.store.put(`n/${n}`.padEnd(500, '.'), '1');
    await using followed = await client.json<number>('n/').follow();
    const sizes = new Set([followed.size]);
    followed.on('change', () => sizes.add(followed.size));
    await client.deleteRange({ prefix: 'n/' });
    await expect.poll(() => followed.size).toBe(0);
    expect([...sizes]).toEqual([5000, 0]);
  });

  it('catches up after a failure, even if the changes were compacted', async () => {
    const client = context.client([0, 1]);
    const texts = client.text('t/');
    await texts.set('gone', 'x');
    await texts.set('same', 'x');
    await texts.set('new', 'x');
    await using followed = await texts.follow();
    const changes: unknown[] = [];
    followed.on('change', (...change) => changes.push(change));
    for (const server of context.cluster.servers) server.stop();
    const { store } = context.cluster;
    store.delete('t/gone');
    store.put('t/new', 'y');
    store.compactedRevision = store.revision;
    store.put('t/late', 'z');
    await context.server(1).start();
    await expect.poll(() => followed.get('late')).toBe('z');
    expect(changes).toEqual([
      ['gone', undefined, 'x'],
      ['late', 'z', undefined],
      ['new', 'y', 'x'],
    ]);
    expect(followed.size).toBe(3);
  });

  it('fails when the cluster cannot be reached in time', async () => {
    for (const server of context.cluster.servers) server.stop();
    const followed = context.client().text().follow({ timeoutMs: 100 });
    await expect(followed).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  });

  it('keeps the last value and emits `invalid` for a value of the wrong type', async () => {
    const client = context.client();
    await client.set('a', '1');
    await using followed = await client.json<number>().follow();
    const invalid: string[] = [];
    followed.on('invalid', ({ message }) => invalid.push(message));
    await client.set('a', 'one');
    await expect.poll(() => invalid).toEqual(['the value of "a" is not JSON']);
    expect(followed.get('a')).toBe(1);
    await client.set('a', '2');
    await expect.poll(() => followed.get('a')).toBe(2);
  });

  it('closes when its signal aborts or its client closes', async () => {
    const client = context.client();
    const end = new AbortController();
    const followed = await client.text().follow({ signal: end.signal });
    end.abort();
    await client.set('a', '1');
    expect(followed.size).toBe(0);
    const failures: unknown[] = [];
    const other = await client.text().follow();
    other.on('error', (error) => failures.push(error));
    await client.close();
    await context.client().set('a', '2');
    expect(failures).toEqual([]);
    expect(other.get('a')).toBe('1');
  });

  it('emits an error when it can no longer be updated', async () => {
    const client = context.client();
    const failure = Promise.withResolvers<unknown>();
    const followed = await client.text().follow();
    followed.on('error', failure.resolve);
    for (const server of context.cluster.servers) {
      server.behavior = () => new MokvError('PERMISSION_DENIED', 'you may no more');
    }
    context.server(0).stop();
    await context.server(0).start();
    expect(await failure.promise).toMatchObject({ code: 'PERMISSION_DENIED' });
  });
});
