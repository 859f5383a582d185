import type { mokv } from '../../../api/gen/messages.js';
import { count, formatSize } from '../../../shared/text/quantity.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';

type Usage = Pick<mokv.v1.IStatusResponse, 'memory' | 'clients'>;

/** Width available after the labels of `mokv status` on an 80-column terminal. */
const columns = 67;

/** Returns the memory and client lines of `mokv status`. */
export function usageFields({ memory, clients }: Usage): Record<keyof Usage, string[]> {
  return {
    memory: memory ? [poolText(memory), ...waitingTexts(memory)] : [],
    clients: clients ? [clientsText(clients)] : [],
  };
}

/** Formats memory pool usage, listing as many of the largest consumers as fit on one line. */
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
    limit_bytes: z.number().describe("current limit, which depends on the other consumers' usage"),
  });
  const queue = z.object({
    name: z.string(),
    used_bytes: z.number(),
    waiting: z.number().describe('calls waiting for memory'),
    rejections: z.number(),
    stalls: z.number().describe('stalled calls that were canceled'),
  });
  const memory = z.object({
    pool_bytes: z.number(),
    consumers: z.array(consumer),
    queues: z.array(queue).describe('memory used by in-flight calls, by admission queue'),
    client_rejections: z.number().describe('watches and streams rejected for lack of memory'),
    cancelled_readers: z
      .number()
      .describe('slow reads canceled because they kept too much overwritten data in memory'),
    apply_paused_ms: z
      .number()
      .describe(
        'total time that the apply loop was paused, waiting for snapshots and long reads to release memory',
      ),
  });
  const clients = z.object({
    connections: z.number(),
    streams: z.number().describe('long-lived streams, such as watch streams'),
    watches: z.number(),
    leases: z.number().describe('cluster-wide lease count'),
    pending_writes: z.number().describe('writes waiting to be committed'),
  });
  return {
    memory: memory.nullable().describe('counters are cumulative since the node started'),
    clients: clients.nullable().describe('client usage on this node'),
  };
}
