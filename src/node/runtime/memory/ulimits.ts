import { access } from 'node:fs';

const mebibyte = 1024 * 1024;

const costs = {
  /** The stack of LevelDB's thread, and the 16 MiB that scrypt leaves with each of four pool threads. */
  laterBytes: 72 * mebibyte,
  /** Address space that glibc's allocator reserves for each thread, at its first allocation. */
  arenaBytes: 64 * mebibyte,
} as const;

/**
 * Returns the memory that `ulimit -d` and `ulimit -v` leave for the node. They also count what is only reserved, such
 * as V8's code range and the stacks of threads. Empty if neither is set.
 * @param read reads a file in /proc/self
 */
export function bytesUnderUlimits(read: (file: string) => string): number[] {
  return [...read('limits').matchAll(/^Max (data size|address space) +(\d+)/gm)].map(
    ([, kind, limit]) => {
      // Start the thread pool, so that its threads are counted.
      access('/', () => undefined);
      const status = read('status');
      const field = (name: string) =>
        Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(status)?.[1] ?? 0);
      const bytes = Number(limit) + 1024 * field('RssAnon') - costs.laterBytes;
      if (kind === 'data size') return bytes - 1024 * field('VmData');
      // An arena is aligned to its size. If V8's threads have none yet, the allocator doesn't use them.
      const arenas =
        read('maps').match(/[048c]0{6}-\w+ rw-p .*\n\w+-\w+[048c]0{6} ---p/g)?.length ?? 0;
      const arenasMax =
        Number(/(?:^|\0)MALLOC_ARENA_MAX=([1-9]\d*)/.exec(read('environ'))?.[1] ?? Infinity) - 1;
      // The main thread has no arena.
      const laterArenas = arenas && Math.max(Math.min(field('Threads') - 1, arenasMax) - arenas, 0);
      return bytes - 1024 * field('VmSize') - laterArenas * costs.arenaBytes;
    },
  );
}
