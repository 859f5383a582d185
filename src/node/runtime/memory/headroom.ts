import { existsSync, readFileSync } from 'node:fs';
import { Interval } from '../interval.ts';
import { usedBytes } from './garbage-collector.ts';
import { IdleGate } from './idle-gate.ts';
import type { MemoryPool } from './pool.ts';
import { trimAllocator } from './trim-allocator.ts';

/** The `*Share` values are fractions of the process's memory limit. */
const limits = {
  pollMs: 100,
  /**
   * Fraction of the memory limit that the process may use. The rest covers kernel buffers and allocations made before
   * backpressure takes effect.
   */
  usableShare: 15 / 16,
  /**
   * The allocator is trimmed only when resident memory exceeds this fraction of the limit, because a trim pauses the
   * node (about 40 ms on a 512 MiB node).
   */
  trimShare: 13 / 16,
  /**
   * After a trim (returning the allocator's free memory to the OS), resident but unused memory must grow by this
   * fraction of the memory limit before the next trim.
   */
  slackShare: 1 / 32,
} as const;

const statusFile = '/proc/self/status';

/**
 * Polls resident memory to guard against fragmentation, which the memory pool cannot account for. Near the memory
 * limit, trims the allocator; if that is not enough, stops the pool from handing out spare memory. Linux only, since
 * other systems do not report unreclaimable memory.
 */
export function monitorHeadroom(
  pool: Pick<MemoryPool, 'headroomBytes'>,
  limitBytes: number,
): () => void {
  if (!existsSync(statusFile)) return () => undefined;
  let leastSlackBytes = 0;
  const slackOf = (bytes: number): number => bytes - usedBytes().all;
  const gate = new IdleGate();
  let bytes = 0;
  const poll = (): void => {
    if (bytes <= limits.trimShare * limitBytes && gate.maySkip()) return;
    bytes = readResidentBytes() ?? 0;
    if (bytes <= limits.trimShare * limitBytes) leastSlackBytes = 0;
    else {
      leastSlackBytes = Math.min(leastSlackBytes, slackOf(bytes));
      if (slackOf(bytes) > leastSlackBytes + limits.slackShare * limitBytes) {
        trimAllocator();
        bytes = readResidentBytes() ?? 0;
        leastSlackBytes = slackOf(bytes);
      }
    }
    pool.headroomBytes = Math.max(limits.usableShare * limitBytes - bytes, 0);
  };
  const timer = new Interval(poll, limits.pollMs).unref();
  return () => timer.close();
}

/**
 * Returns how many more bytes of memory the process can use. Negative if usage exceeds `usableShare` of the limit or
 * cannot be measured.
 */
export function measureHeadroom(limitBytes: number): number {
  return limits.usableShare * limitBytes - (readResidentBytes() ?? limitBytes);
}

function readResidentBytes(): number | undefined {
  try {
    const status = process.platform === 'linux' ? readFileSync(statusFile, 'latin1') : '';
    const [, kibibytes] = /^RssAnon:\s+(\d+)/m.exec(status) ?? [];
    return kibibytes === undefined ? process.memoryUsage.rss() : 1024 * Number(kibibytes);
  } catch {
    // The process is out of file descriptors.
    return undefined;
  }
}
