import { expect, it } from 'vitest';
import { poolWithLimits } from '../../../../test/support/server/memory-pool.ts';
import { ClientMemory } from './client-memory.ts';

const MiB = 2 ** 20;

it('keeps a margin for connections and keep-alives when the limit falls below the open watches', () => {
  const limits = { clients: 16 * MiB };
  const clients = new ClientMemory(poolWithLimits(limits), {
    watchesMax: 1e6,
    watchesPerUserMax: 1e6,
  });
  const watches = Array.from({ length: 8192 }, () => clients.addWatch('app'));
  limits.clients = 8 * MiB;
  expect(() => clients.addWatch('app')).toThrow("reached this node's memory limit");
  expect(clients.freeConnections).toBe(16);
  for (let count = 0; count < 4; count += 1) clients.countConnection(1);
  expect(clients.freeConnections).toBe(12);
  expect(() => clients.addStream('keepAlive')).not.toThrow();

  for (const watch of watches) watch[Symbol.dispose]();
  expect(clients.freeConnections).toBe(128 + 8 - 5);
});
