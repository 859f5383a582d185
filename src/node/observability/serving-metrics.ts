import type { StatsFs } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { within } from '../../shared/async/within.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { StoreQuota } from '../memory/store-quota.ts';
import type { Alarms } from './alarms.ts';
import type { NodeLogger } from './logger.ts';
import type { MetricFamily, Sample } from './metric-families.ts';
import type { OperationTotals } from './operation-statistics.ts';

const limits = {
  /** How long a scrape waits for the size of the disk. */
  diskMs: 1000,
} as const;

export interface ServingNode {
  readonly logger: Pick<NodeLogger, 'droppedLines'>;
  readonly config: Pick<NodeConfig, 'dataDir' | 'memory'>;
  readonly node: { readonly quota: Pick<StoreQuota, 'bytesMax'> };
  readonly statistics: { totals(): readonly OperationTotals[] };
  readonly authorization: { readonly inForce: { readonly refusal: unknown } };
  readonly listener: { connections(): readonly { limit: string; open: number; max: number }[] };
  readonly alarms: Pick<Alarms, 'counts'>;
}

/** What a node does for its clients, and how near that brings it to its limits. */
export function servingMetrics(node: ServingNode): MetricFamily[] {
  return [
    ...operationMetrics(node),
    ...connectionMetrics(node),
    ...spaceMetrics(node),
    {
      name: 'mokv_alarms',
      help: 'Alarms of this kind that are raised on this node.',
      read: () => node.alarms.counts().map(({ count, ...labels }) => ({ labels, value: count })),
    },
    {
      name: 'mokv_log_lines_dropped_total',
      help: 'Lines for stderr that were dropped, because it was full, closed or not read.',
      type: 'counter',
      read: () => node.logger.droppedLines,
    },
    {
      name: 'mokv_acl_files_refused',
      help: '1 while the access rules on disk are not in force.',
      read: () => Number(node.authorization.inForce.refusal !== undefined),
    },
  ];
}

function operationMetrics({ statistics }: ServingNode): MetricFamily[] {
  const duration = 'mokv_operation_duration_seconds';
  return [
    {
      name: 'mokv_operations_total',
      help: 'Operations on keys and leases that this node executed; failed ones are the fault of the cluster.',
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
      help: 'Time that these operations took, without watches.',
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
      help: 'Connections to rpc-port that count against this limit: all, and those of the address with most.',
      read: () => byLimit('open'),
    },
    {
      name: 'mokv_connections_max',
      help: 'The limit in force, which too few open files may have lowered.',
      read: () => byLimit('max'),
    },
  ];
}

function spaceMetrics({ config, node }: ServingNode): MetricFamily[] {
  // The other metrics are most wanted when the disk gives no answer. It is not asked again before it has answered.
  let asked: Promise<StatsFs | undefined> | undefined;
  const ask = () =>
    statfs(config.dataDir)
      .catch(() => undefined)
      .finally(() => {
        asked = undefined;
      });
  const disk = async (blocks: 'blocks' | 'bavail') => {
    asked ??= within(limits.diskMs, ask());
    const counts = await asked;
    return counts && counts[blocks] * counts.bsize;
  };
  return [
    {
      name: 'mokv_store_max_bytes',
      help: 'The size at which the store is full; absent without a limit.',
      read: () => node.quota.bytesMax || undefined,
    },
    {
      name: 'mokv_memory_max_bytes',
      help: 'The memory that the node may take.',
      read: () => config.memory.bytes,
    },
    {
      name: 'mokv_heap_max_bytes',
      help: 'The size of the heap at which the process ends.',
      read: () => config.memory.heapBytes,
    },
    {
      name: 'mokv_disk_size_bytes',
      help: 'Size of the file system of data-dir.',
      read: () => disk('blocks'),
    },
    {
      name: 'mokv_disk_available_bytes',
      help: 'Free space on the file system of data-dir.',
      read: () => disk('bavail'),
    },
  ];
}
