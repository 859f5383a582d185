import type { Measured, SystemName } from '../load/plan.ts';
import type { Cell } from './cells.ts';

/** One system under one load: the median of each figure over all rounds. */
export interface Summary {
  /** Excludes failed operations. */
  readonly operationsPerSecond: number;
  /** Operations per second in each round. */
  readonly rates: readonly number[];
  readonly serverCpuMicrosPerOperation: number;
  readonly leaderCpuMicrosPerOperation: number;
  readonly clientCpuMicrosPerOperation: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Total across all rounds. */
  readonly failures: number;
}

export interface CellResult extends Cell {
  readonly systems: Partial<Record<SystemName, Summary>>;
}

/** The baseline for the CLI comparison. */
export const bareCallTitle = 'node -e CALL';

export interface CommandResult {
  readonly command: string;
  readonly medianMs: number;
  readonly cpuMs: number;
}

/** Idle resource usage, averaged over a system's nodes. */
export interface IdleResult {
  readonly title: string;
  readonly coreShare: number;
  readonly residentBytes: number;
  readonly anonymousBytes: number;
}

export interface Results {
  readonly machine: string;
  readonly rounds: number;
  readonly measuredMs: number;
  readonly systems: readonly { readonly name: SystemName; readonly description: string }[];
  readonly remarks: readonly string[];
  readonly cells: readonly CellResult[];
  readonly commands: readonly CommandResult[];
  readonly idle: readonly IdleResult[];
}

export function summarised(rounds: readonly Measured[]): Summary {
  const of = (figure: (measured: Measured) => number): number => median(rounds.map(figure));
  const rates = rounds.map(({ operations, failures, seconds }) =>
    Math.round(Math.max(0, operations - failures) / seconds),
  );
  return {
    operationsPerSecond: median(rates),
    rates,
    serverCpuMicrosPerOperation: of(
      ({ serverCpuSeconds, operations }) => (serverCpuSeconds / operations) * 1e6,
    ),
    leaderCpuMicrosPerOperation: of(
      ({ leaderCpuSeconds, operations }) => (leaderCpuSeconds / operations) * 1e6,
    ),
    clientCpuMicrosPerOperation: of(
      ({ clientCpuSeconds, operations }) => (clientCpuSeconds / operations) * 1e6,
    ),
    p50Ms: of(({ latencyMs }) => latencyMs.p50),
    p99Ms: of(({ latencyMs }) => latencyMs.p99),
    failures: rounds.reduce((sum, { failures }) => sum + failures, 0),
  };
}

export function median(values: readonly number[]): number {
  return quantile(values, 0.5);
}

/** Interpolates linearly between the two nearest values. */
export function quantile(values: readonly number[], share: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  const position = share * (sorted.length - 1);
  const below = sorted[Math.floor(position)] ?? Number.NaN;
  const above = sorted[Math.ceil(position)] ?? Number.NaN;
  return below === above ? below : below + (above - below) * (position % 1);
}
