import { setFlagsFromString } from 'node:v8';
import { Interval } from '../interval.ts';
import type { MemoryBudget } from './budget.ts';
import {
  GarbageCollector,
  newSpaceBytesMax,
  type UsedBytes,
  usedBytes,
} from './garbage-collector.ts';
import { IdleGate } from './idle-gate.ts';

const mebibyte = 1024 * 1024;

const limits = {
  /** Garbage allowed before a full collection, as a share of heap and buffer usage. */
  garbageShare: 0.15,
  /**
   * Below this memory usage, the higher `smallGarbageShare` applies, because a small heap has room to grow and would
   * otherwise be collected constantly.
   */
  smallBytesMax: 256 * mebibyte,
  smallGarbageShare: 0.5,
  /** Fraction of the garbage budget (`garbageBytes`) at which a full collection starts. */
  beginShare: 0.3,
  /**
   * Fraction of the garbage budget at which a full collection is forced to finish. The rest of the budget covers
   * garbage created during the collection and allocator fragmentation.
   */
  endShare: 0.45,
  /**
   * Run a minor GC (scavenge) once new buffers reach this fraction of the threshold for a full collection. V8 alone
   * would wait for 128 MiB.
   */
  newBufferShare: 0.4,
  /**
   * When V8 does not count buffers toward its heap limit, it starts a full GC after every 64 MB of buffer allocations.
   * In that mode, assume that a full GC may be in progress once memory has grown by this many bytes.
   */
  uncountedBytesMax: 48 * mebibyte,
  /**
   * Stop counting buffers toward V8's heap limit once total usage reaches this many times the limit, because V8 13.6
   * runs GC continuously at twice the limit.
   */
  countedHeapsMax: 1.75,
  /**
   * The poll interval adapts so that memory usage changes by about this fraction of `garbageBytes` (at most
   * `pollBytesMax`) between polls. A poll takes up to 0.1 ms.
   */
  pollShare: 1 / 32,
  pollBytesMax: 8 * mebibyte,
  pollMsMin: 2,
  pollMsMax: 100,
} as const;

/** V8 14.6 (Node.js 26) counts buffers toward the heap limit only with a flag. Later versions are assumed to always. */
const hasAccountingFlag = Number.parseFloat(process.versions.v8) <= 14.6;

/**
 * Keeps garbage within the node's budget. By default, V8 sizes the heap from the machine's memory and lets it grow to
 * four times the live data. This function sets process-wide V8 flags, so embedded nodes do not call it. The flags are
 * set at run time, because users can start mokv with any Node.js binary.
 *
 * On Node.js 24, the flags lowered peak RSS by 11-31% and CPU time by 6-10% for sets and imports. Adapting
 * `garbageShare` to the allocation rate saved at most 5% more CPU, but used a third more memory for sets.
 */
export function limitHeapGrowth(budget: MemoryBudget): void {
  // Disable parallel scavenges (minor GCs), which stall on a shared core while their helper threads wait to be
  // scheduled. Unlike the flags for other parallel GC phases, this flag is safe to change after startup, because V8
  // rereads it for each scavenge.
  setFlagsFromString('--no-parallel-scavenge');
  // If a scavenge happens to find a large batch alive, V8 allocates such objects in the old generation from then on.
  // There, even the dead ones keep what they refer to alive until a full GC, which makes writes 10-30% more costly.
  setFlagsFromString('--no-allocation-site-pretenuring');
  const collector = new GarbageCollector();
  const pollBytes = Math.min(limits.pollShare * budget.garbageBytes, limits.pollBytesMax);
  let activeFlags = '';
  let waitMs: number = limits.pollMsMin;
  let bytesBefore = 0;
  const gate = new IdleGate();
  const poll = (): void => {
    if (waitMs === limits.pollMsMax && gate.maySkip()) return;
    const used = usedBytes();
    const wanted = growthFlags(used, budget);
    if (wanted !== activeFlags) setFlagsFromString(wanted);
    activeFlags = wanted;
    collectIfDue(collector, used, budget);
    const factor = Math.min(pollBytes / Math.abs(used.all - bytesBefore), 2);
    waitMs = Math.min(Math.max(Math.round(factor * waitMs), limits.pollMsMin), limits.pollMsMax);
    bytesBefore = used.all;
    timer.setPeriod(waitMs);
  };
  const timer = new Interval(poll, waitMs).unref();
  poll();
}

/**
 * Returns the V8 flags that control heap growth. Unlike heap space sizes, which are fixed at startup, these flags are
 * reread at each GC.
 */
function growthFlags(used: UsedBytes, budget: MemoryBudget): string {
  const isCounted = countsBuffers(used, budget);
  const growth = growthBytes(used, budget) / (isCounted ? used.all : used.heap);
  const flags = [
    `--heap-growing-percent=${Math.ceil(100 * growth)}`,
    `--semi-space-growth-factor=${used.newSpace < newSpaceBytesMax ? 2 : 1}`,
  ];
  if (hasAccountingFlag)
    flags.push(`--${isCounted ? '' : 'no-'}external-memory-accounted-in-global-limit`);
  return flags.join(' ');
}

/**
 * Triggers a garbage collection if memory has grown too much. V8 schedules its own collections by heap growth, so it
 * falls behind under heavy churn of large buffers.
 */
function collectIfDue(collector: GarbageCollector, used: UsedBytes, budget: MemoryBudget): void {
  const grown = collector.growthTo(used);
  let beginBytes = limits.beginShare * budget.garbageBytes;
  if (!countsBuffers(used, budget)) beginBytes = Math.min(beginBytes, limits.uncountedBytesMax);
  // Allow a minor GC (scavenge) only while memory growth is too small to have started a full GC. If a full GC is in
  // progress, V8 13.6 responds to a minor GC request by finishing the full GC instead.
  const mayScavenge = grown.all < Math.min(beginBytes, growthBytes(used, budget));
  if (grown.all > limits.endShare * budget.garbageBytes) collector.collect('full');
  else if (mayScavenge && grown.buffers > limits.newBufferShare * beginBytes)
    collector.collect('young');
}

/** How many bytes the heap and buffers may grow before a full collection starts. */
function growthBytes({ all }: UsedBytes, { garbageBytes }: MemoryBudget): number {
  const share = all < limits.smallBytesMax ? limits.smallGarbageShare : limits.garbageShare;
  return Math.min(share * all, limits.beginShare * garbageBytes);
}

function countsBuffers({ all }: UsedBytes, { heapBytes }: MemoryBudget): boolean {
  return !hasAccountingFlag || all < limits.countedHeapsMax * heapBytes;
}
