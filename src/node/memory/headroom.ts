import { existsSync, readFileSync } from 'node:fs';
import { Interval } from '../runtime/interval.ts';
import { usedBytes } from './collector.ts';
import type { MemoryPool } from './pool.ts';
import { trimAllocator } from './trim-allocator.ts';

/** Shares are of the memory limit. */
const limits = {
  pollMs: 100,
  /** The rest is for the kernel's buffers, and for what is allocated until the borrowers have reacted. */
  usableShare: 15 / 16,
  /** Trimming pauses the node, so it is done only above this share, ... */
  trimShare: 13 / 16,
  /** ... and when this much more is resident and unused than after the last time. */
  slackShare: 1 / 32,
} as const;

const statusFile = '/proc/self/status';

/**
 * Guards against fragmentation, which the pool cannot count. Near the limit it trims the allocator, and if that is not
 * enough, the pool stops lending. Only Linux reports the memory that the kernel cannot reclaim.
 */
export function followHeadroom(
  pool: Pick<MemoryPool, 'headroomBytes'>,
  limitBytes: number,
): () => void {
  if (!existsSync(statusFile)) return () => undefined;
  let leastSlackBytes = 0;
  const slackOf = (bytes: number): number => bytes - usedBytes().all;
  const poll = (): void => {
    let bytes = readResidentBytes() ?? 0;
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

/** How much the process can grow at this moment. It is negative beyond the usable share, or if it is unknown. */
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
