import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';
import { startNodeToRollBack } from '../../../test/support/client/rolled-back-node.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { MokvError } from '../../shared/errors.ts';
import type { RegisterOptions } from '../kv-api.ts';
import type { KvClient } from '../kv-client.ts';

stallProofClockForFile();

const hourMs = 3_600_000;

/** Registers the key `s`, and records each call of a listener. */
async function start(client: KvClient, value: string, options?: RegisterOptions) {
  const events: string[] = [];
  const registration = await client.register('s', value, {
    ttlMs: 1500,
    onOutOfTouch: ({ code }) => events.push(code),
    onInTouch: () => events.push('back'),
    ...options,
  });
  onTestFinished(() => registration.close());
  return { registration, events };
}

function recordWarnings(): string[] {
  const codes: string[] = [];
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((warning) => {
    if (warning instanceof MokvError) codes.push(warning.code);
  });
  onTestFinished(() => spy.mockRestore());
  return codes;
}

const read = async (client: KvClient): Promise<string | undefined> => client.text().get('s');

describe('register', () => {
  it.each(['close', 'signal', 'client'])('holds the key until it is ended by %s', async (how) => {
    const node = await startNodeToRollBack();
    const { store } = node.server;
    const client = node.client();
    const ending = new AbortController();
    const options = { ttlMs: hourMs, signal: ending.signal };
    const { registration, events } = await start(client, 'a', options);
    expect(registration).toMatchObject({ key: 's', isRegistered: true });
    expect(store.items.get('s')?.leaseId).toBe(1);
    if (how === 'signal') {
      ending.abort();
      await expect.poll(() => store.items.size).toBe(0);
    } else await (how === 'close' ? registration[Symbol.asyncDispose]() : client.close());
    expect([store.items.size, [...store.summary.leases()], events]).toEqual([0, [], []]);
    expect(registration.isRegistered).toBe(false);
  });

  it('restores a deleted key and a revoked lease', async () => {
    const node = await startNodeToRollBack();
    const { store } = node.server;
    const { events } = await start(node.client(), 'a');
    store.delete('s');
    await expect.poll(() => events).toEqual(['NOT_FOUND', 'back']);
    store.revokeLease(store.items.get('s')?.leaseId ?? 0);
    await expect.poll(() => events).toEqual(['NOT_FOUND', 'back', 'NOT_FOUND', 'back']);
    expect(store.items.has('s')).toBe(true);
  });

  it('registers again after an outage', async () => {
    const node = await startNodeToRollBack();
    const warnings = recordWarnings();
    const { registration, events } = await start(node.client(), 'a');
    node.server.behavior = () => new MokvError('UNAVAILABLE', 'down');
    await expect.poll(() => events).toHaveLength(1);
    expect(registration.isRegistered).toBe(false);
    node.server.store.revokeLease(1);
    node.server.behavior = () => 'respond';
    await expect.poll(() => registration.isRegistered).toBe(true);
    expect([events[1], node.server.store.items.has('s'), warnings]).toEqual(['back', true, []]);
  });

  it('registers again after a rollback', async () => {
    const node = await startNodeToRollBack();
    node.advance();
    const { events } = await start(node.client(), 'a');
    await node.rollBack();
    await expect.poll(() => events.at(-1)).toBe('back');
    expect(node.server.store.items.has('s')).toBe(true);
  });

  it('clears its timer when the client closes after the lease was lost', async () => {
    const node = await startNodeToRollBack();
    const client = node.client();
    const { events } = await start(client, 'a', { ttlMs: 3000 });
    using started = vi.spyOn(globalThis, 'setTimeout');
    using cleared = vi.spyOn(globalThis, 'clearTimeout');
    node.server.behavior = () => new MokvError('NOT_FOUND', 'no such lease');
    await expect.poll(() => events).toEqual(['NOT_FOUND']);
    await client.close();
    const pauses = started.mock.results.filter((_, at) => started.mock.calls[at]?.[1] === 1000);
    expect(cleared.mock.calls.some(([timer]) => timer === pauses.at(-1)?.value)).toBe(true);
  });

  it('rejects, and revokes its lease, if the first write fails', async () => {
    const node = await startNodeToRollBack();
    const denied = new MokvError('PERMISSION_DENIED', 'denied');
    node.server.behavior = (method) => (/set|pipelined/.test(method) ? denied : 'respond');
    await expect(node.client().register('s', 'a')).rejects.toMatchObject({ code: denied.code });
    expect(node.server.calls).toContain('grantLease');
    expect([...node.server.store.summary.leases()]).toEqual([]);
  });

  it('gives up on the first write at its timeout', async () => {
    const node = await startNodeToRollBack();
    node.server.behavior = () => 'hang';
    const client = node.client({ timeoutMs: hourMs });
    await expect(client.register('s', 'a', { timeoutMs: 50 })).rejects.toMatchObject({
      code: 'DEADLINE_EXCEEDED',
    });
  });

  it.each(['get', 'grantLease'])('keeps a permanent key that is written before %s', async (at) => {
    const node = await startNodeToRollBack();
    node.server.behavior = (method) => {
      if (method === at) node.server.store.put('s', 'precious');
      return 'respond';
    };
    const client = node.client();
    await expect(client.register('s', 'a')).rejects.toMatchObject({ code: 'USAGE' });
    expect(await read(client)).toBe('precious');
  });

  it('takes over from another instance, which waits until the key is free', async () => {
    const node = await startNodeToRollBack();
    const warnings = recordWarnings();
    const client = node.client();
    const older = await start(node.client(), 'older');
    const newer = await start(node.client(), 'newer', { ttlMs: hourMs });
    await expect.poll(() => older.events).toEqual(['ALREADY_EXISTS']);
    const reads = (): number => node.server.calls.filter((call) => call === 'get').length;
    await expect.poll(reads).toBeGreaterThan(reads() + 1);
    expect([await read(client), warnings]).toEqual(['newer', ['ALREADY_EXISTS']]);
    await newer.registration.close();
    await expect.poll(() => older.registration.isRegistered).toBe(true);
    expect(await read(client)).toBe('older');
  });

  it('warns of a withdrawn permission, and recovers when it is granted again', async () => {
    const node = await startNodeToRollBack();
    const warnings = recordWarnings();
    const { events } = await start(node.client(), 'a');
    node.server.behavior = () => new MokvError('PERMISSION_DENIED', 'denied');
    await expect
      .poll(() => node.server.calls.filter((call) => call === 'grantLease'))
      .toHaveLength(2);
    node.server.behavior = () => 'respond';
    await expect.poll(() => events).toEqual(['PERMISSION_DENIED', 'back']);
    expect(warnings).toEqual(['PERMISSION_DENIED']);
  });
});

describe('without read permission, register', () => {
  const node = nodeForEachTest();

  it('does not replace a key that may be permanent', async () => {
    const { kv } = node;
    await kv.set('s', 'kept');
    await node.permitReading(['other/']);
    const registered = kv.register('s', 'a', { timeoutMs: 1000 });
    await expect(registered).rejects.toMatchObject({ code: 'ALREADY_EXISTS' });
    await node.permitReading(['']);
    expect(await read(kv)).toBe('kept');
  });

  it('takes over a key once it has expired, and restores it when it is deleted', async () => {
    const { kv } = node;
    await kv.set('s', 'older', { leaseId: (await kv.grantLease(1000)).id });
    await node.permitReading(['other/']);
    await using _ = await kv.register('s', 'a', { ttlMs: 1500 });
    await node.permitReading(['']);
    expect(await read(kv)).toBe('a');
    await node.permitReading(['other/']);
    await kv.delete('s');
    await expect.poll(() => kv.delete('s')).toMatchObject({ deleted: true });
  });
});
