import { residentBytesOf } from '../load/process-cpu.ts';
import { setEveryKey } from './load-on.ts';
import { labelOf, type MemoryResult } from './results.ts';
import { type BenchRun, withSystems } from './start-systems.ts';

const valueBytes = 128;

/** How much a node grows in memory by keys of 20 B with values of 128 B. TLS holds no key. */
export function measureMemory(run: BenchRun, keys: number): Promise<MemoryResult[]> {
  return withSystems(run, { nodes: 1, securities: ['TLS'] }, async (systems) => {
    const results: MemoryResult[] = [];
    for (const system of systems) {
      const before = residentBytesOf(system.pids);
      await setEveryKey(system, { keys, valueBytes });
      const bytesPerKey = (residentBytesOf(system.pids) - before) / keys;
      results.push({ system: labelOf(system), keys, bytesPerKey });
      run.progress(
        `${labelOf(system)}: ${bytesPerKey.toFixed(0)} B of memory a key at ${keys} keys`,
      );
    }
    return results;
  });
}
