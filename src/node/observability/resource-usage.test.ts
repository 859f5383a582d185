import { Registry } from 'prom-client';
import { expect, it } from 'vitest';
import { FakeNode } from '../../../test/support/server/fake-node.ts';
import { registerFamilies } from './metric-families.ts';
import { readUsage, usageMetrics } from './resource-usage.ts';

it('exports each count under its own name', async () => {
  const { memory: pool } = new FakeNode();
  pool.used.log = 1000;
  const views = { cancelledReaders: 1, pausedMs: 2500 };
  const sources = {
    node: { memory: pool, views, status: () => ({ leases: 3 }) },
    memory: {
      queues: { smallRequests: { usedBytes: 4, waiting: 5, rejections: 6, stalls: 7 } },
      clients: { connections: 8, streams: 9, watches: 10, rejections: 11 },
    },
    store: { pendingWrites: 12 },
  };
  const registry = new Registry();
  registerFamilies(
    registry,
    usageMetrics(() => readUsage(sources)),
  );
  expect((await registry.metrics()).split('\n')).toEqual(
    expect.arrayContaining([
      `mokv_memory_pool_bytes ${pool.bytes}`,
      'mokv_memory_used_bytes{consumer="log"} 1000',
      `mokv_memory_limit_bytes{consumer="log"} ${pool.limitOf('log')}`,
      'mokv_memory_cancelled_readers_total 1',
      'mokv_memory_apply_paused_seconds_total 2.5',
      'mokv_store_leases 3',
      'mokv_call_queue_used_bytes{queue="small_requests"} 4',
      'mokv_call_queue_waiting{queue="small_requests"} 5',
      'mokv_call_queue_rejections_total{queue="small_requests"} 6',
      'mokv_call_queue_stalls_total{queue="small_requests"} 7',
      'mokv_streams 9',
      'mokv_watches 10',
      'mokv_memory_client_rejections_total 11',
      'mokv_pending_writes 12',
    ]),
  );
});
