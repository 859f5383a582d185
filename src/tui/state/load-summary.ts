import { sum } from '../../shared/sum.ts';
import { formatMicros } from '../../shared/text/quantity.ts';
import {
  type LoadBucket,
  type OperationKind,
  type OperationLoad,
  operationKinds,
} from './model.ts';
import { clusterOffsetMs, shownAtMs } from './selectors.ts';
import type { DashboardState } from './state.ts';

const limits = {
  /** Window for averaging rates and latencies, because per-second values are too noisy. */
  rateSeconds: 5,
  /** The load summary stops waiting for a node whose statistics lag this many seconds behind the other nodes. */
  lateSeconds: 3,
} as const;

/** Rates, latencies and errors for the window that ends at the displayed time. */
export interface LoadSummary {
  /** The last bucket's time, in Unix seconds. */
  readonly endSecond: number;
  /** Statistics for each operation kind seen in the window. `set` and `get` are always included. */
  readonly kinds: readonly KindSummary[];
  /** All operations except watches. */
  readonly all: Rates;
  /** Set, delete and txn operations. */
  readonly writes: Rates;
  /** Keys that were set or deleted. A transaction or a range delete counts once for each key. */
  readonly keysWritten: Throughput;
  /** Get and range operations. */
  readonly reads: Throughput;
  /** Operations that failed, whatever the cause. No other rate or count includes them. */
  readonly failures: Throughput;
  /** Operations per second, oldest first. Undefined for seconds without data. */
  readonly counts: readonly (number | undefined)[];
  /** The highest p99 latency in each second, in microseconds, oldest first. Undefined for seconds without data. */
  readonly p99sUs: readonly (number | undefined)[];
  /** The maximum event loop delay. */
  readonly loopDelayUs: number;
}

export interface Throughput {
  readonly perSecond: number;
  /** Per-second counts, oldest first. Undefined for seconds without data. */
  readonly counts: readonly (number | undefined)[];
}

export interface KindSummary extends Rates, Throughput {
  readonly kind: OperationKind;
}

/**
 * Request statistics over the last 5 seconds, except for `maxUs` and `errorShare`, which cover the whole window.
 * Percentiles cannot be merged exactly, so `p50Us` is the weighted mean of the reported medians and `p99Us` is the
 * highest reported p99.
 */
export interface Rates {
  readonly perSecond: number;
  readonly p50Us: number;
  readonly p99Us: number;
  readonly maxUs: number;
  /** The fraction of requests that failed with a cluster error, from 0 to 1. */
  readonly errorShare: number;
  readonly recentErrorShare: number;
}

/**
 * The operation kinds that have a meaningful latency. Watches are excluded, because they stay open until the client
 * cancels.
 */
const requestKinds = operationKinds.filter((kind) => kind !== 'watch');
const writeKinds: readonly OperationKind[] = ['set', 'delete', 'txn'];

/** Summarizes one node's load, or all nodes' if `nodeId` is undefined. Returns undefined if there is no data. */
export function loadSummary(
  state: DashboardState,
  nodeId: string | undefined,
  seconds: number,
): LoadSummary | undefined {
  const series = [...(state.load.latest?.value ?? [])]
    .filter(([id]) => nodeId === undefined || id === nodeId)
    .map(([, buckets]) => buckets);
  const endSecond = lastCompleteSecond(
    series,
    Math.floor((shownAtMs(state) + clusterOffsetMs(state)) / 1000),
  );
  if (endSecond === undefined) return undefined;
  const bySecond = groupBySecond(series, endSecond, seconds);
  const kinds = operationKinds.filter(
    (kind) =>
      kind === 'set' ||
      kind === 'get' ||
      bySecond.some((buckets) => operationsOf(buckets, [kind]).length > 0),
  );
  const countsOf = (some: readonly OperationKind[]): LoadSummary['counts'] =>
    throughputOf(bySecond, (bucket) => countOf(bucket, some)).counts;
  return {
    endSecond,
    counts: countsOf(requestKinds),
    kinds: kinds.map((kind) => ({ kind, counts: countsOf([kind]), ...ratesOf(bySecond, [kind]) })),
    all: ratesOf(bySecond, requestKinds),
    writes: ratesOf(bySecond, writeKinds),
    keysWritten: throughputOf(bySecond, (one) => one.keysWritten),
    reads: throughputOf(bySecond, (one) => countOf(one, ['get', 'range'])),
    failures: throughputOf(bySecond, (one) => sum(operationsOf([one], requestKinds), failuresOf)),
    p99sUs: bySecond.map((buckets) =>
      buckets.length === 0
        ? undefined
        : Math.max(0, ...operationsOf(buckets, requestKinds).map(({ p99Us }) => p99Us)),
    ),
    loopDelayUs: Math.max(0, ...bySecond.flat().map(({ loopDelayUs }) => loopDelayUs)),
  };
}

/** Returns the latest second that all nodes have reported, ignoring nodes that are far behind. */
function lastCompleteSecond(
  series: readonly (readonly LoadBucket[])[],
  untilSecond: number,
): number | undefined {
  const ends = series
    .map((buckets) => buckets.findLast(({ second }) => second <= untilSecond)?.second)
    .filter((second) => second !== undefined);
  if (ends.length === 0) return undefined;
  const newest = Math.max(...ends);
  return Math.min(...ends.filter((second) => second > newest - limits.lateSeconds));
}

function groupBySecond(
  series: readonly (readonly LoadBucket[])[],
  endSecond: number,
  seconds: number,
): readonly (readonly LoadBucket[])[] {
  const window: LoadBucket[][] = Array.from({ length: seconds }, () => []);
  for (const buckets of series) {
    for (const bucket of buckets.slice(
      buckets.findLastIndex(({ second }) => second <= endSecond - seconds) + 1,
    ))
      window[bucket.second - endSecond + seconds - 1]?.push(bucket);
  }
  return window;
}

function operationsOf(
  buckets: readonly LoadBucket[],
  kinds: readonly OperationKind[],
): readonly OperationLoad[] {
  return buckets.flatMap(({ operations }) => operations.filter(({ kind }) => kinds.includes(kind)));
}

function countOf(bucket: LoadBucket, kinds: readonly OperationKind[]): number {
  return sum(operationsOf([bucket], kinds), (one) => one.count - failuresOf(one));
}

function failuresOf({ errors, refused = 0 }: OperationLoad): number {
  return errors + refused;
}

function throughputOf(
  bySecond: readonly (readonly LoadBucket[])[],
  numberOf: (bucket: LoadBucket) => number,
): Throughput {
  const counts = bySecond.map((buckets) =>
    buckets.length === 0 ? undefined : sum(buckets, numberOf),
  );
  const recent = counts.slice(-limits.rateSeconds).filter((count) => count !== undefined);
  return { counts, perSecond: sum(recent, (count) => count) / Math.max(recent.length, 1) };
}

function ratesOf(
  bySecond: readonly (readonly LoadBucket[])[],
  kinds: readonly OperationKind[],
): Rates {
  const all = operationsOf(bySecond.flat(), kinds);
  const recent = operationsOf(bySecond.slice(-limits.rateSeconds).flat(), kinds);
  const count = sum(recent, (one) => one.count);
  return {
    perSecond: throughputOf(bySecond.slice(-limits.rateSeconds), (one) => countOf(one, kinds))
      .perSecond,
    p50Us: count === 0 ? 0 : sum(recent, (one) => one.p50Us * one.count) / count,
    p99Us: Math.max(0, ...recent.map(({ p99Us }) => p99Us)),
    maxUs: Math.max(0, ...all.map(({ maxUs }) => maxUs)),
    errorShare: errorShareOf(all),
    recentErrorShare: errorShareOf(recent),
  };
}

function errorShareOf(loads: readonly OperationLoad[]): number {
  const total = sum(loads, ({ count }) => count);
  return sum(loads, ({ errors }) => errors) / Math.max(total, 1);
}

/** Formats a latency in microseconds. Zero means no data and is shown as "-". */
export function formatLatency(us: number): string {
  return us === 0 ? '-' : formatMicros(us);
}
