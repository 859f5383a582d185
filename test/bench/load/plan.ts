/** `floor` is the bare loop of floor-process.ts. */
export const systemNames = ['mokv', 'etcd', 'NATS', 'Redis', 'floor'] as const;
export type SystemName = (typeof systemNames)[number];

/** What a load process is asked to do. */
export interface LoadPlan {
  readonly system: SystemName;
  readonly nodes: number;
  readonly scenario: string;
  readonly target: Target;
  /** Processes whose CPU is counted: all nodes of the system, the leader first. */
  readonly pids: readonly number[];
  /** So many callers each wait for their answer before they call again. */
  readonly inFlight: number;
  /** Keys are drawn from so many. */
  readonly keys: number;
  readonly valueBytes: number;
  /** The keys are taken in their order, and the load ends after the last. */
  readonly isEveryKeyOnce?: boolean;
  /** Of a caller, before each call. */
  readonly pauseMs?: number;
}

export interface Target {
  readonly host: string;
  readonly port: number;
  /** Files of the client's certificate; undefined: without TLS. */
  readonly tls: TlsFiles | undefined;
}

export interface TlsFiles {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export interface Measured {
  /** Keys read and written, or events that arrived. */
  readonly operations: number;
  /** Those of them that failed. */
  readonly failures: number;
  readonly seconds: number;
  /** Of all nodes and all their threads. */
  readonly serverCpuSeconds: number;
  readonly leaderCpuSeconds: number;
  readonly clientCpuSeconds: number;
  /** Of a call, however many operations it carries. */
  readonly latencyMs: { readonly p50: number; readonly p99: number; readonly longest: number };
  /** Only of a load with pauses. */
  readonly longWaits: readonly LongWait[];
}

/** In Unix milliseconds. */
export interface LongWait {
  readonly fromMs: number;
  readonly toMs: number;
}
