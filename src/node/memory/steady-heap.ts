import { setFlagsFromString } from 'node:v8';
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
  /** The share of new buffers. V8 would let them take up to 128 MiB before it looks which are dead. */
  newBufferShare: 0.15,
  /** V8 13.6 collects without end once what it counts reaches twice the limit of the heap. */
  countedHeapsMax: 1.75,
  /** A node makes up to a mebibyte of garbage in a millisecond. It looks less often while it makes less than one. */
  lookMsMin: 2,
  lookMsMax: 64,
} as const;

/**
 * V8 sizes its heap by the memory of the machine, and lets it grow to four times its contents. This keeps garbage within
 * the node's budget instead (docs/internals/decisions.md, "A node sizes its heap"). It changes the whole process, so an
 * embedded node goes without it.
 */
export function keepHeapSteady({ garbageBytes, heapBytes }: MemoryBudget): void {
  // On a shared core a scavenge waits for helper threads that are not running. V8 reads this flag
  // anew for each scavenge; those of the other parallel phases must not change once it runs.
  setFlagsFromString('--no-parallel-scavenge');
  const collector = new Collector();
  let inForce = '';
  const look = (waitedMs: number, bytesBefore: number): void => {
    const used = usedBytes();
    const share = used.all < limits.smallBytesMax ? limits.smallGarbageShare : limits.garbageShare;
    const beginBytes = Math.min(share * used.all, limits.beginShare * garbageBytes);
    const wanted = growthFlags(used, beginBytes, heapBytes);
    if (wanted !== inForce) setFlagsFromString(wanted);
    inForce = wanted;
    // V8 paces its work by the growth of the heap, and so falls behind when large buffers come and go.
    const grown = collector.growthTo(used);
    if (grown.all > limits.endShare * garbageBytes) collector.collect('full');
    // Once a full collection has begun, V8 13.6 would end that one instead.
    else if (grown.all < beginBytes && grown.buffers > limits.newBufferShare * garbageBytes)
      collector.collect('young');
    const isQuiet = Math.abs(used.all - bytesBefore) < mebibyte;
    const waitMs = isQuiet ? Math.min(2 * waitedMs, limits.lookMsMax) : limits.lookMsMin;
    setTimeout(look, waitMs, waitMs, used.all).unref();
  };
  look(limits.lookMsMin, 0);
}

/** The sizes of the spaces are fixed once V8 runs, but it reads their rates of growth at each collection. */
function growthFlags(
  { heap, all, newSpace }: UsedBytes,
  growthBytes: number,
  heapBytes: number,
): string {
  // Unless V8 counts buffers as contents, each 64 MB of them start a full collection. Only 13.6 leaves the choice.
  const version = Number.parseFloat(process.versions.v8);
  const hasChoice = version === 13.6;
  const countsBuffers = hasChoice ? all < limits.countedHeapsMax * heapBytes : version > 13.6;
  return [
    `--heap-growing-percent=${Math.ceil((100 * growthBytes) / (countsBuffers ? all : heap))}`,
    `--semi-space-growth-factor=${newSpace < newSpaceBytesMax ? 2 : 1}`,
    ...(hasChoice
      ? [`--${countsBuffers ? '' : 'no-'}external-memory-accounted-in-global-limit`]
      : []),
  ].join(' ');
}
