import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { nodeFlags } from '../../../src/cli/commands/shared/nodes/node-flags.ts';
import { percentOfCore, residentBytesOf } from '../load/process-cpu.ts';
import { NodeProgram } from '../systems/node-program.ts';
import { type Contender, pidsOf, shapeText } from '../systems/system.ts';
import type { IdleResult } from './results.ts';
import { type BenchRun, withSystems } from './start-systems.ts';

/** Measures empty clusters without clients. They run concurrently, since their combined CPU usage is negligible. */
export async function measureIdle(
  run: BenchRun,
  contenders: readonly Contender[],
): Promise<IdleResult[]> {
  const { idleMs } = run.settings;
  const clusters = contenders.filter(({ name }) => name !== 'floor');
  return await withSystems(run, clusters, { nodes: 3, security: 'TLS' }, async (systems) => {
    run.progress('watching idle nodes');
    const args = [...nodeFlags, '-e', "require('tls').createServer().listen(0, '127.0.0.1')"];
    const bare = new NodeProgram(process.execPath, args, join(run.directory, 'bare.log'));
    try {
      // Wait for JIT compilation and GC to settle after startup.
      await delay(idleMs);
      return await Promise.all([
        ...systems.map((one) => watch(`${one.name}, ${shapeText(one)}`, pidsOf(one), idleMs)),
        watch('Node that only listens, TLS', [bare.pid], idleMs),
      ]);
    } finally {
      await bare.stop('SIGKILL');
    }
  });
}

async function watch(title: string, pids: readonly number[], ms: number): Promise<IdleResult> {
  return {
    title,
    coreShare: (await percentOfCore(pids, ms)) / 100 / pids.length,
    residentBytes: residentBytesOf(pids) / pids.length,
    anonymousBytes: residentBytesOf(pids, 'RssAnon') / pids.length,
  };
}
