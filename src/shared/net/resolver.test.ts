import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { fakeDns } from '../../../test/support/fake-dns.ts';
import { listenOn } from './listen.ts';
import { type Addresses, dialOptions, Resolver } from './resolver.ts';

describe('Resolver', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  /** A resolver whose lookups stay in flight until the test finishes them. */
  function create() {
    const inFlight: { host: string; lookup: PromiseWithResolvers<Addresses> }[] = [];
    const resolver = new Resolver((host) => {
      const lookup = Promise.withResolvers<Addresses>();
      inFlight.push({ host, lookup });
      return lookup.promise;
    }, Date.now);
    /** Finishes the host's lookup after `ms`. Without addresses, it fails. */
    const finish = async (host: string, ips: readonly string[] = [], ms = 0) => {
      await vi.advanceTimersByTimeAsync(ms);
      const index = inFlight.findIndex((one) => one.host === host);
      const { lookup } = inFlight[index] ?? expect.fail(`no lookup of ${host}`);
      inFlight.splice(index, 1);
      if (ips.length > 0) lookup.resolve(ips.map((address) => ({ address, family: 4 })));
      else lookup.reject(new Error(`no ${host}`));
      await vi.advanceTimersByTimeAsync(0);
    };
    const ask = (host: string, maxAgeMs = 0, isVerified = true) =>
      resolver.resolve(host, { maxAgeMs, isVerified }).then(
        (found) => found.map(({ address }) => address).join(),
        (error: Error) => error.message,
      );
    const lookUp = async (host: string, ips?: readonly string[], ms?: number) =>
      (await Promise.all([ask(host), finish(host, ips, ms)]))[0];
    return { resolver, ask, finish, lookUp, hosts: () => inFlight.map(({ host }) => host) };
  }

  it('does not look up an IP address', async () => {
    const { ask, hosts } = create();
    expect([await ask('10.0.0.1'), await ask('::1'), hosts()]).toEqual(['10.0.0.1', '::1', []]);
  });

  it('shares one lookup among all callers, however long it takes', async () => {
    const { ask, finish, hosts } = create();
    const first = ask('a');
    await vi.advanceTimersByTimeAsync(5000);
    const second = ask('a');
    expect(hosts()).toEqual(['a']);
    await finish('a', ['10.0.0.1']);
    expect([await first, await second]).toEqual(['10.0.0.1', '10.0.0.1']);
  });

  it('picks up a changed record, unless the caller accepts a recent result', async () => {
    const { ask, lookUp, hosts } = create();
    await lookUp('a', ['10.0.0.1']);
    expect([await ask('a', 1000), hosts()]).toEqual(['10.0.0.1', []]);
    expect(await lookUp('a', ['10.0.0.2'], 50)).toBe('10.0.0.2');
  });

  it('uses the last addresses while a lookup is slow or fails', async () => {
    const { ask, finish, lookUp } = create();
    await lookUp('a', ['10.0.0.1']);
    const waiting = ask('a');
    await vi.advanceTimersByTimeAsync(100);
    expect([await waiting, await ask('a')]).toEqual(['10.0.0.1', '10.0.0.1']);
    await finish('a');
    expect(await ask('a')).toBe('10.0.0.1');
  });

  it('makes a caller that cannot verify the server wait for the lookup, and accept its answer', async () => {
    const { ask, finish, lookUp } = create();
    await lookUp('a', ['10.0.0.1']);
    const moved = ask('a', 0, false);
    await finish('a', ['10.0.0.2'], 5000);
    const deleted = ask('a', 0, false);
    await finish('a', [], 150);
    expect([await moved, await deleted, await ask('a', 0, false)]).toEqual([
      '10.0.0.2',
      'no a',
      'no a',
    ]);
    expect(await ask('a')).toBe('10.0.0.2');
  });

  it('backs off after each failure, up to 2 s', async () => {
    const { ask, lookUp, hosts } = create();
    for (const pauseMs of [100, 200, 400, 800, 1600, 2000, 2000]) {
      await lookUp('a');
      await vi.advanceTimersByTimeAsync(pauseMs - 1);
      expect([await ask('a'), hosts()]).toEqual(['no a', []]);
      await vi.advanceTimersByTimeAsync(1);
    }
    expect(await lookUp('a', ['10.0.0.1'])).toBe('10.0.0.1');
  });

  it('lets names that timed out take turns on one thread, while other names go ahead', async () => {
    const { ask, finish, lookUp, hosts } = create();
    const dead = ['a', 'b', 'c'];
    for (const host of dead) await lookUp(host, [], 10_000);
    await lookUp('unpublished');
    await vi.advanceTimersByTimeAsync(2000);
    const answers = Promise.all(dead.map((host) => ask(host)));
    await vi.advanceTimersByTimeAsync(100);
    expect(await answers).toEqual(['no a', 'no b', 'no c']);
    expect(await lookUp('new', ['10.0.0.1'])).toBe('10.0.0.1');
    expect(await lookUp('unpublished', ['10.0.0.2'])).toBe('10.0.0.2');
    for (const host of dead) {
      expect(hosts()).toEqual([host]);
      await finish(host, [], 10_000);
    }
  });

  it('looks up a name that timed out once before the names that keep timing out', async () => {
    const { ask, finish, lookUp, hosts } = create();
    for (const host of ['dead1', 'dead2', 'dead1', 'dead2', 'blip']) await lookUp(host, [], 5000);
    await vi.advanceTimersByTimeAsync(2000);
    for (const host of ['dead1', 'dead2', 'blip']) {
      void ask(host);
      await vi.advanceTimersByTimeAsync(1);
    }
    await finish('dead1', [], 5000);
    expect(hosts()).toEqual(['blip']);
  });

  it('returns the address that failed most recently last', async () => {
    const { resolver, lookUp } = create();
    const ips = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
    await lookUp('a', ips);
    for (const ip of ['10.0.0.2', '10.0.0.1', '10.0.0.1']) resolver.demote('a', ip);
    expect(await lookUp('a', ips)).toBe('10.0.0.3,10.0.0.2,10.0.0.1');
  });

  it('reports a failing name until it resolves or is no longer used', async () => {
    const { resolver, ask, finish, lookUp } = create();
    void ask('silent');
    await lookUp('gone');
    const gone = { host: 'gone', reason: 'no gone' };
    expect(resolver.failures).toEqual([gone]);
    await vi.advanceTimersByTimeAsync(1000);
    expect(resolver.failures).toEqual([{ host: 'silent', reason: 'timed out' }, gone]);
    await finish('silent', ['10.0.0.1']);
    expect(resolver.failures).toEqual([gone]);
    await vi.advanceTimersByTimeAsync(15_000);
    expect(resolver.failures).toEqual([]);
  });

  it('forgets the least recently used of more than 1,024 names', () => {
    const { resolver, ask } = create();
    for (let count = 0; count < 1024; count += 1) void ask(`h${count}`);
    void ask('h0');
    void ask('last');
    expect(['h0', 'h1'].map((host) => resolver.isUnresolved(host))).toEqual([true, false]);
  });
});

describe('dialOptions', () => {
  it('lets only a verified caller dial an address that its name no longer has', async () => {
    const target = { host: fakeDns().add(['127.0.0.2']), port: 1, ip: '127.0.0.1' };
    const lookUp = (isVerified: boolean) =>
      new Promise((resolve) => {
        const { host, lookup } = dialOptions({ ...target, isVerified: () => isVerified });
        lookup(host, {}, (error, address) => resolve(error?.code ?? address));
      });
    expect([await lookUp(true), await lookUp(false)]).toEqual(['127.0.0.1', 'ENOTFOUND']);
  });

  it.each([true, false])('connects with autoSelectFamily %s', async (autoSelectFamily) => {
    const server = createServer((socket) => socket.destroy());
    onTestFinished(() => void server.close());
    const port = await listenOn(server, { host: '127.0.0.1', port: 0 });
    const host = fakeDns().add(autoSelectFamily ? ['::1', '127.0.0.1'] : ['127.0.0.1']);
    const socket = connect({ ...dialOptions({ host, port }), autoSelectFamily });
    await once(socket, 'connect');
    expect(socket.remoteAddress).toBe('127.0.0.1');
    socket.destroy();
  });
});
