import type { mokv } from '../../api/gen/messages.js';
import { count, formatSize } from '../../shared/text/quantity.ts';
import type { SchemaParts } from '../output/schema-parts.ts';

type Usage = Pick<mokv.v1.IStatusResponse, 'memory' | 'clients'>;

/** What 80 columns leave after the labels of `mokv status`. */
const columns = 67;

/** The lines of `mokv status` on what uses the node's memory. An older node has none. */
export function usageFields({ memory, clients }: Usage): Record<keyof Usage, string[]> {
  return {
    memory: memory ? [poolText(memory), ...waitingTexts(memory)] : [],
    clients: clients ? [clientsText(clients)] : [],
  };
}

/** Lists the largest consumers that fit the line. */
function poolText({ poolBytes, consumers }: mokv.v1.IMemoryUsage): string {
  const all = (consumers ?? []).map(({ name, usedBytes }) => ({ name, bytes: usedBytes ?? 0 }));
  const total = all.reduce((sum, { bytes }) => sum + bytes, 0);
  const parts = all
    .filter(({ bytes }) => bytes >= 1024)
    .sort((a, b) => b.bytes - a.bytes)
    .map(({ name, bytes }) => `${name} ${formatSize(bytes)}`);
  const head = `${formatSize(total)} of ${formatSize(poolBytes ?? 0)} pool`;
  while (`${head}: ${parts.join(', ')}`.length > columns) parts.pop();
  return parts.length === 0 ? head : `${head}: ${parts.join(', ')}`;
}

function waitingTexts({ queues }: mokv.v1.IMemoryUsage): string[] {
  const waiting = (queues ?? []).reduce((sum, queue) => sum + (queue.waiting ?? 0), 0);
  return waiting === 0 ? [] : [`! ${count(waiting, 'call')} waiting for memory`];
}

function clientsText({
  connections,
  watches,
  leases,
  pendingWrites,
}: mokv.v1.IClientUsage): string {
  return [
    `${connections} connected`,
    watches === 1 ? '1 watch' : `${watches} watches`,
    count(leases ?? 0, 'lease'),
    count(pendingWrites ?? 0, 'pending write'),
  ].join(', ');
}

export function usageRecord({ memory, clients }: Usage): object {
  return {
    memory: memory ? memoryRecord(memory) : null,
    clients: clients ? clientsRecord(clients) : null,
  };
}

function memoryRecord(memory: mokv.v1.IMemoryUsage): object {
  return {
    pool_bytes: memory.poolBytes,
    consumers: (memory.consumers ?? []).map(({ name, usedBytes, limitBytes }) => ({
      name,
      used_bytes: usedBytes,
      limit_bytes: limitBytes,
    })),
    queues: (memory.queues ?? []).map(({ name, usedBytes, waiting, rejections, stalls }) => ({
      name,
      used_bytes: usedBytes,
      waiting,
      rejections,
      stalls,
    })),
    client_rejections: memory.clientRejections,
    cancelled_readers: memory.cancelledReaders,
    apply_paused_ms: memory.applyPausedMs,
  };
}

function clientsRecord(clients: mokv.v1.IClientUsage): object {
  const { connections, streams, watches, leases, pendingWrites } = clients;
  return { connections, streams, watches, leases, pending_writes: pendingWrites };
}

export function usageSchemas({ z }: SchemaParts) {
  const consumer = z.object({
    name: z.string(),
    used_bytes: z.number(),
    limit_bytes: z.number().describe('at present; it depends on what the others use'),
  });
  const queue = z.object({
    name: z.string(),
    used_bytes: z.number(),
    waiting: z.number().describe('calls that wait for memory'),
    rejections: z.number(),
    stalls: z.number().describe('stalled calls that were cancelled'),
  });
  const memory = z.object({
    pool_bytes: z.number(),
    consumers: z.array(consumer),
    queues: z.array(queue).describe('the parts of the consumer "calls"'),
    client_rejections: z.number().describe('watches and streams rejected for lack of memory'),
    cancelled_readers: z.number().describe('slow readers cancelled to free pinned memory'),
    apply_paused_ms: z.number().describe('how long applying waited for pinned memory'),
  });
  const clients = z.object({
    connections: z.number(),
    streams: z.number().describe('long-lived streams, such as those of watches'),
    watches: z.number(),
    leases: z.number().describe('of the whole cluster'),
    pending_writes: z.number().describe('writes that wait for their commit'),
  });
  return {
    memory: memory
      .nullable()
      .describe('totals count from the start of the node; null: an older node'),
    clients: clients.nullable().describe('of this node; null: an older node'),
  };
}
