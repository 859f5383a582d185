import { consumers, type MemoryPool } from '../runtime/memory/pool.ts';
import type { MetricFamily } from './metric-families.ts';

interface QueueCounts {
  readonly usedBytes: number;
  readonly waiting: number;
  readonly rejections: number;
  readonly stalls: number;
}

/** The components that track their resource usage. */
export interface UsageSources {
  readonly node: {
    readonly memory: MemoryPool;
    readonly views: { readonly cancelledReaders: number; readonly pausedMs: number };
    status(): { readonly leases: number };
  };
  readonly memory: {
    readonly queues: Readonly<Record<string, QueueCounts>>;
    readonly clients: Readonly<
      Record<'connections' | 'streams' | 'watches' | 'rejections', number>
    >;
  };
  readonly store: { readonly pendingWrites: number };
}

export type ResourceUsage = ReturnType<typeof readUsage>;

/** Returns current memory and client usage, for metrics and `StatusResponse`. */
export function readUsage({ node, memory: { queues, clients }, store }: UsageSources) {
  const { memory: pool, views } = node;
  return {
    memory: {
      poolBytes: Math.round(pool.bytes),
      consumers: consumers.map((name) => ({
        name,
        usedBytes: Math.round(pool.used[name]),
        limitBytes: Math.max(Math.round(pool.limitOf(name)), 0),
      })),
      queues: Object.entries(queues).map(([name, { usedBytes, waiting, rejections, stalls }]) => ({
        name: name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`),
        usedBytes: Math.round(usedBytes),
        waiting,
        rejections,
        stalls,
      })),
      clientRejections: clients.rejections,
      cancelledReaders: views.cancelledReaders,
      applyPausedMs: Math.round(views.pausedMs),
    },
    clients: {
      connections: clients.connections,
      streams: clients.streams,
      watches: clients.watches,
      leases: node.status().leases,
      pendingWrites: store.pendingWrites,
    },
  };
}

export function usageMetrics(usage: () => ResourceUsage): MetricFamily[] {
  const memory = () => usage().memory;
  return [...poolMetrics(memory), ...queueMetrics(memory), ...clientMetrics(() => usage().clients)];
}

function poolMetrics(memory: () => ResourceUsage['memory']): MetricFamily[] {
  const byConsumer = (field: 'usedBytes' | 'limitBytes') => () =>
    memory().consumers.map((one) => ({ labels: { consumer: one.name }, value: one[field] }));
  return [
    {
      name: 'mokv_memory_pool_bytes',
      help: 'Size of the memory pool that all consumers share.',
      read: () => memory().poolBytes,
    },
    {
      name: 'mokv_memory_used_bytes',
      help: 'Pool memory used by this consumer.',
      read: byConsumer('usedBytes'),
    },
    {
      name: 'mokv_memory_limit_bytes',
      help: "This consumer's current limit, which depends on the other consumers' usage.",
      read: byConsumer('limitBytes'),
    },
    {
      name: 'mokv_memory_client_rejections_total',
      help: 'Watches and long-lived streams that were rejected for lack of memory.',
      type: 'counter',
      read: () => memory().clientRejections,
    },
    {
      name: 'mokv_memory_cancelled_readers_total',
      help: 'Slow readers that were cancelled to free pinned memory.',
      type: 'counter',
      read: () => memory().cancelledReaders,
    },
    {
      name: 'mokv_memory_apply_paused_seconds_total',
      help: 'Time spent waiting for readers to release memory before applying more log entries.',
      type: 'counter',
      read: () => memory().applyPausedMs / 1000,
    },
  ];
}

function queueMetrics(memory: () => ResourceUsage['memory']): MetricFamily[] {
  const byQueue = (field: keyof QueueCounts) => () =>
    memory().queues.map((one) => ({ labels: { queue: one.name }, value: one[field] }));
  return [
    {
      name: 'mokv_call_queue_used_bytes',
      help: 'Memory used by calls in this queue.',
      read: byQueue('usedBytes'),
    },
    {
      name: 'mokv_call_queue_waiting',
      help: 'Calls waiting for memory in this queue.',
      read: byQueue('waiting'),
    },
    {
      name: 'mokv_call_queue_rejections_total',
      help: 'Calls that were rejected because this queue was full.',
      type: 'counter',
      read: byQueue('rejections'),
    },
    {
      name: 'mokv_call_queue_stalls_total',
      help: 'Stalled calls cancelled to free memory for waiting calls.',
      type: 'counter',
      read: byQueue('stalls'),
    },
  ];
}

function clientMetrics(clients: () => ResourceUsage['clients']): MetricFamily[] {
  return [
    { name: 'mokv_watches', help: 'Open watches on this node.', read: () => clients().watches },
    {
      name: 'mokv_streams',
      help: 'Open long-lived streams on this node, such as watches and keep-alives.',
      read: () => clients().streams,
    },
    { name: 'mokv_store_leases', help: 'Leases in the store.', read: () => clients().leases },
    {
      name: 'mokv_pending_writes',
      help: 'Writes accepted by this node and not yet committed.',
      read: () => clients().pendingWrites,
    },
  ];
}
