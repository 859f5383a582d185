import { expect } from 'vitest';
import type { KvClient } from '../../../src/client/kv-client.ts';
import { builtInGuards } from '../../../src/shared/guards/guard.ts';

/** Sets a guard of each kind, and removes a built-in one. */
export async function createGuards(client: KvClient): Promise<void> {
  await client.guards.set('pay/', { quotaBytes: 100, secret: true });
  await client.guards.set('shop/*/port', { schema: { type: 'integer' }, format: 'yaml' });
  await client.guards.remove('*token*');
  await client.set('pay/a', 'v'.repeat(55));
}

/** Checks that the guards from `createGuards` are listed and enforced. */
export async function expectGuards(client: KvClient): Promise<void> {
  expect(await client.guards.list()).toMatchObject([
    { name: 'pay/', quotaBytes: 100, usedBytes: 60, secret: true },
    { name: 'shop/*/port', schema: '{"type":"integer"}', format: 'yaml' },
    ...builtInGuards.filter(({ name }) => name !== '*token*'),
  ]);
  await expect(client.set('pay/b', 'v'.repeat(36))).rejects.toMatchObject({
    metadata: { reason: 'quota' },
  });
  await expect(client.set('shop/a/port', 'banana')).rejects.toMatchObject({
    metadata: { reason: 'schema' },
  });
  await client.set('shop/a/port', '80');
}

export async function expectOnlyBuiltInGuards(client: KvClient): Promise<void> {
  const guards = await client.guards.list();
  expect(guards).toMatchObject(builtInGuards.map((guard) => ({ ...guard, builtIn: true })));
  expect(guards).toContainEqual(expect.objectContaining({ name: '*password*', secret: true }));
}
