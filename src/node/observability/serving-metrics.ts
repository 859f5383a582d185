import type { NodeConfig } from '../config/node-config.ts';
import type { StoreQuota } from '../runtime/memory/store-quota.ts';
import type { DiskReserve } from '../storage/disk-reserve.ts';
import type { Alarms } from './alarms.ts';
import type { NodeLogger } from './logger.ts';
import type { MetricFamily, Sample } from './metric-families.ts';
import type { OperationTotals } from './operation-statistics.ts';

export interface ServingNode {
  readonly logger: Pick<NodeLogger, 'droppedLines'>;
  readonly config: Pick<NodeConfig, 'memory'>;
  readonly reserve: Pick<DiskReserve, 'space'>;
  readonly node: { readonly quota: Pick<StoreQuota, 'bytesMax'> };
  readonly statistics: { totals(): readonly OperationTotals[] };
  readonly authorization: { readonly activeRules: { readonly refusal: unknown } };
  readonly listener: { connections(): readonly { limit: string; open: number; max: number }[] };
  readonly alarms: Pick<Alarms, 'counts'>;
}

/** Metrics for client traffic and for resource usage against the node's limits. */
export function servingMetrics(node: ServingNode): MetricFamily[] {
  return [
    ...operationMetrics(node),
    ...connectionMetrics(node),
    ...spaceMetrics(node),
    {
      name: 'mokv_alarms',
      help: 'Active alarms on this node, by kind.',
      read: () => node.alarms.counts().map(({ count, ...labels }) => ({ labels, value: count })),
    },
    {
      name: 'mokv_log_lines_dropped_total',
      help: 'Log lines dropped because stderr was full, closed or not being read.',
      type: 'counter',
      read: () => node.logger.droppedLines,
    },
    {
      name: 'mokv_acl_files_refused',
      help: '1 if the access rules on disk were rejected and are not active.',
      read: () => Number(node.authorization.activeRules.refusal !== undefined),
    },
  ];
}

function operationMetrics({ statistics }: ServingNode): MetricFamily[] {
  const duration = 'mokv_operation_duration_seconds';
  return [
    {
      name: 'mokv_operations_total',
      help: 'Key and lease operations executed by this node; outcome=failed counts cluster errors.',
      type: 'counter',
      read: () =>
        statistics.totals().flatMap(({ kind, outcomes }) =>
          Object.entries(outcomes).map(([outcome, value]) => ({
            labels: { operation: kind, outcome },
            value,
          })),
        ),
    },
    {
      name: duration,
      help: 'Latency of key and lease operations, excluding watches.',
      type: 'histogram',
      read: () =>
        statistics
          .totals()
          .flatMap(({ kind, durations }) =>
            kind === 'watch' ? [] : durations.samples(duration, { operation: kind }),
          ),
    },
  ];
}

function connectionMetrics({ listener }: ServingNode): MetricFamily[] {
  const byLimit = (field: 'open' | 'max'): Sample[] =>
    listener.connections().map((use) => ({ labels: { limit: use.limit }, value: use[field] }));
  return [
    {
      name: 'mokv_connections',
      help: 'Open connections to rpc-port: the total, and the highest count from a single address.',
      read: () => byLimit('open'),
    },
    {
      name: 'mokv_connections_max',
      help: 'Effective connection limit, which may be lowered by the open file limit.',
      read: () => byLimit('max'),
    },
  ];
}

function spaceMetrics({ config, node, reserve }: ServingNode): MetricFamily[] {
  return [
    {
      name: 'mokv_store_max_bytes',
      help: 'Store size limit; absent if unlimited.',
      read: () => node.quota.bytesMax || undefined,
    },
    {
      name: 'mokv_memory_max_bytes',
      help: "The node's memory budget.",
      read: () => config.memory.bytes,
    },
    {
      name: 'mokv_heap_max_bytes',
      help: 'Heap size limit, at which the process crashes.',
      read: () => config.memory.heapBytes,
    },
    {
      name: 'mokv_disk_size_bytes',
      help: 'Size of the data-dir file system.',
      read: () => reserve.space()?.bytes,
    },
    {
      name: 'mokv_disk_available_bytes',
      help: 'Free space on the data-dir file system.',
      read: () => reserve.space()?.freeBytes,
    },
  ];
}
