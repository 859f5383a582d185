import { setFlagsFromString } from 'node:v8';
import { alignedMs } from '../runtime/interval.ts';
import type { MemoryBudget } from './budget.ts';
import { Collector, newSpaceBytesMax, type UsedBytes, usedBytes } from './collector.ts';

const mebibyte = 1024 * 1024;

const limits = {
  /** So much garbage may wait for a full collection, as a share of what the heap and the buffers hold. */
  garbageShare: 0.15,
  /** A small heap would be collected all the time with that share, and has room for a larger one. */
  smallBytesMax: 256 * mebibyte,
  smallGarbageShare: 0.5,
  /**
   * A full collection begins, and must end, at these shares of `garbageBytes`. The rest is for what dies meanwhile,
   * and for the gaps that the allocator cannot fill.
   */
  beginShare: 0.3,
  endShare: 0.45,
  /** New buffers may take this share of what begins one. V8 would let 128 MiB of them wait for a scavenge. */
  newBufferShare: 0.4,
  /** Unless V8 counts buffers as contents, 64 MB of them begin a full collection. This is safely below that. */
  uncountedBytesMax: 48 * mebibyte,
  /** V8 13.6 collects without end once what it counts reaches twice the limit of the heap. */
  countedHeapsMax: 1.75,
  /** A look is due for each such share of `garbageBytes`, or so many bytes, that come or go: it takes up to 0.1 ms. */
  lookShare: 1 / 32,
  lookBytesMax: 8 * mebibyte,
  lookMsMin: 2,
  lookMsMax: 100,
} as const;

const v8Version = Number.parseFloat(process.versions.v8);
/** Earlier versions never count buffers as contents, and later ones always do. */
const hasChoice = v8Version === 13.6;

/**
 * V8 sizes its heap by the memory of the machine, and lets it grow to four times its contents. This keeps garbage within
 * the node's budget instead (docs/internals/decisions.md, "A node sizes its heap"). It changes the whole process, so an
 * embedded node goes without it.
 */
export function keepHeapSteady(budget: MemoryBudget): void {
  // On a shared core a scavenge waits for helper threads that are not running. V8 reads this flag
  // anew for each scavenge; those of the other parallel phases must not change once it runs.
  setFlagsFromString('--no-parallel-scavenge');
  const collector = new Collector();
  const lookBytes = Math.min(limits.lookShare * budget.garbageBytes, limits.lookBytesMax);
  let inForce = '';
  const look = (waitedMs: number, bytesBefore: number): void => {
    const used = usedBytes();
    const wanted = growthFlags(used, budget);
    if (wanted !== inForce) setFlagsFromString(wanted);
    inForce = wanted;
    collectIfDue(collector, used, budget);
    const factor = Math.min(lookBytes / Math.abs(used.all - bytesBefore), 2);
    const waitMs = Math.min(
      Math.max(Math.round(factor * waitedMs), limits.lookMsMin),
      limits.lookMsMax,
    );
    setTimeout(look, alignedMs(waitMs), waitMs, used.all).unref();
  };
  look(limits.lookMsMin, 0);
}

/** The sizes of the spaces are fixed once V8 runs, but it reads their rates of growth at each collection. */
function growthFlags(used: UsedBytes, budget: MemoryBudget): string {
  const isCounted = countsBuffers(used, budget);
  const growth = growthBytes(used, budget) / (isCounted ? used.all : used.heap);
  const flags = [
    `--heap-growing-percent=${Math.ceil(100 * growth)}`,
    `--semi-space-growth-factor=${used.newSpace < newSpaceBytesMax ? 2 : 1}`,
  ];
  if (hasChoice) flags.push(`--${isCounted ? '' : 'no-'}external-memory-accounted-in-global-limit`);
  return flags.join(' ');
}

/** V8 paces its work by the growth of the heap, and so falls behind when large buffers come and go. */
function collectIfDue(collector: Collector, used: UsedBytes, budget: MemoryBudget): void {
  const grown = collector.growthTo(used);
  let beginBytes = limits.beginShare * budget.garbageBytes;
  if (!countsBuffers(used, budget)) beginBytes = Math.min(beginBytes, limits.uncountedBytesMax);
  // Once a full collection has begun, V8 13.6 would end that one in place of a scavenge.
  const mayScavenge = grown.all < Math.min(beginBytes, growthBytes(used, budget));
  if (grown.all > limits.endShare * budget.garbageBytes) collector.collect('full');
  else if (mayScavenge && grown.buffers > limits.newBufferShare * beginBytes)
    collector.collect('young');
}

/** By how much heap and buffers may grow before a full collection begins. */
function growthBytes({ all }: UsedBytes, { garbageBytes }: MemoryBudget): number {
  const share = all < limits.smallBytesMax ? limits.smallGarbageShare : limits.garbageShare;
  return Math.min(share * all, limits.beginShare * garbageBytes);
}

function countsBuffers({ all }: UsedBytes, { heapBytes }: MemoryBudget): boolean {
  return hasChoice ? all < limits.countedHeapsMax * heapBytes : v8Version > 13.6;
}
