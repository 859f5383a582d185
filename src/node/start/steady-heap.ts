import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';

const mebibyte = 1024 * 1024;

const limits = {
  /** V8 would give new objects up to eight times as much on a large machine, without being faster. */
  newSpaceBytesMax: 16 * mebibyte,
  /** So much garbage may wait for a full collection, as a share of what the heap and the buffers hold. */
  garbagePercent: 15,
  /** A small heap would be collected all the time with that share, and has room for a larger one. */
  smallBytesMax: 256 * mebibyte,
  smallGarbagePercent: 50,
  /** Under load the space for new objects doubles several times in a second. */
  pollMs: 250,
} as const;

/**
 * V8 sizes its heap by the memory of the machine, and lets it grow to four times its contents. Only its flags can
 * change that. docs/internals/decisions.md, "A node sizes its heap", has what they gain.
 */
export function keepHeapSteady(): void {
  // On a shared core a scavenge waits for helper threads that are not running. V8 reads this flag
  // anew for each scavenge; those of the other parallel phases must not change once it runs.
  setFlagsFromString('--no-parallel-scavenge');
  // Otherwise each 64 MB of buffers start a full collection, however short their life. The flag only changes when
  // collections begin. It is the default of later versions of V8, which do not know it any more.
  if (process.versions.v8.startsWith('13.6.')) {
    setFlagsFromString('--external-memory-accounted-in-global-limit');
  }
  let inForce = '';
  setInterval(() => {
    const wanted = growthFlags();
    if (wanted !== inForce) setFlagsFromString(wanted);
    inForce = wanted;
  }, limits.pollMs).unref();
}

/** The sizes of the spaces are fixed once V8 runs, but it reads their rates of growth at each collection. */
function growthFlags(): string {
  const heap = getHeapStatistics();
  const isSmall = heap.used_heap_size + heap.external_memory < limits.smallBytesMax;
  const percent = isSmall ? limits.smallGarbagePercent : limits.garbagePercent;
  const newSpace = getHeapSpaceStatistics().find((space) => space.space_name === 'new_space');
  const factor = (newSpace?.space_size ?? 0) < limits.newSpaceBytesMax ? 2 : 1;
  return `--heap-growing-percent=${percent} --semi-space-growth-factor=${factor}`;
}
