import { performance } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

const limits = {
  /**
   * Limit for new objects. V8 would take up to eight times as much on a large machine, without
   * being faster.
   */
  newSpaceBytesMax: 16 * 1024 * 1024,
  /**
   * Share of time. When the event loop is busier, V8 decides how often it collects garbage, which
   * makes writes a fifth cheaper.
   */
  busyShare: 0.5,
  pollMs: 250,
  /** The share is averaged over about so many polls, so that a snapshot does not count as load. */
  averagedPolls: 8,
} as const;

/**
 * Keeps the heap of a node small while that costs nothing. V8 adapts to the memory of the machine,
 * and lets the heap of a small store grow to four times its contents. Only its flags can change
 * that.
 */
export function keepHeapSteady(): void {
  const flags = new Map<string, number>();
  const set = (name: string, value: number): void => {
    if (flags.get(name) === value) return;
    flags.set(name, value);
    setFlagsFromString(`--${name}=${value}`);
  };
  let before = performance.eventLoopUtilization();
  let busyShare = 0;
  const timer = setInterval(() => {
    const now = performance.eventLoopUtilization();
    const { utilization } = performance.eventLoopUtilization(now, before);
    before = now;
    busyShare += (utilization - busyShare) / limits.averagedPolls;
    set('heap-growing-percent', busyShare > limits.busyShare ? 0 : 50);
    set('semi-space-growth-factor', newSpaceBytes() < limits.newSpaceBytesMax ? 2 : 1);
  }, limits.pollMs);
  timer.unref();
}

function newSpaceBytes(): number {
  const space = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
  return space?.space_size ?? 0;
}
