import { randomInt } from 'node:crypto';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';

const limits = {
  /**
   * Limit for new objects. V8 would take up to eight times as much on a large machine, without
   * being faster.
   */
  newSpaceBytesMax: 16 * 1024 * 1024,
  /** How much garbage may wait for a full collection, as a share of what the heap and the buffers hold. */
  garbagePercent: 12,
  /** Up to so much more, by chance. Nodes apply the same writes, and would otherwise collect at the same moment. */
  jitterPercent: 6,
  /** Collections cost time in proportion to how fast these fill. Above this rate ... */
  busyBytesPerSecond: 3 * 1024 * 1024,
  /** ... so much garbage may wait, ... */
  busyGarbageBytes: 128 * 1024 * 1024,
  /** ... as far as the heap and the buffers stay below this size with it. */
  busyBytes: 352 * 1024 * 1024,
  pollMs: 250,
  /** The rate is averaged over about so many polls, so that a snapshot does not count as load. */
  averagedPolls: 8,
  /** The least that so many polls have seen counts as held. */
  heldPolls: 12,
} as const;

/**
 * Keeps the heap of a node small while that costs nothing. V8 adapts to the memory of the machine,
 * and lets the heap of a small store grow to four times its contents. Only its flags can change
 * that.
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
  const flags = new Map<string, number>();
  const set = (name: string, value: number): void => {
    if (flags.get(name) === value) return;
    flags.set(name, value);
    setFlagsFromString(`--${name}=${value}`);
  };
  let before = spaceBytes();
  let rate = 0;
  let seen = [before.all];
  const timer = setInterval(() => {
    const now = spaceBytes();
    const latest = ((now.all - before.all) * 1000) / limits.pollMs;
    // A full collection hides what was added meanwhile.
    if (now.old >= before.old) rate += (latest - rate) / limits.averagedPolls;
    before = now;
    seen = [...seen.slice(1 - limits.heldPolls), now.all];
    const heldBytes = Math.min(...seen);
    const busyBytes = Math.min(limits.busyGarbageBytes, limits.busyBytes - heldBytes);
    const garbageBytes = rate > limits.busyBytesPerSecond ? busyBytes : 0;
    const percent = Math.round((100 * garbageBytes) / heldBytes);
    const jitter = randomInt(limits.jitterPercent + 1);
    set('heap-growing-percent', Math.max(percent, limits.garbagePercent) + jitter);
    set('semi-space-growth-factor', now.new < limits.newSpaceBytesMax ? 2 : 1);
  }, limits.pollMs);
  timer.unref();
}

/** The size of the new space, what the old one holds with its large objects, and that together with all buffers. */
function spaceBytes(): Readonly<Record<'new' | 'old' | 'all', number>> {
  const spaces = new Map(getHeapSpaceStatistics().map((space) => [space.space_name, space]));
  const used = (name: string): number => spaces.get(name)?.space_used_size ?? 0;
  const old = used('old_space') + used('large_object_space');
  const all = old + getHeapStatistics().external_memory;
  return { new: spaces.get('new_space')?.space_size ?? 0, old, all };
}
