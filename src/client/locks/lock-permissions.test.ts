import { expect, it, vi } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';
import { startNode } from '../../node/embed.ts';
import { formatHostPort } from '../../shared/net/host-port.ts';
import { connect } from '../connect.ts';
import { lock } from './lock.ts';

const node = nodeForEachTest();

it('keeps a lock whose key has become unreadable, and retries less and less often', async () => {
  await using held = await lock(node.kv, 'l');
  const readAt: number[] = [];
  const range = node.kv.range.bind(node.kv);
  using _spy = vi.spyOn(node.kv, 'range').mockImplementation((...call) => {
    readAt.push(performance.now());
    return range(...call);
  });
  await node.permitReading(['other/']);
  await expect.poll(() => held.lost.aborted || readAt.length >= 4).toBe(true);
  expect(held.lost.aborted).toBe(false);
  expect((readAt[3] ?? 0) - (readAt[2] ?? 0)).toBeGreaterThan(500);
  await node.permitReading(['']);
  await node.kv.delete(held.key);
  await expect.poll(() => held.lost.reason?.message).toContain('was deleted');
});

it('ends a wait once tokens are disabled', async () => {
  await using embedded = await startNode();
  const root = await embedded.connect();
  await root.access.setTokenAuth({ enabled: true });
  const grant = ['produce', 'consume'].map((action) => ({ action, object: '*' }));
  await root.access.changeSubject({ name: 'app', add: true, grant });
  const { secret } = await root.access.createToken({ user: 'app', ttlMs: 0 });
  await using app = await connect(formatHostPort(embedded.address), {
    ca: embedded.certificates.ca,
    token: secret,
  });
  await using _held = await lock(root, 'l');
  const waiting = lock(app, 'l', { ttlMs: 1000 }).catch((error: unknown) => error);
  await expect.poll(() => root.count({ prefix: 'l/' })).toMatchObject({ count: 2 });
  await root.access.setTokenAuth({ enabled: false });
  expect(await waiting).toMatchObject({ message: expect.stringContaining('tokens are disabled') });
});
