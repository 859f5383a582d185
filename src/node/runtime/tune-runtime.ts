import { executionAsyncResource } from 'node:async_hooks';

/** Objects that stay reachable so that V8 keeps their hidden classes. */
const retained: object[] = [];

/** Avoids two slow paths in Node.js that every call would take. Embedded nodes don't call this, because it is process-wide. */
export function tuneRuntime(): void {
  // These globals are getters, which V8 calls on every use. It compiles a plain global to a constant.
  for (const name of ['Buffer', 'performance', 'process'] as const)
    Object.defineProperty(globalThis, name, { value: globalThis[name], writable: true });
  // If a full GC finds no queued tick, it frees the ticks' hidden class. From then on, `process.nextTick`, which runs
  // for every socket read and write, builds each tick in C++.
  process.nextTick(() => retained.push(executionAsyncResource()));
}
