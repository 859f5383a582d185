import { Counter, collectDefaultMetrics, Gauge, Registry } from 'prom-client';
import { nameOfStatus } from '../../api/status.ts';
import { commit, version } from '../../shared/version.ts';
import { DurationHistogram } from './duration-histogram.ts';
import { loopFigures, loopMetricName } from './loop-delay.ts';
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

/** The Prometheus metrics of a node. Labels have few values, so they never contain a key, a value or a user. */
export interface Metrics {
  readonly registry: Registry;
  callEnded(call: EndedCall): void;
  /** Counts a write to the log that has reached the disk. */
  writeDurable(durationMs: number): void;
  /** `handover`: the leader before asked this node to take over. `failover`: no leader was heard of. */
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
      help: 'Time from the arrival of a gRPC call to its answer; its count is the number of calls.',
      type: 'histogram',
      read: () => calls.samples(),
    },
    {
      name: syncsName,
      help: 'Time that a synced write to the log took.',
      type: 'histogram',
      read: () => syncs.samples(syncsName),
    },
  ]);
  const elections = new Counter({
    name: 'mokv_raft_elections_won_total',
    help: 'Elections that this node won: a handover was asked for by the leader, a failover was not.',
    labelNames: ['cause'],
    registers,
  });
  // Prometheus sees no increase in a series that begins at 1.
  for (const cause of electionCauses) elections.inc({ cause }, 0);
  const reloadFailures = new Counter({
    name: 'mokv_acl_reload_failures_total',
    help: 'Changed access control files that could not be used; the policy before them stays.',
    registers,
  });
  const lostRecords = new Counter({
    name: 'mokv_audit_records_lost_total',
    help: 'Audit records that could not be written: the disk is full, or a pipe too slow.',
    registers,
  });
  new Gauge({
    name: 'mokv_build_info',
    help: 'Always 1; the labels say which build runs.',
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

let ofProcess: Registry | undefined;

/**
 * The metrics of the process, for example its memory and CPU time. prom-client observes a process from the first
 * call on and never stops, so all nodes of a process share one registry.
 */
export function processMetrics(): Registry {
  if (ofProcess === undefined) {
    ofProcess = new Registry();
    // LoopDelay has these metrics. The timer of prom-client cannot be turned off, only made to wait for weeks.
    collectDefaultMetrics({ register: ofProcess, eventLoopMonitoringPrecision: 2 ** 31 - 1 });
    for (const figure of loopFigures) ofProcess.removeSingleMetric(loopMetricName(figure));
  }
  return ofProcess;
}

/** A histogram for each method and status code that has occurred. */
class CallDurations {
  readonly #byMethod = new Map<string, Map<number, DurationHistogram>>();

  observe({ method, code, durationMs }: EndedCall): void {
    (this.#byMethod.get(method)?.get(code) ?? this.#add(method, code)).observe(durationMs);
  }

  samples(): Sample[] {
    return [...this.#byMethod].flatMap(([method, byCode]) =>
      [...byCode].flatMap(([code, durations]) =>
        durations.samples(callsName, { method, code: nameOfStatus(code) }),
      ),
    );
  }

  #add(method: string, code: number): DurationHistogram {
    const durations = new DurationHistogram();
    this.#byMethod.set(method, new Map(this.#byMethod.get(method)).set(code, durations));
    return durations;
  }
}
