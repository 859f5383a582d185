import { Counter, collectDefaultMetrics, Gauge, Registry } from 'prom-client';
import { statusCodeName } from '../../api/status.ts';
import { commit, version } from '../../shared/version.ts';
import { DurationHistogram } from './duration-histogram.ts';
import { loopMetricName, loopStats } from './loop-delay.ts';
import { type MetricFamily, registerFamilies, type Sample } from './metric-families.ts';

const limits = {
  syncSeconds: [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1, 5],
};

const callsName = 'mokv_rpc_duration_seconds';
const syncsName = 'mokv_log_sync_duration_seconds';

export interface EndedCall {
  readonly method: string;
  readonly code: number;
  readonly durationMs: number;
}

const electionCauses = ['failover', 'handover'] as const;
export type ElectionCause = (typeof electionCauses)[number];

/** A node's Prometheus metrics. Labels never contain values, user names, or keys other than the prefix of a quota. */
export interface Metrics {
  readonly registry: Registry;
  callEnded(call: EndedCall): void;
  /** Records the latency of a synced log write. */
  writeDurable(durationMs: number): void;
  /**
   * Counts an election won by this node. The cause is `handover` for a leadership transfer, and `failover` if the
   * previous leader was lost.
   */
  electionWon(cause: ElectionCause): void;
  aclReloadFailed(): void;
  auditRecordLost(): void;
  /** Adds metrics that are read at each scrape. */
  register(families: readonly MetricFamily[]): void;
}

export function createMetrics(): Metrics {
  const registry = new Registry();
  const registers = [registry];
  const calls = new CallDurations();
  const syncs = new DurationHistogram(limits.syncSeconds);
  registerFamilies(registry, [
    {
      name: callsName,
      help: 'gRPC call latency from arrival to response; the count is the number of calls.',
      type: 'histogram',
      read: () => calls.samples(),
    },
    {
      name: syncsName,
      help: 'Latency of synced writes to the Raft log.',
      type: 'histogram',
      read: () => syncs.samples(syncsName),
    },
  ]);
  const elections = new Counter({
    name: 'mokv_raft_elections_won_total',
    help: 'Elections won by this node, by cause: handover (leadership transfer) or failover.',
    labelNames: ['cause'],
    registers,
  });
  // Initialize to 0, because Prometheus sees no increase in a series that starts at 1.
  for (const cause of electionCauses) elections.inc({ cause }, 0);
  const reloadFailures = new Counter({
    name: 'mokv_acl_reload_failures_total',
    help: 'Failed reloads of the access control files; the previous policy stays active.',
    registers,
  });
  const lostRecords = new Counter({
    name: 'mokv_audit_records_lost_total',
    help: 'Audit records dropped because of a full disk or a slow pipe.',
    registers,
  });
  new Gauge({
    name: 'mokv_build_info',
    help: 'Always 1; the labels identify the running build.',
    labelNames: ['version', 'commit'],
    registers,
  }).set({ version, commit }, 1);
  return {
    registry,
    callEnded: (call) => calls.observe(call),
    writeDurable: (durationMs) => syncs.observe(durationMs),
    electionWon: (cause) => elections.inc({ cause }),
    aclReloadFailed: () => reloadFailures.inc(),
    auditRecordLost: () => lostRecords.inc(),
    register: (families) => registerFamilies(registry, families),
  };
}

let processRegistry: Registry | undefined;

/**
 * Returns the process metrics, such as memory and CPU time. prom-client's collectors cannot be stopped once started, so
 * all nodes in a process share one registry.
 */
export function processMetrics(): Registry {
  if (processRegistry === undefined) {
    processRegistry = new Registry();
    // mokv measures event loop lag itself (see `LoopDelay`). prom-client's own lag sampler cannot be disabled, so set
    // its interval to the maximum and remove its metrics.
    collectDefaultMetrics({ register: processRegistry, eventLoopMonitoringPrecision: 2 ** 31 - 1 });
    for (const figure of loopStats) processRegistry.removeSingleMetric(loopMetricName(figure));
  }
  return processRegistry;
}

/** Call latency histograms by method and status code, created on first use. */
class CallDurations {
  readonly #byMethod = new Map<string, Map<number, DurationHistogram>>();

  observe({ method, code, durationMs }: EndedCall): void {
    (this.#byMethod.get(method)?.get(code) ?? this.#add(method, code)).observe(durationMs);
  }

  samples(): Sample[] {
    return [...this.#byMethod].flatMap(([method, byCode]) =>
      [...byCode].flatMap(([code, durations]) =>
        durations.samples(callsName, { method, code: statusCodeName(code) }),
      ),
    );
  }

  #add(method: string, code: number): DurationHistogram {
    const durations = new DurationHistogram();
    this.#byMethod.set(method, new Map(this.#byMethod.get(method)).set(code, durations));
    return durations;
  }
}
