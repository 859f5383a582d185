import { isSea } from 'node:sea';

/** The Node.js flags in effect. The single executable ignores NODE_OPTIONS (scripts/package/executable.ts). */
export function runtimeFlags(): string {
  // biome-ignore lint/style/noProcessEnv: NODE_OPTIONS is a runtime option, not a mokv setting
  return [isSea() ? '' : process.env.NODE_OPTIONS, ...process.execArgv].join(' ');
}

/** Returns a hint for enlarging the heap. The single executable derives its heap size from the memory limits. */
export function largerHeapHint(mebibytes: number | 'MEBIBYTES'): string {
  return isSea()
    ? "raise the memory limit, and the cgroup's soft limit if it has one"
    : `set NODE_OPTIONS=--max-old-space-size=${mebibytes}`;
}
