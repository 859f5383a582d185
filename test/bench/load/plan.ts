/** `floor` is the minimal baseline server in floor-process.ts. */
export const systemNames = ['mokv', 'etcd', 'NATS', 'Redis', 'floor'] as const;
export type SystemName = (typeof systemNames)[number];

/** The parameters sent to a load process. */
export interface LoadPlan {
  readonly system: SystemName;
  readonly nodes: number;
  readonly scenario: string;
  readonly target: Target;
  /** Processes whose CPU is counted: all nodes of the system, the leader first. */
  readonly pids: readonly number[];
  /** Number of concurrent callers. Each waits for its response before calling again. */
  readonly inFlight: number;
  /** Size of the key space. */
  readonly keys: number;
  readonly valueBytes: number;
  /** Use each key once, in order, and then stop. */
  readonly isEveryKeyOnce?: boolean;
  /** Delay before each call, per caller. */
  readonly pauseMs?: number;
}

export interface Target {
  readonly host: string;
  readonly port: number;
  /** Client certificate files, or undefined for plaintext. */
  readonly tls: TlsFiles | undefined;
}

export interface TlsFiles {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export interface Measured {
  /** Keys read or written, or watch events received. */
  readonly operations: number;
  /** Number of failed operations. */
  readonly failures: number;
  readonly seconds: number;
  /** Summed over all nodes and threads. */
  readonly serverCpuSeconds: number;
  readonly leaderCpuSeconds: number;
  readonly clientCpuSeconds: number;
  /** Per call, regardless of how many operations it contains. */
  readonly latencyMs: { readonly p50: number; readonly p99: number; readonly longest: number };
  /** Only recorded for loads with `pauseMs`. */
  readonly longWaits: readonly LongWait[];
}

/** In Unix milliseconds. */
export interface LongWait {
  readonly fromMs: number;
  readonly toMs: number;
}
